# SPDX-License-Identifier: Apache-2.0
"""The certificates of certificates_test.py, and the connections that try them."""
