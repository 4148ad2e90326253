# SPDX-License-Identifier: Apache-2.0
"""What judge.py says: of blanks, of tests, and of what keeps it from judging."""

WORDS = {
    # --- markers
    "marker-unknown": ("the lab has no {name}", "实验里没有 {name}"),
    "markers-missing": (
        "the comments of {name} are missing: they were deleted, or the file is from before the lab had this step; put "
        "/* RaftLab {name}: ... */ and /* RaftLab {name} end */ where the lab's present raft.c has them",
        "{name} 的两条注释不见了：或者被删掉了，或者这个文件来自还没有这一步的版本；请照现在的 raft.c，在同样的位置"
        "补上 /* RaftLab {name}: ... */ 和 /* RaftLab {name} end */"),
    "merge-conflict": ("git could not merge two versions here: choose one, and remove the lines <<<<<<<, ======= and "
                       ">>>>>>>",
                       "git 没能合并这里的两个版本：请选定一个，并删掉 <<<<<<<、======= 和 >>>>>>> 这几行"),
    "marker-twice": ("{name} begins a second time (first in line {line})", "{name} 在这里第二次开始（第一次在第 {line} 行）"),
    "marker-end-twice": ("{name} ends a second time (first in line {line})", "{name} 在这里第二次结束（第一次在第 {line} 行）"),
    "marker-end-missing": (
        "the end of {name} is missing: there should be a line /* RaftLab {name} end */",
        "{name} 没有结束：应当有一行 /* RaftLab {name} end */"),
    "marker-begin-missing": (
        "{name} ends here, but does not begin before: there should be a comment /* RaftLab {name}: ... */",
        "{name} 在这里结束，但前面没有开始：应当有注释 /* RaftLab {name}: ... */"),
    "marker-around": (
        "{name} ends here, behind the beginning of {other} (line {line}): its end has been moved",
        "{name} 到这里才结束，而 {other} 已在第 {line} 行开始：结束注释被移动过"),
    "marker-crossed": (
        "{name} begins here, before {other} has ended (line {line})",
        "{name} 在这里开始，而 {other} 到第 {line} 行才结束"),
    "marker-moved": (
        "{name} belongs into {function}(): its comments have been moved",
        "{name} 应当在 {function}() 里：它的注释被移动过"),
    "marker-over-given": (
        "the comments of {name} have been moved over code that was given: put them back where they were",
        "{name} 的注释被移到了给定代码的另一边：请把它们移回原处"),
    # --- the text of a blank
    "rule-comment": ("the comment that begins here is not closed", "从这里开始的注释没有结束"),
    "rule-not-closed": ("the {bracket} that is opened here is not closed in the blank", "这里的 {bracket} 在空里没有配对的右括号"),
    "rule-too-many": ("a {bracket} too many: nothing that is opened in the blank is closed by it",
                      "多了一个 {bracket}：空里没有与它配对的左括号"),
    "rule-crossed": ("{bracket} does not fit the {open} of line {line}", "{bracket} 与第 {line} 行的 {open} 不配对"),
    "rule-if-not-closed": ("the #if that begins here has no #endif in the blank", "这里的 #if 在空里没有 #endif"),
    "rule-no-if": ("#{name} without an #if in the blank", "空里的 #{name} 没有对应的 #if"),
    "rule-asm": ("assembler has no place in a blank", "空里不能使用汇编"),
    "rule-name": ("{name} belongs to the tests and has no place in a blank", "{name} 属于测试程序，不能在空里使用"),
    "rule-attribute": ("the attribute {name} has no place in a blank", "空里不能使用属性 {name}"),
    "rule-directive": ("#{name} has no place in a blank", "空里不能使用 #{name}"),
    "rule-include": ("in a blank only the usual headers of C and those of raft.c can be included, not {name}",
                     "空里只能 #include 常用的 C 头文件和 raft.c 已有的头文件，不能是 {name}"),
    "rule-define": ("{name} is a name of the given code; it must not be redefined", "{name} 是给定代码里的名字，不能重新定义"),
    # --- what a file is that is no raft.c
    "kind-big": ("this file is too big (more than {kib} KiB)", "这个文件太大（超过 {kib} KiB）"),
    "kind-empty": ("this file is empty", "这个文件是空的"),
    "kind-zeros": ("there is nothing but zero bytes in this file: it was damaged when it was saved or copied",
                   "这个文件里全是零字节：它在保存或复制时损坏了"),
    "kind-binary": ("this is no text: there are zero bytes in it", "这不是文本文件：其中有零字节"),
    "kind-other": ("this is another file, or the comments that mark the lab's blanks were deleted from it",
                   "这是别的文件，或者标记实验各空的注释被删掉了"),
    "kind-pdf": ("this is a PDF", "这是 PDF"),
    "kind-office": ("this is a document of a word processor or the like (docx, odt, ...)",
                    "这是文字处理软件之类的文档（docx、odt……）"),
    "kind-zip": ("this is a zip archive", "这是 zip 压缩包"),
    "kind-tar": ("this is an archive, or a compressed file", "这是压缩包或压缩过的文件"),
    "kind-sealed": ("this is an archive that cannot be opened here (7z, rar, zst)", "这是这里打不开的压缩包（7z、rar、zst）"),
    "kind-program": ("this is a compiled program, or a part of one", "这是编译后的程序或它的一部分"),
    "kind-picture": ("this is a picture", "这是图片"),
    "kind-bundle": ("this is a git bundle (git clone opens it)", "这是 git bundle（用 git clone 打开）"),
    "kind-companion": ("this is what macOS writes beside a file (._raft.c), not the file",
                       "这是 macOS 在文件旁边写的附属文件（._raft.c），不是文件本身"),
    "kind-swap": ("this is what an editor writes beside a file that is open (.swp), not the file",
                  "这是编辑器在打开文件时写的交换文件（.swp），不是文件本身"),
    "kind-shortcut": ("this is a shortcut to a file, not the file", "这是指向文件的快捷方式，不是文件本身"),
    "kind-lfs": ("this is a pointer of Git LFS to a file, not the file", "这是 Git LFS 的指针，不是文件本身"),
    "kind-page": ("this is a web page, perhaps one that shows the file: there, look for \"Raw\" or \"Download\"",
                  "这是网页，也许是显示该文件的页面：请在那里找 Raw 或“下载”"),
    "kind-patch": ("this is a patch: it has the changes, not the file", "这是补丁：只有改动，不是文件本身"),
    "bring-back": ("{what}; git checkout raft/raft.c brings back what you committed last",
                   "{what}；git checkout raft/raft.c 可以恢复你上次提交的内容"),
    "no-compile": ("the compiler gives up", "编译器放弃了编译"),
    # --- how a test ended
    "at-place": (", at {place}", "，位于 {place}"),
    "expect-end": ("the test comes to its end", "测试运行到结束"),
    "seen-loop": ("an endless loop, or a very long one", "死循环，或者太长的循环"),
    "seen-panic": ("raft stops the program: {what}", "raft 终止了程序：{what}"),
    "seen-exit": ("exit() is called before the test is over", "测试还没有结束就调用了 exit()"),
    "seen-forbidden": ("the code calls {what}, which is not allowed in a test", "代码调用了测试中不允许的 {what}"),
    "seen-memory": ("memory ran out (an endless loop that allocates?)", "内存用完了（在死循环里分配内存？）"),
    "seen-printing": ("it prints, or writes to the log, without end (an endless loop?)", "没完没了地打印或写日志（死循环？）"),
    "seen-crash": ("a crash: {what}", "崩溃：{what}"),
    "stack-full": ("the stack is full: functions call each other, or themselves, without end",
                   "栈满了：函数相互调用或自己调用自己，没有尽头"),
    # --- what can become of a step
    "passed": ("passed", "通过"),
    "failed": ("failed", "未通过"),
    "not-filled": ("not filled in yet", "未填写"),
    "compile-error": ("does not compile", "编译不过"),
    "not-judged": ("not judged", "未评判"),
    "tampered": ("tampered with", "动过手脚"),
    # --- and of a file, besides
    "pass": ("pass", "通过"),
    "fail": ("fail", "未通过"),
    # --- proofs: with none, one or many other steps that pass together
    "proof-none": ("with the reference in all other steps, {name} fails with yours and passes with the reference",
                   "其余各步都用参考代码：用你的 {name} 就失败，用参考代码就通过"),
    "proof-one": (
        "with the reference in {name} and your other step everything passes; with yours it fails",
        "{name} 换成参考代码、另一步用你的代码，全部通过；换回你的就失败"),
    "proof-many": ("with the reference in {name} and your {count} other steps everything passes; with yours it fails",
                   "{name} 换成参考代码、其余{count}步用你的代码，全部通过；换回你的就失败"),
    "proof-several-one": (
        "with yours in {name} alone and the reference in all other steps it fails; your one right step passes",
        "只有 {name} 用你的代码、其余各步都用参考代码，仍然失败；你做对的那一步通过"),
    "proof-several-many": (
        "with yours in {name} alone and the reference in all other steps it fails; "
        "your {count} right steps pass together",
        "只有 {name} 用你的代码、其余各步都用参考代码，仍然失败；你做对的{count}步合在一起全部通过"),
    "proof-together-none": (
        "each of {names} passes with the reference in the others; together they fail",
        "{names} 中每一步单独与参考代码搭配都通过，合在一起就失败"),
    "proof-together-one": (
        "each of {names} passes with the reference in the others, together they fail; "
        "with the reference in all of them and your other step everything passes",
        "{names} 中每一步单独与参考代码搭配都通过，合在一起就失败；把它们都换成参考代码、另一步用你的，全部通过"),
    "proof-together-many": (
        "each of {names} passes with the reference in the others, together they fail; "
        "with the reference in all of them and your {count} other steps everything passes",
        "{names} 中每一步单独与参考代码搭配都通过，合在一起就失败；把它们都换成参考代码、其余{count}步用你的，全部通过"),
    # --- outside the blanks
    "outside": ("Changed outside the blanks: {places}; that is not graded, and did not count here (git diff shows it).",
                "空以外有改动：{places}；它不参加评分，这里也没有算上（git diff 可以看到）。"),
    "outside-helps": (
        "{steps}: right only together with what was added outside the blanks, which is not graded. Put it into the "
        "blank.",
        "{steps}：只有带上空以外添加的内容才正确，而那些不参加评分。请把它写进空里。"),
    "outside-files": ("Changed besides: {files}; that is not graded.", "此外还改动了：{files}；这些改动不参加评分。"),
    # --- courses with testers of their own
    "where-to-read-tested": ("README.md, {marker}; {paper}", "README.zh.md 的 {marker}；{paper}"),
    "tested-rule": ("the first rule that this run breaks: {rule}; make {test} SEED={seed} plays it again",
                     "这次运行首先违反的图 2 规则：{rule}；make {test} SEED={seed} 可以重放"),
    "tested-again": ("make {test} SEED={seed} plays it again", "make {test} SEED={seed} 可以重放"),
    "tested-early": ("code runs before or after the tests ({name}), where none belongs to Raft",
                      "有代码在测试之前或之后运行（{name}），那里没有 Raft 的事"),
    # --- what cannot be helped by mending a blank
    "markers-stay": (
        "The comments that begin and end a blank have to stay as they were handed out; git diff raft/raft.c shows "
        "what has become of them.",
        "标记空的开始和结束的注释要保持原样；git diff raft/raft.c 可以看到它们变成了什么样。"),
    "tools-missing": ("{tools} is missing (on Debian: apt-get install {packages})",
                      "缺少 {tools}（在 Debian 上：apt-get install {packages}）"),
    "base-failed": ("The build failed, but not because of raft/raft.c (git diff shows what was changed):",
                    "构建失败，但原因不在 raft/raft.c（git diff 可以看到改动了什么）："),
    "reference-fails": ("The reference does not compile with what is in this tree:", "参考代码在这里无法编译："),
    "link-fails": ("The tests could not be linked:", "测试程序无法链接："),
    "not-writable": ("{folder} cannot be written to: {why} (is this tree yours?)",
                     "{folder} 无法写入：{why}（这个目录是你的吗？）"),
    "waiting": ("Another run is building in this tree; waiting for it.", "另一个运行正在这里构建，等待它结束。"),
}
