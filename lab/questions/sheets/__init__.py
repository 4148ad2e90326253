# SPDX-License-Identifier: Apache-2.0
"""`make questions`: questions for a class, on paper or for Moodle and Canvas
(Documentation/teaching.md)."""
