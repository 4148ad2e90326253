# SPDX-License-Identifier: Apache-2.0
"""The messages that this cluster adds or replaces: key: (English, Chinese)."""

import re

from lab.courses.figure2.cluster import words

HELP = """\
In this terminal, you can type:

  put KEY VALUE   read the key's version, and write; or add a version yourself
  get KEY...      read keys
  status          show the servers, and which group has which shard
  join [GROUP]    start another group, and move shards to it
  leave [GROUP]   move a group's shards to the others
  kill [NAME]     kill -9 a member; kill 2 is for the leader of group 2
  stop [NAME]     shut it down (default: the leader of the newest group)
  restart [NAME]  start it again (default: all that are down)
  pause [NAME]    freeze it, until you type resume
  cut [NAME]      cut it off from its group, but not from clerks, until heal
  quit            stop all members, as Ctrl-C does
"""
HELP_ZH = """\
在这个终端里可以输入：

  put KEY VALUE   先读取键的版本，再写入；也可以自己在末尾写上版本
  get KEY...      读取一个或多个键
  status          显示各服务器，以及哪个组拥有哪个分片
  join [组]       再启动一个组，并把一些分片迁移给它
  leave [组]      把一个组的分片迁移给其他组
  kill [成员]     用 kill -9 结束一个成员；kill 2 针对组 2 的领导者
  stop [成员]     关闭它（默认是最新的组的领导者）
  restart [成员]  重新启动它（默认是所有已停机的成员）
  pause [成员]    暂停它，直到输入 resume
  cut [成员]      切断它与本组的连接，直到输入 heal；clerk 仍能访问它
  quit            停止所有成员，与 Ctrl-C 相同
"""


def about_raft(english: str, chinese: str) -> tuple[str, str]:
    """This folder has no `make 3B`."""
    english = re.sub(r": make (3\w|\{1\})$", r" (figure2.c, part \1)", english)
    chinese = re.sub(r"：make (3\w|\{1\})$", r"（figure2.c，\1 部分）", chinese)
    return english, chinese


# These follow the name of a member.
WARNINGS = {
    **{key: about_raft(*texts) for key, texts in words.WARNINGS.items()},
    "store-lacks": (
        "store.c has no {0}() yet. Write it for part {1}: make {1}",
        "store.c 中还没有 {0}()。请在 {1} 部分编写它：make {1}",
    ),
    "bad-bytes": (
        "passes a struct bytes with NULL or a negative size. Its size is {0}.",
        "传入的 struct bytes 指针为 NULL 或大小为负数。它的大小是 {0}。",
    ),
    "bad-data": (
        "calls data_bytes() with a pointer that is not from data_of(): make 5A",
        "传给 data_bytes() 的指针不是来自 data_of()：make 5A",
    ),
    "bad-pointer": (
        "calls {0}() without the matching result of {1}()",
        "调用 {0}() 时没有传入 {1}() 的相应结果",
    ),
    "bad-size": (
        "passes {1} bytes to {0}(), but must pass the {2} that it got: make 4A",
        "向 {0}() 传入了 {1} 字节，但应当传入它得到的 {2} 字节：make 4A",
    ),
    "bad-caller": (
        "answers or refuses a caller that does not wait: make 4A",
        "应答或拒绝了一个并没有在等待的调用者：make 4A",
    ),
    "bad-index": (
        "makes a snapshot for index {0}, but has applied the entries up to {1}: make 4C",
        "为索引 {0} 创建快照，但它已应用到索引 {1}：make 4C",
    ),
    "bad-server": (
        "calls server {0}, but the servers are numbered 1 to {1}",
        "调用了服务器 {0}，但服务器的编号为 1 到 {1}",
    ),
    "bad-group": (
        "asks group {0}, but the groups are numbered 0 to {1}",
        "询问了组 {0}，但组的编号为 0 到 {1}",
    ),
    "bad-config": (
        'gives config_read() "{0}", which is not a configuration: make 5A',
        '传给 config_read() 的是 "{0}"，它不是配置：make 5A',
    ),
    "no-request": ("calls {0}() for a client that has no request", "为没有请求的客户端调用了 {0}()"),
    "not-posted": (
        "calls controller_done(), but has not posted configuration {0}: make 5A",
        "调用了 controller_done()，但没有发布配置 {0}：make 5A",
    ),
}

WORDS = {
    **words.WORDS,
    **WARNINGS,
    # The start.
    "help": (HELP, HELP_ZH),
    "folder": ("The data and the full logs are in {0}", "数据和完整的运行日志在 {0}"),
    "with-one-group": (
        "The servers a, b and c run {0} on {1}. Your clerk is a process, too.",
        "服务器 a、b 和 c 在 {1} 上运行 {0}。你的 clerk 也是一个进程。",
    ),
    "with-shards": (
        "The servers a, b and c are group 1, and run {0} on {1}. Server z is group 0, which has the "
        "configuration. Your clerk and your controller are processes, too. "
        "If part 5A does not pass yet, use: make cluster SHARDS=no",
        "服务器 a、b 和 c 是组 1，在 {1} 上运行 {0}。服务器 z 是保存配置的组 0。"
        "你的 clerk 和控制器也都是进程。如果 5A 部分还没有通过，请使用：make cluster SHARDS=no",
    ),
    "raft-lacks": (
        "figure2.c has no {0}() of part {1}. Finish it, or use the given figure2.c.",
        "figure2.c 中没有 {1} 部分的 {0}()。请完成它，或者使用发给你的 figure2.c。",
    ),
    "no-snapshots": ("There are no snapshots and no shards. {0}", "没有快照，也没有分片。{0}"),
    "no-shards": ("There are no shards. {0}", "没有分片。{0}"),
    "shards-are-off": ("For shards, leave out SHARDS=no.", "要使用分片，请去掉 SHARDS=no。"),
    "data-without-shards": (
        "This data was written without them. For shards, start with another DATA.",
        "这些数据是在没有分片时写入的。要使用分片，请用另一个 DATA 启动。",
    ),
    "data-with-shards": (
        "cluster: the data in {0} has shards. Without them, you need another DATA. {1}",
        "cluster：{0} 中的数据有分片。不使用分片时，需要另一个 DATA。{1}",
    ),
    "bad-shards": (
        "cluster: SHARDS must be yes or no, not {0}",
        "cluster：SHARDS 必须是 yes 或 no，而不是 {0}",
    ),
    "no-other": (
        "cluster: this course has no WITH=. To use another Raft, replace figure2.c.",
        "cluster：这门课程没有 WITH=。要使用另一个 Raft，请替换 figure2.c。",
    ),
    # put and get.
    "retries": (
        "{0} {1}: no reply from {2}, so it asks {3}",
        "{0} {1}：{2} 没有应答，于是询问 {3}",
    ),
    "replies": ("{0} {1}: {2} replies {3}", "{0} {1}：{2} 应答 {3}"),
    "pair": ("{0} = {1} (version {2})", "{0} = {1}（版本 {2}）"),
    "pair-in-shard": ("{0} = {1} (version {2}, shard {3})", "{0} = {1}（版本 {2}，分片 {3}）"),
    "put-ok": ("OK: {0}", "OK：已写入 {0}"),
    "get-no-key": ("NO_KEY: there is no key {0}.", "NO_KEY：没有键 {0}。"),
    "put-no-key": (
        "NO_KEY: there is no key {0}, so a put needs version 0, not {1}.",
        "NO_KEY：没有键 {0}，所以 put 需要版本 0，而不是 {1}。",
    ),
    "wrong-version": (
        "WRONG_VERSION: {0} does not have version {1}, so the put did not take place.",
        "WRONG_VERSION：{0} 的版本不是 {1}，所以 put 没有生效。",
    ),
    "maybe": (
        "MAYBE: a retry found that {0} does not have version {1}, and your clerk can't know whether "
        "its own earlier call has changed the key.",
        "MAYBE：重试时发现 {0} 的版本不是 {1}，而你的 clerk 无法知道是不是它自己先前的调用改变了这个键。",
    ),
    "bad-reply": (
        "Your clerk ends a {0} with {1}, which store.h does not allow.",
        "你的 clerk 以 {1} 结束了 {0}，这是 store.h 不允许的。",
    ),
    "get-unanswered": (
        "The GET got no reply, and nothing was written. {0}",
        "GET 没有得到应答，也没有写入任何内容。{0}",
    ),
    "put-unanswered": (
        "The PUT got no reply, but it may still take place. {0}",
        "PUT 没有得到应答，但它仍有可能生效。{0}",
    ),
    "key-size": (
        "A key needs 1 to {0} bytes (KEY_ROOM in store.h), but this one has {1}.",
        "键必须是 1 到 {0} 字节（store.h 中的 KEY_ROOM），但这个键有 {1} 字节。",
    ),
    "value-size": (
        "A value can have {0} bytes (VALUE_ROOM in store.h), but this one has {1}.",
        "值最多 {0} 字节（store.h 中的 VALUE_ROOM），但这个值有 {1} 字节。",
    ),
    "zero-byte": ("A key or a value can't contain the byte 0.", "键和值不能包含字节 0。"),
    "bad-version": (
        "Only a version from 0 to {0} can follow the value: your clerk chooses the server. "
        "Put quotes around a value with spaces.",
        "值的后面只能是 0 到 {0} 的版本：服务器由你的 clerk 选择。含有空格的值请加上引号。",
    ),
    # Why a request or a change is stuck.
    "group-is-down": (
        "Groups without a majority: {0}. Use restart, resume or heal.",
        "没有多数成员的组：{0}。请使用 restart、resume 或 heal。",
    ),
    "clerk-is-down": (
        "The clerk is not running. Type: {0} clerk",
        "clerk 没有在运行。请输入：{0} clerk",
    ),
    "controller-is-down": (
        "The controller is not running. Use restart or resume.",
        "控制器没有在运行。请使用 restart 或 resume。",
    ),
    "check-4b": (
        "If that happens again, check your code: make 4B",
        "如果再次发生，请检查你的代码：make 4B",
    ),
    "check-5a": (
        "If that happens again, check your code with make 5A, or use make cluster SHARDS=no on new "
        "data. Before part 5B, repeat an interrupted join or leave.",
        "如果再次发生，请用 make 5A 检查你的代码，或者在新数据上使用 make cluster SHARDS=no。"
        "完成 5B 之前，请重复被中断的 join 或 leave。",
    ),
    # join, leave and status.
    "writes": ('PUT {0} = "{1}" in group {2}: {3}', '在组 {2} 执行 PUT {0} = "{1}"：{3}'),
    "moves": ("{0:7} shard {1} in group {2}: {3}", "在组 {2} 对分片 {1} 执行 {0}：{3}"),
    "is-done": ("is done: configuration {0} is posted", "已完成：配置 {0} 已发布"),
    "unfinished": ("The change is not finished yet. {0}", "变更还没有完成。{0}"),
    "is-busy": ("The previous change must finish first. {0}", "必须先完成上一次变更。{0}"),
    "no-change": ("A controller runs only during a change.", "控制器只在变更期间运行。"),
    "no-config": ("Server z does not send the configuration. {0}", "服务器 z 没有返回配置。{0}"),
    "no-group": ("Name a group from 1 to {0}.", "请指定 1 到 {0} 之间的组。"),
    "no-peers": (
        "{0} has no peers to be cut off from. Use: pause {0}",
        "{0} 没有可以切断的同组成员。请使用：pause {0}",
    ),
    "all-joined": ("All three groups have joined.", "三个组都已加入。"),
    "has-joined": ("Group {0} has joined already.", "组 {0} 已经加入。"),
    "has-left": ("Group {0} has no shards.", "组 {0} 没有分片。"),
    "last-group": (
        "Group {0} is the only group with shards. Let another one join first.",
        "组 {0} 是唯一拥有分片的组。请先让另一个组加入。",
    ),
    "config": ("Configuration {0}", "配置 {0}"),
    "config-changing": (
        "Configuration {0}. The controller is not done, so shards may be frozen or have moved.",
        "配置 {0}。控制器还没有完成，所以有些分片可能已冻结或已迁移。",
    ),
    "shard": ("shard", "分片"),
    "group": ("group {0} ({1})", "组 {0}（{1}）"),
}
