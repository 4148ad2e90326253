# SPDX-License-Identifier: Apache-2.0
"""The messages that this cluster adds to those of lab/local_cluster/: key: (English, Chinese)."""

from lab.local_cluster import words

# These follow the name of a member.
WARNINGS = {
    "missing": (
        "has no {0}() yet. Write it for part {1}: make {1}",
        "还没有 {0}()。请在 {1} 部分编写它：make {1}",
    ),
    "needs-3c": (
        "has saved nothing, so a restart loses its data. That needs part 3C.",
        "没有保存任何状态，所以重启会丢失数据。这需要 3C 部分。",
    ),
    "needs-3d": (
        "takes no snapshots, so its log keeps growing. That needs part 3D.",
        "不接受快照，所以日志会一直增长。这需要 3D 部分。",
    ),
    "crashes": ("crashes: {0}", "崩溃了：{0}"),
    "thread-fails": ("stops: {0}", "停止了：{0}"),
    "crashes-in-c": (
        "crashes with SIG{0}. To find memory errors, run: make SAN=address",
        "因 SIG{0} 崩溃。要查找内存错误，请运行：make SAN=address",
    ),
    "hangs": (
        "hangs: a function does not return. Look for an endless loop.",
        "卡住了：有一个函数一直不返回。请查找死循环。",
    ),
    "out-of-order": (
        "applies entry {0} after entry {1}. Apply each index once, in order: make 3B",
        "在条目 {1} 之后应用了条目 {0}。每个索引要按顺序应用一次：make 3B",
    ),
    "bad-command": (
        "applies entry {0} without a client's command. Append no no-op entry: make 3B",
        "应用的条目 {0} 没有客户端的命令。不要追加空操作条目：make 3B",
    ),
    "bad-snapshot": (
        "applies an old or wrong snapshot with index {0}, after entry {1}: make 3D",
        "在条目 {1} 之后应用了过时或错误的快照，索引为 {0}：make 3D",
    ),
    "bad-save": (
        "saves last_included_index {0} with an old, wrong or missing snapshot: make 3D",
        "保存的 last_included_index 为 {0}，但快照过时、错误或缺失：make 3D",
    ),
    "bad-call": (
        "sends a command or a snapshot that it was never given. Check the indexes.",
        "发送了它从未得到过的命令或快照。请检查索引。",
    ),
    "bad-peer": (
        "calls server {0}. Call only the other servers; the ids are 1 to 3.",
        "调用了服务器 {0}。只能调用其他服务器；编号是 1 到 3。",
    ),
    "bad-value": ("gives {1} for {0}, but the type must be {2}", "{0} 是 {1}，但类型必须是 {2}"),
    "no-debugger": (
        "calls breakpoint(), but a server has no terminal. Use print(), or debug a test.",
        "调用了 breakpoint()，但服务器没有终端。请使用 print()，或者调试一个测试。",
    ),
    "bad-count": ("passes {0} as a number of entries", "传入的条目数量是 {0}"),
    "bad-range": (
        "calls random_between({0}, {1}): low is greater than high",
        "调用了 random_between({0}, {1})：low 大于 high",
    ),
    "damaged": (
        "finds damage in {0}. Restore that file, or start a new cluster with another DATA.",
        "发现 {0} 已损坏。请恢复这个文件，或者用另一个 DATA 启动新的集群。",
    ),
    "locked": (
        "can't use {0}. Stop the other cluster that uses it.",
        "无法使用 {0}。请先停止正在使用它的另一个集群。",
    ),
    "system-error": (
        "can't use its disk or its ports: {0}",
        "无法使用磁盘或端口：{0}",
    ),
}

# The field "hint" of an error. The prompt shows it, too.
HINTS = {
    "bad-http": (
        "Use HTTP/1.1, as curl does. This server has no gRPC.",
        "请像 curl 那样使用 HTTP/1.1。这个服务器不支持 gRPC。",
    ),
    "bad-json": (
        'Send JSON such as {{"key": "eA=="}}.',
        '请发送这样的 JSON：{{"key": "eA=="}}。',
    ),
    "bad-base64": (
        "The {0} must be a string in base64: printf x | base64",
        "{0} 必须是 base64 字符串：printf x | base64",
    ),
    "empty-key": ("The key must not be empty.", "键不能为空。"),
    "too-large": (
        "A value can have 1 MiB (1,048,576 bytes), and a key 64 KiB.",
        "值最多 1 MiB（1,048,576 字节），键最多 64 KiB。",
    ),
    "web-page": (
        "Web pages may not use this server. Send no Origin header.",
        "网页不能使用这个服务器。请不要发送 Origin 头。",
    ),
    "bad-path": ("Use /v3/kv/put or /v3/kv/range.", "请使用 /v3/kv/put 或 /v3/kv/range。"),
    "bad-method": ("Use POST, as curl -d does.", "请像 curl -d 那样使用 POST。"),
    "unsupported": (
        "This server only puts and gets one key. Leave out the field {0}.",
        "这个服务器只能写入和读取单个键。请去掉字段 {0}。",
    ),
    "needs-3b": (
        "The leader takes no commands yet. put and get need part 3B: make 3B",
        "领导者还不接受命令。put 和 get 需要 3B 部分：make 3B",
    ),
    "needs-leader": (
        "An election needs two running members, and a Raft that passes part 3A.",
        "选举需要两个正在运行的成员，以及通过了 3A 部分的 Raft。",
    ),
    "timed-out": (
        "It was not applied in time, but a put may still take place. "
        "A request needs two running members, and a Raft that passes part 3B.",
        "请求没有及时被应用，但 put 仍有可能生效。"
        "请求需要两个正在运行的成员，以及通过了 3B 部分的 Raft。",
    ),
}

WORDS = {
    **words.WORDS,
    **WARNINGS,
    **HINTS,
    "runs": ("runs {0}", "运行 {0}"),
    "curl": (
        "In another terminal, you can put x = 1 and get it, in base64:",
        "在另一个终端里，可以写入并读取 x = 1（使用 base64）：",
    ),
    "frame": ("  {0}:{1}, in {2}(): {3}", "  {0}:{1}，{2}() 中：{3}"),
    "quote": ("  line {0}: {1}", "  第 {0} 行：{1}"),
    "torn": ("drops an incomplete write at the end of {0}", "丢弃了 {0} 末尾一次不完整的写入"),
    "prints-more": ("prints more: see {0}", "还有更多输出：见 {0}"),
    "sends-snapshot": ("sends {0} the snapshot of entry {1}", "向 {0} 发送条目 {1} 的快照"),
    "applies-snapshot": ("applies the snapshot of entry {0}", "应用条目 {0} 的快照"),
    "no-raft": (
        "cluster: found no C or Python file {0}. Name one such as WITH=../friend/figure2.py",
        "cluster：找不到 C 或 Python 文件 {0}。请这样指定：WITH=../friend/figure2.py",
    ),
    "python-without-fibers": (
        "cluster: Python 3.14.0 can't run a file with threads. Use any other Python from 3.10 on.",
        "cluster：Python 3.14.0 无法运行使用线程的文件。请改用 3.10 及以上的其他版本。",
    ),
    "does-not-compile": ("cluster: {0} does not compile:\n{1}", "cluster：{0} 无法编译：\n{1}"),
}
