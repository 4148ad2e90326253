# SPDX-License-Identifier: Apache-2.0
"""Questions as Moodle XML, and as the zip that Canvas imports (QTI 1.2). Both systems draw
questions for each student from groups, so the files contain no names."""

import io
import re
import zipfile
from dataclasses import dataclass
from html import escape

from lab.base.version import version
from lab.questions.question import Question
from lab.questions.sheets.draw import hash_of
from lab.questions.sheets.markup import conventions, explanation, statement, text

XML = '<?xml version="1.0" encoding="UTF-8"?>\n'


@dataclass(frozen=True)
class Group:
    """The questions of a topic."""

    title: str
    share: int  # each student gets so many of them
    questions: list[Question]


def whole_statement(question: Question, lang: str) -> str:
    """A student sees each question by itself, so each has its conventions."""
    return (f"<p>{conventions([question], lang)}</p>" if question.conventions else "") + statement(
        question, lang
    )


def category(title: str, groups: list[Group], lang: str) -> str:
    """The name of a quiz's category. An import adds to a category of the same name, so other
    content gets another."""
    name = title.replace("<", "＜")  # Moodle would remove the rest as a tag
    return f"{name} [{hash_of(title, groups, lang) >> 32:08x}]"


def moodle(title: str, groups: list[Group], lang: str) -> bytes:
    """A category for the quiz, and one in it for each group."""
    parts = []
    quiz = category(title, groups, lang)
    for group in groups:
        path = "/".join(
            re.sub("^/", " /", name).replace("/", "//")
            for name in ("$course$", "top", quiz, group.title)
        )
        parts.append(
            f'<question type="category"><category><text>{escape(path)}</text></category></question>\n'
        )
        parts += [moodle_question(question, lang) for question in group.questions]
    return f"{XML}<quiz>\n<!-- RaftLab {version()} -->\n{''.join(parts)}</quiz>\n".encode()


def moodle_question(question: Question, lang: str) -> str:
    def field(tag: str, html: str) -> str:
        return f'<{tag} format="html"><text>{escape(html)}</text></{tag}>'

    answers = "".join(
        f'<answer fraction="{100 if option.is_right else 0}" format="html">'
        f"<text>{escape(text(option.text[lang]))}</text>{field('feedback', text(option.reason[lang]))}"
        "</answer>\n"
        for option in question.options
    )
    return f"""<question type="multichoice">
<name><text>{escape(question.name)}</text></name><idnumber>{escape(question.name)}</idnumber>
{field("questiontext", whole_statement(question, lang))}
{field("generalfeedback", explanation(question, lang))}
<defaultgrade>1</defaultgrade><penalty>0.3333333</penalty>
<single>true</single><shuffleanswers>true</shuffleanswers><answernumbering>ABCD</answernumbering>
{answers}<tags><tag><text>{escape(question.kind)}</text></tag></tags>
</question>
"""


def canvas(title: str, groups: list[Group], lang: str) -> bytes:
    """A quiz that draws its questions from the groups."""
    # An import replaces earlier objects that have the same identifier. So other content gets other
    # identifiers.
    quiz = f"raftlab{hash_of(title, groups, lang):016x}"
    sections = "".join(canvas_group(f"{quiz}_{at}", group, lang) for at, group in enumerate(groups))
    files = {
        "imsmanifest.xml": f"""\
<manifest identifier="{quiz}_package" xmlns="http://www.imsglobal.org/xsd/imsccv1p1/imscp_v1p1">
<!-- RaftLab {version()} -->
<metadata><schema>IMS Content</schema><schemaversion>1.1.3</schemaversion></metadata><organizations/>
<resources>
<resource identifier="{quiz}" type="imsqti_xmlv1p2">
<file href="{quiz}/{quiz}.xml"/><dependency identifierref="{quiz}_meta"/></resource>
<resource identifier="{quiz}_meta" type="associatedcontent/imscc_xmlv1p1/learning-application-resource"
href="{quiz}/assessment_meta.xml"><file href="{quiz}/assessment_meta.xml"/></resource>
</resources></manifest>
""",
        f"{quiz}/assessment_meta.xml": f"""\
<quiz identifier="{quiz}" xmlns="http://canvas.instructure.com/xsd/cccv1p0">
<title>{escape(title)}</title><quiz_type>assignment</quiz_type><shuffle_answers>true</shuffle_answers>
<points_possible>{sum(group.share for group in groups)}</points_possible><allowed_attempts>1</allowed_attempts>
</quiz>
""",
        f"{quiz}/{quiz}.xml": f"""\
<questestinterop xmlns="http://www.imsglobal.org/xsd/ims_qtiasiv1p2">
<assessment ident="{quiz}" title="{escape(title)}"><section ident="root_section">
{sections}</section></assessment></questestinterop>
""",
    }
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for name, content in files.items():
            # with a fixed date, so that the same seed gives the same bytes
            entry = zipfile.ZipInfo(name)
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, XML + content, zipfile.ZIP_DEFLATED)
    return packed.getvalue()


def canvas_group(ident: str, group: Group, lang: str) -> str:
    items = "".join(
        canvas_item(f"{ident}_{at}", question, lang) for at, question in enumerate(group.questions)
    )
    return f"""<section ident="{ident}" title="{escape(group.title)}">
<selection_ordering><selection><selection_number>{group.share}</selection_number>
<selection_extension><points_per_item>1</points_per_item></selection_extension></selection></selection_ordering>
{items}</section>
"""


def canvas_item(ident: str, question: Question, lang: str) -> str:
    def material(content: str, form: str = "plain") -> str:
        return f'<material><mattext texttype="text/{form}">{escape(content)}</mattext></material>'

    def feedback(name: str, content: str) -> str:
        return f'<itemfeedback ident="{name}_fb"><flow_mat>{content}</flow_mat></itemfeedback>\n'

    def shows(name: str, condition: str) -> str:
        return (
            f'<respcondition continue="Yes"><conditionvar>{condition}</conditionvar>'
            f'<displayfeedback feedbacktype="Response" linkrefid="{name}_fb"/></respcondition>\n'
        )

    def chosen(name: str) -> str:
        return f'<varequal respident="response1">{name}</varequal>'

    # Students can see these ids in the page of the quiz, so the ids must not reveal the answer.
    options = {str(1000 + at): option for at, option in enumerate(question.options)}
    right = next(name for name, option in options.items() if option.is_right)
    fields = {
        "question_type": "multiple_choice_question",
        "points_possible": "1",
        "original_answer_ids": ",".join(options),
        "assessment_question_identifierref": f"{ident}_bank",
    }
    metadata = "".join(
        f"<qtimetadatafield><fieldlabel>{label}</fieldlabel><fieldentry>{entry}</fieldentry>"
        "</qtimetadatafield>\n"
        for label, entry in fields.items()
    )
    labels = "".join(
        f'<response_label ident="{name}">{material(option.text[lang])}</response_label>\n'
        for name, option in options.items()
    )
    conditions = shows("general", "<other/>") + "".join(
        shows(name, chosen(name)) for name in options
    )
    reasons = "".join(
        feedback(name, material(option.reason[lang])) for name, option in options.items()
    )
    # Canvas takes an option's points from the last condition that names it. So the score is set
    # last.
    return f"""<item ident="{ident}" title="{escape(question.name)}">
<itemmetadata><qtimetadata>{metadata}</qtimetadata></itemmetadata>
<presentation>{material(whole_statement(question, lang), "html")}
<response_lid ident="response1" rcardinality="Single"><render_choice>{labels}</render_choice></response_lid>
</presentation>
<resprocessing><outcomes><decvar maxvalue="100" minvalue="0" varname="SCORE" vartype="Decimal"/></outcomes>
{conditions}<respcondition continue="No"><conditionvar>{chosen(right)}</conditionvar>
<setvar action="Set" varname="SCORE">100</setvar></respcondition></resprocessing>
{feedback("general", material(explanation(question, lang), "html"))}{reasons}</item>
"""
