"""Tests the final status that a framework receives for a task."""

from __future__ import annotations

import signal
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.docker_executor import network_details
from mesos_tasks.group_executor import group_task_final_status
from mesos_tasks.messages import Message
from mesos_tasks.releases import Release
from mesos_tasks.reports import StopReason, final_status

CORE_DUMPED = 0x80


class FinalStatusTest(unittest.TestCase):
    def test_uses_the_same_exit_messages_as_mesos(self) -> None:
        for status, message in (
            (0, "Command exited with status 0"),
            (3 << 8, "Command exited with status 3"),
            (signal.SIGTERM, "Command terminated with signal Terminated"),
            (signal.SIGSEGV | CORE_DUMPED, "Command terminated with signal Segmentation fault (core dumped)"),
        ):
            with self.subTest(status=status):
                self.assertEqual(final_status(status, None)["message"], message)

    def test_uses_the_reason_reported_by_the_agent_for_a_task_in_a_group(self) -> None:
        memory = {"state": "TASK_FAILED", "reason": "REASON_CONTAINER_LIMITATION_MEMORY", "message": "Too much"}
        self.assertEqual(
            group_task_final_status({"exit_status": 9, **memory}, None),
            {**memory, "message": "Command terminated with signal Killed: Too much"},
        )

    def test_reports_a_launch_error_only_if_there_is_no_exit_status(self) -> None:
        self.assertEqual(group_task_final_status(None, None, "No such user")["message"], "No such user")
        status = group_task_final_status({"exit_status": 1 << 8}, None, "Failed to fetch")
        self.assertEqual(status["message"], "Command exited with status 1")

    def test_reports_a_final_state_even_if_the_exit_status_is_unknown(self) -> None:
        self.assertEqual(group_task_final_status(None, StopReason.KILLED), {"state": "TASK_KILLED"})
        self.assertEqual(group_task_final_status(None, None)["state"], "TASK_FAILED")
        self.assertEqual(group_task_final_status({}, StopReason.KILLED)["state"], "TASK_FAILED")


class NetworkDetailsTest(unittest.TestCase):
    ADDRESSES = (
        {"ip_address": "172.17.0.2", "protocol": "IPv4"},
        {"ip_address": "fd00::2", "protocol": "IPv6"},
    )

    def test_adds_the_addresses_to_the_network_info_that_the_task_requested(self) -> None:
        requested = {"name": "web", "ip_addresses": [{"ip_address": "10.0.0.1"}]}
        details = network_details(
            [*self.ADDRESSES], Message("ContainerInfo", {"network_infos": [requested]}), Release("1.11.0")
        )
        infos = [{"name": "web", "ip_addresses": [*self.ADDRESSES]}]
        self.assertEqual(details, {"container_status": {"network_infos": infos}})

    def test_reports_the_address_in_a_label_before_mesos_1_5(self) -> None:
        details = network_details([*self.ADDRESSES], Message("ContainerInfo", {}), Release("1.4.3"))
        label = {"key": "Docker.NetworkSettings.IPAddress", "value": "172.17.0.2"}
        self.assertEqual(details["labels"], {"labels": [label]})
        self.assertEqual(details["container_status"]["network_infos"], [{"ip_addresses": [self.ADDRESSES[0]]}])

    def test_reports_no_address_for_a_container_on_the_host_network(self) -> None:
        self.assertEqual(network_details([], {}, Release("1.11.0")), {})


if __name__ == "__main__":
    unittest.main()
