#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# other_debian_test.sh [WORD...] types the README from its first line on in minimal Debians:
#
#	bookworm   Debian 12. A user has a sudo that asks for no password. The clone loses its .git, and so is like an archive.
#	trixie     Debian 13, as root. The slow tests run, too.
#
# Neither has GCC 16, so clang 22 compiles everything.
#
# Only after that does it install more, to compile the lab for WebAssembly. At the end, root and the user each type
# `make install`, use the result without the tree, and type `make uninstall`.
#
# WORDs are those of ONLY, and RELEASE=trixie chooses one Debian. Each takes 2 GB of /var/tmp meanwhile; the root that
# it begins with stays in ~/.cache/raftlab. The test needs root and debootstrap, and says so where they are missing.
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
needs debootstrap ip
. .ci/machines/fresh_debian.sh
. .ci/machines/readme.sh
only=$*

before_typing() {
	[ "$release: $1" != 'bookworm: make demo' ] || rm -rf "$m/root$src/.git"
}

webassembly() {
	outside "$m" "$src/build.sh --deps playground" && as_user 'make site-parts' && as_user './raftLab_test.sh play'
}

# clang-22 is among Debian 12's security updates. An installed Debian has their source, but debootstrap omits it.
add_security_updates() {
	sed 's|/debian bookworm |/debian-security bookworm-security |' "$m/root/etc/apt/sources.list" \
		>"$m/root/etc/apt/sources.list.d/security.list" && outside "$m" 'apt-get update -q'
}

own=/home/student/.local

install_and_delete_the_tree() {
	outside "$m" "find /usr/local >/opt/before; make -C $src install; chmod 755 $home; chown -R student $src" &&
		as student "$src" "make install PREFIX=$own" && rm -rf "$m/root$src"
}

uninstall_as_root() {
	outside "$m" 'make -C /origin uninstall; find /usr/local | diff /opt/before -; ! ldconfig -p | grep libraft'
}

uninstall_as_user() {
	as student /origin "make uninstall PREFIX=$own" && ! find "$m/root$own" ! -type d | grep .
}

for release in ${RELEASE:-bookworm trixie}; do
	[ "$release" = bookworm ] && user=student slow= || user=root slow=SLOW=1
	m=$scratch/$release failed_before=$failed
	check "a minimal Debian with this tree" tree
	if [ $failed = $failed_before ]; then
		[ "$release" != bookworm ] || check "the security updates" add_security_updates
		[ $user = root ] || check "sudo asks nothing" allow_sudo ALL
		type_the_readme
		solve_courses
		check "the lab as WebAssembly" webassembly
		check "make install" install_and_delete_the_tree
		check "root's installation works" as student / "$use_installed /usr/local/bin"
		check "make uninstall as root" uninstall_as_root
		check "a user's installation works" as student / \
			"env PKG_CONFIG_PATH=$own/lib/pkgconfig LD_LIBRARY_PATH=$own/lib $use_installed $own/bin"
		check "make uninstall as a user" uninstall_as_user
	fi
	leave "$m"
	rm -rf "$m"
done
echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
