# SPDX-License-Identifier: Apache-2.0
"""Recognises the columns of a class list by their titles, in several languages."""

import re
from functools import cache

# Titles of columns, in lower case and without spaces or punctuation. Earlier titles are preferred.
FIRST = ["firstname", "givenname", "first", "vorname", "名", "名字", "prénom", "nombre"]
LAST = [
    "lastname",
    "surname",
    "familyname",
    "last",
    "nachname",
    "familienname",
    "姓",
    "姓氏",
    "nomdefamille",
    "apellidos",
    "apellido",
]
WHOLE = [
    "fullname",
    "studentname",
    "vollständigername",
    "姓名",
    "学生姓名",
    "全名",
    "name",
    "names",
    "namen",
    "nom",
    "student",
    "students",
    "studentin",
    "studierender",
    "studierende",
    "teilnehmerin",
    "teilnehmer",
    "学生",
]
# These columns stand in for a name that is missing. GitHub Classroom's roster has the first two.
LOGINS = [
    "identifier",
    "githubusername",
    "username",
    "anmeldename",
    "用户名",
    "emailaddress",
    "email",
    "emailadresse",
    "sisloginid",
    "studentid",
    "sid",
    "idnumber",
    "matrikelnummer",
    "学号",
]
ROLES = [
    "role",
    "roles",
    "courserole",
    "rolename",
    "enrollmenttype",
    "usertype",
    "type",
    "rolle",
    "rollen",
    "角色",
    "身份",
]
STATUS = "status|statut|estado|stato|状态"  # a pattern for that column of Moodle's worksheet

# The first of these columns that a student has gives the id. A student knows the early ones by
# heart.
IDS = [
    re.compile(pattern)
    for pattern in (
        r"(?:student|matriculation|matric|registration|reg|roll|enroll?ment|candidate|id|"
        r"university|campus)(?:id)?(?:id|number|nummer|num|no|nr)|"
        r"sid|sisuserid|matr(?:ikel)?(?:nummer|nr)|matrikel|mtknr|"
        r"学号(?:工号)?|学工号|学生编号|学籍号|"
        r"n(?:uméro|o|º)?d?(?:étudiant|identification)|númerodeid|matr[ií]cul[ae]",
        r"sisloginid|username|login(?:id)?|netid|u(?:ser)?id|"
        r"anmeldename|benutzername|kennung|用户名|账号",
        r"id",
        r"e?mail(?:address|adresse)?|电子邮件(?:地址)?|电子邮箱|邮箱|"
        r"adressedecourriel|direccióndecorreo",
        r"identifier",
        r"githubusername",
    )
]


def bare(title: str) -> str:
    """A title in lower case, without spaces or punctuation."""
    return re.sub(r"[\W_]", "", title.lower())


def columns_with(known: list[str], titles: list[str]) -> list[int]:
    """The columns that have one of the known titles, in the order of `known`."""
    return [titles.index(title) for title in known if title in titles]


def is_anonymous_worksheet(header: list[str]) -> bool:
    """Whether Moodle has left out the names. The status then follows the participant's number. In
    each language, a worksheet has titles such as "Last modified (grade)"."""
    if len(header) < 2 or not re.fullmatch(STATUS, bare(header[1])):
        return False
    return header[0] == "Identifier" or any(re.search("[(（]", title) for title in header[2:])


def name_columns(header: list[str]) -> list[int]:
    """The columns of the first and the last name, or that of the whole name, or else that of
    Moodle's "Participant 17". Empty if the row is no header."""
    titles = [bare(title) for title in header]
    first = columns_with(FIRST, titles)
    last = columns_with(LAST, titles)
    whole = columns_with(WHOLE, titles)
    if first and last:
        return [first[0], last[0]]
    if first and whole and titles[whole[0]] in ("name", "nom"):  # as in "Name;Vorname"
        return [first[0], whole[0]]
    if whole or last or first:
        return (whole or last or first)[:1]
    return [0] if is_anonymous_worksheet(header) else []


@cache
def id_titles(titles: tuple[str, ...]) -> list[str]:
    """The titles of the columns with ids, the best first. A remark may follow a title: "Student ID
    (8 digits)"."""

    def without_remark(title: str) -> str:
        return re.split(r"[(（](?!\d+\))", title)[0]

    found = []
    for pattern in IDS:
        found += [title for title in titles if pattern.fullmatch(bare(without_remark(title)))]
    return found
