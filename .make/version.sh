#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# version.sh prints RaftLab's version, and the commit if it is known: "1.2.3 (0123abcd)". Programs, handouts, hunts,
# sheets and pages all get it from here. A new number also needs an entry in server/debian/changelog.
number=3.0.0
commit='$Format:%H$' # `git archive` fills this in (.gitattributes), and so does server/deb.sh

top=$(dirname "$0")/..
if [ -f "$top/lab/HANDOUT" ]; then
	# The repository of a handout is the student's.
	made_from=$(sed -n '1s/.*made from version \(.*\)\..*/\1/p' "$top/lab/HANDOUT")
	echo "${made_from:-$number}"
	exit
fi
case $commit in
# --git-dir keeps git from searching the folders above. It also works if another user owns the tree, as in a container.
\$*) commit=$(git --git-dir="$top/.git" rev-parse -q --verify HEAD 2>/dev/null) ;;
esac
printf "%s${commit:+ (%.8s)}\n" "$number" $commit
