# SPDX-License-Identifier: Apache-2.0
"""The command for teachers: --grade and its formats."""
