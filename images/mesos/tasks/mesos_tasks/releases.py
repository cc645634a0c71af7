"""The task behaviour that Mesos changed between 1.4.3 and 1.11.0.

These programs are the same for all releases, but a framework under test must see the behaviour of the
release that it asked for.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

# Each row lists the release that made the change, the new behaviour, and the source in Apache Mesos. If the change was
# backported, the releases of older series come first: "1.7.3, 1.9.0" covers 1.7.3 but not 1.8.1.
CHANGES: dict[str, tuple[str, str, str]] = {
    "starting": ("1.5.0", "executors report TASK_STARTING", "src/launcher/executor.cpp, docs/upgrades.md"),
    "exec_errno": (
        "1.5.0",
        "a child that cannot execute its program exits with the error number; before, it aborted",
        "3rdparty/libprocess/src/subprocess_posix.hpp",
    ),
    "check_ipv6": (
        "1.5.0",
        "health checks can use IPv6, and curl no longer expands brackets and braces in a check's path",
        "src/checks/checker_process.cpp, commit 83805df12",
    ),
    "tcp_check_ipv4": (
        "1.6.0",
        "TCP health checks ignore their protocol again, and always use IPv4",
        "src/checks/checker_process.cpp, commit 36aa2d5f2",
    ),
    "unlimited_checks": (
        "1.7.0",
        "a check without a time limit works; before, it timed out at once and stopped all timers of its executor",
        "3rdparty/libprocess/include/process/timeout.hpp, commit 9399d8957",
    ),
    "docker_addresses": (
        "1.5.0",
        "a Docker task's IPv6 address is reported, and its IPv4 address is no longer repeated in a label",
        "src/docker/executor.cpp",
    ),
    "group_launch_errors": (
        "1.5.1",
        "a group's task that cannot be launched fails with the agent's message; previously, its executor exited",
        "src/launcher/default_executor.cpp",
    ),
    "docker_check_arguments": (
        "1.6.0",
        "a command health check reaches a Docker container unchanged; before, a shell on the agent expanded it first",
        "src/docker/executor.cpp, src/checks/checker_process.cpp",
    ),
    "completion_time": ("1.6.0", "max_completion_time is enforced", "src/launcher/executor.cpp"),
    "group_grace": (
        "1.6.0",
        "tasks that end with their group or executor get 3 s; before, their kill policy applied",
        "src/launcher/default_executor.cpp",
    ),
    "libarchive": ("1.7.0", "the fetcher unpacks with libarchive; before, tar and unzip", "src/launcher/fetcher.cpp"),
    "role": ("1.9.0", "tasks find their role in MESOS_ALLOCATION_ROLE", "src/launcher/executor.cpp"),
    "docker_kill_policy": (
        "1.9.0",
        "the kill policy of a KILL call also applies to Docker tasks",
        "src/docker/executor.cpp",
    ),
    "hadoop_message": (
        "1.5.0",
        "the fetcher's log says that the Hadoop client is not available; before, it named the failed command",
        "src/hdfs/hdfs.cpp, commit db89e7250",
    ),
    "nested_check_output": (
        "1.5.0",
        "the output of a group's command check goes to the executor's stderr; before, it was dropped",
        "src/checks/checker_process.cpp, commit 0a01bc38e",
    ),
    "starting_check_ends": (
        "1.5.0",
        "a group's command check that times out while it is starting is killed; before, it kept running",
        "src/checks/checker_process.cpp, src/slave/http.cpp",
    ),
    "group_kill_retry": (
        "1.6.0",
        "a group's task gets its SIGKILL even if the agent restarts during the grace period",
        "src/launcher/default_executor.cpp",
    ),
    "archive_parent_refused": (
        "1.7.3",
        "libarchive refuses an entry with .. in its name, as tar did before 1.7.0",
        "3rdparty/stout/include/stout/archiver.hpp, commit 792f01f37",
    ),
    "last_acknowledgement": (
        "1.7.3, 1.10.0",
        "the default and Docker executors wait for their last update to be acknowledged; before, they waited 1 s",
        "src/launcher/default_executor.cpp, src/docker/executor.cpp, commits 683dfc1ff and 457c38967",
    ),
}


class Release:
    """The release that an executor belongs to."""

    def __init__(self, version: str) -> None:
        self._version = _numbers(version)

    @staticmethod
    def of(settings: Mapping[str, str]) -> Release:
        """Determines the release from an executor's flags."""
        return Release.in_folder(Path(settings["launcher_dir"]))

    @staticmethod
    def in_folder(launcher_dir: Path) -> Release:
        """Reads the release from PREFIX/lib/mesos/VERSION, given the launcher directory PREFIX/libexec/mesos."""
        return Release((launcher_dir.parent.parent / "lib/mesos/VERSION").read_text())

    def has(self, change: str) -> bool:
        *backports, first = map(_numbers, CHANGES[change][0].split(","))
        in_series = (backport for backport in backports if backport[:2] == self._version[:2])
        return self._version >= next(in_series, first)


def _numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.strip().split("."))
