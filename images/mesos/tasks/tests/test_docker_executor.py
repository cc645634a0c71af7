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
from mesos_tasks.messages import Message
from mesos_tasks.releases import Release
from mesos_tasks.reports import StopReason

INFO = {
    "task_id": {"value": "task"},
    "command": {"value": "true"},
    "resources": [{"name": "cpus", "scalar": {"value": 1}}],
    "container": {"docker": {"image": "alpine"}},
}
CONTAINER = Container("[]", 0, [])


class DockerTaskTest(unittest.TestCase):
    def start(self, version: str = "1.11.0") -> None:
        self.loop, self.subscription, self.docker = Mock(), Mock(), Mock()
        info = Message("TaskInfo", INFO)
        options = AgentOptions("mesos-1", "/sandbox", "/mnt/mesos/sandbox", {})
        self.task = DockerTask(self.loop, self.subscription, Release(version), info, self.docker, options, 3)
        self.exited, self.inspected = (call.args[1] for call in self.loop.background.call_args_list)

    def fire(self, seconds: float) -> None:
        """Runs the latest timer of this length."""
        next(call.args[1] for call in reversed(self.loop.later.call_args_list) if call.args[0] == seconds)()

    def exit(self, wait_status: int) -> None:
        self.exited(wait_status)
        self.fire(0)

    def states(self) -> list[str]:
        return [call.args[0]["state"].removeprefix("TASK_") for call in self.subscription.send_update.call_args_list]

    def test_reports_success_if_the_container_exited_before_a_kill_request(self) -> None:
        for cause in (StopReason.KILLED, StopReason.TIMED_OUT):
            with self.subTest(cause=cause):
                self.start()
                self.exit(0)
                self.task.end(cause)
                self.inspected(CONTAINER)
                self.assertEqual(self.states(), ["STARTING", "RUNNING", "FINISHED"])

    def test_waits_five_seconds_for_a_container_that_never_started(self) -> None:
        self.start()
        self.exit(125 << 8)
        self.assertEqual(self.states(), ["STARTING"])
        self.fire(5)
        self.assertEqual(self.states(), ["STARTING", "FAILED"])

    def test_does_not_report_a_task_as_running_once_its_time_is_up(self) -> None:
        self.start()
        self.task.end(StopReason.TIMED_OUT, 0)
        self.inspected(CONTAINER)
        self.exit(137 << 8)
        self.assertEqual(self.states(), ["STARTING", "FAILED"])

    def test_runs_docker_stop_for_each_kill_request(self) -> None:
        self.start()
        self.inspected(CONTAINER)
        self.task.end(StopReason.KILLED)
        self.task.end(StopReason.KILLED, 60)
        self.assertEqual([call.args for call in self.docker.stop.call_args_list], [(3,), (60,)])
        self.assertEqual(self.states(), ["STARTING", "RUNNING", "KILLING"])

    def test_repeats_docker_stop_for_an_unhealthy_task(self) -> None:
        self.start()
        self.inspected(CONTAINER)
        self.task.end(StopReason.UNHEALTHY)
        self.fire(5)
        self.assertEqual(self.docker.stop.call_count, 2)

    def test_fails_the_task_if_docker_misses_the_exit_of_its_container(self) -> None:
        self.start()
        self.inspected(CONTAINER)
        self.loop.background.call_args.args[1](None)
        self.fire(60)
        self.assertEqual(self.states(), ["STARTING", "RUNNING", "FAILED"])

    def test_waits_for_the_last_acknowledgement_only_on_releases_that_do(self) -> None:
        for version, waits in (("1.7.2", False), ("1.7.3", True), ("1.9.0", False), ("1.10.0", True)):
            with self.subTest(version=version):
                self.start(version)
                self.inspected(CONTAINER)
                self.exit(0)
                self.assertEqual(self.subscription.finish.called, waits)
                self.assertEqual(self.subscription.exit_soon.called, not waits)


if __name__ == "__main__":
    unittest.main()
