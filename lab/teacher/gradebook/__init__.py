# SPDX-License-Identifier: Apache-2.0
"""`--grade --class LIST`: from the class list and the platform's exports to the file that the
platform imports."""
