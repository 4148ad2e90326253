# SPDX-License-Identifier: Apache-2.0
"""Messages of ./raftLab_test.sh ask, and of the questions about a student's own code."""

WORDS = {
    # --- questions about one's own code
    "own-line": ("line {line}: `{code}`", "第 {line} 行：`{code}`"),
    "own-statement": ("`{code}` in line {line}", "第 {line} 行的 `{code}`"),
    "own-blank": ("your code in this blank", "你在这个填空里的全部代码"),
    "own-which-line": ("Without which of your statements does the run end like this? “{ending}”",
                       "去掉你的哪一条语句，运行的结果会是这样？“{ending}”"),
    "own-which-ending": ("How does the run end without {place}?", "如果去掉{place}，运行的结果是什么？"),
    "own-instead": ("Without that statement, the run ends like this: “{ending}”", "去掉那条语句，结果是：“{ending}”"),
    "own-panics": ("Without that statement, Raft stops with a panic.", "去掉那条语句，Raft 会因 panic 而终止。"),
    "own-same": ("This run ends the same without that statement. Other runs may need it.",
                 "去掉那条语句，这次运行的结果不变。别的运行可能需要它。"),
    "own-differs": ("Without that statement, the run ends in another way.", "去掉那条语句，运行会以另一种方式结束。"),
    "own-in-full": ("The run ends like that with all of your code.", "那是你的代码完整时的结果。"),
    "own-not-so": ("The run does not end like that.", "运行的结果不是那样。"),
    "own-ran": ("Your code ran in full, and then without {place}. The second run differs:",
                "你的代码先完整地运行了一次，然后去掉{place}，再运行一次。第二次的不同之处："),
    "own-stopped": ("Raft stopped with a panic.", "Raft 因 panic 而终止。"),
    "own-node": ("Node {id}: {changes}.", "节点 {id}：{changes}。"),
    "own-change": ("{field} {now} (not {was})", "{field}为 {now}（原为 {was}）"),
    "own-and": (", ", "；"),
    "own-role": ("role", "角色"),
    "own-term": ("term", "任期"),
    "own-vote": ("voted for", "投票对象"),
    "own-lead": ("known leader", "它所知的领导者"),
    "own-timer": ("timer", "选举计时器"),
    "own-last": ("last index", "最后的索引"),
    "own-commit": ("commit index", "提交索引"),
    "own-is-follower": ("follower", "跟随者"),
    "own-is-precandidate": ("pre-candidate", "预候选人"),
    "own-is-candidate": ("candidate", "候选人"),
    "own-is-leader": ("leader", "领导者"),
    "own-id": ("node {id}", "节点 {id}"),
    "own-nobody": ("nobody", "无"),
    # --- the terminal
    "ask-offer": ("A question about your own code, which is not graded: {command}",
                  "一个关于你自己代码的问题，不计分：{command}"),
    "ask-head": ("Question {name}", "问题 {name}"),
    "ask-index": ("index", "索引"),
    "ask-terms": ("Each entry is shown as its term.", "每个条目用它的任期表示。"),
    "ask-prompt": ("Your answer ({letters}; Enter skips): ", "你的答案（{letters}；直接回车则跳过）："),
    "ask-letter": ("Please type one of these letters: {letters}.", "请输入其中一个字母：{letters}。"),
    "ask-skipped": ("Skipped. To get this question again: {command}", "已跳过。要再做这道题：{command}"),
    "ask-right": ("Right.", "答对了。"),
    "ask-wrong": ("No, not {letter}.", "不是 {letter}。"),
    "ask-answer": ("The answer is {letter}: {text}", "答案是 {letter}：{text}"),
    "ask-run": ("The run that proves it:", "证明这个答案的运行："),
    "ask-timeline": ("The timeline of this run; open it in a browser: {file}", "这次运行的时间线，请用浏览器打开：{file}"),
    "ask-no-timeline": ("The timeline could not be drawn: {reason}", "无法画出时间线：{reason}"),
    "ask-more": ("Another question: {command}", "再来一题：{command}"),
    "ask-prepares": ("preparing the question ...", "正在准备问题……"),
    "ask-not-passed": ("{id} has not passed yet, so there is no question about it. To see why: {command}",
                       "{id} 还没有通过，所以还没有关于它的问题。查看原因：{command}"),
    "ask-none": ("There is no question about this code.", "没有关于这段代码的问题。"),
    "ask-no-pool": ("This handout has no questions for practice.", "这份材料里没有练习题。"),
    "ask-one": ("one topic or step at a time, please (see ask -h)", "请一次只选一个主题或步骤（见 ask -h）"),
    "ask-unknown": ('there is no question about "{name}"; the topics are {topics} (see ask -h)',
                    "没有关于“{name}”的问题；主题有 {topics}（见 ask -h）"),
    "ask-near": ('there is no question about "{name}"; did you mean {near}? (see ask -h)',
                 "没有关于“{name}”的问题；你是不是想输入 {near}？（见 ask -h）"),
    "ask-steps": ("After a step has passed, `ask STEP` asks about your own code in it.",
                  "某一步通过之后，`ask 步骤` 会就你自己在这一步写的代码提问。"),
    "usage-ask": ("""\
usage: ./raftLab_test.sh ask [TOPIC | KIND | QUESTION]

Asks a question about Raft, takes your answer, and shows the run that proves the right one.
Each try gives another question. Your answers are not stored, and never change a grade.

These questions work before you have written any code. A plain `ask` leaves out what your
course does not teach. The topics, and their kinds of questions:

{topics}""", """\
用法：./raftLab_test.sh ask [主题 | 题型 | 问题]

提出一个关于 Raft 的问题，读入你的答案，再展示证明正确答案的那次运行。
每次都会换一道题。你的答案不会保存，也不影响成绩。

这些问题在你还没写代码时就能做。不带参数的 `ask` 不会问你的课程没有讲的内容。
主题及其题型有：

{topics}"""),
}
