# SPDX-License-Identifier: Apache-2.0
"""Questions as Moodle XML, and as the zip that Canvas imports (QTI 1.2).

Both systems draw questions for each student from groups, so the files contain no names."""

import io
import re
import zipfile
from dataclasses import dataclass
from html import escape

from lab.base.version import version
from lab.questions.question import Option, Question
from lab.questions.sheets.draw import hash_of
from lab.questions.sheets.markup import conventions, explanation, statement, text

XML = '<?xml version="1.0" encoding="UTF-8"?>\n'
FILE_MODE = 0o644 << 16  # as a zip stores it
FIRST_OPTION_ID = 1000


@dataclass(frozen=True)
class Group:
    """The questions of a topic."""

    title: str
    share: int  # each student gets so many of them
    questions: list[Question]


def whole_statement(question: Question, lang: str) -> str:
    """A student sees each question by itself, so each has its conventions."""
    body = statement(question, lang)
    if not question.conventions:
        return body
    rules = conventions([question], lang)
    return f"<p>{rules}</p>{body}"


# --- Moodle ---


def category(title: str, groups: list[Group], lang: str) -> str:
    """The name of a quiz's category.

    An import adds to a category of the same name, so the name has a hash of the content."""
    name = title.replace("<", "＜")  # Moodle would remove the rest as a tag
    short_hash = hash_of(title, groups, lang) >> 32
    return f"{name} [{short_hash:08x}]"


def moodle(title: str, groups: list[Group], lang: str) -> bytes:
    """A category for the quiz, and one in it for each group."""
    quiz = category(title, groups, lang)
    parts = []
    for group in groups:
        parts.append(moodle_category("$course$", "top", quiz, group.title))
        parts += [moodle_question(question, lang) for question in group.questions]
    body = "".join(parts)
    return f"{XML}<quiz>\n<!-- RaftLab {version()} -->\n{body}</quiz>\n".encode()


def moodle_category(*names: str) -> str:
    # One slash separates the names, and two are a slash in a name. So no name may begin with one.
    quoted = [re.sub("^/", " /", name).replace("/", "//") for name in names]
    path = escape("/".join(quoted))
    return f'<question type="category"><category><text>{path}</text></category></question>\n'


def moodle_field(tag: str, html: str) -> str:
    return f'<{tag} format="html"><text>{escape(html)}</text></{tag}>'


def moodle_answer(option: Option, lang: str) -> str:
    percent = 100 if option.is_right else 0
    content = escape(text(option.text[lang]))
    feedback = moodle_field("feedback", text(option.reason[lang]))
    return f'<answer fraction="{percent}" format="html"><text>{content}</text>{feedback}</answer>\n'


def moodle_question(question: Question, lang: str) -> str:
    body = moodle_field("questiontext", whole_statement(question, lang))
    feedback = moodle_field("generalfeedback", explanation(question, lang))
    answers = "".join(moodle_answer(option, lang) for option in question.options)
    return f"""<question type="multichoice">
<name><text>{escape(question.name)}</text></name><idnumber>{escape(question.name)}</idnumber>
{body}
{feedback}
<defaultgrade>1</defaultgrade><penalty>0.3333333</penalty>
<single>true</single><shuffleanswers>true</shuffleanswers><answernumbering>ABCD</answernumbering>
{answers}<tags><tag><text>{escape(question.kind)}</text></tag></tags>
</question>
"""


# --- Canvas ---


def canvas(title: str, groups: list[Group], lang: str) -> bytes:
    """A quiz that draws its questions from the groups."""
    # An import replaces objects with the same identifier, so that has a hash of the content.
    content_hash = hash_of(title, groups, lang)
    quiz = f"raftlab{content_hash:016x}"
    files = {
        "imsmanifest.xml": canvas_manifest(quiz),
        f"{quiz}/assessment_meta.xml": canvas_settings(quiz, title, groups),
        f"{quiz}/{quiz}.xml": canvas_assessment(quiz, title, groups, lang),
    }

    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for name, content in files.items():
            # A ZipInfo has a fixed date, so the same seed gives the same bytes.
            entry = zipfile.ZipInfo(name)
            entry.external_attr = FILE_MODE
            archive.writestr(entry, XML + content, zipfile.ZIP_DEFLATED)
    return packed.getvalue()


def canvas_manifest(quiz: str) -> str:
    return f"""\
<manifest identifier="{quiz}_package" xmlns="http://www.imsglobal.org/xsd/imsccv1p1/imscp_v1p1">
<!-- RaftLab {version()} -->
<metadata><schema>IMS Content</schema><schemaversion>1.1.3</schemaversion></metadata>\
<organizations/>
<resources>
<resource identifier="{quiz}" type="imsqti_xmlv1p2">
<file href="{quiz}/{quiz}.xml"/><dependency identifierref="{quiz}_meta"/></resource>
<resource identifier="{quiz}_meta" \
type="associatedcontent/imscc_xmlv1p1/learning-application-resource"
href="{quiz}/assessment_meta.xml"><file href="{quiz}/assessment_meta.xml"/></resource>
</resources></manifest>
"""


def canvas_settings(quiz: str, title: str, groups: list[Group]) -> str:
    points = sum(group.share for group in groups)
    return f"""\
<quiz identifier="{quiz}" xmlns="http://canvas.instructure.com/xsd/cccv1p0">
<title>{escape(title)}</title>\
<quiz_type>assignment</quiz_type><shuffle_answers>true</shuffle_answers>
<points_possible>{points}</points_possible><allowed_attempts>1</allowed_attempts>
</quiz>
"""


def canvas_assessment(quiz: str, title: str, groups: list[Group], lang: str) -> str:
    sections = "".join(canvas_group(f"{quiz}_{at}", group, lang) for at, group in enumerate(groups))
    return f"""\
<questestinterop xmlns="http://www.imsglobal.org/xsd/ims_qtiasiv1p2">
<assessment ident="{quiz}" title="{escape(title)}"><section ident="root_section">
{sections}</section></assessment></questestinterop>
"""


def canvas_group(ident: str, group: Group, lang: str) -> str:
    items = "".join(
        canvas_item(f"{ident}_{at}", question, lang) for at, question in enumerate(group.questions)
    )
    return f"""<section ident="{ident}" title="{escape(group.title)}">
<selection_ordering><selection><selection_number>{group.share}</selection_number>
<selection_extension><points_per_item>1</points_per_item></selection_extension>\
</selection></selection_ordering>
{items}</section>
"""


def qti_material(content: str, form: str = "plain") -> str:
    return f'<material><mattext texttype="text/{form}">{escape(content)}</mattext></material>'


def qti_feedback(name: str, content: str, form: str = "plain") -> str:
    material = qti_material(content, form)
    return f'<itemfeedback ident="{name}_fb"><flow_mat>{material}</flow_mat></itemfeedback>\n'


def qti_show_feedback(name: str, condition: str) -> str:
    return (
        f'<respcondition continue="Yes"><conditionvar>{condition}</conditionvar>'
        f'<displayfeedback feedbacktype="Response" linkrefid="{name}_fb"/></respcondition>\n'
    )


def qti_is_chosen(name: str) -> str:
    return f'<varequal respident="response1">{name}</varequal>'


def qti_metadata(ident: str, option_ids: list[str]) -> str:
    fields = {
        "question_type": "multiple_choice_question",
        "points_possible": "1",
        "original_answer_ids": ",".join(option_ids),
        "assessment_question_identifierref": f"{ident}_bank",
    }
    return "".join(
        f"<qtimetadatafield><fieldlabel>{label}</fieldlabel><fieldentry>{entry}</fieldentry>"
        "</qtimetadatafield>\n"
        for label, entry in fields.items()
    )


def canvas_item(ident: str, question: Question, lang: str) -> str:
    # Students can see these ids in the page of the quiz, so the ids must not reveal the answer.
    options = {str(at): option for at, option in enumerate(question.options, FIRST_OPTION_ID)}
    right = next(name for name, option in options.items() if option.is_right)
    metadata = qti_metadata(ident, list(options))
    body = qti_material(whole_statement(question, lang), "html")

    labels = ""
    conditions = qti_show_feedback("general", "<other/>")
    feedback = qti_feedback("general", explanation(question, lang), "html")
    for name, option in options.items():
        material = qti_material(option.text[lang])
        labels += f'<response_label ident="{name}">{material}</response_label>\n'
        conditions += qti_show_feedback(name, qti_is_chosen(name))
        feedback += qti_feedback(name, option.reason[lang])

    # Canvas takes an option's points from the last condition that names it, so the score is last.
    return f"""<item ident="{ident}" title="{escape(question.name)}">
<itemmetadata><qtimetadata>{metadata}</qtimetadata></itemmetadata>
<presentation>{body}
<response_lid ident="response1" rcardinality="Single">\
<render_choice>{labels}</render_choice></response_lid>
</presentation>
<resprocessing>\
<outcomes><decvar maxvalue="100" minvalue="0" varname="SCORE" vartype="Decimal"/></outcomes>
{conditions}<respcondition continue="No"><conditionvar>{qti_is_chosen(right)}</conditionvar>
<setvar action="Set" varname="SCORE">100</setvar></respcondition></resprocessing>
{feedback}</item>
"""
