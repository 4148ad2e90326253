# SPDX-License-Identifier: Apache-2.0
"""What all commands of the lab share: messages, text layout, git, the descriptions of courses."""
