# SPDX-License-Identifier: Apache-2.0
"""The parts of .ci/suites.py, which builds and runs the test suites."""
