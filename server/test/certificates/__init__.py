# SPDX-License-Identifier: Apache-2.0
"""Tests of who may connect, with the certificates and the connections that they try."""
