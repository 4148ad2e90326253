# SPDX-License-Identifier: Apache-2.0
"""The messages of judge.py: about blanks, about tests, and about errors that prevent a verdict."""

WORDS = {
    # --- markers
    "marker-unknown": ("the lab has no {name}", "实验里没有 {name}"),
    "markers-missing": ("the comments of {name} are missing: they were deleted, or the file is older than this step. "
                        "Put /* RaftLab {name}: ... */ and /* RaftLab {name} end */ where the lab's current raft.c "
                        "has them",
                        "{name} 的两条标记注释不见了：可能被删掉了，也可能这个文件来自还没有这一步的旧版本。请对照现在的 raft.c，"
                        "在同样的位置补上 /* RaftLab {name}: ... */ 和 /* RaftLab {name} end */"),
    "merge-conflict": ("git could not merge two versions here: choose one, and remove the lines <<<<<<<, ======= and "
                       ">>>>>>>",
                       "git 没能合并这里的两个版本：请选定一个，并删掉 <<<<<<<、======= 和 >>>>>>> 这几行"),
    "marker-twice": ("{name} begins a second time (first in line {line})", "{name} 在这里第二次开始（第一次在第 {line} 行）"),
    "marker-end-twice": ("{name} ends a second time (first in line {line})", "{name} 在这里第二次结束（第一次在第 {line} 行）"),
    "marker-end-missing": (
        "the end of {name} is missing: there should be a line /* RaftLab {name} end */",
        "{name} 没有结束：应当有一行 /* RaftLab {name} end */"),
    "marker-begin-missing": ("{name} ends here, but its beginning is missing: there should be a comment /* RaftLab "
                             "{name}: ... */",
                             "{name} 在这里结束，但前面没有开始：应当有注释 /* RaftLab {name}: ... */"),
    "marker-around": ("{name} ends here, after the beginning of {other} (line {line}): its end has been moved",
                      "{name} 到这里才结束，而 {other} 已在第 {line} 行开始：结束注释被移动过"),
    "marker-crossed": (
        "{name} begins here, before {other} has ended (line {line})",
        "{name} 在这里开始，而 {other} 到第 {line} 行才结束"),
    "marker-moved": ("{name} belongs in {function}(): its comments have been moved",
                     "{name} 应当在 {function}() 里：它的注释被移动过"),
    "marker-over-given": ("the comments of {name} have been moved past the given code: put them back where they were",
                          "{name} 的注释被移到了给定代码的另一边：请把它们移回原处"),
    # --- the text of a blank
    "rule-comment": ("the comment that begins here is not closed", "从这里开始的注释没有结束"),
    "rule-not-closed": ("the {bracket} that is opened here is not closed in the blank",
                        "这里的 {bracket} 在填空里没有配对的右括号"),
    "rule-too-many": ("a {bracket} too many: it has no opening bracket in the blank",
                      "多了一个 {bracket}：填空里没有与它配对的左括号"),
    "rule-crossed": ("{bracket} does not match the {open} in line {line}", "{bracket} 与第 {line} 行的 {open} 不配对"),
    "rule-if-not-closed": ("the #if that begins here has no #endif in the blank", "这里的 #if 在填空里没有 #endif"),
    "rule-no-if": ("#{name} without an #if in the blank", "填空里的 #{name} 没有对应的 #if"),
    "rule-asm": ("assembler is not allowed in a blank", "填空里不能使用汇编"),
    "rule-name": ("{name} belongs to the tests and is not allowed in a blank", "{name} 属于测试程序，不能在填空里使用"),
    "rule-attribute": ("the attribute {name} is not allowed in a blank", "填空里不能使用属性 {name}"),
    "rule-directive": ("#{name} is not allowed in a blank", "填空里不能使用 #{name}"),
    "rule-include": ("a blank may include only the usual C headers and those that raft.c includes, not {name}",
                     "填空里只能 #include 常用的 C 头文件和 raft.c 已有的头文件，不能是 {name}"),
    "rule-define": ("the given code uses the name {name}, so it must not be redefined",
                    "{name} 是给定代码里的名字，不能重新定义"),
    # --- the kinds of files that are handed in instead of raft.c
    "kind-big": ("this file is too big (more than {kib} KiB)", "这个文件太大（超过 {kib} KiB）"),
    "kind-empty": ("this file is empty", "这个文件是空的"),
    "kind-zeros": ("this file contains only zero bytes: it was damaged when it was saved or copied",
                   "这个文件里全是零字节：它在保存或复制时损坏了"),
    "kind-binary": ("this is not a text file: it contains zero bytes", "这不是文本文件：其中有零字节"),
    "kind-other": ("this is another file, or it has lost the lines that identify it: the comments that mark blanks, "
                   "or the #include of its course's header (in Python: the import of raftlab, and class Raft)",
                   "这是别的文件，或者用来识别它的那几行被删掉了：标记填空的注释，或课程头文件的 #include（Python 中是对 raftlab 的 import 和 class Raft）"),
    "kind-pdf": ("this is a PDF", "这是 PDF"),
    "kind-office": ("this is an office document (docx, odt, ...)", "这是办公文档（docx、odt……）"),
    "kind-zip": ("this is a zip archive", "这是 zip 压缩包"),
    "kind-tar": ("this is an archive, or a compressed file", "这是压缩包或压缩过的文件"),
    "kind-sealed": ("this is an archive that cannot be opened here (7z, rar, zst)", "这是这里打不开的压缩包（7z、rar、zst）"),
    "kind-program": ("this is a compiled program, or a part of one", "这是编译后的程序或它的一部分"),
    "kind-picture": ("this is a picture", "这是图片"),
    "kind-bundle": ("this is a git bundle (git clone opens it)", "这是 git bundle（用 git clone 打开）"),
    "kind-companion": ("this is a metadata file of macOS (its name begins with ._), not the file itself",
                       "这是 macOS 生成的元数据文件（名称以 ._ 开头），不是文件本身"),
    "kind-swap": ("this is an editor's swap file (.swp), not the file itself", "这是编辑器的交换文件（.swp），不是文件本身"),
    "kind-shortcut": ("this is a shortcut, not the file itself", "这是指向文件的快捷方式，不是文件本身"),
    "kind-lfs": ("this is a Git LFS pointer, not the file itself", "这是 Git LFS 的指针，不是文件本身"),
    "kind-page": ('this is a web page; if it shows your file, click "Raw" or "Download" there',
                  "这是网页；如果它显示的是你的文件，请在页面上点击 Raw 或“下载”"),
    "kind-patch": ("this is a patch: it contains only the changes, not the whole file", "这是补丁：只有改动，不是文件本身"),
    "bring-back": ("{what}; git checkout raft/raft.c restores the version that you last committed",
                   "{what}；git checkout raft/raft.c 可以恢复你上次提交的内容"),
    "no-compile": ("the compiler failed", "编译失败"),
    # --- how a test ended
    "at-place": (", at {place}", "，位于 {place}"),
    "expect-end": ("the test runs to its end", "测试运行到结束"),
    "seen-loop": ("an endless loop, or a very long one", "死循环，或者太长的循环"),
    "seen-panic": ("raft stops the program: {what}", "raft 终止了程序：{what}"),
    "seen-exit": ("exit() is called before the test is over", "测试还没有结束就调用了 exit()"),
    "seen-forbidden": ("the code calls {what}, which is not allowed in a test", "代码调用了测试中不允许的 {what}"),
    "seen-memory": ("memory ran out (an endless loop that allocates?)", "内存用完了（在死循环里分配内存？）"),
    "seen-printing": ("the code prints or logs without end (an endless loop?)", "代码不停地打印或写日志（死循环？）"),
    "seen-crash": ("a crash: {what}", "崩溃：{what}"),
    "stack-full": ("the stack is full: a function calls itself without end, directly or through others",
                   "栈满了：函数直接或间接地无限递归"),
    # --- the verdicts on a step
    "passed": ("passed", "通过"),
    "failed": ("failed", "未通过"),
    "not-filled": ("not filled in yet", "未填写"),
    "compile-error": ("does not compile", "编译不过"),
    "not-judged": ("not judged", "未评判"),
    "tampered": ("tampered with", "动过手脚"),
    # --- steps without points
    "optional": ("{name} (optional)", "{name}（选做）"),
    "optional-word": ("optional", "选做"),
    "required-passed": ("All required steps passed.", "所有必做的步骤都通过了。"),
    "optional-left": ("Optional, and not passed yet: {names}", "选做且尚未通过：{names}"),
    "optional-needed": ("The server needs the optional code, too, and may go wrong until that code passes.",
                        "服务器也需要选做的代码；这些代码通过之前，服务器可能出错。"),
    "well-done-required": ("Well done! Every required step passes. You can go on with this:",
                           "恭喜你！必做的步骤都通过了。接下来可以这样做："),
    "see-optional": ("checks an optional step: {title}", "检查一个选做的步骤：{title}"),
    # --- more verdicts, on a whole file
    "pass": ("pass", "通过"),
    "fail": ("fail", "未通过"),
    # --- proofs: with none, one or many other steps that pass together
    "proof-none": ("{name} fails with your code and passes with the reference (all other steps use the reference)",
                   "{name} 用你的代码就失败，用参考实现就通过（其余各步都用参考实现）"),
    "proof-one": ("with the reference in {name}, your other step passes all tests; with your {name}, a test fails",
                  "{name} 换成参考实现后，你的另一步通过全部测试；换回你的 {name}，就有测试失败"),
    "proof-many": ("with the reference in {name}, your {count} other steps pass all tests; with your {name}, a test "
                   "fails",
                   "{name} 换成参考实现后，你的其余{count}步通过全部测试；换回你的 {name}，就有测试失败"),
    "proof-several-one": ("your {name} fails even if all other steps use the reference; your one right step passes",
                          "即使其余各步都用参考实现，你的 {name} 仍然失败；你做对的那一步通过"),
    "proof-several-many": ("your {name} fails even if all other steps use the reference; your {count} right steps "
                           "pass together",
                           "即使其余各步都用参考实现，你的 {name} 仍然失败；你做对的{count}步合在一起全部通过"),
    "proof-together-none": ("{names} each pass alone, but together they fail", "{names} 单独测试时都通过，合在一起就失败"),
    "proof-together-one": ("{names} each pass alone, but together they fail; with the reference in these steps, "
                           "your other step passes all tests",
                           "{names} 单独测试时都通过，合在一起就失败；把它们都换成参考实现后，你的另一步通过全部测试"),
    "proof-together-many": ("{names} each pass alone, but together they fail; with the reference in these steps, "
                            "your {count} other steps pass all tests",
                            "{names} 单独测试时都通过，合在一起就失败；把它们都换成参考实现后，你的其余{count}步通过全部测试"),
    # --- outside the blanks
    "outside": ("Changed outside the blanks: {places}. Such changes are not graded, so this check ignored them (git "
                "diff shows them).",
                "填空以外有改动：{places}。这些改动不参加评分，所以这次检查忽略了它们（git diff 可以看到）。"),
    "outside-helps": ("{steps}: correct only with code that you added outside the blanks. That code is not graded, "
                      "so move it into the blank.",
                      "{steps}：只有带上你在填空以外添加的代码才正确。那些代码不参加评分，请把它们移到填空里。"),
    "needs-outside": ("This line needs code that you added outside the blanks. That code is not graded, so move it into "
                      "the blank. If it is a function, move only its statements.",
                      "这一行用到了你在填空以外添加的代码。那些代码不参加评分，请把它们移到填空里。"
                      "如果是函数，只移动它的语句。"),
    "outside-files": ("Other changed files: {files}. These changes are not graded.",
                      "此外还改动了：{files}。这些改动不参加评分。"),
    # --- courses with testers of their own
    "where-to-read-tested": ("README.md, {marker}; {paper}", "README.zh.md 的 {marker}；{paper}"),
    "tested-rule": ("the first rule that this run breaks: {rule}; make {test} SEED={seed} replays the run",
                    "这次运行首先违反的图 2 规则：{rule}；make {test} SEED={seed} 可以重放"),
    "tested-again": ("make {test} SEED={seed} replays the run", "make {test} SEED={seed} 可以重放"),
    "tested-warning": ("warning, at no cost in points: {test} breaks the rule {rule}: {message}",
                       "警告（不扣分）：{test} 违反了规则 {rule}：{message}"),
    "tested-penalty": ("{test} shows with seed {seed} that data can be damaged: part {part} loses {points} more points.",
                       "{test}（种子 {seed}）表明数据可能损坏：{part} 部分再扣 {points} 分。"),
    "tested-slips": ("Locking mistakes in {part}: {count}, at a cost of {points} points.",
                     "{part} 中的加锁错误：{count} 处，扣 {points} 分。"),
    "tested-unsanitized": ("The grader's machine has no sanitizers that work, so the line is unknown.",
                           "评分机器上的 sanitizer 无法工作，因此不知道是哪一行。"),
    "threads-need-terminal": ("This file uses threads, and their tests run only in a terminal. There, begin with "
                              "`./raftLab_test.sh start {course} --threads`.",
                              "这个文件使用了线程，它的测试只能在终端中运行。请在终端中从 "
                              "`./raftLab_test.sh start {course} --threads` 开始。"),
    "tested-early": ("code runs before or after the tests ({name}), which is not allowed",
                     "有代码在测试之前或之后运行（{name}），这是不允许的"),
    # --- errors that a student cannot fix in a blank
    "markers-stay": ("Don't change the comments that begin and end a blank. git diff raft/raft.c shows how they "
                     "differ from the handout.",
                     "请不要改动标记填空开始和结束的注释。git diff raft/raft.c 可以看到它们与学生版的差别。"),
    "tools-missing": ("{tools} is missing (on Debian: apt-get install {packages})",
                      "缺少 {tools}（在 Debian 上：apt-get install {packages}）"),
    "without-root": (". Without root, type this in a clone of RaftLab: ./build.sh --deps lab gdb",
                     "。没有 root 权限时，请在 RaftLab 的克隆目录里输入：./build.sh --deps lab gdb"),
    "no-folder-for-programs": (
        "The lab found no temporary folder in which programs may run: "
        "set TMPDIR to a writable folder that is not mounted noexec.",
        "找不到允许运行程序的临时目录：请把 TMPDIR 设为一个可写、且没有以 noexec 挂载的目录。"),
    "base-failed": ("The build failed, but not because of raft/raft.c (git diff shows what was changed):",
                    "构建失败，但原因不在 raft/raft.c（git diff 可以看到改动了什么）："),
    "reference-fails": ("The reference does not compile with the files in this folder:",
                        "参考实现无法与这个目录里的文件一起编译："),
    "link-fails": ("The tests could not be linked:", "测试程序无法链接："),
    "not-writable": ("{folder} cannot be written to: {why} (do you own this folder?)",
                     "{folder} 无法写入：{why}（这个目录是你的吗？）"),
    "waiting": ("Another check is building in this folder; waiting for it.", "另一次检查正在这个目录里构建，等待它结束。"),
}
