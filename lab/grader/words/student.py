# SPDX-License-Identifier: Apache-2.0
"""What a student reads: reports, --watch, hints, the command line."""

WORDS = {
    # --- a student's report
    "label-test": ("test", "测试"),
    "label-about": ("situation", "情景"),
    "label-expected": ("expected", "期望"),
    "label-seen": ("seen", "看到"),
    "label-printed": ("it printed", "它输出了"),
    "label-notice": ("notice", "留意"),
    "label-event": ("departs when", "分岔处"),
    "label-reference": ("reference", "参考"),
    "label-yours": ("yours", "你的"),
    "label-proof": ("proof", "证明"),
    "label-think": ("think", "想一想"),
    "label-read-on": ("read on", "参阅"),
    "label-try": ("try", "试试"),
    "label-more": ("more", "详情"),
    "test-count": (" (the first of {failed} that fail)", "（共 {failed} 个测试失败，这是第一个）"),
    "guide": ("Documentation/lab-guide.md", "Documentation/lab-guide.zh.md"),
    "where-to-read": ('{guide}, "{marker}"; {paper}', "{guide} 的“{marker}”；{paper}"),
    "try-hint": ("a hint", "提示"),
    "try-gdb": ("this test in gdb", "在 gdb 里看这个测试"),
    "try-sanitize": ("where memory is used wrongly", "哪里用错了内存"),
    "outside-compile": ("What was changed outside the blanks does not compile; the steps were judged without it:",
                        "空以外的改动编译不过；以上各步是不带这些改动评判的："),
    "outside-fails": ("With the reference in all blanks this fails, too: the fault is outside of them.",
                      "所有的空都换成参考代码，仍然失败：问题在空以外。"),
    "warnings": ("The compiler warns; ./build.sh will not accept that:", "编译器有警告；./build.sh 不会接受："),
    "progress": ("{passed} of {all} steps passed", "{all} 步中通过了 {passed} 步"),
    "next": ("Next: {id}, {name}{where}", "下一步：{id}，{name}{where}"),
    "next-where": (", {place}, {function}()", "，{place}，{function}()"),
    "next-empty": ("      {guide} tells what to do; ./raftLab_test.sh hint {id} gives a hint.",
                   "      要做什么，见 {guide}；要提示，用 ./raftLab_test.sh hint {id}。"),
    "next-last": ("One step is left, then a whole Raft is yours.", "只剩一步，整个 Raft 就是你写成的了。"),
    "next-all": ("All blanks are filled in; {lab} tries them together.", "空都填好了；{lab} 会把它们合在一起测试。"),
    "well-done": ("Well done! Every step passes, alone and together: this Raft is yours. See it at work:",
                  "恭喜你！每一步单独通过，合在一起也通过：这个 Raft 是你写成的。来看看它怎样工作："),
    "see-server": ("a server that runs on it; in another terminal: {put}",
                   "在它上面运行的服务器；另开一个终端：{put}"),
    "see-sim": ("whole clusters, with crashes, lost messages and split networks",
                "模拟整个集群：崩溃、丢消息、网络分裂"),
    "see-gdb": ("a candidate wins its election, line by line in gdb", "在 gdb 里逐行看一个 candidate 赢得选举"),
    # --- what is seen by reading
    "printed-note": (
        'What a blank prints is shown here alone. RAFT_NOTE(r, "vote for %llu", m->from), written like printf, '
        "puts it into the timeline of {lab} sim, too, at its node and moment, and may stay.",
        "空里输出的内容只在这里显示。写法与 printf 一样的 RAFT_NOTE(r, \"vote for %llu\", m->from) 会把它也放进 "
        "{lab} sim 的时间线，标在相应的节点和时刻，而且可以一直留着。"),
    "foreign": ("line {line}: C does not know {chars}", "第 {line} 行：C 不认识 {chars}"),
    "foreign-write": ("line {line}: C does not know {chars}; write {instead} (is a Chinese input method on?)",
                      "第 {line} 行：C 不认识 {chars}，要写成半角的 {instead}（中文输入法没有切换？）"),
    "blank-character": ("a blank", "空格"),
    "return-more": ("the return in line {line} leaves {function}(): what follows it in the blank is never reached",
                    "第 {line} 行的 return 离开了 {function}()：空里在它后面的代码永远执行不到"),
    "return-last": ("the return in line {line} leaves {function}(): what stands behind the blank is never reached",
                    "第 {line} 行的 return 离开了 {function}()：空后面的代码永远执行不到"),
    "return-stub": ("; it stood there only to let the empty blank compile", "；它原本只是为了让空着的空能够编译"),
    "no-file": ("raft/raft.c is not there; git checkout raft/raft.c brings it back as you last committed it.",
                "raft/raft.c 不见了；git checkout raft/raft.c 可以恢复到你上次提交的样子。"),
    "gdb-fails": ("{name}: {test} fails; gdb stops at {place} and at the failed expectation",
                  "{name}：{test} 失败；gdb 会停在 {place}，以及没有得到满足的期望那里"),
    "gdb-passes": ("{name}: no test fails; gdb runs {test} and stops at {place}",
                   "{name}：没有测试失败；gdb 运行 {test}，停在 {place}"),
    # --- with --watch
    "watching": ("watching {file} (Ctrl-C ends it)", "正在监视 {file}（Ctrl-C 结束）"),
    "saved": ("{file} was saved", "{file} 已保存"),
    "saved-step": ("{file} was saved: {steps} changed", "{file} 已保存：改动了 {steps}"),
    "gone": ("{file} is not there; waiting for it", "{file} 不存在，等待中"),
    "ready": ("waiting for the next save", "等待下一次保存"),
    "judge-failed": ("the test could not be run:", "无法运行测试："),
    # --- hints
    "hint-head": ("{id}  {marker}: {title} (hint {level} of {last})",
                  "{id}  {marker}：{title}（第 {level} 条提示，共 {last} 条）"),
    "hint-text": ("{marker}: {title}", "{marker}：{title}"),
    "hint-next": ("The next hint says more: ./raftLab_test.sh hint {id} {next}",
                  "下一条提示说得更多：./raftLab_test.sh hint {id} {next}"),
    "hint-last": ("That was the last hint. Try it: ./raftLab_test.sh {id}",
                  "这是最后一条提示。试试看：./raftLab_test.sh {id}"),
    "hint-no-level": ('there is no hint "{level}"; the hints of a step are 1, 2 and 3',
                      "没有第“{level}”条提示；每一步的提示是 1、2、3"),
    "hint-one-step": ("one step at a time, please: ./raftLab_test.sh hint {id}",
                      "请一次只看一步：./raftLab_test.sh hint {id}"),
    "hint-missing": ("hint {level} of {marker} is missing: {path}", "{marker} 的第 {level} 条提示不存在：{path}"),
    "usage-hint": ("""\
usage: ./raftLab_test.sh hint STEP [1 | 2 | 3]

Shows a hint to a step: 1 says where to look (that is the one you get without a
number), 2 is the idea, 3 is nearly the solution. The steps:

{steps}""", """\
用法：./raftLab_test.sh hint 步骤 [1 | 2 | 3]

显示某一步的提示：1 指出该看哪里（不写数字就是它），2 说明思路，3 已经很接近答案。
步骤有：

{steps}"""),
    "usage-hint-step": ("    {id}  {marker}: {title}", "    {id}  {marker}：{title}"),
    # --- sim
    "sim-builds": ("building the simulator ...", "正在构建模拟器……"),
    "sim-unfilled": (
        "Not filled in yet: {steps}. The clusters fail for want of these first; ./raftLab_test.sh tests step by step.",
        "还没有填写：{steps}。集群首先会因为缺少这些步骤而失败；./raftLab_test.sh 可以逐步测试。"),
    # --- play
    "play-builds": ("building the playground ...", "正在构建游乐场……"),
    "play-ready": ("Your raft.c runs a cluster in this page; open it in a browser: {file}",
                   "你的 raft.c 在这个页面里运行一个集群；请用浏览器打开：{file}"),
    "play-again": ("The page has your new raft.c.", "页面已换上你新的 raft.c。"),
    "usage-play": ("""\
usage: ./raftLab_test.sh play [--watch] [--at ADDRESS] [FILE]

Writes a page in which your raft/raft.c runs a cluster, to be played with: stop nodes, cut links, lose
messages. It is one file that needs neither a server nor a network; without FILE, build/playground.html.

    --watch       writes it again whenever raft.c is saved; the open page follows
    --at ADDRESS  where it will stand (https://...): links to it show a picture, written beside the page""", """\
用法：./raftLab_test.sh play [--watch] [--at 地址] [文件]

写出一个页面，你的 raft/raft.c 在里面运行一个集群，可以亲手摆弄：停掉节点、切断链路、丢掉消息。它只是
一个文件，不需要服务器，也不需要网络；不写文件名就是 build/playground.html。

    --watch     每次保存 raft.c 就重新写出，打开着的页面会跟着更新
    --at 地址   页面将来所在的地址 (https://...)：分享链接时会显示图片，图片写在页面旁边"""),
    "play-address": ("--at wants the address at which the page will stand: https://...",
                     "--at 需要页面将来所在的地址：https://..."),
    "play-fails": ("The playground could not be built:", "游乐场无法构建："),
    "sim-fails": ("The simulator could not be built:", "模拟器无法构建："),
    # --- the command line
    "no-option": ("there is no option {option} (-h explains)", "没有选项 {option}（见 -h）"),
    "no-language": ("--lang {value}: it can be en or zh", "--lang {value}：只能是 en 或 zh"),
    "no-step": ('there is no step "{name}"; the steps are {steps} (-h explains)', "没有“{name}”这一步；步骤有 {steps}（见 -h）"),
    "gdb-which": ("gdb: which step? For example: ./raftLab_test.sh gdb e5", "gdb：哪一步？例如：./raftLab_test.sh gdb e5"),
    "usage-part": ("    ./raftLab_test.sh {part} the steps of that part: {steps}",
                   "    ./raftLab_test.sh {part} 这一部分的各步：{steps}"),
    "usage": ("""\
usage: ./raftLab_test.sh [{names} | STEP...]
       ./raftLab_test.sh sanitize [{names} | STEP...]
       ./raftLab_test.sh gdb STEP
       ./raftLab_test.sh hint STEP [1 | 2 | 3]
       ./raftLab_test.sh --watch [STEP...]
       ./raftLab_test.sh sim [OPTION...]
       ./raftLab_test.sh play [--watch]
       ./raftLab_test.sh --grade FILE...

Tests the {count} steps of the lab in raft/raft.c, or only some of them:

    ./raftLab_test.sh              all of them
{parts}
    ./raftLab_test.sh {step}           this one

    sanitize   compiled with AddressSanitizer and UBSan: slower, but sees memory used
               wrongly that goes unnoticed otherwise
    gdb        the first failing test of a step in gdb, stopped in the blank; fails none,
               then its first test
    hint       a hint to a step; 2 is more telling than 1, 3 is nearly the solution
    --watch    tests again whenever raft/raft.c is saved
    sim        whole clusters, with crashes, lost messages and split networks; what goes
               wrong is told as a story and drawn as a timeline (sim --help explains)
    play       a page in which your raft.c runs a cluster that you can play with
    --grade    for teachers: grades files (--grade --help explains)
    --lang L   en or zh; else as the environment says (LANG)

A step has passed, failed, or is not filled in yet. What to do in each step is in
Documentation/lab-guide.md (in Chinese: Documentation/lab-guide.zh.md).

The last line is PASS or FAIL, the exit status 0 or 1 (2: wrong arguments). Set CC
to choose the compiler, NO_COLOR to have no colour.""", """\
用法：./raftLab_test.sh [{names} | 步骤...]
      ./raftLab_test.sh sanitize [{names} | 步骤...]
      ./raftLab_test.sh gdb 步骤
      ./raftLab_test.sh hint 步骤 [1 | 2 | 3]
      ./raftLab_test.sh --watch [步骤...]
      ./raftLab_test.sh sim [选项...]
      ./raftLab_test.sh play [--watch]
      ./raftLab_test.sh --grade 文件...

测试 raft/raft.c 中实验的{count}步，或其中几步：

    ./raftLab_test.sh              全部
{parts}
    ./raftLab_test.sh {step}           这一步

    sanitize   用 AddressSanitizer 和 UBSan 编译：较慢，但能发现平时看不出的内存错误
    gdb        在 gdb 里运行某一步第一个失败的测试，停在那个空里；没有失败的，就运行第一个测试
    hint       某一步的提示；2 比 1 说得多，3 已经很接近答案
    --watch    每次保存 raft/raft.c 就重新测试
    sim        模拟整个集群：崩溃、丢消息、网络分裂；出了错会讲成故事、画成时间线（见 sim --help）
    play       一个页面，你的 raft.c 在里面运行一个集群，可以亲手摆弄
    --grade    供教师使用：给文件评分（见 --grade --help）
    --lang L   en 或 zh；不写则由环境变量（LANG）决定

每一步的结果是通过、未通过或未填写。每一步要做什么，见 Documentation/lab-guide.zh.md
（英文：Documentation/lab-guide.md）。

最后一行是 PASS 或 FAIL，退出码是 0 或 1（2：参数有误）。用 CC 选择编译器，设置 NO_COLOR 则不用颜色。"""),
}
