# SPDX-License-Identifier: Apache-2.0
"""The messages of `make cluster`: key: (English, Chinese)."""

HELP = """\
In this terminal, you can type:

  put KEY VALUE   write a key at the leader, or at the member that you name last
  get KEY         read a key
  status          show the leader and each member's progress
{0}\
  pause [NAME]    freeze a member (default: the leader); the others time out
  resume [NAME]   let it run again
  kill [NAME]     kill -9 it
  stop [NAME]     shut it down cleanly
  restart [NAME]  start it again (default: all that are down)
{1}\
  quit            stop all members, as Ctrl-C does
"""
HELP_ZH = """\
在这个终端里可以输入：

  put KEY VALUE   向领导者写入一个键；在末尾写上成员，则发给该成员
  get KEY         读取一个键
  status          显示领导者和每个成员的进度
{0}\
  pause [成员]    暂停一个成员（默认是领导者）；其他成员会超时
  resume [成员]   让它恢复运行
  kill [成员]     用 kill -9 结束它
  stop [成员]     正常关闭它
  restart [成员]  重新启动它（默认是所有已停机的成员）
{1}\
  quit            停止所有成员，与 Ctrl-C 相同
"""
# The lines that only bin/etcd adds.
HELP_CUT = """\
  log             show each member's log
  cut [NAME]      cut a member off from the others (default: the leader)
  heal [NAME]     connect it again (default: all that are cut off)
"""
HELP_CUT_ZH = """\
  log             显示每个成员的日志
  cut [成员]      切断一个成员与其他成员的连接（默认是领导者）
  heal [成员]     恢复它的连接（默认是所有被切断的成员）
"""
HELP_SLOW = "  restart a slow  start a with ten times the election timeout\n"
HELP_SLOW_ZH = "  restart a slow  启动 a，选举超时是平时的十倍\n"
WORDS = {
    "help": (HELP.format("", ""), HELP_ZH.format("", "")),
    "help-etcd": (HELP.format(HELP_CUT, HELP_SLOW), HELP_ZH.format(HELP_CUT_ZH, HELP_SLOW_ZH)),
    "times-out": (
        "times out in term {0}, and asks who would vote for it",
        "在任期 {0} 超时，询问谁会投票给它",
    ),
    "asks-at-once": ("asks at once who would vote for it", "立即询问谁会投票给它"),
    "candidate": ("becomes a candidate in term {0}", "成为任期 {0} 的候选人"),
    "would-vote": ("would vote for {0}", "愿意投票给 {0}"),
    "would-not-vote": ("would not vote for {0}", "不愿意投票给 {0}"),
    "votes": ("votes for {0} in term {1}", "在任期 {1} 投票给 {0}"),
    "rejects": ("does not vote for {0} in term {1}", "在任期 {1} 不投票给 {0}"),
    "leads": ("LEADS in term {0}", "成为任期 {0} 的领导者"),
    "follows": ("follows {0} in term {1}", "在任期 {1} 跟随 {0}"),
    "steps-down": ("steps down, and becomes a follower in term {0}", "退位，成为任期 {0} 的跟随者"),
    "no-majority": ("can't reach a majority", "联系不上多数成员"),
    "transfers": ("transfers leadership to {0}", "把领导权转移给 {0}"),
    "takes-over": ("is asked to take over from {0}", "被要求接替 {0}"),
    "starts": ("starts, process {0}", "启动，进程 {0}"),
    "serves": ("serves clients on {0}", "在 {0} 为客户端服务"),
    "connected": ("is connected with {0}", "已与 {0} 连接"),
    "disconnected": ("has lost its connection to {0}", "与 {0} 的连接已断开"),
    "refused": (
        "is refused by {0}, whose process must have ended",
        "被 {0} 拒绝连接，对方的进程应该已经结束",
    ),
    "ended": (
        "has ended ({0}). To start it again, type: restart {1}",
        "已结束（{0}）。要重新启动，请输入：restart {1}",
    ),
    "is-paused": (
        "is paused. To let it run again, type: resume {0}",
        "已暂停。要恢复运行，请输入：resume {0}",
    ),
    "is-down": (
        "is down. To start it again, type: restart {0}",
        "已停机。要重新启动，请输入：restart {0}",
    ),
    "is-running": ("is running", "正在运行"),
    "is-cut": (
        "is cut off from the others. To connect it again, type: heal {0}",
        "与其他成员的连接已被切断。要恢复连接，请输入：heal {0}",
    ),
    "is-healed": ("is no longer cut off", "不再被切断"),
    "cut-off": ("cut off", "已切断"),
    "none-cut": ("No member is cut off.", "没有成员被切断。"),
    # The clauses that describe a put.
    "semicolon": ("; ", "；"),
    "step": (" ({0})", "（{0}）"),
    "forwards": ("{0} forwards it to {1}", "{0} 把它转发给 {1}"),
    "appends": ("{0} appends {1}/{2}", "{0} 追加 {1}/{2}"),
    "sends": (" and sends it", "并发送"),
    "sends-late": (" and sends it after a heartbeat", "，在一次心跳之后发送"),
    "stores": ("{0} stores it", "{0} 保存了它"),
    "several-store": ("{0} and {1} store it", "{0} 和 {1} 保存了它"),
    "none-stores": ("no follower confirms it", "没有跟随者确认"),
    "commits": ("{0} of {1}: {2} commits", "{1} 个中有 {0} 个：{2} 提交"),
    "does-not-commit": ("{0} of {1}: not committed", "{1} 个中有 {0} 个：未提交"),
    # The entries of `log`.
    "empty-entry": ("(empty)", "（空）"),
    "setup-entry": ("(setup)", "（配置）"),
    "bytes": ("({0} bytes)", "（{0} 字节）"),
    "not-committed": (", not committed", "，未提交"),
    "no-report": ("{0} does not report its log.", "{0} 没有报告它的日志。"),
    "old-report": (
        "{0} does not answer now. This is the last log that it has reported.",
        "{0} 现在没有响应。这是它最后一次报告的日志。",
    ),
    "heading": ("member,role,term,committed,applied", "成员,角色,任期,已提交,已应用"),
    "leader": ("leader", "领导者"),
    "follower": ("follower", "跟随者"),
    "no-leader": ("no leader", "无领导者"),
    "down": ("down", "已停机"),
    "paused": ("paused", "已暂停"),
    "no-answer": ("no answer", "无响应"),
    "no-member": ("There is no such member.", "没有这个成员。"),
    "all-up": ("All are up.", "所有成员都在运行。"),
    "none-leads": ("No member leads now.", "现在没有领导者。"),
    "none-runs": (
        "No member is running. Use restart or resume.",
        "没有成员在运行。请使用 restart 或 resume。",
    ),
    "failed": ("The request failed: {0}", "请求失败：{0}"),
    "no-key": ("There is no such key.", "没有这个键。"),
    "all-ended": ("all members have ended", "所有成员都已结束"),
    "folder": (
        "Three members, with their data and full logs in {0}",
        "三个成员的数据和完整的运行日志在 {0}",
    ),
    "ignored": (
        "They ignore these variables of your shell: {0}",
        "它们忽略 shell 里的这些变量：{0}",
    ),
    "elsewhere": ("In another terminal:", "在另一个终端里："),
    "first-commands": (
        "Type put KEY VALUE, get KEY or quit. help lists all commands.",
        "请输入 put KEY VALUE、get KEY 或 quit。help 会列出所有命令。",
    ),
    "page": ("Watch them in a browser: {0}", "在浏览器里观察它们：{0}"),
    "behind": (
        "{1} leads in term {0}, but its followers stay behind: nothing is committed.",
        "{1} 是任期 {0} 的领导者，但跟随者一直落后：没有条目被提交。",
    ),
    "leaderless": (
        "There is still no leader, so the cluster can store nothing.",
        "仍然没有领导者，所以集群无法存储任何内容。",
    ),
    "aborted": (
        "{0} found its Raft in an impossible state.",
        "{0} 发现它的 Raft 处于不可能的状态。",
    ),
    "empty": (
        "Blanks of raft/raft.c that are still empty: {0}.",
        "raft/raft.c 中还没有填写的填空：{0}。",
    ),
    "see-page": ("{0} shows where it stops.", "{0} 显示它停在哪里。"),
    "see-tests": (
        "./raftLab_test.sh shows which steps are wrong.",
        "./raftLab_test.sh 会指出哪些步骤有错。",
    ),
    "see-check": ("./raftLab_test.sh checks your code.", "./raftLab_test.sh 会检查你的代码。"),
    "too-old": ("{0} ({1}: {2}, to {3})", "{0}（{1}：从 {2} 升级到 {3}）"),
    "logs-error": ("{0}", "报告：{0}"),
    "exit-status": ("status {0}", "退出码 {0}"),
    "no-input": (
        "There is no input. The members run until Ctrl-C or kill {0}.",
        "没有输入。成员会一直运行，直到 Ctrl-C 或 kill {0}。",
    ),
    "bad-folder": (
        "cluster: can't keep data in {0} ({1}). Name another folder with DATA=",
        "cluster：无法在 {0} 保存数据（{1}）。请用 DATA= 指定另一个目录",
    ),
    "bad-port": (
        "cluster: the first port must be a number from 1 to {1}, not {0}",
        "cluster：第一个端口必须是 1 到 {1} 之间的数，而不是 {0}",
    ),
    "port-taken": (
        "cluster: port {0} is in use. Stop the program or the cluster that uses it.",
        "cluster：端口 {0} 已被占用。请先停止占用它的程序或集群。",
    ),
    "no-ports": (
        "cluster: found no {0} free ports in a row",
        "cluster：找不到 {0} 个连续的空闲端口",
    ),
}
# A part of a message of etcd or of the system, and the whole message in Chinese. The first match
# counts.
TRANSLATIONS = {
    "sending database snapshot to client": "正在向客户端发送数据库快照",
    "sent database snapshot to client": "已向客户端发送数据库快照",
    "failed to send database snapshot": "发送数据库快照失败，Raft 会重试",
    "failed to save incoming database snapshot": "无法保存收到的数据库快照",
    "sending database snapshot": "正在发送数据库快照",
    "sent database snapshot": "已发送数据库快照",
    "receiving database snapshot": "正在接收数据库快照",
    "saved database snapshot": "已收到并保存数据库快照",
    "applied snapshot": "已应用快照",
    "too old for users": "一个成员的 etcd 太旧，不支持用户：请在启用认证之前升级它",
    "data differs permanently": "一个成员的 etcd 太旧，启用认证后各成员的数据可能不一致：请升级它",
    "there is no leader": "没有领导者：读写请求会等待，然后超时",
    "etcdserver: no leader": "没有领导者",
    "etcdserver: leader changed": "领导者已更换",
    "etcdserver: request timed out": "请求超时",
    "context deadline exceeded": "请求超时",
    "etcdserver: key is not provided": "键不能为空",
    "etcdserver: request is too large": "请求太大",
    "etcdserver: too many requests": "请求太多",
    "etcdserver: server stopped": "服务器已停止",
    "etcdserver: user name is empty": "已启用认证，但请求没有用户名",
    "database space exceeded": "数据库空间已用完",
    "raft proposal dropped": "Raft 丢弃了这个提议",
    "Connection refused": "连接被拒绝",
    "Connection reset": "连接已断开",
    "Broken pipe": "连接已断开",
    "Remote end closed connection": "连接已断开",
}
