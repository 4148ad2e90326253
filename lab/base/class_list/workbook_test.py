# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Class lists that are .xlsx workbooks."""

import importlib.util
import io
import random
import re
import subprocess
import sys
import unittest
import zipfile
from unittest import mock

from lab.base import suite
from lab.base.class_list import workbook
from lab.base.class_list.names_test import read, read_students

# build.sh installs openpyxl for Debian's Python, and the tests may run in another one.
sys.path.append("/usr/lib/python3/dist-packages")

MAIN = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
OFFICE = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
PACKAGE = "http://schemas.openxmlformats.org/package/2006"
STRICT = "http://purl.oclc.org/ooxml"
KIND = "application/vnd.openxmlformats-officedocument.spreadsheetml"
CLASS = "xl/2.xml"
STRINGS = "xl/sharedStrings.xml"

# Excel and LibreOffice share strings, and Moodle writes them inline. The dimension is wrong.
PARTS = {
    "[Content_Types].xml": f"""<Types xmlns="{PACKAGE}/content-types">
        <Override PartName="/xl/workbook.xml" ContentType="{KIND}.sheet.main+xml"/>
        <Override PartName="/{STRINGS}" ContentType="{KIND}.sharedStrings+xml"/>
        </Types>""",
    "xl/_rels/workbook.xml.rels": f"""<Relationships xmlns="{PACKAGE}/relationships">
        <Relationship Id="r1" Type="{OFFICE}/worksheet" Target="1.xml"/>
        <Relationship Id="r2" Type="{OFFICE}/worksheet" Target="/{CLASS}"/>
        </Relationships>""",
    "xl/workbook.xml": f"""<workbook xmlns="{MAIN}" xmlns:r="{OFFICE}"><sheets>
        <sheet name="Notes" sheetId="1" r:id="r1"/>
        <sheet name="Old" sheetId="2" state="hidden" r:id="r2"/>
        <sheet name="Class" sheetId="3" r:id="r2"/>
        </sheets></workbook>""",
    STRINGS: f"""<sst xmlns="{MAIN}">
        <si><t>Name</t></si>
        <si><r><t>Li,_x000D_</t></r><r><t>Wei</t></r><rPh sb="0" eb="1"><t>ri</t></rPh></si>
        </sst>""",
    "xl/styles.xml": rf"""<styleSheet xmlns="{MAIN}"><numFmts>
        <numFmt numFmtId="164" formatCode="00000"/>
        <numFmt numFmtId="165" formatCode="\s00\-000"/></numFmts>
        <fonts><font/></fonts><fills><fill><patternFill/></fill></fills>
        <borders><border/></borders>
        <cellXfs><xf numFmtId="11"/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="22"/>
        </cellXfs></styleSheet>""",
    "xl/1.xml": f"""<worksheet xmlns="{MAIN}"><sheetData>
        <row><c t="str"><v>Room 7</v></c></row>
        </sheetData></worksheet>""",
    CLASS: f"""<worksheet xmlns="{MAIN}"><dimension ref="A1"/><sheetData>
        <row r="2"><c r="B2" t="s"><v>0</v></c><c t="str"><v>Seen</v></c>
            <c r="AA2" t="inlineStr"><is><t>ID number</t></is></c></row>
        <row><c s="1"/><c t="s"><v>1</v></c><c s="3"><v>46417.25</v></c>
            <c r="AA3"><v>1.2E7</v></c></row>
        <row><c r="B4" t="s"><v>1</v></c><c r="AA4" s="1"><v>42</v></c></row>
        <row><c r="B5" t="str"><f>X1</f><v>Bo "B"</v></c><c r="AA5" s="2"><v>1234</v></c></row>
        <row r="9"><c r="B9" t="str"><v>Cy</v></c><c r="AA9"><v>202712345678901000</v></c></row>
        </sheetData></worksheet>""",
}
NAMES = ["Li, Wei", "Li, Wei", 'Bo "B"', "Cy"]


def packed(parts):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name, content in parts.items():
            archive.writestr(zipfile.ZipInfo(name), content, zipfile.ZIP_DEFLATED)
    return data.getvalue()


def with_empty_row(line):
    row = f'<row r="{line}"><c r="C{line}" s="1"/></row></sheetData>'
    return packed(PARTS | {CLASS: PARTS[CLASS].replace("</sheetData>", row)})


@unittest.skipUnless(importlib.util.find_spec("openpyxl"), "./build.sh --deps xlsx")
class Workbooks(unittest.TestCase):
    def test_cells_are_read_as_the_teacher_sees_them(self):
        students, printed = read_students(packed(PARTS))
        self.assertEqual(
            [one.label for one in students],
            ["Li, Wei (12000000)", "Li, Wei (00042)", 'Bo "B" (s01-234)', "Cy"],
        )
        self.assertEqual(students[0].columns["Seen"], "2027-01-30 06:00:00")
        self.assertRegex(printed, '"Notes" is left out; only "Class".*\n.*csv:9: .*rounded')
        self.assertNotIn("Old", printed)

    def test_styles_that_openpyxl_rejects_are_no_damage(self):
        styles = PARTS["xl/styles.xml"].replace("</fills>", "<fill/></fills>")
        with self.assertRaisesRegex(ValueError, r"read this workbook's styles \(.*Fill.*save it"):
            read(packed(PARTS | {"xl/styles.xml": styles}))

    def test_a_formula_without_a_value(self):
        def with_formula(cell, formula="><f>X1</f><v/>"):
            self.assertIn(cell, PARTS[CLASS])
            return packed(PARTS | {CLASS: PARTS[CLASS].replace(cell, formula)})

        for cell in (' t="str"><v>Cy</v>', "><v>202712345678901000</v>"):
            with self.assertRaisesRegex(ValueError, ":9: a name or an id is a formula.*save it"):
                read(with_formula(cell))
        self.assertEqual(NAMES, read(with_formula("><v>46417.25</v>")))
        self.assertEqual(NAMES, read(with_formula("><v>1.2E7</v>", ' t="str"><f>X1</f><v/>')))

    def test_other_formats_are_refused(self):
        strict = {}
        for name, text in PARTS.items():
            text = text.replace(MAIN, f"{STRICT}/spreadsheetml/main")
            strict[name] = text.replace(OFFICE, f"{STRICT}/officeDocument/relationships")
        for data in (
            b"PK\3\4...",
            packed(PARTS)[:-30],
            packed({"mimetype": "application/vnd.oasis.opendocument.spreadsheet"}),
            packed(strict),
        ):
            with self.assertRaisesRegex(ValueError, r"\.ods.*Strict.*save it as \.xlsx"):
                read(data)

    @mock.patch.object(workbook, "MOST_BYTES", 10_000)
    def test_the_unpacked_size_is_limited(self):
        def of_size(size):
            padding = " " * (size - sum(map(len, PARTS.values())))
            return packed(PARTS | {STRINGS: PARTS[STRINGS] + padding})

        self.assertEqual(read(of_size(10_000)), NAMES)
        self.assertEqual(read(with_empty_row(9_000)), NAMES)
        for data in (of_size(10_001), with_empty_row(999_999_999)):
            with self.assertRaisesRegex(ValueError, "workbook is too large.*CSV UTF-8"):
                read(data)

    def test_damage_gives_a_message(self):
        rng = random.Random(1)
        outcomes = set()
        for _ in range(100):
            name = rng.choice(list(PARTS))
            tokens = re.split('("[^"]*"|(?<=>)[^<]+)', PARTS[name])
            damage = rng.choice(['""', '"-1"', '"s"', '"ZZZ9"', "nan", "1e999", "7", ""])
            tokens[rng.randrange(len(tokens))] = damage
            data = bytearray(packed(PARTS | {name: "".join(tokens)}))
            if rng.random() < 0.4:
                data[rng.randrange(4, len(data))] = rng.randrange(256)
            try:
                outcomes.add(bool(read(bytes(data))))
            except ValueError as error:
                self.assertRegex(str(error), "save it as|no names|no column")
                outcomes.add(False)
        self.assertEqual(outcomes, {True, False})

    def test_the_advised_command_gives_a_python_with_openpyxl(self):
        with mock.patch.dict(sys.modules, openpyxl=None), self.assertRaises(ValueError) as refusal:
            read(packed(PARTS))
        advice = re.search(r".*--deps.*", str(refusal.exception))[0]
        listing = advice.replace("--deps", "--list")  # a test installs nothing
        prefix = re.search(r"in front of it: (.*)", str(refusal.exception))[1]
        command = f"{listing} && {prefix} python3 -c 'import openpyxl'"
        self.assertEqual(b"python3-openpyxl\n", subprocess.check_output(command, shell=True))


if __name__ == "__main__":
    suite.main()
