"""Tests the order of events in a task group. Mocks stand in for the agent, so that the timing is under control."""

from __future__ import annotations

import os
import sys
import tempfile
import unittest
from contextlib import chdir
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.group_executor import GroupExecutor
from mesos_tasks.messages import Message
from mesos_tasks.releases import Release


class GroupExecutorTest(unittest.TestCase):
    def start(self, version: str) -> None:
        sandbox = self.enterContext(tempfile.TemporaryDirectory())
        self.enterContext(chdir(sandbox))
        self.enterContext(patch.dict(os.environ, MESOS_SANDBOX=sandbox))
        self.enterContext(patch("mesos_tasks.group_executor.log"))
        self.loop = Mock()
        with patch("mesos_tasks.group_executor.ApiSubscription") as subscribe:
            GroupExecutor(self.loop, Mock(), Mock(), Release(version))
        self.subscription, self.on_event = subscribe.return_value, subscribe.call_args.args[3]
        self.receive({"type": "SUBSCRIBED", "subscribed": {"container_id": {"value": "executor"}}})

    def receive(self, event: dict[str, Any]) -> None:
        self.on_event(Message("Event", event))

    def launch(self, name: str) -> None:
        self.receive(
            {"type": "LAUNCH_GROUP", "launch_group": {"task_group": {"tasks": [{"task_id": {"value": name}}]}}}
        )

    def complete(self, result: Any) -> None:
        """Completes the latest background job."""
        self.loop.background.call_args.args[1](result)

    def states(self) -> list[str]:
        return [call.args[0]["state"].removeprefix("TASK_") for call in self.subscription.send_update.call_args_list]

    def test_ignores_a_group_that_arrives_while_an_older_executor_is_exiting(self) -> None:
        for version, later in (("1.9.0", []), ("1.10.0", ["STARTING"])):
            with self.subTest(version=version):
                self.start(version)
                self.launch("a")
                self.complete([None])
                self.complete({"exit_status": 0})
                self.launch("b")
                self.assertEqual(self.states(), ["STARTING", "RUNNING", "FINISHED", *later])

    def test_exits_without_killing_its_tasks_if_the_agent_is_gone(self) -> None:
        self.start("1.11.0")
        self.launch("a")
        self.complete([None])
        self.receive({"type": "DISCONNECTED"})
        self.receive({"type": "SHUTDOWN"})
        self.assertEqual(self.states(), ["STARTING", "RUNNING"])
        self.subscription.finish.assert_called_once()

    def test_forgets_a_pending_sigkill_when_the_agent_restarts_before_1_6(self) -> None:
        for version, forgets in (("1.5.3", True), ("1.6.1", False)):
            with self.subTest(version=version):
                self.start(version)
                self.launch("a")
                self.complete([None])
                self.receive({"type": "KILL", "kill": {"task_id": {"value": "a"}}})
                self.receive({"type": "DISCONNECTED"})
                self.assertEqual(self.loop.later.return_value.cancel.called, forgets)


if __name__ == "__main__":
    unittest.main()
