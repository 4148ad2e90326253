#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Checks your rules.c. For help: ./raftLab_test.sh -h
unset PYTHONPATH PYTHONSAFEPATH PYTHONOPTIMIZE PYTHONWARNINGS PYTHONINSPECT
unset BUILD CDPATH GNUMAKEFLAGS MAKEFILES
here=$(dirname "$0")
[ "$*" != --version ] || exec echo "RaftLab $(sh "$here/lab/version.sh")"
PATH=$(sh "$here/lab/requirements.sh" --path)
sh "$here/lab/requirements.sh" c python >&2 || exit
command -v python3 >/dev/null || {
	echo "raftLab_test.sh: python3 is not installed (on Debian: apt-get install python3)" >&2
	exit 2
}
exec python3 -B "$here/lab/courses/rules/local.py" "$@"
