"""Tests the order of events in a Docker task. Each test completes the background jobs in an order of its choice."""

from __future__ import annotations

import sys
import unittest
from pathlib import Path
from unittest.mock import Mock

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.docker_client import Container
from mesos_tasks.docker_executor import DockerTask
from mesos_tasks.docker_options import AgentOptions
from mesos_tasks.releases import Release
from mesos_tasks.reports import StopReason

INFO = {
    "task_id": {"value": "task"},
    "command": {"value": "true"},
    "resources": [{"name": "cpus", "scalar": {"value": 1}}],
    "container": {"docker": {"image": "alpine"}},
}


class DockerTaskTest(unittest.TestCase):
    def test_reports_success_if_the_container_exited_before_a_kill_request(self) -> None:
        for cause in (StopReason.KILLED, StopReason.TIMED_OUT):
            with self.subTest(cause=cause):
                loop, subscription = Mock(), Mock()
                options = AgentOptions("mesos-1", "/sandbox", "/mnt/mesos/sandbox", {})
                task = DockerTask(loop, subscription, Release("1.11.0"), INFO, Mock(), options, 3)
                exited, inspected = (call.args[1] for call in loop.background.call_args_list)
                exited(0)
                task.end(cause)
                inspected(Container("[]", 0, []))
                states = [call.args[0]["state"] for call in subscription.send_update.call_args_list]
                self.assertEqual(states, ["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"])


if __name__ == "__main__":
    unittest.main()
