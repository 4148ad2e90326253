#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# ubuntu_test.sh [WORD...] types the README in look-alikes of Ubuntu, which like_ubuntu.sh makes of Debian's packages:
#
#	22.04   sudo has forgotten the password after the first line, so build.sh unpacks the old libraries. Needs micromamba.
#	26.04   sudo-rs asks for no password, so build.sh installs the libraries.
#
# WORDs are those of ONLY, and RELEASE=22.04 chooses one. The test needs root and debootstrap.
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
needs debootstrap ip
[ "$(uname -m)" = x86_64 ] || skip "the look-alikes are for x86-64"
releases=${RELEASE:-22.04 26.04}
case $releases in *22.04*) command -v micromamba >/dev/null || skip "micromamba is not installed" ;; esac
. .ci/machines/fresh_debian.sh
. .ci/machines/readme.sh
only=$*
user=student

become_ubuntu() {
	cp .ci/machines/like_ubuntu.sh "$m/root/opt" && : >"$m/root/opt/this-is-a-test-machine" &&
		outside "$m" "sh /opt/like_ubuntu.sh $release"
}

machine_22_04() {
	tree bookworm &&
		micromamba create -q -y -p "$m/root/opt/old" --relocate-prefix /opt/old -c conda-forge python=3.10 gdb=12 &&
		become_ubuntu && add_gcc_16 && allow_sudo /usr/bin/apt
}

machine_26_04() {
	tree sid && become_ubuntu && allow_sudo ALL
}

runs_a_cluster() {
	type_line 'make cluster' 'put x like-ubuntu\nget x\nquit\n' && said '^like-ubuntu$'
}

refuses_tls() {
	! type_line 'bin/etcdctl --endpoints=https://127.0.0.1:1 --insecure-skip-tls-verify get x' 3>/dev/null &&
		said "can't use TLS.* conda"
}

for release in $releases; do
	m=$scratch/$release failed_before=$failed
	check "a look-alike with this tree" "machine_${release%.*}_${release#*.}"
	if [ $failed = $failed_before ]; then
		type_the_readme
		check "make cluster" runs_a_cluster
		check "gdb stops in the server" stops_in_gdb server
		[ "$release" != 22.04 ] || check "etcdctl refuses TLS" refuses_tls
		solve_courses
	fi
	leave "$m"
	rm -rf "$m"
done
echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
