# SPDX-License-Identifier: Apache-2.0
"""Messages of `./raftLab_test.sh gdb`: key: (English, Chinese)."""

WORDS = {
    # --- lab/student/record-gdb.py
    "gdb-record-go-back": ("reverse-continue runs the test backwards, to your code.",
                           "输入 reverse-continue，测试会倒着运行，回到你的代码。"),
    "gdb-record-not-recorded": ("The way to this check is not recorded. To step forward from your code, type run.",
                                "到这项检查的过程没有被录制。要从你的代码开始向前单步执行，请输入 run。"),
    "gdb-record-too-long": ("This part of the test is too long to record, so you cannot step backwards through it.\n"
                            "The next stop in your code starts a new recording.",
                            "测试的这一段太长，无法录制，所以不能在其中倒着执行。\n下一次停在你的代码里时，会重新开始录制。"),
    "gdb-record-impossible": ("gdb cannot record this test on this processor, so you cannot step backwards.",
                              "gdb 无法在这个处理器上录制此测试，所以不能倒着执行。"),
    "gdb-record-interrupted": ("gdb cannot record the next instruction, so you cannot step backwards. Type continue.",
                               "gdb 无法录制下一条指令，所以不能倒着执行。请输入 continue。"),
    "gdb-record-begins": ("gdb records the test from here, so continue takes some seconds (record stop ends that).",
                          "gdb 从这里开始录制测试，所以 continue 需要几秒钟（record stop 可以结束录制）。"),
    # --- lab/student/gdb_server.py
    "usage-gdb-server": ("""\
usage: ./raftLab_test.sh gdb server [STEP...]

Builds bin/etcd with your code, and starts one node in gdb. The node has a free port and an empty
data directory, which is removed when you quit. It stops in your code of each STEP (default: all
steps): once while it starts, and once for each request. In gdb, type:

    continue        run to the next stop
    put KEY VALUE   write a key; the client waits as long as you look
    get KEY         read a key
    raft-node       show the node; raft-log shows its log, and raft-msgs its outbox
    quit            end the node and gdb

Documentation/gdb.md has an example.""", """\
用法：./raftLab_test.sh gdb server [步骤...]

用你的代码构建 bin/etcd，并在 gdb 里启动一个节点。节点使用空闲端口和空的数据目录，退出时目录会被
删除。它会停在所列各步（不写就是全部）的代码里：启动时停一次，每个请求再停一次。在 gdb 里输入：

    continue        运行到下一次停下
    put KEY VALUE   写入一个键；你看多久，客户端就等多久
    get KEY         读取一个键
    raft-node       显示节点；raft-log 显示日志，raft-msgs 显示发件箱
    quit            结束节点和 gdb

示例见 Documentation/gdb.zh.md。"""),
    "gdb-server-builds": ("building the server with ./build.sh ...", "正在用 ./build.sh 构建服务器……"),
    "gdb-server-not-built": ("The server could not be built; the reason is above. ./raftLab_test.sh explains errors in "
                             "your code.",
                             "服务器构建失败，原因见上。如果错误在你的代码里，./raftLab_test.sh 会给出解释。"),
    # --- lab/student/server-gdb.py
    "gdb-node-empty": ("Not filled in yet, so without a breakpoint: {names}. The node may not work.",
                       "还没有填写，所以没有断点：{names}。节点可能无法工作。"),
    "gdb-node-starts": ("The node starts, and stops once in each step that it reaches. Type continue for the next "
                        "stop,\nor put KEY VALUE to skip to a write. quit ends the node.",
                        "节点开始启动，在经过的每一步各停一次。输入 continue 到下一处，\n"
                        "或输入 put KEY VALUE 直接去看一次写入。quit 结束节点。"),
    "gdb-node-unreached": ("Not reached: {names}.\nSome steps need a second node. To stop in them: "
                           "./raftLab_test.sh gdb STEP",
                           "没有经过：{names}。\n有些步骤需要第二个节点。要停在其中：./raftLab_test.sh gdb 步骤"),
    "gdb-node-ready": ("The node is the leader, and waits for put KEY VALUE or get KEY.",
                       "节点已是领导者，正在等待 put KEY VALUE 或 get KEY。"),
    "gdb-node-runs": ("The node runs, and has nothing to do. Ctrl-C gives you the prompt. For other terminals:\n"
                      "bin/etcdctl --endpoints=127.0.0.1:{port} put KEY VALUE",
                      "节点正在运行，暂时无事可做。按 Ctrl-C 回到提示符。在别的终端里可以输入：\n"
                      "bin/etcdctl --endpoints=127.0.0.1:{port} put KEY VALUE"),
    "gdb-node-not-ready": ("After {ticks} ticks, the node is still not ready for clients. Look at it with raft-node "
                           "and raft-log,\nor continue. ./raftLab_test.sh shows which step is wrong.",
                           "过了 {ticks} 个 tick，节点仍不能为客户端服务。可以用 raft-node 和 raft-log 查看，\n"
                           "或输入 continue。./raftLab_test.sh 会指出哪一步有错。"),
    "gdb-node-no-answer": ("After {ticks} ticks, the client still has no answer. Look at the log with raft-log, or "
                           "continue.",
                           "过了 {ticks} 个 tick，客户端仍没有收到响应。可以用 raft-log 查看日志，或输入 continue。"),
    "gdb-node-crashed": ("The node has crashed. backtrace shows where. ./raftLab_test.sh shows which step is wrong.",
                         "节点崩溃了。backtrace 显示崩溃的位置。./raftLab_test.sh 会指出哪一步有错。"),
    "gdb-node-not-running": ("The node is not running. Type run.", "节点没有在运行。请输入 run。"),
    "gdb-node-busy": ("The last request has no answer yet. Type continue.", "上一个请求还没有响应。请输入 continue。"),
    "gdb-node-not-sent": ("The request was not sent, because the node is not ready.", "节点还没有就绪，请求没有发出。"),
    "gdb-node-failed": ("The request failed: {reason}", "请求失败：{reason}"),
    "gdb-node-no-key": ("There is no such key.", "没有这个键。"),
    "gdb-node-usage": ("usage: {usage}. Put quotes around a text with spaces.", "用法：{usage}。含空格的文本请加引号。"),
}
