# SPDX-License-Identifier: Apache-2.0
#
# The part of raftLab_test.sh that turns a check into a mark for the editor: `.vscode/lab.sh check`.
MESSAGES=build/messages # of make, the compiler and the linker

# Prints the lines of the student's file that the standard input names.
named_lines() {
	grep -aoE "$file:[0-9]+|\b[Ll]ines? [0-9]+|第 [0-9]+ 行" | sed 's/.*://' | tr -cd '0-9\n'
}

# definition_of FUNCTION prints its line. In Python, it is a method.
definition_of() {
	method=${1#raft_}
	[ "$method" != make ] || method=__init__
	awk -v in_c="^([A-Za-z_].*[ *])?$1 *[(]" -v in_python="^[ \t]*def +$method *[(]" '
		$0 ~ in_python { print NR; exit }
		$0 ~ in_c { line = NR }
		line && /[{]/ { print line; exit }
		/;/ { line = 0 } # it was a prototype' "$file"
}

# The best place comes first: see lab/tester/mark.h.
lines_of_failure() {
	remembered Line
	remembered Cause | named_lines
	for function in $(remembered Inside); do
		definition_of "$function"
	done
}

# file_named_in TEXT prints the first of the student's files that the text names. A given Raft
# is one of them if the student has changed it.
file_named_in() {
	named=$(printf '%s\n' "$1" | LC_ALL=C grep -aoE '[a-z0-9_]+\.c:[0-9]' | head -n 1 | cut -d : -f 1)
	handout=$(git log -1 --format=%H -- lab/HANDOUT 2>/dev/null)
	if [ -f "$named" ] && ! git diff --quiet "$handout" -- "$named" 2>/dev/null; then
		printf '%s\n' "$named"
	else
		printf '%s\n' "$file"
	fi
}

mark_failure() {
	below=$(remembered Below)
	file=${below:-$(file_named_in "$(remembered Cause)")}
	line=$(lines_of_failure | head -n 1)
	cause=$({ remembered Cause && remembered Earlier; } | tr '\n' ' ')
	printf '%s\n' "$file:${line:-1}: $(remembered Severity): $cause($(remembered Test))"
}

# The compiler's errors are marks already. Those of the linker, compile.sh and Python are not.
mark_build() {
	! grep -qaE '^[^: /][^:]*:[0-9:]+ (fatal )?error: ' $MESSAGES || return 0
	message=$(grep -aE -m 1 "undefined reference|$file, line" $MESSAGES || tail -n 1 $MESSAGES)
	file=$(file_named_in "$message")
	line=$({ printf '%s\n' "$message" && grep -aF "$file\", line" $MESSAGES; } | named_lines | head -n 1)
	printf '%s\n' "$file:${line:-1}: error: ${message#*"$file:$line: "}"
}

# The editor's key succeeds if the only failure is a function that is not written yet. Its mark is
# an info, unless the warning of a test that has passed replaces it.
is_on_track() {
	[ "$RAFTLAB_EDITOR" = panel ] && [ "$status" = 1 ] && remembered Severity | grep -qxE 'info|warning'
}

check_with_mark() {
	mkdir -p build
	rm -f $LAST_FAILURE
	{ run_make "$@" 2>&1 >&3; echo $? >build/status; } | tee $MESSAGES >&2
	status=$(cat build/status)
	if [ -f $LAST_FAILURE ]; then
		mark_failure
	elif [ "$status" != 0 ]; then
		mark_build
	fi
	is_on_track || return "$status"
} 3>&1
