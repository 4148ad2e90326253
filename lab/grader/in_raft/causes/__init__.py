# SPDX-License-Identifier: Apache-2.0
"""Finds the mistake in C that makes a step fail. The student reads it in place of the test's
question about Raft. A cause changes only words: the tests alone decide whether a step passes.

explain.py is the entry. errors.py and names.py explain code that does not compile. operators.py,
variables.py and calls.py read code that compiles; they use its tokens, so that all compilers give
the same words. formats.py reads the compiler's warnings. trials.py tries the advice first. The
texts are in lab/base/words/causes.py."""
