"""Tests the executor's use of the docker CLI. A script stands in for the CLI, so that the timing is under control."""

from __future__ import annotations

import os
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.docker_client import DockerClient
from mesos_tasks.programs import wait_for

RUN_FAILED = 125


class WaitUntilStartedTest(unittest.TestCase):
    """The executor calls wait_until_started and wait_for on two threads, so either may see `docker run` exit first."""

    def setUp(self) -> None:
        program = Path(self.enterContext(tempfile.TemporaryDirectory())) / "docker"
        program.write_text(f"#!/bin/sh\nexit {RUN_FAILED}\n")
        program.chmod(0o755)
        self.docker = DockerClient(str(program), "unused.sock", "task")

    def test_leaves_the_exit_status_for_the_other_thread(self) -> None:
        run = self.docker.run([])
        self.assertIsNone(self.docker.wait_until_started(run))
        self.assertEqual(os.WEXITSTATUS(wait_for(run)), RUN_FAILED)

    def test_returns_if_the_other_thread_has_already_collected_the_exit_status(self) -> None:
        run = self.docker.run([])
        wait_for(run)
        self.assertIsNone(self.docker.wait_until_started(run))


if __name__ == "__main__":
    unittest.main()
