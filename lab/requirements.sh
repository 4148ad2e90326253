#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# requirements.sh [c] [python] checks that the lab can work on this system. If it can't, the script prints one sentence
# and exits with 2. A compiler or Python that is not installed at all is left to the caller, which may install it.

refuse() {
	case ${RAFTLAB_LANG:-${LC_ALL:-${LC_MESSAGES:-${LANG:-}}}} in
	zh*) echo "RaftLab 需要 $1，但这里是 $2：请${4:-使用容器（见 README）}。" ;;
	*) echo "RaftLab needs $1, but this is $2: ${3:-use the container (see \"On a Mac or on Windows\" in README.md)}." ;;
	esac
	exit 2
}

check_linux() {
	system=$(uname -s 2>/dev/null) || return 0
	[ "$system" = Linux ] || refuse Linux "$system"
}

# The compiler may use another C library than the system's programs.
check_c() {
	set -- $(printf '#include <limits.h>\nlibc __GLIBC__ __GLIBC_MINOR__\n' | ${CC:-cc} -E -P -x c - 2>/dev/null |
		grep '^libc ')
	case ${2:-} in
	'') ;;
	__GLIBC__) refuse 'glibc 2.34+' 'another C library, such as musl' ;;
	2) [ "$3" -ge 34 ] || refuse 'glibc 2.34+' "glibc 2.$3" ;;
	esac
}

check_python() {
	version=$(python3 -V 2>/dev/null) || return 0
	case $version in
	'Python 3.'[0-9].*) refuse 'Python 3.10+' "$version" 'install a newer python3, or use the container (see README.md)' \
		'安装较新的 python3，或者使用容器（见 README）' ;;
	esac
}

check_linux
for what; do
	"check_$what"
done
