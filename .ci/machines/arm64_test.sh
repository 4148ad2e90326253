#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# arm64_test.sh [CHECK...] runs the checks of arm64_checks.sh on an emulated arm64. The guest compiles the courses itself.
# clang cross-compiles the server, which runs with pages of 16 KiB. The guest stays in ~/.cache/raftlab (2 GB).
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
needs qemu-system-aarch64 apt-get mke2fs cpio depmod xzcat clang-22 ld.lld-22 llvm-ar-22 llvm-objcopy-22
. .ci/machines/arm64_guest.sh

release=arm64
build=build/arm64
scratch=$(mktemp -d /var/tmp/raftlab-XXXXXX)
trap 'rm -rf "$scratch"' EXIT
trap 'exit 1' HUP INT TERM

cross_compile() {
	ln -sfn "$guest/root" $build/root &&
		make -s -j"$(nproc)" BUILD=$build SAN= OPT=-O1 CFLAGS=-g0 CPPFLAGS= LDFLAGS= AR=llvm-ar-22 OBJCOPY=llvm-objcopy-22 \
			CC="clang-22 --target=aarch64-linux-gnu --sysroot=$build/root -fuse-ld=lld -Qunused-arguments" \
			programs $build/server_test $build/client_test
}

# The guest's home gets the tree with its programs, and a student's folder for each course.
pack_home() {
	home=$scratch/home
	mkdir -p "$home/tree/build" && this_tree | tar -x -C "$home/tree" &&
		cp -r $build/bin "$home/tree" && cp $build/server_test $build/client_test "$home/tree/build" || return
	for course in $courses; do
		sh raftLab_test.sh start "$course" "$home/$course" || return
		tar -cf "$scratch/$course.tar" --exclude=.git -C "$home" "$course" || return
	done
	tar -cf "$scratch/tree.tar" -C "$home" tree
}

# Each check has a guest of its own. Two of these loops share the checks, by making their folders.
run_checks() {
	for one in $checks; do
		share=$scratch/$one
		mkdir "$share" 2>/dev/null || continue
		case $one in
		server*) kernel=arm64-16k ;;
		*) kernel=arm64 ;;
		esac
		ln "$scratch/tree.tar" "$share"
		folder=$scratch/${one%_threads}.tar
		[ ! -f "$folder" ] || ln "$folder" "$share"
		echo "cat /share/*.tar | tar -xi && sh tree/.ci/machines/arm64_checks.sh $one" >"$share/$kernel.sh"
		chown -R 1000 "$share"
		run_guest $kernel "$share" >"$share/console" 2>&1
	done
}

# Shows the log of a check of the guest.
has_passed() {
	cat "$scratch/$1/$1.log" || cat "$scratch/$1/console"
	[ -e "$scratch/$1/$1.passed" ]
}

make_guest
mkdir -p $build
check "the guest" test -e "$guest/complete"
[ $failed != 0 ] || check "the server is cross-compiled" cross_compile
[ $failed != 0 ] || check "the students' folders" pack_home
if [ $failed = 0 ]; then
	checks=${*:-$(sed -n 's/^check_\(.*\)() {$/\1/p' .ci/machines/arm64_checks.sh | xargs)}
	run_checks &
	run_checks
	wait
	for one in $checks; do
		check "$one" has_passed "$one"
	done
fi
echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
