#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Canonical's raft library and its forks have the same file names as ours.
#
#   other_libraft.sh check DESTDIR PREFIX LIBDIR SONAME   fails if an installation would replace or hide such a library
#   other_libraft.sh spare FILE...                        removes the files, except for those of such a library
#
# With FORCE=1, an installation may hide the other library. It never replaces it.
set -eu

is_other() { # is_other FILE
	[ -e "$1" ] && ! grep -q -e raft_rawnode_new -e "etcd's raft consensus library" "$1"
}

if [ "$1" = spare ]; then
	shift
	for file; do
		if is_other "$file"; then
			echo "$file stays: it belongs to another library."
		else
			rm -f "$file"
		fi
	done
	exit
fi

stage=$2 prefix=$3 libdir=$4 soname=$5
advice="Install ours in a directory of its own, such as PREFIX=\"\$HOME/libraft\"."

for name in libraft.a libraft.so "$soname" pkgconfig/raft.pc; do
	if is_other "$stage$prefix/$libdir/$name"; then
		echo "libraft is not installed: it would replace $stage$prefix/$libdir/$name," \
			"which belongs to another library, such as Canonical's raft. $advice" >&2
		exit 1
	fi
done
[ -z "$stage" ] || exit 0

# The files that the linker, the loader and pkg-config find, and others in the same prefix.
candidates() {
	for name in libraft.so libraft.a "$soname"; do
		${CC:-cc} -print-file-name="$name" | grep / || true
		printf '%s\n' "$prefix"/lib*/"$name" "$prefix"/lib/*/"$name"
	done
	PATH=$PATH:/usr/sbin:/sbin ldconfig -p | sed -n "s/^[[:space:]]*$soname .*=> //p"
	printf '%s:%s:%s\n' "${PKG_CONFIG_PATH:-}" "${PKG_CONFIG_LIBDIR:-}" "$(pkg-config --variable=pc_path pkg-config)" |
		tr : '\n' | sed -n 's|.$|&/raft.pc|p'
}
other=$(candidates 2>/dev/null | while IFS= read -r file; do
	if is_other "$file"; then
		printf '%s\n' "$file"
	fi
done | sed -n 1p)
[ -n "$other" ] || exit 0

found="$other belongs to another library with the same name, such as Canonical's raft."
real() { (cd "$1/" 2>/dev/null && pwd -P) || echo "$1"; }
for system in / /usr /usr/local; do
	[ "$(real "$prefix")" = "$(real $system)" ] && [ "${FORCE:-}" != 1 ] || continue
	echo "libraft is not installed: $found In $prefix, one of the two would hide the other from the linker," \
		"the loader or pkg-config. $advice FORCE=1 installs it anyway." >&2
	exit 1
done
echo "Note: $found Your search paths decide which of the two a program gets." >&2
