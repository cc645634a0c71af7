"""Tests the executor's use of the docker CLI. A script stands in for the CLI, so that the timing is under control."""

from __future__ import annotations

import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import Mock

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.docker_client import DockerClient


class DockerClientTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.calls = folder / "calls"
        program = folder / "docker"
        program.write_text(f"#!/bin/sh\nshift 2\necho $@ >> {self.calls}\nexit 1\n")
        program.chmod(0o755)
        self.docker = DockerClient(str(program), "unused.sock", "task")

    def test_inspects_a_missing_container_until_the_executor_gives_up(self) -> None:
        given_up = Mock(is_set=Mock(side_effect=[False, False, True]))
        self.assertIsNone(self.docker.wait_until_started(given_up))
        self.assertEqual(self.calls.read_text(), "inspect --type=container task\n" * 2)

    def test_runs_docker_stop_even_if_the_grace_period_is_a_year(self) -> None:
        self.docker.stop(365 * 86400).wait()
        self.assertEqual(self.calls.read_text(), "stop -t 31536000 task\n")


if __name__ == "__main__":
    unittest.main()
