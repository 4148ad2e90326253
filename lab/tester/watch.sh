# SPDX-License-Identifier: Apache-2.0
#
# ./raftLab_test.sh --watch [PART|TEST...]: runs make, and again after each change of your file.
case ${RAFTLAB_LANG:-${LC_ALL:-${LC_MESSAGES:-$LANG}}} in
zh*) waiting='保存文件后会再次测试。按 Ctrl-C 结束。' ;;
*) waiting='The tests run again when you save your file. Ctrl-C ends this.' ;;
esac

checksums() {
	cksum ./*.c ./*.py 2>/dev/null
}

trap 'exit 130' INT
while :; do
	tested=$(checksums)
	make --no-print-directory "$@"
	printf '%s\n' "$waiting"
	while [ "$(checksums)" = "$tested" ]; do
		sleep 0.3
	done
	sleep 0.1 # the editor may still be writing
	echo
done
