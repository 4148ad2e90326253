#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# deb.sh DIR builds Debian packages in a copy of this tree, and puts them into DIR.
set -eu
# The same check as dpkg-buildpackage makes: build-essential counts, too.
dpkg-checkbuilddeps server/debian/control || {
	[ "$(id -u)" = 0 ] && sudo= || sudo='sudo '
	echo "deb: install the missing packages with:" >&2
	echo "    ${sudo}apt-get update && ${sudo}apt-get build-dep -y --no-install-recommends ./server" >&2
	exit 1
}
mkdir -p "$1"
# This path goes into compiler options, which a space would split.
copy=$(mktemp -d "${TMPDIR:-/tmp}/raftlab-deb.XXXXXX")
trap 'rm -rf "$copy"' EXIT
trap 'exit 1' HUP INT TERM
mkdir "$copy/raftlab"
if [ -e .git ] && git ls-files >"$copy/files" 2>/dev/null; then
	# Deleted files that git still lists are left out.
	git ls-files -z -co --exclude-standard | xargs -0 sh -c 'for f; do [ ! -e "$f" ] || printf "%s\0" "$f"; done' - |
		tar -c --null -T - | tar -x -C "$copy/raftlab"
else
	tar -c --exclude=./.git --exclude=./build --exclude=./bin --exclude=./handout . | tar -x -C "$copy/raftlab"
fi
cp -a server/debian "$copy/raftlab/debian"
(cd "$copy/raftlab" && dpkg-buildpackage -b -us -uc --jobs="${JOBS:-$(nproc)}")
rm -f "$1"/*.deb
cp "$copy"/*.deb "$1"
echo "built:"
ls "$1"/*.deb
