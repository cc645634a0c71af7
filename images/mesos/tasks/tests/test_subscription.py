"""Tests how an executor reconnects to its agent."""

from __future__ import annotations

import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.driver import DriverSubscription
from mesos_tasks.subscription import Identity, Subscription

IDS = {"MESOS_FRAMEWORK_ID": "f", "MESOS_EXECUTOR_ID": "e", "MESOS_SLAVE_ID": "a", "MESOS_CHECKPOINT": "1"}


class SubscriptionTest(unittest.TestCase):
    def test_reconnects_well_within_the_reregistration_timeout(self) -> None:
        identity = Identity.from_environment({**IDS, "MESOS_SUBSCRIPTION_BACKOFF_MAX": "4secs"})
        loop = mock.Mock()
        subscription = mock.Mock(identity=identity, _loop=loop, _recovery_timer=mock.Mock())
        for _ in range(500):
            Subscription._lost(subscription, "a test")
        waits = [call.args[0] for call in loop.later.call_args_list]
        self.assertEqual(len(waits), 500)
        self.assertLessEqual(max(waits), 2)
        self.assertGreater(max(waits), 1)

    def test_does_not_register_again_after_the_agent_restarts(self) -> None:
        identity = Identity.from_environment(IDS)
        with mock.patch("mesos_tasks.driver._listen", return_value="127.0.0.1:1"):
            subscription = DriverSubscription(mock.Mock(), identity, mock.Mock(), mock.Mock())
        with mock.patch.object(subscription, "_send", side_effect=[False, True]) as send:
            for _ in range(3):
                subscription.start()
        # Expect two registrations, because the first attempt did not reach the agent.
        self.assertEqual([call.args[0] for call in send.call_args_list], ["RegisterExecutorMessage"] * 2)
