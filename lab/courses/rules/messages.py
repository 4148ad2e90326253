# SPDX-License-Identifier: Apache-2.0
"""The messages of the course, in English and Chinese. They add to lab/timeline/harm/words.py."""

from lab.timeline.harm.words import Words

# The clauses of marks.py. Their subject is the node that decides.
DECISIONS = {
    "your-answer": ("your {call}: {answer}", "你的 {call}：{answer}"),
    "decides": ("follows your rule", "按你的规则行事"),
    "on-late": (
        "gets a late message from node {sender}, and {clause}",
        "收到节点 {sender} 一条迟到的消息，{clause}",
    ),
    "votes-again": (
        "has voted for node {first} in term {term}, and now votes for node {candidate}, too",
        "在任期 {term} 已投票给节点 {first}，现在又投票给节点 {candidate}",
    ),
    "votes-after-own": (
        "has voted for itself in term {term}, and now votes for node {candidate}, too",
        "在任期 {term} 已投票给自己，现在又投票给节点 {candidate}",
    ),
    "refuses-first": (
        "has not voted in term {term}, but refuses to vote for node {candidate}",
        "在任期 {term} 还没有投票，却拒绝投票给节点 {candidate}",
    ),
    "refuses-again": (
        "has voted for node {candidate} in term {term}, but refuses when it asks again",
        "在任期 {term} 已投票给节点 {candidate}，却拒绝了它的再次请求",
    ),
    "votes-for-older": (
        "votes for node {candidate}, whose log lacks {names}",
        "投票给节点 {candidate}，而后者的日志里没有 {names}",
    ),
    "refuses-equal": (
        "refuses to vote for node {candidate}, whose log equals its own",
        "拒绝投票给节点 {candidate}，尽管两者的日志相同",
    ),
    "refuses-newer": (
        "refuses to vote for node {candidate}, whose log ends in term {term}, at index {index}",
        "拒绝投票给节点 {candidate}，后者的日志止于任期 {term}、索引 {index}",
    ),
    "agrees": (
        "tells node {leader} that their logs match up to index {index}, although it has {mine} "
        "there, and node {leader} has {theirs}",
        "告诉节点 {leader} 两者的日志到索引 {index} 为止一致，可它在那里是 {mine}，"
        "节点 {leader} 是 {theirs}",
    ),
    "agrees-without": (
        "tells node {leader} that their logs match up to index {index}, although it has no entry "
        "there, and node {leader} has {theirs}",
        "告诉节点 {leader} 两者的日志到索引 {index} 为止一致，可它在那里没有条目，"
        "节点 {leader} 是 {theirs}",
    ),
    "disagrees": (
        "tells node {leader} that their logs don't match at index {index}, although both have "
        "{mine} there",
        "告诉节点 {leader} 两者的日志在索引 {index} 处不一致，可两者在那里都是 {mine}",
    ),
    "keeps": (
        "keeps its {mine} where node {leader} sends {theirs}, but acknowledges {theirs}",
        "在节点 {leader} 发来 {theirs} 的位置上保留了自己的 {mine}，却回复已存下 {theirs}",
    ),
    "deletes-late": (
        "gets {mine} again, by a late message from node {leader}, and so deletes {names}",
        "从节点 {leader} 一条迟到的消息中再次收到 {mine}，于是删除了 {names}",
    ),
    "deletes-repeated": (
        "gets {mine} again from node {leader}, and so deletes {names}",
        "再次收到节点 {leader} 发来的 {mine}，于是删除了 {names}",
    ),
    "holds-back": (
        "has {name}, and hears from node {leader} that it is committed, but does not commit it",
        "存有 {name}，也从节点 {leader} 得知它已提交，却不提交它",
    ),
    "commits-missing": (
        "tries to commit up to index {index}, although its log ends at index {last}",
        "试图提交到索引 {index}，可它的日志止于索引 {last}",
    ),
    "commits-empty": (
        "tries to commit up to index {index}, although its log is empty",
        "试图提交到索引 {index}，可它的日志是空的",
    ),
    "commits-unchecked": (
        "hears from node {leader} that index {index} is committed, and so applies its own {names}, "
        "never compared with the leader's log",
        "得知节点 {leader} 已提交到索引 {index}，便应用了自己的 {names}，"
        "而它还没有与领导者的日志比较过",
    ),
    "commits-early": (
        "commits and applies {names}, which node {leader} has not reported as committed",
        "提交并应用了 {names}，而节点 {leader} 并没有说它已提交",
    ),
    "counts-one": (
        "commits {name}, which only 1 of the {nodes} nodes has acknowledged",
        "提交了 {name}，而 {nodes} 个节点中只有 1 个确认存下了它",
    ),
    "counts": (
        "commits {name}, which {copies} of the {nodes} nodes have acknowledged",
        "提交了 {name}，而 {nodes} 个节点中有 {copies} 个确认存下了它",
    ),
    "counts-beyond": (
        "counts index {index} as stored, although its own log ends at index {last}",
        "认为索引 {index} 已被存下，可它自己的日志止于索引 {last}",
    ),
    "does-not-count": (
        "does not commit {name}, although {copies} of the {nodes} nodes have acknowledged it",
        "不提交 {name}，尽管 {nodes} 个节点中有 {copies} 个确认存下了它",
    ),
    "commits-old": (
        "commits {name}, which is from term {term} and now on a majority",
        "提交了 {name}（它来自任期 {term}，现已存在于过半数的节点上）",
    ),
    "does-not-commit": (
        "does not commit an entry from term {term}, although a majority has stored it",
        "不提交任期 {term} 的一个条目，尽管过半数的节点已存下它",
    ),
    "unsaved-entries": (
        "acknowledges {names} without saving it to disk",
        "回复已存下 {names}，却没有写入磁盘",
    ),
    "unsaved-own": (
        "counts its own copy of {names} without saving it to disk",
        "把自己那份 {names} 计算在内，却没有写入磁盘",
    ),
    "unsaved-term": (
        "moves on to term {term} without saving that to disk",
        "进入任期 {term}，却没有写入磁盘",
    ),
    "unsaved-campaign": (
        "votes for itself in term {term} without saving that to disk",
        "在任期 {term} 投票给自己，却没有写入磁盘",
    ),
    "unsaved-vote": (
        "votes for node {candidate} in term {term} without saving that to disk",
        "在任期 {term} 投票给节点 {candidate}，却没有写入磁盘",
    ),
    "unsaved-later-vote": (
        "knows of term {term} already, and now votes for node {candidate} without saving that to "
        "disk",
        "早已知道任期 {term}，现在投票给节点 {candidate}，却没有写入磁盘",
    ),
    "unsaved-same-vote": (
        "votes for node {candidate} in term {term}, as it did in term {before}, without saving "
        "that to disk",
        "和任期 {before} 一样，在任期 {term} 投票给节点 {candidate}，却没有写入磁盘",
    ),
}

GUARDS = {
    "loop": (
        "{call} does not return: it is in an endless loop.",
        "{call} 不返回：它陷入了死循环。",
    ),
    "division": ("{call} crashes: it divides by zero.", "{call} 崩溃了：它除以了零。"),
    "crash": (
        "{call} crashes. Does it use an index outside an array or a wrong pointer, or call itself "
        "without end?",
        "{call} 崩溃了。它是否用了越界的下标或错误的指针，或者无休止地调用自己？",
    ),
    "outside": ("{call} uses an index outside an array.", "{call} 用了越界的下标。"),
    "unset": (
        "`{name}` has no initial value, so the answer of {call} depends on garbage in memory. Set "
        "a value before you read it.",
        "`{name}` 没有初始值，所以 {call} 的回答取决于内存中的垃圾值。请先赋值，再读取。",
    ),
    "unstable": (
        "{rule} answers differently when a run is repeated. Does it use memory without a value, "
        "freed memory, or an index outside an array?",
        "重复同一次运行时，{rule} 给出了不同的回答。它是否用了没有赋值的内存、已释放的内存，"
        "或者越界的下标？",
    ),
    "slow": (
        "{rule} is too slow: the check has ended it after {seconds} seconds.",
        "{rule} 太慢了：检查在 {seconds} 秒后终止了它。",
    ),
    "broken": (
        "the check has ended with status {status} while it ran {rule}. Does the rule write outside "
        "an array?",
        "检查在运行 {rule} 时以状态 {status} 结束。这条规则是否写到了数组之外？",
    ),
    "variable": (
        "the variable `{name}` keeps its value between two calls, so all nodes would share it, and "
        "no crash would erase it. Use a local variable, or make it const.",
        "变量 `{name}` 在两次调用之间保留它的值，所有节点都会共用它，崩溃也不会清除它。"
        "请使用局部变量，或者把它声明为 const。",
    ),
    "function": (
        "a rule can't use `{name}`: its answer must depend only on its arguments. Define your own "
        "functions in rules.c.",
        "规则不能使用 `{name}`：它的回答只能取决于它的参数。你自己的函数请定义在 rules.c 中。",
    ),
    "missing": (
        "rules.c must define {rule}, as rules.h declares it.",
        "rules.c 必须按 rules.h 中的声明定义 {rule}。",
    ),
}

COMMANDS = {
    "head": ("Rule {number} of 8, {rule}: {title}.", "规则 {number}（共 8 条），{rule}：{title}。"),
    "head-together": (
        "Your rules together, at {rule}: {title}.",
        "你的规则一起运行时，{rule}：{title}。",
    ),
    "stopped": ("it can't be run", "无法运行"),
    "next": (
        "Mend rules.c:{line}. Help: {script} hint {number} (or gdb {number}, timeline {number})",
        "请修改 rules.c:{line}。帮助：{script} hint {number}（或 gdb {number}、timeline {number}）",
    ),
    "try-gdb": (
        "To stop in this call: {script} gdb {number}",
        "要停在这次调用中：{script} gdb {number}",
    ),
    "no-harm": ("no harm in {runs:,} runs", "{runs:,} 次运行中没有危害"),
    "together": ("all eight together", "八条规则一起"),
    "passed": (
        "Our runs found no harm. That is evidence, not a proof.\n"
        'Now run real servers on your rules: see "The finale" in README.md.',
        "我们的运行没有发现危害。这是证据，不是证明。\n"
        "现在让真正的服务器按你的规则运行：见 README.zh.md 的“终章”。",
    ),
    "no-compile": ("rules.c does not compile:", "rules.c 无法编译："),
    "no-file": (
        "can't read {file}: {error}. `git checkout rules.c` restores the last commit.",
        "无法读取 {file}：{error}。`git checkout rules.c` 可以还原上一次提交。",
    ),
    "damaged": (
        "{file} is missing or damaged. `git checkout lab` restores it.",
        "{file} 丢失或已损坏。`git checkout lab` 可以还原它。",
    ),
    "building": ("Building the nodes, once ...", "正在构建节点，只需一次……"),
    "building-server": (
        "Building bin/etcd, once. That takes a minute or two ...",
        "正在构建 bin/etcd，只需一次，需要一两分钟……",
    ),
    "not-built": ("the lab can't be built here:", "无法在这里构建实验："),
    "no-tool": (
        "{tool} is not installed (on Debian: apt install {package})",
        "没有安装 {tool}（在 Debian 上：apt install {package}）",
    ),
    "watching": (
        "Save rules.c to check again; Ctrl-C ends this. Help: {script} hint",
        "保存 rules.c 后会再次检查；按 Ctrl-C 结束。帮助：{script} hint",
    ),
    "hint": (
        "Hint {level} of 3 for rule {number}, {rule}:",
        "规则 {number}（{rule}）的提示 {level}/3：",
    ),
    "next-hint": ("More: {script} hint {number} {level}", "更多：{script} hint {number} {level}"),
    "nothing-to-show": (
        "Our runs found no harm, so there is nothing to show.",
        "我们的运行没有发现危害，所以没有可显示的内容。",
    ),
    "no-run": (
        "There is no run to show, because the rule can't be run.",
        "规则无法运行，所以没有可显示的运行。",
    ),
    "timeline": ("Open this file in a browser: {file}", "请在浏览器中打开这个文件：{file}"),
    "timeline-about": ("The writes: {writes}. {code}", "写入：{writes}。{code}"),
    "in-gdb": (
        "gdb stops in the marked call. Type `next` for one line, `finish` for the answer, and "
        "`quit` to leave.",
        "gdb 会停在被标记的调用中。输入 `next` 执行一行，`finish` 查看回答，`quit` 退出。",
    ),
}


def words_in(lang: str) -> Words:
    return Words(lang, DECISIONS | GUARDS | COMMANDS)
