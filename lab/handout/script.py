# SPDX-License-Identifier: Apache-2.0
"""The files that ./raftLab_test.sh needs in each handout that is no copy of the tree."""

OF_SCRIPT = (
    "raftLab_test.sh",
    ".make/requirements.sh",
    ".make/version.sh",
    "lab/rerun.sh",
    "lab/tester/compile.sh",
    *(f"lab/base/{name}.py" for name in ("c_language", "commands", "ctokens", "description")),
    *(f"lab/base/{name}.py" for name in ("editor_tasks", "layout", "lookalikes", "rerun")),
    *(f"lab/base/{name}.py" for name in ("screen", "spreadsheet", "user_text", "version")),
    *(f"lab/student/{name}.py" for name in ("__main__", "bytecode", "command_line", "main")),
    "lab/student/verbs.tsv",
)
