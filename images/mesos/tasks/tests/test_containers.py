"""Tests how the agent's responses to nested container calls are interpreted."""

from __future__ import annotations

import signal
import sys
import unittest
from pathlib import Path
from unittest.mock import Mock

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.agent import Response
from mesos_tasks.containers import Containers, LaunchRefused, NestedChecks
from mesos_tasks.messages import Message
from mesos_tasks.probes import NoResult, NotPerformed
from mesos_tasks.releases import Release


def is_settled(response: Response) -> bool:
    return Containers(Mock(call=Mock(return_value=response))).signal({"value": "c"}, signal.SIGTERM)


class SignalTest(unittest.TestCase):
    def test_retries_while_the_agent_is_starting(self) -> None:
        self.assertFalse(is_settled(Response(404, "")))
        self.assertFalse(is_settled(Response(503, "Agent has not finished recovery")))

    def test_does_not_retry_if_the_container_is_gone(self) -> None:
        self.assertTrue(is_settled(Response(404, "Container 'c' cannot be found (or is already killed)")))


class LaunchTest(unittest.TestCase):
    def test_sets_no_timeout_because_the_agent_may_be_pulling_an_image(self) -> None:
        call = Mock(return_value=Response(200, ""))
        Containers(Mock(call=call)).launch({"value": "c"}, Message("TaskInfo", {}))
        _api, _request, timeout = call.call_args.args
        self.assertIsNone(timeout)


class NestedCheckTest(unittest.TestCase):
    def test_kills_a_command_that_timed_out_before_it_waits_for_it_since_mesos_1_5(self) -> None:
        for version, calls in (("1.4.3", ["session", "wait"]), ("1.5.0", ["session", "signal", "wait"])):
            containers = Mock(Containers)
            containers.session.side_effect = TimeoutError
            with self.subTest(version=version):
                with self.assertRaises(NoResult):
                    NestedChecks(containers, {"value": "task"}, Release(version)).run({}, 0.001)
                self.assertEqual([name for name, *_ in containers.method_calls], calls)

    def test_removes_the_sandbox_of_a_refused_check_before_the_next_one(self) -> None:
        containers = Mock(Containers)
        containers.session.side_effect = LaunchRefused("Failed to connect to the switchboard")
        checks = NestedChecks(containers, {"value": "task"}, Release("1.4.3"))
        for _ in range(2):
            with self.assertRaises(NotPerformed):
                checks.run({}, 1)
        containers.remove.assert_called_once_with(containers.session.call_args_list[0].args[0])


if __name__ == "__main__":
    unittest.main()
