"""Tests the table of changes between releases."""

from __future__ import annotations

import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.probes import make_probe
from mesos_tasks.releases import CHANGES, Release


class ReleaseTest(unittest.TestCase):
    def test_applies_a_backport_only_to_its_own_series(self) -> None:
        versions = ("1.6.3", "1.7.2", "1.7.3", "1.8.1", "1.9.0", "1.10.0")
        with mock.patch.dict(CHANGES, example=("1.7.3, 1.9.0", "", "")):
            found = [version for version in versions if Release(version).has("example")]
        self.assertEqual(found, ["1.7.3", "1.9.0", "1.10.0"])

    def test_uses_ipv6_for_tcp_checks_only_in_mesos_1_5(self) -> None:
        check = {"type": "TCP", "tcp": {"port": 65536 + 80, "protocol": "IPv6"}}
        for version, host in (("1.4.3", "127.0.0.1"), ("1.5.3", "::1"), ("1.6.1", "127.0.0.1")):
            with self.subTest(version=version), mock.patch("socket.create_connection") as connect:
                make_probe(check, 1, mock.Mock(), Release(version))()
                connect.assert_called_once_with((host, 80), 1)
