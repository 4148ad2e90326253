# SPDX-License-Identifier: Apache-2.0
#
# ./raftLab_test.sh -h: prints the commands of this folder. The argument is the student's file.
file=$1

# row COMMAND ENGLISH CHINESE
case ${RAFTLAB_LANG:-${LC_ALL:-${LC_MESSAGES:-$LANG}}} in
zh*)
	row() { printf '    %-19s %s\n' "$1" "$3"; }
	usage="用法：./raftLab_test.sh [--lang en|zh] [命令]"
	about="不带命令时，运行 $file 的全部测试。各部分（PART）见 README.zh.md。"
	;;
*)
	row() { printf '    %-19s %s\n' "$1" "$2"; }
	usage="usage: ./raftLab_test.sh [--lang en|zh] [COMMAND]"
	about="Without a command, all tests of $file run. README.md lists the parts."
	;;
esac

printf '%s\n\n%s\n\n' "$usage" "$about"
row 'PART' 'test one part; the same as make PART' '测试一个部分；与 make PART 相同'
row 'TEST SEED=17' 'run one test, with one seed' '用一个种子运行一个测试'
row 'SEEDS=100' 'run all tests with more seeds' '用更多种子运行全部测试'
case $file in
*.c) row 'SAN=address' 'also find memory errors' '同时查找内存错误' ;;
esac
row '--watch [PART]' 'test again whenever you save' '每次保存就重新测试'
row 'hint [PART]' 'show questions for each symptom' '按症状给出提示'
[ ! -d cluster ] || row 'cluster' 'run your Raft as three real servers' '把你的 Raft 作为三台真正的服务器运行'
row 'update' 'carry your work into a newer RaftLab' '把你的代码带到新版 RaftLab'
row '--version' 'print the version' '显示版本'
