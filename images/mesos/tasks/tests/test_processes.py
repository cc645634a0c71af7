"""Tests sending signals to a task's processes."""

from __future__ import annotations

import os
import signal
import sys
import unittest
from pathlib import Path
from unittest.mock import patch

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.processes import Process, signal_tree


class SignalTreeTest(unittest.TestCase):
    def test_signals_the_root_before_its_children(self) -> None:
        # Use pids 7 and 8, because iterating over the set {7, 8} would yield the child (8) first.
        processes = [Process(os.getpid(), 1, 1, 1), Process(7, os.getpid(), 7, 7), Process(8, 7, 7, 7)]
        with patch("mesos_tasks.processes._processes", return_value=processes), patch("os.kill") as kill:
            signal_tree(7, signal.SIGKILL)
        self.assertEqual([call.args[0] for call in kill.call_args_list], [7, 8])


if __name__ == "__main__":
    unittest.main()
