/* SPDX-License-Identifier: Apache-2.0 */
/*
 * --help.
 */
#include "lab/sim/args.h"
#include "lab/labkit/language.h"

static const char *usage_en =
	"usage: %1$s [--seeds N] [--first S] [--jobs N] [--keep-going N]   random runs and drills\n"
	"       %1$s --seed S [--stop-at N] [--trace FILE.html] [--debug]  the run of one seed\n"
	"       %1$s --drill N, with the same options                      one drill\n"
	"       %1$s --replay FILE.sim [--stop-at N] [--trace FILE.html] [--debug]\n"
	"       %1$s --search [--seconds N]                                a systematic search\n"
	"\n"
	"Simulates clusters that run raft/raft.c. Messages are lost, nodes crash, networks split.\n"
	"After each event the simulator checks all of Raft's promises. A seed always gives the\n"
	"same run. If a run fails, the simulator shrinks it, explains it in a few lines, and\n"
	"draws it as a timeline, which is a page for the browser.\n"
	"\n"
	"    --seeds N       number of seeds (1000); --first S: the first of them (1)\n"
	"    --drills N      number of drills: short runs that begin where a wrong Raft is known to\n"
	"                    fail, such as the paper's figures. Default: 24 for each seed; none\n"
	"                    with --first\n"
	"    --jobs N        number of runs at a time; default: one on each core\n"
	"    --keep-going N  stop after N failures; default: after the first\n"
	"    --no-shrink     do not shrink failed runs\n"
	"    --out DIR       folder for the files of failed runs (%2$s)\n"
	"    --trace FILE    write the timeline of this run, even if it does not fail\n"
	"    --stop-at N     stop after N events, and show the state of the nodes\n"
	"    --debug         for gdb: call sim_violating_step() before the event that fails\n"
	"    --debug-at N    the same before event N\n"
	"    --events        list all events with their numbers, in place of the story\n"
	"    --export-datadriven FILE   write the run as a script for etcd's rafttest\n"
	"    --lang L        en or zh; default: the language of the environment (LANG)\n"
	"\n"
	"Limits of a search: --seconds, --states, --terms, --puts, --crashes, --on-link, --depth,\n"
	"--probe-seed.\n"
	"\n"
	"Options of the cluster (--NAME=NUMBER). Each seed chooses those that you leave out:\n";

static const char *usage_zh =
	"用法：%1$s [--seeds N] [--first S] [--jobs N] [--keep-going N]   随机运行和演练\n"
	"      %1$s --seed S [--stop-at N] [--trace 文件.html] [--debug]  某个种子的运行\n"
	"      %1$s --drill N，其他选项同上                               一次演练\n"
	"      %1$s --replay 文件.sim [--stop-at N] [--trace 文件.html] [--debug]\n"
	"      %1$s --search [--seconds N]                                系统地搜索\n"
	"\n"
	"模拟运行 raft/raft.c 的集群：消息丢失、节点崩溃、网络分区。每个事件之后都检查是否\n"
	"打破了 Raft 的承诺。同一个种子总是得到同一次运行。失败的运行会被尽量缩短，用几行\n"
	"文字说明，并画成可在浏览器中查看的时间线。\n"
	"\n"
	"    --seeds N       种子的个数（1000）；--first S：第一个种子（1）\n"
	"    --drills N      演练的次数：演练是短的运行，从已知会使错误的 Raft 失败的地方开始，\n"
	"                    例如论文中的图。默认每个种子 24 次；给出 --first 时没有演练\n"
	"    --jobs N        同时进行的运行数；默认每个核一个\n"
	"    --keep-going N  失败 N 次后停止；默认失败一次就停止\n"
	"    --no-shrink     不缩短失败的运行\n"
	"    --out 目录      存放失败运行的文件（%2$s）\n"
	"    --trace 文件    写出这次运行的时间线，没有失败也写\n"
	"    --stop-at N     在 N 个事件之后停下，并显示各节点的状态\n"
	"    --debug         供 gdb 使用：在出错的事件之前调用 sim_violating_step()\n"
	"    --debug-at N    同上，但在第 N 个事件之前\n"
	"    --events        列出全部事件及其编号，代替简述\n"
	"    --export-datadriven 文件   把这次运行写成 etcd rafttest 的脚本\n"
	"    --lang L        en 或 zh；默认由环境变量 LANG 决定\n"
	"\n"
	"搜索的范围：--seconds、--states、--terms、--puts、--crashes、--on-link、--depth、\n"
	"--probe-seed。\n"
	"\n"
	"集群的选项（--名称=数）；没有给出的由种子决定：\n";

void args_usage(const struct args *a)
{
	printf(lab_chinese() ? usage_zh : usage_en, a->program, a->out);
	for (size_t i = 0; i < SIM_OPTION_COUNT; i++)
		printf("    --%-20s %u-%-5u %s\n", sim_option[i].name, sim_option[i].low,
			sim_option[i].high, sim_option[i].what);
	puts(WORDS(
		"\nExit status: 0 if nothing went wrong, 1 if a run failed, 2 if the simulator could "
		"not run, or could not judge all seeds.",
		"\n退出码：0 没有出错，1 有运行失败，2 无法运行，或未能判定所有种子。"));
}
