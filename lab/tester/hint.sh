# SPDX-License-Identifier: Apache-2.0
#
# ./raftLab_test.sh hint [PART]: prints the part's rows of the table of hints in the README.
# The second argument is the student's file.
case ${RAFTLAB_LANG:-${LC_ALL:-${LC_MESSAGES:-$LANG}}} in
zh*) page=README.zh.md usage='用法：./raftLab_test.sh hint [部分]；各部分见' ;;
*) page=README.md usage='usage: ./raftLab_test.sh hint [PART]; the parts are in' ;;
esac
hints=$(PART=${1:-} FILE=${2:-} awk -F ' *[|] *' '
	ENVIRON["FILE"] ~ /[.]py$/ {
		if ($3 ~ /^(in C|C 语言)/)
			next
		gsub(/`persister_/, "`persister.")
		gsub(/`raft_/, "`")
	}
	/^## / { in_hints = /^## (Hints|提示)/ }
	in_hints && /^[|]/ { row++ }
	in_hints && /^[|]/ && row > 2 && index(" " $2, " " toupper(ENVIRON["PART"])) {
		print $3 ":"
		gsub(/[?.] |？|。/, "&\n    ", $4)
		sub(/\n *$/, "", $4)
		print "    " $4
	}' "$page")
[ -n "$hints" ] || {
	echo "$usage $page" >&2
	exit 2
}
# fmt breaks lines only at spaces, so it never splits a Chinese character.
printf '%s\n' "$hints" | fmt -s -w 80
