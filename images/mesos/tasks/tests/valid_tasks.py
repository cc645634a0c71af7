"""Generates tasks that a master accepts, in which any optional or repeated field may be absent or empty.

The shapes follow include/mesos/v1/mesos.proto and src/master/validation.cpp in Apache Mesos, not our own tables.
"""

from __future__ import annotations

from random import Random
from typing import Any

Json = dict[str, Any]


class Tasks:
    def __init__(self, random: Random, port: int) -> None:
        """`port` is the loopback port that HTTP and TCP checks probe."""
        self._random = random
        self._port = port

    def task(self, name: str, kind: str) -> Json:
        """`kind` is "command", "docker" or "group"."""
        container = {"type": "MESOS", **self._container(linux_info=self.some(share_cgroups=self.flag()))}
        optional = self.some(
            container=container,
            health_check=self._check(is_general=False),
            check=self._check(is_general=True),
            kill_policy=self.kill_policy(),
            max_completion_time=self.duration(),
            limits=self.some(cpus={"value": self.one(1, "Infinity")}, mem={"value": self.one(64, "Infinity")}),
            labels=self.some(labels=self.several(lambda: {"key": "a", **self.some(value="")})),
            data="",
        )
        if kind == "docker":
            optional["container"] = {"type": "DOCKER", "docker": self._docker(), **self._container()}
        command = self._command(needs_value=kind == "command")
        ids = {"name": self.one(name, ""), "task_id": {"value": name}, "agent_id": {"value": "agent"}}
        return {**ids, "resources": self._resources(), "command": command, **optional}

    def kill_policy(self) -> Json:
        return self.some(grace_period=self.duration())

    def duration(self) -> Json:
        return {"nanoseconds": self.one(0, 10**9, (1 << 63) - 1)}

    def uri(self, *values: str) -> Json:
        flags = {name: self.flag() for name in ("executable", "extract", "cache")}
        return {"value": self.one(*values), **self.some(output_file=self.one("", "a", "b/c.tar"), **flags)}

    def one(self, *values: Any) -> Any:
        return self._random.choice(values)

    def flag(self) -> bool:
        return self.one(True, False)

    def some(self, **fields: Any) -> Json:
        return {name: value for name, value in fields.items() if self.flag()}

    def several(self, make: Any) -> list[Any]:
        return [make() for _ in range(self.one(0, 1, 2))]

    def _resources(self) -> list[Json]:
        volume = {"container_path": "data", "mode": "RW"}
        ranges = self.some(range=self.several(lambda: {"begin": 31000, "end": 31001}))
        others = self.some(
            mem={"type": "SCALAR", "scalar": {"value": self.one(0, 64)}},
            ports={"type": "RANGES", "ranges": ranges},
            disk={"type": "SCALAR", "scalar": {"value": 1}, **self.some(disk=self.some(volume=volume))},
            licences={"type": "SET", "set": self.some(item=[])},
        )
        return [
            {"name": name, **resource, **self.some(allocation_info=self.some(role="web"))}
            for name, resource in {**others, "cpus": {"type": "SCALAR", "scalar": {"value": 0.1}}}.items()
        ]

    def _command(self, needs_value: bool = True) -> Json:
        def variable() -> Json:
            plain = {"value": self.one("", "1"), **self.some(type="VALUE")}
            return {"name": self.one("A", "", "A=B"), **self.one(plain, {"type": "SECRET", "secret": {}})}

        value = {"value": self.one("true", "")}
        return (value if needs_value else self.some(**value)) | self.some(
            shell=self.flag(),
            arguments=self.several(lambda: self.one("", "a")),
            environment=self.some(variables=self.several(variable)),
            uris=[],
        )

    def _check(self, is_general: bool) -> Json:
        times = {f"{name}_seconds": self.one(0, 5, 5, 1e9, 9e9) for name in ("delay", "interval", "timeout")}
        command, tcp, http = self._command(), {"port": self._port}, {"port": self._port, **self.some(path="/")}
        if is_general:
            command = {"command": command}
        else:
            times |= {"grace_period_seconds": self.one(0, 5, "Infinity"), "consecutive_failures": self.one(0, 1)}
            tcp |= self.some(protocol="IPv4")
            http |= self.some(scheme="http", statuses=[])
        kind, details = self.one(("command", command), ("tcp", tcp), ("http", http))
        return {"type": kind.upper(), kind: details, **self.some(**times)}

    def _container(self, **more: Any) -> Json:
        def volume() -> Json:
            named = {"docker_volume": {"name": "data", **self.some(driver="local")}}
            source = self.one({"host_path": self.one("/srv", "srv", "")}, {"source": self.one({}, named)})
            return {"container_path": self.one("/data", "data"), **self.some(mode="RO"), **source}

        def network() -> Json:
            addresses = self.several(lambda: self.some(protocol="IPv4"))
            return self.some(name="web", groups=[], labels=self.some(labels=[{"key": "a"}]), ip_addresses=addresses)

        hostname = self.one({}, self.some(hostname=self.one("", "web")))
        return hostname | self.some(volumes=self.several(volume), network_infos=self.several(network), **more)

    def _docker(self) -> Json:
        def mapping() -> Json:
            return {"host_port": 31000, "container_port": 80, **self.some(protocol=self.one("", "udp"))}

        return {"image": "alpine"} | self.some(
            network=self.one("HOST", "BRIDGE", "NONE", "USER"),
            port_mappings=self.several(mapping),
            privileged=self.flag(),
            parameters=self.several(lambda: {"key": "label", "value": ""}),
            volume_driver=self.one("", "local"),
        )
