#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# gradescope_test.sh runs the two scripts of Documentation/grading.md in a minimal Debian 12, as Gradescope would. Like
# Gradescope's Ubuntu, that system has an old gcc, and its apt has no clang 22.
#
# This machine's micromamba replaces the line that downloads one. The test needs root and debootstrap, too.
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
needs debootstrap ip micromamba
. .ci/machines/fresh_debian.sh
release=bookworm user=root
m=$scratch/$release

from_manual() { # from_manual NAME
	sed -n "/^\*\*\`$1\`\*\*/,/^\`\`\`\$/p" Documentation/grading.md | sed '1,2d; $d'
}

# The machine trusts the same authorities as this one, which may be behind a proxy.
upload() {
	tree && mkdir -p "$m/root/autograder/source" "$m/root/autograder/results" &&
		cp -r "$m/root/origin" "$m/root/autograder/source/raftlab" &&
		cp "$(command -v micromamba)" "$m/root/usr/local/bin" &&
		cp -r /usr/local/share/ca-certificates "$m/root/usr/local/share" &&
		from_manual setup.sh | grep -v '^curl .*micromamba' >"$m/root/opt/setup.sh"
}

# A teacher's script may still install only the system's gcc.
old_setup_fails() {
	sed '/micromamba\|gcc-16/d; s/ make / gcc libc6-dev make /' "$m/root/opt/setup.sh" >"$m/root/opt/old.sh"
	! outside "$m" 'sh /opt/old.sh' >"$scratch/said" 2>&1 && grep 'GCC 16' "$scratch/said"
}

HAS_ALL_POINTS='import json, sys
results = json.load(sys.stdin)
assert 0 < results["score"] == sum(test["max_score"] for test in results["tests"]), results'

gets_all_points() { # gets_all_points COURSE FILE
	submission=$m/root/autograder/submission
	rm -rf "$submission" && mkdir "$submission" && cp "$2" "$submission" &&
		from_manual run_autograder | sed "s/--course [a-z0-9]*/--course $1/" >"$m/root/opt/run" &&
		outside "$m" 'sh /opt/run' && python3 -c "$HAS_ALL_POINTS" <"$m/root/autograder/results/results.json"
}

check "the archive" upload
if [ $failed = 0 ]; then
	check "a setup.sh without GCC 16 fails" old_setup_fails
	check "setup.sh" outside "$m" 'sh /opt/setup.sh'
	check "the first course" gets_all_points "${courses%% *}" raft/raft.c
	for course in $courses; do
		solution=$(solution_of "$course")
		[ ! -f "$solution" ] || check "$course" gets_all_points "$course" "$solution"
	done
fi
echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
