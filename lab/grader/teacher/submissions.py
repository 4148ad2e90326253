# SPDX-License-Identifier: Apache-2.0
"""The files, folders and archives that `--grade FILE...` names, of a student or of a class. Each student has at least
one Submission, even with an empty folder: nobody is missing in the gradebook."""

import functools
import importlib
import itertools
import os
import re
import stat
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from lab.grader import courses
from lab.grader.blanks import BIGGEST, decode
from lab.grader.kinds import ARCHIVES, kind_of
from lab.grader.steps import TOP
from lab.grader.teacher.archives import CannotOpen, Member, opened
from lab.grader.words import join, say

DEEP = 8  # folders in folders
MOST = 3000  # files that are looked at for one student
# Files that systems and tools add, and that nobody hands in on purpose.
JUNK = re.compile(r"(?:^|/)(?:__MACOSX|\.git|\.svn|\.vscode|\.idea|build|\.DS_Store|Thumbs\.db|desktop\.ini|"
                  r"\._[^/]*|~\$[^/]*)(?:/|$)", re.I)
SOURCE = re.compile(r".*\.(?:c|h|txt|text|cpp|cc|sim|zip|tar|tgz|txz|tbz2?|gz|xz|bz2)|[^.]*", re.I | re.S)
COPY = re.compile(r" ?\(\d+\)|-\d+|(?<=\.c)\.txt")  # as browsers, Canvas and editors rename a file
# The prefixes that Moodle, Canvas and Blackboard give a student's files if a whole class is in one folder.
STUDENT = re.compile(r"(.+?_assignsubmission_[a-z]+)_?|(.+?_(?:late_)?\d{2,})_\d{2,}_|(.+?_attempt_\d{4}[-\d]+)_?",
                     re.I | re.S)
# Names of folders in a student's tree. Sibling folders with other names belong to different students.
OF_A_TREE = set("""raft lab server client documentation src source include inc doc docs lib test tests tester bin out
    .github""".split())
WHOLE, SAME, ALIKE, ANY, NEVER = range(5)  # how likely a file is to be the one that is meant, by its name


class CannotRead(Exception):
    """A file that cannot be read, and why (for people)."""


@dataclass
class Submission:
    """The work that one student has handed in."""

    name: str  # as reports call it
    course: Any = None  # None: there is nothing to judge
    files: dict[str, str] = field(default_factory=dict)  # by the names that the course gives them
    reason: tuple[str, dict[str, str]] = ("", {})  # why there is nothing, in words
    unreadable: bool = False  # whether the reason is that it can't be read
    why: str = ""  # the reason as a message


class Looked(NamedTuple):
    """A file that was looked at."""

    member: Member
    rank: int
    kind: str  # "" of one that belongs to a course
    text: str = ""
    course: Any = None


def alike(name: str, wanted: str) -> int:
    """Whether a file has this name, or a variant that browsers, systems and people make: "raft (1).c", "Copy of
    raft.c", "raft.c.txt"."""
    if name.lower() == wanted:
        return SAME
    stem = re.escape(os.path.splitext(wanted)[0])
    found = re.fullmatch(rf"(?:.*[^a-z])?{stem}(?:[^a-z].*)?\.(?:c|txt|cpp|text)", name, re.I | re.S)
    return ALIKE if found else ANY


class Collector:
    """Looks for what was handed in for a course, or for any."""

    def __init__(self, lang: str, course: str = "") -> None:
        self.lang = lang
        self.courses = courses.known(course)
        if not course and os.path.isdir(os.path.join(TOP, "lab", "hunts")):  # only the teacher's tree has them
            self.courses = [*self.courses, importlib.import_module("lab.hunts.grade").HUNTS]
        self.wanted = [one.files[0] for one in self.courses]

    def collect(self, paths: Iterable[str]) -> list[Submission]:
        """The submissions in the paths that a teacher has named."""
        found: list[Submission] = []
        for student, some in itertools.groupby(paths, key=lambda path: (os.path.dirname(path), owner(path) or path)):
            named = list(some)
            found += self.of(named[0]) if len(named) == 1 else self.student(student[1], list(map(self.own, named)))
        known = list(dict.fromkeys(one.course for one in found if one.course))
        asked = self.courses if len(self.courses) == 1 else known or [courses.make(courses.of_tree())]
        for one in found:
            if not one.course:
                name = os.path.basename(one.name)  # it may tell the course, although the content does not
                meant = [course for course in self.courses if name == os.path.basename(course.files[0])]
                one.why = self.told(*one.reason, meant if meant and set(meant).isdisjoint(asked) else asked)
        return found

    def told(self, key: str, names: dict[str, str], asked: Iterable[Any]) -> str:
        """Why there is nothing to judge, and what should be handed in for these courses."""
        files = [say(self.lang, "files-on-own", files=course.files[0], own=f"{course.below}.c") if course.below else
                 join(self.lang, course.files) for course in asked]
        what = say(self.lang, key, kib=BIGGEST >> 10, file=" / ".join(course.files[0] for course in asked), **names)
        return say(self.lang, "hand-in", what=what, files=" / ".join(files)) if key.startswith("kind-") else what

    # --- what a path stands for ---------------------------------------------------------------

    def of(self, path: str) -> list[Submission]:
        """The submissions of a file, a folder or an archive."""
        if os.path.isdir(path):
            folders, files = entries(path)
            return self.of_place(path, {name: functools.partial(self.walk, path, name) for name in folders},
                                 [self.member(path, name) for name in files])
        one = self.look(self.own(path))
        for first in [one, *self.firsts(path)] if one.kind == "other" else [one]:
            if first.course:
                return [self.submission(first, self.around(first.member.path))]
        return self.of_archive(one.member, True) if one.kind in ARCHIVES else [self.wrong(one)]

    def of_archive(self, packed: Member, may_be_class: bool = False, deep: int = 1) -> list[Submission]:
        """The submissions of an archive. If it holds one student's files, the report uses the archive's name for
        them."""
        try:
            with opened(packed) as members:
                members = sorted((one for one in members if not JUNK.search(one.name)), key=lambda one: one.name)
                folders = {name: list(some) for name, some in itertools.groupby(
                    members, key=lambda one: one.name.partition("/")[0] if "/" in one.name else "")}
                files = [one for one in members if "/" not in one.name]
                folders.pop("", None)
                if may_be_class and self.is_class(list(folders), files):
                    return self.of_place(packed.path, {name: functools.partial(folders.pop, name) for name in folders},
                                         files)
                found = [one for one in self.student(packed.path, members, deep) if one.course]
        except CannotOpen as error:
            return [Submission(packed.path, reason=(f"kind-{error}", {}))]
        if len(found) == 1:
            found[0].name = packed.path
        return found or [Submission(packed.path, reason=("kind-archive-without", {}))]

    def of_place(self, where: str, folders: Mapping[str, Callable[[], list[Member]]],
                 files: list[Member]) -> list[Submission]:
        """The submissions of a folder or an archive, given its own files and functions that read its subfolders."""
        if not self.is_class(list(folders), files):
            return self.student(where, files + [member for read in folders.values() for member in read()])
        found = {name: self.student(os.path.join(where, name), read()) for name, read in folders.items()}
        for name, some in itertools.groupby(files, key=lambda one: owner(one.name) or one.name):
            found[name] = self.student(where, [one._replace(name=STUDENT.sub("", one.name, 1)) for one in some])
        return [one for _, some in sorted(found.items()) for one in some]

    def is_class(self, folders: list[str], files: list[Member]) -> bool:
        """Whether a place contains the work of several students, with a folder or a file for each."""
        names = [name.lower() for name in folders] + [one.name.lower() for one in files]
        if "raft" in folders or any(os.path.basename(wanted) in names for wanted in self.wanted) or \
                2 * sum(name.lower() in OF_A_TREE for name in folders) > len(folders):
            return False
        return len(folders) > 1 or any(map(owner, names))

    # --- one student --------------------------------------------------------------------------

    def student(self, where: str, members: list[Member], deep: int = 2) -> list[Submission]:
        """Finds the student's file under any name, and the files that belong to it. deep: how many archives may be
        nested."""
        ranked = sorted((self.rank(one.name), one.name.count("/"), one.name, i) for i, one in enumerate(members))
        looked: list[Looked] = []
        for likely, some in itertools.groupby(ranked, key=lambda key: SAME if key[0] == ALIKE else key[0]):
            right = [one for one in looked if one.course]
            if right and likely >= ANY or any(one.course.worked(one.text) for one in right) or likely == NEVER:
                break
            looked += [self.look(members[i]) for *_, i in some]
        if any(one.course for one in looked):
            return self.meant([one for one in looked if one.course], members)
        packed = [one for one in looked if one.kind in ARCHIVES]
        if packed and deep:
            return [found for one in packed for found in self.of_archive(one.member, deep=deep - 1)]
        return self.nothing(where, members, looked)

    def meant(self, right: list[Looked], members: list[Member]) -> list[Submission]:
        """Selects the files that the student wants graded. A file that another one builds on is not graded by itself.
        An unchanged copy is graded only if there is nothing else. Different versions at the same depth are all
        graded, because nobody knows which one is meant."""
        below = {one.course.below for one in right}
        own = [one for one in right if one.course.name not in below]
        own = [one for one in own if one.course.worked(one.text)] or own[:1]
        home = os.path.dirname(own[0].member.name)
        versions: dict[str, Looked] = {}
        for one in own:
            if one.member.name.count("/") == own[0].member.name.count("/"):
                versions.setdefault(one.text, one)
        if own[0].rank == ANY and sum(os.path.dirname(one.member.name) == home for one in versions.values()) > 1:
            # Files with different names side by side belong to a class, and so do the other files there.
            return [self.alone(one) for one in members if os.path.dirname(one.name) == home]
        found = [self.submission(one, members) for one in versions.values()]
        return [one for i, one in enumerate(found) if one.files not in [other.files for other in found[:i]]]

    def nothing(self, where: str, members: list[Member], looked: list[Looked]) -> list[Submission]:
        """The submissions for a student who has handed in no file of a course."""
        named = [one for one in looked if one.rank in (WHOLE, SAME)]
        sources = [one for one in looked if one.member.name.endswith(".c")]
        if not named and len(sources) > 1:  # of a class, then
            home = os.path.dirname(sources[0].member.name)
            return [self.alone(one) for one in members if os.path.dirname(one.name) == home]
        chosen = [one.member for one in named or sources] or (members if len(members) == 1 else [])
        if chosen:
            return [self.alone(chosen[0])]
        names = ", ".join([one.name for one in members][:3]) + (", ..." if members[3:] else "")
        reason = "folder-without" if names else "empty-folder"
        return [Submission(where, reason=(reason, {"files": names}), unreadable=True)]

    # --- one file -----------------------------------------------------------------------------

    def rank(self, name: str) -> int:
        base = os.path.basename(name)
        if any("/" in course.files[-1] and name.lower().endswith(course.files[0]) for course in self.courses):
            return WHOLE
        found = min(alike(base, os.path.basename(wanted)) for wanted in self.wanted)
        return found if found < ANY or SOURCE.fullmatch(base) else NEVER

    def look(self, member: Member) -> Looked:
        try:
            data = member.read(BIGGEST + 1)
        except CannotRead as error:
            return Looked(member, self.rank(member.name), "unreadable", str(error))
        kind = kind_of(data, lambda text: courses.recognise(text, self.courses) is not None)
        text = "" if kind else decode(data)
        course = None if kind else courses.recognise(text, self.courses)
        return Looked(member, self.rank(member.name), kind, text, course)

    def firsts(self, path: str) -> list[Looked]:
        """The files that come first in the courses that have this file as a further one."""
        return [self.look(self.own(path.removesuffix(name) + course.files[0])) for course in self.courses
                for name in course.files[1:] if f"/{path}".endswith(f"/{name}")]

    def submission(self, one: Looked, members: Iterable[Member]) -> Submission:
        """The submission of a file, with those of the members beside it that belong to it."""
        home = os.path.dirname(one.member.name)

        def other(name: str) -> str:
            """The text of the course's file with this name. In a tree, it may be in a subfolder."""
            for wanted in (from_first(one.course, name), os.path.basename(name)):
                place = os.path.join(home, os.path.dirname(wanted)).rstrip("/")
                near = [(alike(os.path.basename(member.name), os.path.basename(wanted)), member.name, member)
                        for member in members if os.path.dirname(member.name) == place]
                for likely, _, member in sorted(near, key=lambda found: found[:2]):
                    found = self.look(member) if likely < ANY else None
                    is_copy = COPY.sub("", os.path.basename(member.name)).lower() == os.path.basename(wanted)
                    if found and (found.course or is_copy and found.kind == "other"):
                        return found.text or decode(member.read(BIGGEST))
            return ""
        return Submission(one.member.path, one.course, one.course.gather(one.text, other))

    def alone(self, member: Member) -> Submission:
        """The submission of a file of any kind, without the files beside it."""
        one = self.look(member)
        return self.submission(one, []) if one.course else self.wrong(one)

    @staticmethod
    def wrong(one: Looked) -> Submission:
        """The submission for a file that belongs to no course."""
        unreadable = one.kind == "unreadable"
        reason = "cannot-read-it" if unreadable else f"kind-{one.kind}"
        return Submission(one.member.path, reason=(reason, {"why": one.text}), unreadable=unreadable)

    # --- folders ------------------------------------------------------------------------------

    def member(self, folder: str, name: str) -> Member:
        path = os.path.join(folder, name)
        return Member(name, path, lambda most: read_submission(path, self.lang, most))

    def own(self, path: str) -> Member:
        """A file that a teacher has named, as its student calls it."""
        folder, name = os.path.split(path)
        return self.member(folder, name)._replace(name=STUDENT.sub("", name, 1), path=path)

    def around(self, path: str) -> list[Member]:
        """The files beside a file that a teacher has named, including those in the subfolders that courses use. In the
        folder of a class, only the same student's files."""
        folder = os.path.dirname(path)
        inner = {os.path.dirname(from_first(course, file)) for course in self.courses for file in course.files}
        paths = [os.path.join(folder, under, name) for under in {"", *inner}
                 for name in entries(os.path.join(folder, under))[1]]
        return [self.own(one) if owner(path) else self.member(folder, os.path.relpath(one, folder or "."))
                for one in paths if owner(one) == owner(path)]

    def walk(self, folder: str, name: str, deep: int = DEEP) -> list[Member]:
        """All files in a folder of a folder."""
        folders, files = entries(os.path.join(folder, name))
        found = [self.member(folder, os.path.join(name, file)) for file in files]
        for inner in folders if deep else ():
            if len(found) < MOST:
                found += self.walk(folder, os.path.join(name, inner), deep - 1)
        return found


def from_first(course: Any, name: str) -> str:
    """The path of a course's file, seen from the folder of its first file."""
    return os.path.relpath(name, os.path.dirname(course.files[0]) or ".")


def owner(path: str) -> str:
    """The student that a course system has put before a file's name; "" if there is none."""
    found = STUDENT.match(os.path.basename(path))
    return next(filter(None, found.groups())) if found else ""


def entries(folder: str) -> tuple[list[str], list[str]]:
    """(names of the folders, names of the files) in a folder, without JUNK. A link counts as its target if the target
    is in the same folder. Otherwise it counts as a file that can't be read."""
    folders: list[str] = []
    files: list[str] = []
    try:
        found = sorted(os.scandir(folder or "."), key=lambda entry: entry.name)
    except OSError:
        return [], []
    for entry in found:
        if not JUNK.search(entry.name):
            (folders if entry.is_dir(follow_symlinks=False) else files).append(entry.name)
    return folders, files


def left_out(files: Iterable[str]) -> list[tuple[str, list[str]]]:
    """Given the files that a pattern like students/*/raft.c matched, finds the sibling folders without such a file."""
    found: dict[tuple[str, str], set[str]] = {}  # (folder of the class, name of the file): folders of students
    for path in files:
        student, name = os.path.split(path)
        if os.path.basename(student) == "raft":
            student = os.path.dirname(student)
        found.setdefault((os.path.dirname(student), name), set()).add(os.path.basename(student))
    return [(folder, sorted(set(entries(folder)[0]) - students))
            for (folder, _), students in found.items() if len(students) > 1]


def read_submission(path: str, lang: str, most: int = BIGGEST + 1) -> bytes:
    """The first bytes of a file. A pipe or a device may never end, so only ordinary files are read. CannotRead says why
    not."""
    if os.path.islink(path) and not _stays(path):
        raise CannotRead(say(lang, "link", to=os.readlink(path)))
    try:
        fd = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_CLOEXEC)
    except (OSError, ValueError) as error:
        raise CannotRead(getattr(error, "strerror", "") or str(error)) from error
    try:
        if not stat.S_ISREG(os.fstat(fd).st_mode):
            raise CannotRead(say(lang, "no-ordinary-file"))
        with os.fdopen(fd, "rb", closefd=False) as file:
            return file.read(most)
    except OSError as error:
        raise CannotRead(error.strerror) from error
    finally:
        os.close(fd)


def _stays(path: str) -> bool:
    """Whether a link points into its own folder. Otherwise it may point to another student's work."""
    folder = os.path.realpath(os.path.dirname(path) or ".")
    return os.path.commonpath([folder, os.path.realpath(path)]) == folder
