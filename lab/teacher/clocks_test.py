# SPDX-License-Identifier: Apache-2.0
"""The clocks of all workers share one reading of /proc."""

import unittest
from unittest import mock

from lab.base import suite
from lab.teacher import grade
from lab.teacher.options import Options
from lab.teacher.submissions import Submission


class Clocks(unittest.TestCase):
    def test_one_reading_for_all_workers_and_all_wakeups_of_a_period(self):
        workers = [mock.Mock(**{"clock.is_over.return_value": False}) for _ in range(3)]
        submission = Submission("raft.c", mock.Mock())
        with (
            mock.patch.object(grade, "workers"),
            mock.patch.object(grade, "processes") as processes,
            mock.patch.object(grade.time, "monotonic") as now,
            grade.Grading({submission.course.name: mock.Mock()}, Options(), "en") as grading,
        ):
            grading.running = dict.fromkeys(workers, (0, submission))
            for now.return_value in (10, 10, 10 + grade.POLL_SECONDS):
                grading._wait()
        self.assertEqual(2, processes.call_count)
        self.assertEqual([2, 2, 2], [worker.clock.is_over.call_count for worker in workers])


if __name__ == "__main__":
    suite.main()
