#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
set -eu
archive=${RAFTLAB_LAB:-/usr/share/raftlab/raftlab-lab.tar.gz}
unpack() {
	tar -xzf "$archive" --strip-components=1 -C "$1" --no-same-owner
}
case ${1:-} in
--version)
	marker=$(tar -xzOf "$archive" --wildcards '*/lab/HANDOUT')
	echo "$marker" | sed -n '1s/.*made from version \(.*\)\./RaftLab \1/p'
	exit ;;
-*)
	echo "usage: raftlab-lab [FOLDER | --version]
Makes your own folder for the lab (default: my-blanks). If the folder has a lab already, carries your work into this one."
	[ "$1" = --help ] || [ "$1" = -h ]
	exit ;;
esac
folder=${1:-my-blanks}
if [ -f "$folder/lab/HANDOUT" ]; then
	new=$(mktemp -d)
	trap 'rm -rf "$new"' EXIT
	unpack "$new"
	"$new/raftLab_test.sh" start "$(realpath -- "$folder")"
else
	mkdir -- "$folder"
	unpack "$folder"
	quoted=$(python3 -c 'import shlex, sys; print(shlex.quote(sys.argv[1]))' "$folder")
	printf 'Your folder is ready. Type:\n\n    cd %s\n    ./raftLab_test.sh\n' "$quoted"
fi
