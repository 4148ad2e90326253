# SPDX-License-Identifier: Apache-2.0
"""Prepares a course's lab: the object that gives verdicts on any number of submissions."""

import contextlib
import ctypes
import errno
from collections.abc import Callable, Iterator
from typing import Any

from lab.grader import courses
from lab.grader.errors import BuildError, NoReference
from lab.grader.worker import ForPeople

PR_SET_SECCOMP = 22
SECCOMP_MODE_FILTER = 2


class LabError(ForPeople):
    """A message that explains why nothing can be checked here."""


def filters_system_calls() -> bool:
    """Whether the kernel can filter the system calls of tests. We pass an invalid filter: a
    kernel that can filter complains about the address, any other kernel about the call."""
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, None, 0, 0)
    return ctypes.get_errno() == errno.EFAULT


@contextlib.contextmanager
def told(lang: str) -> Iterator[None]:
    """Turns errors that a student can't fix into a LabError."""
    try:
        yield
    except BuildError as error:
        raise LabError(error.say(lang)) from error
    except NoReference as error:
        raise LabError(str(error)) from error


def prepare(course: Any, lang: str, waiting: Callable[[], None]) -> Any:
    """The lab that judges submissions of a course, ready to do so."""
    _ = course.table  # a faulty table must stop the command, not each worker
    lab = course
    if not hasattr(course, "judge"):  # its kind has the lab
        lab = courses.ALL[course.name].module("prepared").Lab(course=course)
    with told(lang):
        lab.prepare(lang, waiting)
    return lab
