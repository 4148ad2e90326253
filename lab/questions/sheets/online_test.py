# SPDX-License-Identifier: Apache-2.0
"""Reads our files by the rules of the importers of Moodle and Canvas.

Moodle's rules are in question/format.php and question/format/xml/format.php. Canvas's are in
gems/plugins/qti_exporter/lib/qti/ and gems/canvas_sanitize/."""

import html
import io
import re
import zipfile
from xml.etree import ElementTree

from lab.base import suite
from lab.questions.sheets.testing import TOPICS, Case, example

# Canvas removes other elements, attributes and styles. These are the parts of its lists that
# concern text and tables.
TEXT_ELEMENTS = {"div", "p", "ol", "ul", "li", "b", "strong", "em", "small", "code"}
ELEMENTS = TEXT_ELEMENTS | {"table", "thead", "tbody", "tr", "th", "td"}
ATTRIBUTES = {"class", "style", "scope"}
TEXT_STYLES = {"text-align", "font-weight", "font-size", "white-space"}
STYLES = TEXT_STYLES | {"border", "border-collapse", "padding", "margin", "width"}

QUESTIONS = 140  # in an export for a small class: 5 of each kind


def category_path(text):
    """In Moodle, one slash separates categories, and two are a slash in a name."""
    return [name.replace("//", "/") for name in re.split("(?<!/)/(?!/)", text)]


def original(name):
    kind, _, seed = name.rpartition("-")
    return example(kind, int(seed))


class Online(Case):
    def assert_html(self, markup, *texts):
        """The HTML survives cleaning, and shows the texts."""
        tree = ElementTree.fromstring(f"<div>{markup}</div>")
        for element in tree.iter():
            self.assertIn(element.tag, ELEMENTS)
            self.assertLessEqual(set(element.attrib), ATTRIBUTES)
            styles = re.findall(r"([-\w]+):", element.get("style", ""))
            self.assertLessEqual(set(styles), STYLES)
        for text in texts:
            self.assertIn(text, list(tree.itertext()))

    def test_the_same_seed_gives_the_same_bytes(self):
        runs = []
        for _ in range(2):
            self.make("FORMAT=moodle")
            self.make("FORMAT=canvas")
            runs.append(self.files())
        self.assertEqual(*runs)

    def test_moodle(self):
        for lang in ("en", "zh"):
            self.make("FORMAT=moodle", f"RAFTLAB_LANG={lang}")
            quiz = ElementTree.fromstring(self.files()["moodle.xml"])
            self.assertEqual((quiz.tag, quiz[0].get("type")), ("quiz", "category"))

            questions = quiz.findall("question[@type='multichoice']")
            ids = [question.findtext("idnumber") for question in questions]
            self.assertEqual(len(ids), QUESTIONS)
            self.assertEqual(len(set(ids)), QUESTIONS, "Moodle drops an id that repeats")

            for element in quiz:
                if element.get("type") == "category":
                    path = category_path(element.findtext("*/text"))
                    self.assertEqual(path[:2], ["$course$", "top"])
                    self.assertEqual(len(path), 4)
                else:
                    self.check_moodle_question(element, path[-1], lang)

    def check_moodle_question(self, element, category, lang):
        question = original(element.findtext("name/text"))
        self.assertEqual(element.get("type"), "multichoice")
        self.assertEqual(category, TOPICS[question.topic][lang])
        self.assertLessEqual(len(element.findtext("idnumber")), 100)
        self.assertEqual(element.findtext("single"), "true")
        self.assertEqual(element.findtext("answernumbering"), "ABCD")

        for text in element.iter("text"):
            self.assertEqual(list(text), [], "<text> may contain only a string")
        formats = {part.get("format") for part in element.iterfind(".//*[@format]")}
        self.assertEqual(formats, {"html"})

        self.assert_html(
            element.findtext("questiontext/text"),
            question.situation[0][lang],
            question.ask[lang],
            " ".join(one[lang] for one in question.conventions),
        )
        self.assert_html(element.findtext("generalfeedback/text"), question.explanation[0][lang])
        for answer, option in zip(element.findall("answer"), question.options, strict=True):
            self.assertEqual(answer.get("fraction"), "100" if option.is_right else "0")
            self.assert_html(answer.findtext("text"), option.text[lang])
            self.assertEqual(html.unescape(answer.findtext("feedback/text")), option.reason[lang])

    def canvas(self, *settings):
        """The quiz and its settings, found through the manifest."""
        self.make("FORMAT=canvas", *settings)
        with zipfile.ZipFile(io.BytesIO(self.files()["canvas.zip"])) as archive:
            files = {
                name: ElementTree.fromstring(archive.read(name)) for name in archive.namelist()
            }
        manifest = files.pop("imsmanifest.xml")
        self.assertEqual({file.get("href") for file in manifest.iterfind(".//{*}file")}, set(files))

        resource = manifest.find(".//{*}resource[@type='imsqti_xmlv1p2']")
        dependency = resource.find("{*}dependency").get("identifierref")
        meta_path = manifest.find(f".//{{*}}resource[@identifier='{dependency}']").get("href")
        quiz_path = resource.find("{*}file").get("href")
        meta = files[meta_path]
        quiz = files[quiz_path].find("{*}assessment")
        self.assertEqual({quiz.get("ident"), meta.get("identifier")}, {resource.get("identifier")})
        return quiz, meta

    def test_canvas(self):
        for lang in ("en", "zh"):
            quiz, meta = self.canvas("N=9", f"RAFTLAB_LANG={lang}")
            groups = quiz.findall("{*}section/{*}section")
            shares = [int(group.findtext(".//{*}selection_number")) for group in groups]
            self.assertEqual(sorted(shares), [1, 1, 1, 1, 1, 2, 2])
            self.assertEqual(meta.findtext("{*}points_possible"), "9")

            idents = [part.get("ident") for part in groups + quiz.findall(".//{*}item")]
            self.assertEqual(len(set(idents)), len(TOPICS) + QUESTIONS)
            for ident in idents:
                self.assertRegex(ident, r"\A[a-z]\w*\Z", "it becomes a file name")

            for group in groups:
                for item in group.findall("{*}item"):
                    self.check_canvas_item(item, group.get("title"), lang)

    def check_canvas_item(self, item, title, lang):
        question = original(item.get("title"))
        self.assertEqual(title, TOPICS[question.topic][lang])
        fields = {field[0].text: field[1].text for field in item.iterfind(".//{*}qtimetadatafield")}
        self.assertEqual(fields["question_type"], "multiple_choice_question")
        self.assert_html(
            item.findtext("{*}presentation/{*}material/{*}mattext[@texttype='text/html']"),
            question.situation[0][lang],
            question.ask[lang],
        )

        feedback = {
            part.get("ident"): part.findtext(".//{*}mattext")
            for part in item.iterfind("{*}itemfeedback")
        }
        self.assert_html(feedback.pop("general_fb"), question.explanation[0][lang])
        # Canvas takes feedback with these words in its id for that of the whole question.
        self.assertNotRegex(" ".join(feedback), "(?i)wrong|correct|solution|general|all")

        scores = {}
        reasons = {}
        response = item.find(".//{*}response_lid").get("ident")
        for condition in item.iterfind(".//{*}respcondition"):
            for chosen in condition.iterfind(".//{*}varequal"):
                self.assertEqual(chosen.get("respident"), response)
                # The last condition that names an option sets its score.
                scores[chosen.text] = float(condition.findtext("{*}setvar[@varname='SCORE']", "0"))
                for link in condition.iterfind("{*}displayfeedback"):
                    reasons.setdefault(chosen.text, feedback[link.get("linkrefid")])

        labels = {
            label.get("ident"): label.findtext(".//{*}mattext[@texttype='text/plain']")
            for label in item.iterfind(".//{*}response_label")
        }
        self.assertEqual(fields["original_answer_ids"], ",".join(labels))
        for ident, option in zip(labels, question.options, strict=True):
            self.assertEqual(labels[ident], option.text[lang])
            self.assertEqual(scores[ident] > 0, option.is_right)
            self.assertEqual(reasons[ident], option.reason[lang])

    def test_another_quiz_does_not_replace_the_first_in_canvas(self):
        def idents(setting):
            quiz, _ = self.canvas("N=1", setting)
            return {item.get("ident") for item in quiz.iterfind(".//{*}item")}

        first = idents("SEED=1")
        for setting in ("SEED=2", "TITLE=<2>", "DATE=3 May"):
            self.assertFalse(first & idents(setting))

    def test_another_quiz_gets_other_categories_in_moodle(self):
        quizzes = []
        for setting in (
            "SEED=987654321",
            "SEED=2",
            "TOPICS=votes",
            "TITLE=/Quiz <b> 1/2/",
            "DATE=3 May",
        ):
            printed = self.make("FORMAT=moodle", "N=1", "SEED=987654321", setting)
            content = self.files()["moodle.xml"]
            self.assertNotIn(b"987654321", content)

            path = ElementTree.fromstring(content).findtext("question/category/text")
            _, _, quiz, _ = category_path(path)
            self.assertNotIn("<", quiz)
            self.assertIn(quiz.strip(), printed)
            quizzes.append(quiz)
        self.assertEqual(len(set(quizzes)), 5)

    def test_a_large_class_gets_more_versions(self):
        self.enrol(*(f"Student {n}" for n in range(30)))
        self.assertIn("2 of 60: votes", self.make("FORMAT=moodle", "TOPICS=votes", "N=2"))


if __name__ == "__main__":
    suite.main()
