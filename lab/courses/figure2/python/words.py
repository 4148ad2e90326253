# SPDX-License-Identifier: Apache-2.0
"""The messages of the binding, in English and Chinese."""

import os

Text = tuple[str, str]

WORDS: dict[str, Text] = {
    "not-compiled": ("Python can't compile {file}: {error}", "Python 无法编译 {file}：{error}"),
    "too-deep": ("an expression is too long, or is nested too deeply", "有表达式太长，或嵌套得太深"),
    "missing": ("figure2.py has no {detail} yet: raftlab.py describes it",
                "figure2.py 中还没有 {detail}：raftlab.py 说明了它要做什么"),
    "at-line": (" at line {line}", "在第 {line} 行"),
    "raises": ("{method}() of server {server} has crashed{place}: {detail}",
               "服务器 {server} 的 {method}() {place}崩溃：{detail}"),
    "stopped": ("{method}() of server {server} was stopped{place}: {detail}",
                "服务器 {server} 的 {method}() {place}被终止：{detail}"),
    "hangs": ("{method}() of server {server} does not return, and was stopped{place}",
              "服务器 {server} 的 {method}() 没有返回，{place}被终止"),
    "not-plain": ("{detail}() must be a plain method, without async or yield: it handles one event, and returns",
                  "{detail}() 必须是普通方法，不能用 async 或 yield：它处理一个事件，然后返回"),
    "frozen": ("{error}. Make a new object, for example with dataclasses.replace()",
               "{error}。请创建新对象，例如用 dataclasses.replace()"),
    "recursion": ("RecursionError. The calls are nested too deeply. Does a function call itself without end?",
                  "RecursionError。调用嵌套得太深。是否有函数无休止地调用自己？"),
    "no-memory": ("MemoryError. The test has run out of memory. Does a list or a dict grow without end?",
                  "MemoryError。测试的内存用完了。是否有列表或字典在无休止地增长？"),
    # --- variables
    "variables": ("the variables of server {server} then, by their last change:", "服务器 {server} 当时的变量，按最后一次修改排列："),
    "in-function": ("in {name}(), line {line}", "{name}() 内，第 {line} 行"),
    "this-event": ("this event", "本事件"),
    "earlier": ("earlier", "更早"),
    "line": ("line {line}", "第 {line} 行"),
    "was": ("was {value}", "原为 {value}"),
    "same-object": ("{first} and {second} are the same {kind}", "{first} 和 {second} 是同一个 {kind}"),
    "timers": ("timers", "定时器"),
    "ran": ("ran lines {lines}", "执行过的行：{lines}"),
    # --- features that Python 3.10 lacks
    "warning": ("{file}:{line}: warning: {text}", "{file}:{line}: 警告：{text}"),
    "too-new": ("This line fails if your grader has Python 3.10. {detail}", "如果评分程序使用 Python 3.10，这一行会出错。{detail}"),
    "new-name": ("That version has no {name}: do without it.", "该版本没有 {name}，请不要使用它。"),
    "new-syntax": ("{name}.", "{name}。"),
    "new-type": ("Leave out the word type.", "请去掉 type 这个词。"),
    "new-generic": ("Use typing.TypeVar in place of the type parameters.", "请用 typing.TypeVar 代替类型参数。"),
    "new-parentheses": ("Add parentheses: {name}.", "请加上括号：{name}。"),
    "new-quotes": ("Inside the braces of an f-string, use the other kind of quotes.", "在 f-string 的花括号内，请使用另一种引号。"),
    "new-in-braces": ("The braces of an f-string can't hold a backslash, a comment or a line break. Use a variable.",
                      "f-string 的花括号内不能有反斜杠、注释或换行。请改用变量。"),
    "new-space": ("Remove the space after !{name}.", "请删除 !{name} 后面的空格。"),
    "new-defaults": ("Pass all arguments of {name}().", "请传入 {name}() 的全部参数。"),
    "new-super": ("In a dataclass with slots, write super({name}, self).", "在带 slots 的 dataclass 中，请写 super({name}, self)。"),
    # --- wrong values
    "wrong-value": ("{name} is {value}, but must be {expected}", "{name} 是 {value}，但必须是{expected}"),
    "wrong-result": ("it returns {value}, but must return {expected}", "它返回了 {value}，但必须返回{expected}"),
    "expected-class": ("a raftlab.{name}", " raftlab.{name}"),
    "expected-int": ("an int that fits into 32 bits", " 32 位以内的 int"),
    "expected-bool": ("True or False", " True 或 False"),
    "expected-vote": ("the id of a server, or None for nobody", "服务器的编号；没有投票时用 None"),
    "expected-list": ("a list of raftlab.Entry", " raftlab.Entry 的列表"),
    "expected-command": ("a Command that a client has passed to start(). The tests need no no-op entry",
                         "客户端传给 start() 的 Command。测试不需要 no-op 条目"),
    "expected-entry-command": ("the entry's command: write entry.command", "条目中的命令：请写 entry.command"),
    "expected-snapshot": ("a Snapshot that the service has passed to snapshot()", "服务传给 snapshot() 的 Snapshot"),
    "expected-get_state": ("(term, is_leader)", " (term, is_leader)"),
    "expected-start": ("(index, term), or None if the server is not the leader",
                       " (index, term)；不是领导者时返回 None"),
    # --- the limits of a test
    "no-threads": ("{name} is not allowed in a test. Only one method runs at a time, so you need no threads or locks. "
                   "Do periodic work in tick()",
                   "测试中不允许 {name}。同一时刻只有一个方法在运行，所以不需要线程和锁。周期性的工作请放在 tick() 中"),
    "no-clock": ("{name} is not allowed in a test. Count the calls of tick() instead: one comes every 10 ms",
                 "测试中不允许 {name}。请改为统计 tick() 的调用次数：每 10 毫秒一次"),
    "no-files": ("{name} is not allowed in a test. Use persister.save() for state, and print() or annotate() for notes",
                 "测试中不允许 {name}。状态请用 persister.save() 保存，记录信息请用 print() 或 annotate()"),
    "no-network": ("{name} is not allowed in a test. Call other servers with the methods of peers",
                   "测试中不允许 {name}。请用 peers 的方法调用其他服务器"),
    "no-debugger": ("{name} needs a terminal, and a test has none. Run `./raftLab_test.sh gdb`, which starts pdb. "
                    "breakpoint() works there",
                    "{name} 需要终端，而测试没有终端。请运行 `./raftLab_test.sh gdb`，它会启动 pdb，在那里可以使用 breakpoint()"),
    "no-debugger-in-page": ("{name} needs a terminal, and this page has none. Use print() or annotate()",
                            "{name} 需要终端，而此页面没有终端。请使用 print() 或 annotate()"),
    "no-module": ("{name} is not allowed in a test. Keep all your code in figure2.py, and use only the modules that "
                  "raftlab.py lists",
                  "测试中不允许 {name}。请把所有代码放在 figure2.py 中，并且只使用 raftlab.py 列出的模块"),
    "no-exit": ("exit() is not allowed in a test. Return from the method, or use assert for a state that must not occur",
                "测试中不允许 exit()。请从方法返回；对于不应出现的状态，请用 assert"),
}


def _format(key: str, language: int, names: dict[str, object]) -> str:
    chosen = {}
    for name, value in names.items():
        chosen[name] = value[language] if isinstance(value, tuple) else value
    return WORDS[key][language].format(**chosen)


def both(key: str, **names: object) -> Text:
    """A message in both languages. A value may be a Text itself."""
    return _format(key, 0, names), _format(key, 1, names)


def language() -> str:
    for variable in ("RAFTLAB_LANG", "LC_ALL", "LC_MESSAGES", "LANG"):
        if locale := os.environ.get(variable):
            return "zh" if locale.startswith("zh") else "en"
    return "en"


def say(key: str, **names: object) -> str:
    """A message in the user's language."""
    english, chinese = both(key, **names)
    return chinese if language() == "zh" else english
