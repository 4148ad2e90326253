# SPDX-License-Identifier: Apache-2.0
"""Class lists as teachers have them. The last line is "N passed, M failed"."""

import contextlib
import io
import re
import sys
import tempfile
import unittest
from pathlib import Path

from lab.grader import testing
from lab.questions.names import file_names, read_names


def read_all(content, encoding="utf-8"):
    """(the names, the numbers of the lines that are reported as left out)"""
    with tempfile.TemporaryDirectory() as folder, contextlib.redirect_stderr(io.StringIO()) as printed:
        path = Path(folder, "class.csv")
        path.write_bytes(content if isinstance(content, bytes) else content.encode(encoding))
        return read_names(path), [int(line) for line in re.findall(r"csv:(\d+): left out", printed.getvalue())]


def read(content, encoding="utf-8"):
    return read_all(content, encoding)[0]


class Reading(unittest.TestCase):
    def test_plain_list(self):
        names = ["Lovelace, Ada", "King, Martin Luther, Jr.", 'Bo "B" <b>&amp;', "=1+1", "Li Wei", "Li Wei", "张伟"]
        self.assertEqual(read("\n".join(names)), names)
        self.assertEqual(read("Name\r\n\r\n" + " \r\n".join(names)), names)

    def test_lists_saved_by_a_spreadsheet(self):
        for text in ('"Ada","Lovelace"\r"Bo","Li"', "Ada;Lovelace;\n;;\nBo;Li;", "Ada\tLovelace\nBo\tLi\n"):
            self.assertEqual(read(text), ["Ada Lovelace", "Bo Li"], text)
        self.assertEqual(read('Student\n"Lovelace, Ada"\n'), ["Lovelace, Ada"])

    def test_moodle_in_each_encoding_and_with_each_delimiter(self):
        table = "Vorname|Nachname|E-Mail-Adresse\r\nJürgen|Größl|j@example.org\r\nÖzge|Müller|o@example.org\r\n"
        for encoding in ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "cp1252"):
            for delimiter in ",;\t":
                self.assertEqual(read(table.replace("|", delimiter), encoding), ["Jürgen Größl", "Özge Müller"])

    def test_chinese_names_begin_with_the_family_name(self):
        for encoding in ("utf-8", "utf-16", "gbk"):
            self.assertEqual(read("名,姓,学号\n伟,张,1\nAda,Lovelace,2\n", encoding), ["张伟", "Ada Lovelace"])
            self.assertEqual(read("2027 秋季名单\n\n学号,姓名\n1,王芳\n2,刘鑫\n,合计\n", encoding), ["王芳", "刘鑫"])
            self.assertEqual(read("王芳\n刘鑫\n", encoding), ["王芳", "刘鑫"])

    def test_canvas_gradebook(self):
        table = (
            "Student,ID,SIS User ID,Section,Lab (17)\n,,,,Manual Posting\n    Points Possible,,,,10.00\n"
            '"Lovelace, Ada",7,a1,CS 1,9.00\n"Li, Wei",8,a2,CS 1,\n"Li, Wei",9,a3,CS 1,\n"Student, Test",10,,CS 1,\n'
        )
        self.assertEqual(read(table), ["Lovelace, Ada", "Li, Wei", "Li, Wei"])

    def test_name_beside_a_first_name_is_the_last_name(self):
        self.assertEqual(read("sep=;\nNr;Name;Vorname\n1;Noether;Emmy\n2;Sukarno\n"), ["Emmy Noether", "Sukarno"])

    def test_an_empty_first_cell_keeps_its_column(self):
        self.assertEqual(read("\tName\tGroup\n1\tAda\tA\n"), ["Ada"])

    def test_a_name_has_one_spelling(self):
        self.assertEqual(read("Zoe\u0308\u00a0 Li\x1b\n"), ["Zoë Li"])

    def test_an_id_stands_in_for_a_missing_name(self):
        table = 'identifier,github_username,github_id,name\nAnn Lee,ann,11,Annie\nBo Chen,bo,12,""\nCy Diaz,,,\n'
        self.assertEqual(read_all(table), (["Annie", "Bo Chen", "Cy Diaz"], []))
        self.assertEqual(read_all("Nr,Name,Email\n1,,a@x.org\n2,,\n3,Bo,\n"), (["a@x.org", "Bo"], [3]))

    def test_the_staff_is_left_out(self):
        for title, student, staff in (("Role", "Student", "TA"), ("Roles", "Student, Tutor", "Non-editing teacher"),
                                      ("Type", "StudentEnrollment", "TaEnrollment"), ("Rolle", "", "Trainer/in"),
                                      ("Course Role", "Auditor", "Instructor"), ("角色", "学生", "助教")):
            self.assertEqual(read_all(f";Name;{title}\n1;Ta;{student}\n2;Tom;{staff}\n"), (["Ta"], [3]), title)

    def test_titles_and_remarks_are_left_out(self):
        names = ["Minh Ta", "Lehrer, Tom", "Summer Page", "Student 1", "Jo Calliste"]
        for line in ("CS 101, Fall 2027", "Class list", "Instructor: Ann Lee", "Ann Lee (TA)", "Ann Lee\tTeacher",
                     "Prof. Lee", "# late", "-----", "Section A", "Total: 5", "Test Student", "分布式系统 学生名单"):
            self.assertEqual(read_all("\n".join([line, *names, line])), (names, [1, 7]), line)
        table = "Students,,\nInstructor:,Ann Lee,\nName,ID,Group\nSection A,,\nBo,1,A\nName,ID,Group\nCy,,\nTotal,2,\n"
        self.assertEqual(read_all(table), (["Bo", "Cy"], [1, 2, 4, 6, 8]))
        self.assertEqual(read_all("Ann\nName\nCS 101\nBo\n"), (["CS 101", "Bo"], [1]))
        self.assertEqual(read_all("Ann 2027001\nBo 2027002\n"), (["Ann 2027001", "Bo 2027002"], []))

    def test_bad_files(self):
        for content, message in (
            (b"", "no names"),
            (b"First name,Last name\n", "no names"),
            (b"PK\3\4...", "workbook"),
            (bytes(range(256)), "encoding"),
            ("Иванов Пётр\n".encode("cp1251"), "encoding"),
            ("Paweł Wałęsa\n".encode("cp1250"), "encoding"),
            (b"Etunimi,Sukunimi,Tunnus\nAino,Aalto,7\n", "no column has a known title"),
            (b"CS 101\nAnn 2027001\nBo 2027002\n", "line 1.*may be a title"),
            (b"Distributed Systems\nAnn\nBo\n", "may be a title"),
            (b"Mondays\n\nAnn\nBo\n", "may be a title"),
            (b"Ann\nBo\nInstructors:\nTom\n", "line 3.*staff"),
            (b'Name,ID\n"Ann,1\nBo,2\n', "line 2 has a quotation mark"),
            (b"Nr,Name,Nr,Name\n1,Ann,2,Bo\n", "two columns"),
            (b"Name,ID\nAda Lovelace\0,1\nBo Chen,2\nCy Diaz,34\n", "encoding"),
            (b"a" * 300, "too long"),
        ):
            with self.subTest(content), self.assertRaisesRegex(ValueError, f"class.csv: .*{message}"):
                read(content)
        with self.assertRaisesRegex(ValueError, "No such file"):
            read_names("no/such/file")


class FileNames(unittest.TestCase):
    def test_readable_and_safe(self):
        names = ["Müller, Jörg", "张伟", "../../etc", "-rf $(x)", "...", "NUL"]
        self.assertEqual(file_names(names), ["Müller-Jörg", "张伟", "etc", "rf-x", "student", "NUL-2"])

    def test_distinct_and_short(self):
        self.assertEqual(file_names(["Li", "li", "Li 2", "Li"]), ["Li", "li-2", "Li-2-2", "Li-3"])
        self.assertLess(len(file_names(["𠮷" * 200])[0].encode()), 230)


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
