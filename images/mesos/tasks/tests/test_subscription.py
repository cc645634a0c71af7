"""Tests what an executor does when it loses its agent."""

from __future__ import annotations

import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.agent import Agent
from mesos_tasks.driver import DriverSubscription
from mesos_tasks.executor_api import ApiSubscription
from mesos_tasks.subscription import Identity

IDS = {"MESOS_FRAMEWORK_ID": "f", "MESOS_EXECUTOR_ID": "e", "MESOS_SLAVE_ID": "a", "MESOS_CHECKPOINT": "1"}
AGENT = "slave(1)@127.0.0.1:1"


class ApiSubscriptionTest(unittest.TestCase):
    def test_reconnects_well_within_the_reregistration_timeout(self) -> None:
        identity = Identity.from_environment({**IDS, "MESOS_SUBSCRIPTION_BACKOFF_MAX": "4secs"})
        loop = mock.Mock()
        subscription = mock.Mock(identity=identity, _loop=loop)
        for _ in range(500):
            ApiSubscription._disconnected(subscription, "a test")
        waits = [call.args[0] for call in loop.later.call_args_list]
        self.assertEqual(len(waits), 500)
        self.assertLessEqual(max(waits), 2)
        self.assertGreater(max(waits), 1)


class DriverSubscriptionTest(unittest.TestCase):
    """Replaces the sockets, so that each test decides when a connection ends."""

    def setUp(self) -> None:
        self.enterContext(mock.patch("mesos_tasks.driver.listen", return_value=("127.0.0.1", 2)))
        self.connect = self.enterContext(mock.patch("socket.create_connection", side_effect=lambda *_: mock.Mock()))
        self.enterContext(mock.patch("mesos_tasks.subscription.log"))
        self.loop = mock.Mock()
        self.events: list[str] = []
        self.subscription = DriverSubscription(
            Agent.from_environment({"MESOS_SLAVE_PID": AGENT}),
            Identity.from_environment(IDS),
            self.loop,
            lambda event: self.events.append(event["type"]),
        )
        self.subscription.start()
        self.close_first_connection = self.loop.background.call_args.args[1]

    def receive(self, name: str, sender: str = AGENT) -> None:
        # Field 4 is an empty FrameworkInfo in ExecutorRegisteredMessage, and unknown in the other messages.
        self.subscription._message(sender, f"mesos.internal.{name}Message", b"\x22\x00")

    def test_waits_until_the_restarted_agent_calls_from_its_new_address(self) -> None:
        self.receive("ExecutorRegistered")
        self.close_first_connection("a test")
        self.assertEqual([call.args[0] for call in self.loop.later.call_args_list], [900])
        self.receive("ReconnectExecutor", "slave(1)@127.0.0.2:3")
        self.receive("ExecutorReregistered")
        self.assertEqual([call.args[0] for call in self.connect.call_args_list], [("127.0.0.1", 1), ("127.0.0.2", 3)])
        self.assertEqual(self.events, ["SUBSCRIBED", "DISCONNECTED", "SUBSCRIBED"])

    def test_ignores_the_end_of_a_connection_that_it_has_replaced(self) -> None:
        for name in ("ExecutorRegistered", "ReconnectExecutor", "ExecutorReregistered"):
            self.receive(name)
        self.close_first_connection("a test")
        self.assertEqual(self.events, ["SUBSCRIBED", "SUBSCRIBED"])

    def test_shuts_down_for_good_if_the_agent_stops_before_the_registration(self) -> None:
        self.close_first_connection("a test")
        self.receive("ExecutorRegistered")
        self.assertEqual(self.events, ["SHUTDOWN"])
