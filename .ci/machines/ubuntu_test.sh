#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# ubuntu_test.sh [WORD...] types the README in a look-alike of Ubuntu 26.04, which like_ubuntu.sh makes of Debian's
# packages. sudo-rs asks for no password, so build.sh installs the libraries.
#
# WORDs are those of ONLY. The test needs root and debootstrap.
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
needs debootstrap ip
[ "$(uname -m)" = x86_64 ] || skip "the look-alike is for x86-64"
. .ci/machines/fresh_debian.sh
. .ci/machines/readme.sh
only=$*
release=26.04 user=student
m=$scratch/$release

become_ubuntu() {
	tree sid && cp .ci/machines/like_ubuntu.sh "$m/root/opt" && : >"$m/root/opt/this-is-a-test-machine" &&
		outside "$m" 'sh /opt/like_ubuntu.sh' && allow_sudo ALL
}

runs_a_cluster() {
	type_line 'make cluster' 'put x like-ubuntu\nget x\nquit\n' && said '^like-ubuntu$'
}

check "a look-alike with this tree" become_ubuntu
if [ $failed = 0 ]; then
	type_the_readme
	check "make cluster" runs_a_cluster
	check "gdb stops in the server" stops_in_gdb server
	solve_courses
fi
echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
