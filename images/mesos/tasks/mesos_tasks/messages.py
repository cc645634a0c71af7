"""Describes the messages that these programs read and write, and gives an absent field protobuf's default.

The tables hold only the fields that the programs use, with numbers from include/mesos/mesos.proto and
src/messages/messages.proto in Apache Mesos; they are the same from 1.4 to 1.11. Names follow the v1 API, so "agent"
replaces "slave".
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, NamedTuple

# Each entry names a message and lists the number, name and type of its fields, with "=" before a declared default. "*"
# marks a repeated field and "%" a map. A field with the number 0 is used only in JSON. Continuation lines are indented.
MESSAGES = """
RegisterExecutorMessage: 1 framework_id Id, 2 executor_id Id
ReregisterExecutorMessage: 1 executor_id Id, 2 framework_id Id, 3 tasks* TaskInfo, 4 updates* StatusUpdate
ExecutorRegisteredMessage: 4 framework_info FrameworkInfo
ExecutorReregisteredMessage: 1 agent_id Id
ReconnectExecutorMessage: 1 agent_id Id
RunTaskMessage: 4 task TaskInfo
KillTaskMessage: 2 task_id Id, 3 kill_policy KillPolicy
ShutdownExecutorMessage: 1 executor_id Id
StatusUpdateMessage: 1 update StatusUpdate, 2 pid string
StatusUpdateAcknowledgementMessage: 3 task_id Id, 4 uuid bytes
StatusUpdate: 1 framework_id Id, 2 executor_id Id, 3 agent_id Id, 4 status TaskStatus, 5 timestamp double,
    6 uuid bytes

Event: 0 type string, 0 subscribed Subscribed, 0 launch RunTaskMessage, 0 launch_group LaunchGroup,
    0 kill KillTaskMessage, 0 acknowledged StatusUpdateAcknowledgementMessage, 0 error Error
Subscribed: 0 framework_info FrameworkInfo, 0 container_id Id
LaunchGroup: 0 task_group TaskGroup
TaskGroup: 0 tasks* TaskInfo
Error: 0 message string

FetcherInfo: 0 sandbox_directory string, 0 cache_directory string, 0 items* FetcherItem, 0 user string,
    0 frameworks_home string, 0 stall_timeout Duration
FetcherItem: 0 uri URI, 0 action FetcherAction, 0 cache_filename string
URI: 0 value string, 0 executable bool, 0 extract bool=true, 0 output_file string

Id: 1 value string
FrameworkInfo: 10 capabilities* Capability
Capability: 1 type CapabilityType
TaskInfo: 1 name string, 2 task_id Id, 3 agent_id Id, 4 resources* Resource, 5 executor ExecutorInfo,
    7 command CommandInfo, 8 health_check HealthCheck, 9 container ContainerInfo, 12 kill_policy KillPolicy,
    13 check CheckInfo, 14 max_completion_time Duration, 15 limits% Scalar
ExecutorInfo: 5 resources* Resource
CommandInfo: 2 environment Environment, 3 value string, 6 shell bool=true, 7 arguments* string
Environment: 1 variables* Variable
Variable: 1 name string, 2 value string, 3 type VariableType=VALUE
Resource: 1 name string, 3 scalar Scalar, 4 ranges Ranges, 11 allocation_info Allocation, 0 disk Disk
Disk: 0 volume Volume
Scalar: 1 value double
Ranges: 1 range* Range
Range: 1 begin int, 2 end int
Allocation: 1 role string
KillPolicy: 1 grace_period Duration
Duration: 1 nanoseconds int

ContainerInfo: 2 volumes* Volume, 3 docker DockerInfo, 4 hostname string, 7 network_infos* NetworkInfo,
    0 linux_info LinuxInfo
LinuxInfo: 0 share_cgroups bool=true
DockerInfo: 1 image string, 2 network DockerNetwork=HOST, 3 port_mappings* PortMapping, 4 privileged bool,
    5 parameters* Parameter, 7 volume_driver string
PortMapping: 1 host_port int, 2 container_port int, 3 protocol string
Parameter: 1 key string, 2 value string
Volume: 1 container_path string, 2 host_path string, 3 mode VolumeMode, 5 source VolumeSource
VolumeSource: 2 docker_volume DockerVolume
DockerVolume: 1 driver string, 2 name string
NetworkInfo: 3 groups* string, 4 labels Labels, 5 ip_addresses* IPAddress, 6 name string,
    7 port_mappings* PortMapping
Labels: 1 labels* Parameter
IPAddress: 1 protocol IPProtocol, 2 ip_address string

HealthCheck: 1 http Address, 2 delay_seconds double=15, 3 interval_seconds double=10, 4 timeout_seconds double=20,
    5 consecutive_failures int=3, 6 grace_period_seconds double=10, 7 command CommandInfo, 8 type CheckType,
    9 tcp TcpAddress
Address: 1 port int, 2 path string, 3 scheme string, 5 protocol IPProtocol
TcpAddress: 1 port int, 2 protocol IPProtocol
CheckInfo: 1 type CheckType, 2 command CheckCommand, 3 http Address, 4 delay_seconds double=15,
    5 interval_seconds double=10, 6 timeout_seconds double=20, 7 tcp TcpAddress
CheckCommand: 1 command CommandInfo

TaskStatus: 1 task_id Id, 2 state TaskState, 3 data bytes, 4 message string, 5 agent_id Id, 6 timestamp double,
    7 executor_id Id, 8 healthy bool, 9 source Source, 10 reason Reason, 11 uuid bytes,
    12 labels Labels, 13 container_status ContainerStatus, 15 check_status CheckStatus
ContainerStatus: 1 network_infos* NetworkInfo
CheckStatus: 1 type CheckType, 2 command ExitCode, 3 http HttpStatus, 4 tcp Connected
ExitCode: 1 exit_code int
HttpStatus: 1 status_code int
Connected: 1 succeeded bool
"""

ENUMS = {
    "CapabilityType": {0: "UNKNOWN", 2: "TASK_KILLING_STATE"},
    "VariableType": {1: "VALUE", 2: "SECRET"},
    "DockerNetwork": {1: "HOST", 2: "BRIDGE", 3: "NONE", 4: "USER"},
    "VolumeMode": {1: "RW", 2: "RO"},
    "IPProtocol": {1: "IPv4", 2: "IPv6"},
    "CheckType": {0: "UNKNOWN", 1: "COMMAND", 2: "HTTP", 3: "TCP"},
    "FetcherAction": {0: "BYPASS_CACHE", 1: "DOWNLOAD_AND_CACHE", 2: "RETRIEVE_FROM_CACHE"},
    "TaskState": {
        0: "TASK_STARTING",
        1: "TASK_RUNNING",
        2: "TASK_FINISHED",
        3: "TASK_FAILED",
        4: "TASK_KILLED",
        8: "TASK_KILLING",
    },
    "Source": {2: "SOURCE_EXECUTOR"},
    "Reason": {
        28: "REASON_TASK_CHECK_STATUS_UPDATED",
        29: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED",
        33: "REASON_MAX_COMPLETION_TIME_REACHED",
    },
}

ZEROS = {"string": "", "bytes": "", "bool": False, "int": 0, "double": 0.0}


class Field(NamedTuple):
    number: int
    name: str
    kind: str
    modifier: str
    default: str


def _read_tables() -> dict[str, dict[str, Field]]:
    tables: dict[str, dict[str, Field]] = {}
    for line in filter(None, MESSAGES.replace("\n    ", " ").splitlines()):
        message, _, entries = line.partition(": ")
        tables[message] = {}
        for number, marked, declared in (entry.split() for entry in entries.split(", ")):
            name = marked.rstrip("*%")
            kind, _, default = declared.partition("=")
            tables[message][name] = Field(int(number), name, kind, marked.removeprefix(name), default)
    return tables


FIELDS = _read_tables()


class Message(dict[str, Any]):
    """A message that reads as in C++: `message[name]` has a default, and `name in message` is has_name().

    Only the fields that arrived are stored, listed in the tables or not, so the message can be passed on unchanged.
    """

    def __init__(self, kind: str, content: Mapping[str, Any]) -> None:
        super().__init__(content)
        self._fields = FIELDS[kind]

    def __getitem__(self, name: str) -> Any:
        field = self._fields[name]
        if field.modifier == "*":
            return [_value(field.kind, item) for item in self.get(name, [])]
        if field.modifier == "%":
            return {key: _value(field.kind, item) for key, item in self.get(name, {}).items()}
        return _value(field.kind, self.get(name, _default(field)))


def _default(field: Field) -> Any:
    if field.kind in ENUMS:
        return field.default or next(iter(ENUMS[field.kind].values()))
    return json.loads(field.default) if field.default else ZEROS.get(field.kind, {})


def _value(kind: str, content: Any) -> Any:
    if kind in FIELDS:
        return Message(kind, content)
    # In JSON, a large integer and an infinite number are strings.
    return int(content) if kind == "int" else float(content) if kind == "double" else content
