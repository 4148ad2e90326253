#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# no_root_test.sh [WORD...]: a user without root and without sudo types the README's commands in a minimal Debian 13
# that has only git and make. So the compiler, Python and gdb come from the user's cache, too.
#
# WORDs are those of ONLY. Only the making of that Debian needs root.
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
needs debootstrap ip
. .ci/machines/fresh_debian.sh
. .ci/machines/readme.sh
only=$*
release=trixie user=student has_sudo=no
m=$scratch/$release

# A tar that fails stands for a full disk, or for Ctrl-C.
fails_while_unpacking() {
	mkdir "$m/root/opt/broken" && ln -s /bin/false "$m/root/opt/broken/tar" || return
	as_user 'env PATH=/opt/broken:/usr/bin:/bin make demo' >"$scratch/said" 2>&1
	cat "$scratch/said"
	grep -q 'sudo apt-get install' "$scratch/said" &&
		grep -q 'downloading [1-9][0-9]* MB' "$scratch/said" &&
		grep -q "can't unpack" "$scratch/said" &&
		[ "$(ls "$m/root$home"/.cache/raftlab/packages/* | xargs)" = 'archives lock' ]
}

finale_of_rules() {
	printf '%s\n' 'put x without-root' 'get x' quit |
		as $user "~$user/my-rules" 'make cluster' >"$scratch/said" 2>&1
	cat "$scratch/said"
	grep -qx without-root "$scratch/said" && ! grep -q downloading "$scratch/said"
}

# The system gets a compiler, but still lacks the libraries.
install_refuses_the_cache() {
	outside "$m" "$src/build.sh --deps lab" &&
		! as_user "make install PREFIX=/home/$user/.local" >"$scratch/said" 2>&1 &&
		grep "in a user's cache" "$scratch/said" &&
		[ ! -e "$m/root$home/.local/bin" ] &&
		readelf -d "$m/root$home/.local/lib/libraft.so" >"$scratch/said" &&
		! grep raftlab/packages "$scratch/said"
}

before_typing() {
	[ "$1" != 'make demo' ] || check "a failure leaves nothing half made" fails_while_unpacking
}

check "a minimal Debian with this tree" tree
check "git and make" outside "$m" 'apt-get update -q; apt-get install -y -q --no-install-recommends git make'
if [ $failed = 0 ]; then
	type_the_readme
	check "the programs run in a fresh shell" as_user 'sh server/demo.sh bin'
	solve_courses
	check "the finale of rules" finale_of_rules
	check "gdb stops in a test" stops_in_gdb e3
	check "gdb stops in the server" stops_in_gdb server
	check "make install refuses the cache" install_refuses_the_cache
	check "make demo with the system's compiler" typed 'make demo OPT=-O0'
fi
echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
