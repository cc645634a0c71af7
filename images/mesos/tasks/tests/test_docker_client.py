"""Tests the executor's use of the docker CLI. A script stands in for the CLI, so that the timing is under control."""

from __future__ import annotations

import os
import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import patch

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.docker_client import DockerClient
from mesos_tasks.programs import wait_for

RUN_FAILED = 125


class DockerClientTest(unittest.TestCase):
    def setUp(self) -> None:
        program = Path(self.enterContext(tempfile.TemporaryDirectory())) / "docker"
        program.write_text(f"#!/bin/sh\nshift 2\n[ $1 = stop ] && echo $@ >&2\nexit {RUN_FAILED}\n")
        program.chmod(0o755)
        self.docker = DockerClient(str(program), "unused.sock", "task")

    # The executor calls wait_until_started and wait_for on two threads, so either may see `docker run` exit first.
    def test_leaves_the_exit_status_for_the_other_thread(self) -> None:
        run = self.docker.run([])
        self.assertIsNone(self.docker.wait_until_started(run))
        self.assertEqual(os.WEXITSTATUS(wait_for(run)), RUN_FAILED)

    def test_returns_if_the_other_thread_has_already_collected_the_exit_status(self) -> None:
        run = self.docker.run([])
        wait_for(run)
        self.assertIsNone(self.docker.wait_until_started(run))

    def test_runs_docker_stop_even_if_the_grace_period_is_a_year(self) -> None:
        with patch("mesos_tasks.docker_client.log") as log:
            self.docker.stop(365 * 86400)
        log.assert_called_once_with("docker stop failed: stop -t 31536000 task")


if __name__ == "__main__":
    unittest.main()
