#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# install_test.sh uses libraft as a stranger would: installs it into an empty
# place, builds a program by pkg-config against each of the two libraries, in C
# and in C++, and looks at what the library promises and shows.
set -u
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
prefix="$scratch/my raft" # a path as people have them
lib="$prefix/lib"
newline='
'
passed=0 failed=0

check() { # check NAME COMMAND...
	name=$1
	shift
	if ! "$@" >"$scratch/log" 2>&1; then
		failed=$((failed + 1))
		echo "FAIL $name"
		cat "$scratch/log"
	elif ! grep '^skipped: ' "$scratch/log"; then
		passed=$((passed + 1))
	fi
}

make_install() { # make_install ARGUMENTS...
	"${MAKE:-make}" -s install-libraft PREFIX="$prefix" "$@"
}

# What is packed up from a stage knows nothing of it, and nothing goes beside it.
stage() {
	make_install DESTDIR="$scratch/it's a stage/" PREFIX=/usr &&
		[ "$(ls "$scratch")" = "it's a stage${newline}log" ] &&
		[ "$(ls "$scratch/it's a stage/usr")" = "include${newline}lib" ] &&
		! grep -r "a stage" "$scratch/it's a stage"
}

# What pkg-config says is for a shell to read, as make gives it to one.
build() { # build OUTPUT 'COMPILER...' [pkg-config's OPTION]
	eval "$2 -Wall -Wextra -Werror -c $(pkg-config --cflags raft)" \
		-o '"$scratch/$1.o"' raft/test/install/api_main.c &&
		eval "$cc" -o '"$scratch/$1"' '"$scratch/$1.o"' "$(pkg-config --libs ${3:-} raft)"
}

shared() { # shared PROGRAM: runs it with the library that it was built with
	LD_LIBRARY_PATH="$lib" "$scratch/$1"
}

shows_only_raft() {
	others=$(nm -D --defined-only "$lib/libraft.so" | awk '{ print $3 }' |
		grep -v -E '^raft(pb)?_' )
	[ -z "$others" ] || { echo "libraft.so also shows: $others"; return 1; }
}

needs_libc_alone() {
	needed=$(readelf -d "$lib/libraft.so" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' | grep -v '^ld-linux')
	[ "$needed" = libc.so.6 ] || { echo "libraft.so needs: $needed"; return 1; }
}

abi=$(sed -n 's/^ABI *:= *//p' Makefile)
uses_all() {
	for said in $(python3 -B raft/test/install/abi.py names "$abi"); do
		# errors, messages and states are walked through by their lists
		case $said in RAFT_ERR_* | MSG_* | RAFT_STATE_*) continue ;; esac
		grep -qw "${said#*.}" raft/test/install/api_main.c || { echo "api_main.c does not use $said"; return 1; }
	done
}

# A library whose structs have changed leaves the one before, and who uses it, alone.
next_stands_beside() {
	next=$scratch/next
	mkdir "$next" && cp build/libraft.o "$next" &&
		make_install -o "$next/libraft.o" B="$next" ABI=$((abi + 1)) &&
		shared program && build newer "$cc" && shared newer &&
		readelf -d "$scratch/program" | grep -q "libraft.so.$abi\]" &&
		readelf -d "$scratch/newer" | grep -q "libraft.so.$((abi + 1))\]" &&
		! cmp "$lib/libraft.so.$abi" "$lib/libraft.so.$((abi + 1))"
}

# The first example, as its page says. Documentation/test/libraft_test.py runs the second one.
example() {
	mkdir "$scratch/home" &&
		sed -n '/^## A server/q; s/^    //p' Documentation/libraft.md | HOME="$scratch/home" sh -e >"$scratch/said" &&
		tail -n 1 "$scratch/said" | grep -qx "all agree"
}

# Each file of Canonical's library survives an installation in its place, and the uninstallation.
other_is_not_replaced() {
	for file in libraft.a libraft.so "libraft.so.$abi" pkgconfig/raft.pc; do
		rm -rf "$scratch/other" && mkdir -p "$scratch/other/lib/pkgconfig" &&
			echo raft_init >"$scratch/other/lib/$file" &&
			! make_install PREFIX="$scratch/other" FORCE=1 2>"$scratch/said" &&
			grep -q "would replace .*/$file" "$scratch/said" && [ ! -e "$scratch/other/include" ] || return
	done
	"${MAKE:-make}" -s uninstall PREFIX="$scratch/other" && grep -q raft_init "$scratch/other/lib/$file"
}

# The check only reads, so it may look at /usr/local.
other_is_not_hidden() {
	mkdir "$scratch/system" && echo 'Name: raft' >"$scratch/system/raft.pc" || return
	set -- env PKG_CONFIG_PATH="$scratch/system" sh raft/other_libraft.sh check ''
	! "$@" /usr/local no-lib "libraft.so.$abi" 2>"$scratch/said" && grep -q "would hide" "$scratch/said" &&
		FORCE=1 "$@" /usr/local no-lib "libraft.so.$abi" &&
		"$@" "$prefix" lib "libraft.so.$abi" 2>"$scratch/said" && grep -q "^Note: " "$scratch/said"
}

command -v pkg-config >/dev/null || {
	echo "skipped: pkg-config is not installed"
	echo "0 passed, 0 failed"
	exit
}
check "make install-libraft into a stage" stage
check "make install-libraft" make_install
export PKG_CONFIG_PATH="$lib/pkgconfig"
cc=${CC:-cc} cxx=${CXX:-c++}
check "build with the shared library" build program "$cc -std=c11"
check "run with the shared library" shared program
if command -v "${cxx%% *}" >/dev/null; then
	check "build as C++11" build cxx11 "$cxx -x c++ -std=c++11"
	check "run what C++ has built" shared cxx11
	check "build as C++20" build cxx20 "$cxx -x c++ -std=c++20 -Wpedantic"
else
	echo "skipped: $cxx is not installed"
fi
mkdir "$scratch/next.static" && mv "$lib"/libraft.so* "$scratch/next.static"
check "build with the static library" build static "$cc" --static
check "run with the static library" "$scratch/static"
mv "$scratch/next.static"/* "$lib"
check "the shared library shows only raft's names" shows_only_raft
check "the library needs libc alone" needs_libc_alone
check "the program uses all that the headers declare" uses_all
check "programs that are built go on working" python3 -B raft/test/install/abi.py check "$abi"
check "the example of Documentation/libraft.md" example
check "another libraft is not replaced" other_is_not_replaced
check "another libraft is not hidden" other_is_not_hidden
check "a library with another ABI stands beside it" next_stands_beside

echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
