#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# other_debian_test.sh [WORD...] types the README's commands in minimal Debians that have only git and make:
#
#	bookworm   Debian 12. A user without root has an unpacked archive, and root types the apt-get lines that make prints.
#	trixie     Debian 13. root has a clone of a git repository, and make installs the packages. The slow tests run, too.
#
# Only after that does it install more, to compile the lab for WebAssembly. At the end, root and the user each type
# `make install`, use the result without the tree, and type `make uninstall`.
#
# WORDs are those of ONLY, and RELEASE=trixie chooses one Debian. Each takes 2 GB of /var/tmp meanwhile; the root that
# it begins with stays in ~/.cache/raftlab. The test needs root and debootstrap, and says so where they are missing.
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
needs debootstrap

only=$*
scratch=$(mktemp -d /var/tmp/raftlab-XXXXXX) # /tmp may be memory
m=$scratch/none
trap 'leave "$m"; rm -rf "$scratch"' EXIT
trap 'exit 1' HUP INT TERM

tree() {
	base=$(debian "$release" minimal) && machine "$m" "$base" && mkdir "$m/root/origin" &&
		this_tree | tar -x -C "$m/root/origin" && add_checks "$m" &&
		outside "$m" 'apt-get update -q; apt-get install -y -q --no-install-recommends git make
			useradd --create-home student' || return
	if [ "$user" = root ]; then
		outside "$m" 'cd /origin; git init -q; git add -A; git -c user.name=x -c user.email=x@localhost commit -q -m Tree
			git clone -q file:///origin /src'
	else
		outside "$m" "cp -a /origin /src; chown -R $user /src"
	fi
}

# Without --foreground, timeout makes a process group of its own, which an interrupt does not reach.
as() { # as USER FOLDER COMMAND
	outside "$m" "cd $2; HOME=~$1 exec setpriv --reuid $1 --regid $1 --clear-groups timeout --foreground 7200 $3"
}

as_user() { # as_user COMMAND
	as "$user" /src "$1"
}

# If the command prints a line for sudo, root types that line, and the user types the command again.
typed() { # typed COMMAND
	began=$(date +%s)
	as_user "$1" >"$scratch/said" 2>&1
	status=$?
	line=$(sed -n '/^    sudo apt-get/s/sudo //gp' "$scratch/said")
	if [ "$user" != root ] && [ "$line" ]; then
		outside "$m" "$line" >"$scratch/said" 2>&1 && as_user "$1" >"$scratch/said" 2>&1
		status=$?
	fi
	echo "$release, as $user: \`$1\` took $(($(date +%s) - began)) s: $(tail -n 1 "$scratch/said")" >&3
	# check shows only the last lines, and the logs go with the machine.
	[ $status = 0 ] || grep -v '^ok \|^  [A-Z]*  *[a-z]*/' "$scratch/said" | tail -n 200 | sed 's/^/     /' >&3
	return $status
}

start() { # start COURSE
	as_user "./raftLab_test.sh start $1 ~$user/my-$1" &&
		as "$user" "~$user/my-$1" ./raftLab_test.sh | grep -E "$unwritten"
}

solve() { # solve COURSE
	as "$user" "~$user/my-$1" "cp /src/$(solution_of "$1") ." && as "$user" "~$user/my-$1" ./raftLab_test.sh
}

webassembly() {
	outside "$m" '/src/build.sh --deps playground' && as_user 'make site-parts' && as_user './raftLab_test.sh play'
}

own=/home/student/.local

install_and_delete_the_tree() {
	outside "$m" 'find /usr/local >/opt/before; make -C /src install; chown -R student /src' &&
		as student /src "make install PREFIX=$own" && rm -rf "$m/root/src"
}

uninstall_as_root() {
	outside "$m" 'make -C /origin uninstall; find /usr/local | diff /opt/before -; ! ldconfig -p | grep libraft'
}

uninstall_as_user() {
	as student /origin "make uninstall PREFIX=$own" && ! find "$m/root$own" ! -type d | grep .
}

exec 3>&1
for release in ${RELEASE:-bookworm trixie}; do
	[ "$release" = bookworm ] && user=student slow= || user=root slow=' SLOW=1'
	m=$scratch/$release failed_before=$failed
	check "a minimal Debian with this tree" tree
	if [ $failed = $failed_before ]; then
		check "make demo" typed 'make demo'
		check "make test" typed "make test$slow${only:+ ONLY='$only'}"
		for course in $courses; do
			check "start $course" start "$course"
			[ ! -f "$(solution_of "$course")" ] || check "the solution of $course" solve "$course"
		done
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
