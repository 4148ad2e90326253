# SPDX-License-Identifier: Apache-2.0
"""Code that all commands of the lab share: messages, text layout, git, descriptions of courses."""
