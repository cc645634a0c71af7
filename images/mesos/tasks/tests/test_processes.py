"""Tests sending signals to a task's processes."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from unittest.mock import patch

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.processes import Process, signal_tree

CONT = signal.SIGCONT


class SignalTreeTest(unittest.TestCase):
    def test_signals_the_root_before_its_children(self) -> None:
        # Use pids 7 and 8, because iterating over the set {7, 8} would yield the child (8) first.
        processes = [Process(os.getpid(), 1, 1, 1), Process(7, os.getpid(), 7, 7), Process(8, 7, 8, 7)]
        with patch("mesos_tasks.processes._processes", return_value=processes), patch("os.kill") as kill:
            signal_tree(7, signal.SIGKILL)
        self.assertEqual([call.args for call in kill.call_args_list], [(-7, 9), (-8, 9), (-7, CONT), (-8, CONT)])

    def test_does_not_signal_the_group_that_a_task_with_a_terminal_shares_with_its_executor(self) -> None:
        processes = [Process(os.getpid(), 1, 5, 5), Process(7, os.getpid(), 5, 5), Process(8, 7, 5, 5)]
        with patch("mesos_tasks.processes._processes", return_value=processes), patch("os.kill") as kill:
            signal_tree(7, signal.SIGKILL)
        self.assertEqual([call.args[0] for call in kill.call_args_list], [7, 8, 7, 8])

    def test_signals_a_child_that_was_forked_after_the_processes_were_listed(self) -> None:
        script = "sleep 10 & echo forked; wait"
        with subprocess.Popen(["sh", "-c", script], stdout=subprocess.PIPE, start_new_session=True) as shell:
            assert shell.stdout is not None
            shell.stdout.readline()
            executor = Process(os.getpid(), os.getppid(), os.getpgrp(), os.getsid(0))
            before_fork = [executor, Process(shell.pid, executor.pid, shell.pid, shell.pid)]
            with patch("mesos_tasks.processes._processes", return_value=before_fork):
                signal_tree(shell.pid, signal.SIGKILL)
            # The pipe closes once the child has died too. Otherwise this raises TimeoutExpired.
            shell.communicate(timeout=8)
        self.assertEqual(shell.returncode, -signal.SIGKILL)


if __name__ == "__main__":
    unittest.main()
