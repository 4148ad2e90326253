# SPDX-License-Identifier: Apache-2.0
#
# compile.sh SOURCE OBJECT HEADERS EXPORTS COMPILER [FLAG...]
#
# Compiles a student's file. The students' Makefile and the grader both use this script, so they accept the same files.
# HEADERS has the names of the headers that the file may include, besides the system's. EXPORTS has patterns for the
# functions that the tests call. All other names become local, so that they can't replace ours or libc's.
#
# The exit status is 3 if the file needs another file, and 4 if it has code that would run outside the tests.
set -f
source=$1 object=$2 headers=$3 exports=$4
shift 4
file=${source##*/}

# refuse STATUS ENGLISH CHINESE
refuse() {
	case ${RAFTLAB_LANG:-${LC_ALL:-${LC_MESSAGES:-${LANG:-}}}} in
	zh*) printf '%s\n' "$3" >&2 ;;
	*) printf '%s\n' "$2" >&2 ;;
	esac
	rm -f "$object"
	exit "$1"
}

# The paths of the included files, with _ for a space. The compiler first prints the target and the source.
included() {
	set -- $("$@" -MM -MG -MT object "$source" 2>/dev/null | sed 's/\\ /_/g; s/\\$//')
	[ $# -lt 2 ] || shift 2
	printf '%s\n' "$@"
}

# In a handout, lab/HANDOUT.sums has the digests of the given files: see lab/grader/given.py.
is_changed() {
	[ -f lab/HANDOUT.sums ] && [ -f "$1" ] || return 1
	digest=$(tr -d ' \t\r\n' <"$1" | sha256sum | cut -c 1-16)
	! grep -q "$digest" lab/HANDOUT.sums
}

for path in $(included "$@"); do
	name=${path##*/}
	case " $headers " in
	*" $name "*) ;;
	*) refuse 3 "$file includes $name, but the grader compiles $file alone. Put all your code into $file" \
		"$file 包含了 $name，但评分程序只编译 $file。请把你的全部代码放进 $file" ;;
	esac
	if is_changed "$path"; then
		refuse 3 "$path was changed, but the grader uses the original. Move your changes to $file, and restore $path" \
			"$path 被改动过，但评分程序使用原来的文件。请把改动移到 $file 中，并还原 $path"
	fi
done

# Newer compilers refuse these mistakes, and older ones only warn. The grade must not depend on that.
for warning in implicit-function-declaration implicit-int int-conversion incompatible-pointer-types; do
	set -- "$@" "-Wno-error=$warning"
done

# Nor must the grade depend on what a compiler makes of an overflow. With sanitizers, an overflow stays a finding.
case " $* " in
*" -fsanitize="*) ;;
*) set -- "$@" -fwrapv ;;
esac
# A local variable without a value is 0, since gcc 12 and Clang 16. Two of gcc's optimisations would ignore that.
# A right file may have a huge local array, and would become too slow if each call cleared it.
large_frames=$("$@" -D_GNU_SOURCE -O0 -g0 -fno-lto -Wframe-larger-than=16384 -S -o /dev/null "$source" 2>&1 |
	grep -F '[-Wframe-larger-than')
for passes in '-fno-tree-fre -fno-tree-pta' ''; do
	if [ -z "$large_frames" ] && "$@" -ftrivial-auto-var-init=zero $passes -E -x c /dev/null >/dev/null 2>&1; then
		set -- "$@" -ftrivial-auto-var-init=zero $passes
		break
	fi
done
set -- "$@" -fno-lto -c -o "$object" "$source"

# On arm64, a division by zero gives 0: see DIVISION_TRAP in lab/toolchain/native.py.
case "$(uname -m) $* " in
*" -fsanitize="*) division_trap= ;;
aarch64*) division_trap='-fsanitize=integer-divide-by-zero -fsanitize-undefined-trap-on-error' ;;
*) division_trap= ;;
esac

# A file may have its own random() or index. The web page has the same two attempts (like_gcc.js).
if output=$("$@" $division_trap -D_GNU_SOURCE 2>&1); then
	[ -z "$output" ] || printf '%s\n' "$output" >&2
elif ! "$@" $division_trap -U_GNU_SOURCE -Werror=implicit-function-declaration 2>/dev/null; then
	printf '%s\n' "$output" >&2
	exit 1
fi

# These flags add code that runs before main(). The grader removes it, because the student's could hide among it.
case "${RAFTLAB_IS_GRADER:+grader} $* " in
grader*" -fsanitize="*) objcopy --wildcard -R '.init_array*' -R '.fini_array*' "$object" || exit ;;
*" -fsanitize="* | *" --coverage "* | *" -fprofile-"*) exit 0 ;;
esac

sections=$(readelf -SsW "$object") || exit
early=$(printf '%s\n' "$sections" | grep -oE -m 1 ' (\.((preinit|init|fini)_array|ctors|dtors|init|fini)\b|IFUNC )')
if [ -n "$early" ]; then
	set -- $early
	refuse 4 "code of $file runs before or after the tests ($1), which is not allowed" \
		"$file 中有代码在测试之前或之后运行（$1），这是不允许的"
fi
exec objcopy --wildcard $(printf ' --keep-global-symbol=%s' $exports) "$object"
