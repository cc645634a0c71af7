"""Runs generated tasks through each executor and the fetcher, with their events in a random order."""

from __future__ import annotations

import io
import json
import os
import random
import socket
import sys
import tarfile
import tempfile
import unittest
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import chdir, contextmanager, nullcontext, suppress
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

from valid_tasks import Json, Tasks

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks import command_executor, docker_executor, fetcher, group_executor
from mesos_tasks.agent import Response
from mesos_tasks.loop import Action, Timer
from mesos_tasks.subscription import Subscription
from mesos_tasks.wire import decode, encode

SEED = os.environ.get("SEED", "1")
ROUNDS = 150
INSPECTED = {
    "State": {"StartedAt": "2020-01-01T00:00:00Z", "Pid": 0},
    "HostConfig": {"NetworkMode": "bridge"},
    "NetworkSettings": {"Networks": {"bridge": {"IPAddress": "192.0.2.2"}}},
}


class Aborted(BaseException):
    """The program aborts on purpose, where Mesos' own does."""


class ShuffledLoop:
    """Runs timers and background jobs on this thread, in a random order and without waiting."""

    def __init__(self, order: random.Random) -> None:
        self._order = order
        self._pending: list[Timer] = []
        self._jobs: dict[Timer, Callable[[], Any]] = {}

    def later(self, _seconds: float, action: Action) -> Timer:
        self._pending.append(Timer(action))
        return self._pending[-1]

    def background(self, work: Callable[[], Any], done: Callable[[Any], None]) -> None:
        self._jobs[self.later(0, lambda: done(work()))] = work

    def stop(self, *_: int) -> None:
        for timer in self._pending:
            timer.cancel()

    def stop_clock(self) -> None:
        pass

    def run(self) -> None:
        for _ in range(20):
            if due := [timer for timer in self._pending if not timer.cancelled]:
                timer = self._order.choice(due)
                self._pending.remove(timer)
                timer.action()

    def reap(self) -> None:
        """Runs the remaining jobs, some of which wait for a child process."""
        for timer in self._pending:
            self._jobs.get(timer, lambda: None)()


class ValidTasksTest(unittest.TestCase):
    def setUp(self) -> None:
        self.prefix = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.programs = self.prefix / "libexec/mesos"
        for folder in (self.programs, self.prefix / "lib/mesos"):
            folder.mkdir(parents=True)
        for name, script in (
            ("mesos-containerizer", ""),
            ("curl", "printf 200"),
            ("docker", f"[ $3 != inspect ] || echo '{json.dumps([INSPECTED])}'"),
        ):
            (self.programs / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.programs / name).chmod(0o755)
        # A port that is bound but does not listen refuses every check.
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        self.random = random.Random(SEED)
        self.tasks = Tasks(self.random, closed.getsockname()[1])
        ids = dict.fromkeys(("MESOS_FRAMEWORK_ID", "MESOS_EXECUTOR_ID", "MESOS_SLAVE_ID"), "id")
        places = {"MESOS_SLAVE_PID": "slave(1)@127.0.0.1:1", "LIBPROCESS_IP": "127.0.0.1", "MESOS_SANDBOX": "."}
        self.enterContext(patch.dict(os.environ, ids | places))
        self.enterContext(patch("mesos_tasks.probes.inherited_environment", lambda: {"PATH": str(self.programs)}))
        self.enterContext(patch("os.abort", side_effect=Aborted))
        self.enterContext(patch("sys.stderr", self.enterContext((self.prefix / "stderr").open("w"))))
        self.ends: Counter[str] = Counter()

    @contextmanager
    def round(self, given: Any) -> Iterator[None]:
        """Provides a new sandbox and any release, and names the input if the round fails."""
        version = self.tasks.one("1.4.3", "1.6.1", "1.11.0")
        (self.prefix / "lib/mesos/VERSION").write_text(version)
        with chdir(tempfile.mkdtemp(dir=self.prefix)), suppress(Aborted):
            try:
                yield
            except Exception as error:
                error.add_note(f"SEED={SEED}, Mesos {version}: {json.dumps(given)}")
                raise

    def execute(self, program: Any, launch: Json, *flags: str) -> None:
        """Runs an executor's main(), sends it the event `launch`, and perhaps kills the task "a"."""
        loop, ends = ShuffledLoop(self.random), self.ends

        class Recorded(Subscription):
            def start(self) -> None:
                pass

            def _deliver(self, status: Json) -> bool:
                json.dumps(status, allow_nan=False)
                encode("TaskStatus", status)
                ends[status["state"]] += 1
                return True

        def supervise(_: object, subscription: Subscription) -> None:
            capabilities = self.tasks.several(lambda: self.tasks.some(type="TASK_KILLING_STATE"))
            subscribed = {"framework_info": self.tasks.some(capabilities=capabilities), "container_id": {"value": "c"}}
            subscription._received({"type": "SUBSCRIBED", "subscribed": subscribed})
            subscription._received(launch)
            kill = {"task_id": {"value": "a"}, **self.tasks.some(kill_policy=self.tasks.kill_policy())}
            if self.tasks.flag():
                loop.later(0, lambda: subscription._received({"type": "KILL", "kill": kill}))
            try:
                loop.run()
            finally:
                loop.reap()

        used = [name for name in ("ApiSubscription", "DriverSubscription") if hasattr(program, name)]
        protocols: Json = dict.fromkeys(used, Recorded)
        supervisor = "mesos_tasks.group_executor" if program is group_executor else "mesos_tasks.single_task"
        with (
            self.round(launch),
            patch.multiple(program, Loop=lambda: loop, **protocols),
            patch(f"{supervisor}.supervise", supervise),
            patch("sys.argv", ["executor", f"--launcher_dir={self.programs}", *flags]),
        ):
            program.main()

    def assert_many_ran(self) -> None:
        self.assertGreater(min(self.ends["TASK_RUNNING"], self.ends["TASK_FINISHED"]), ROUNDS / 10, self.ends)

    def test_the_command_executor_accepts_them_as_json_and_as_protobuf(self) -> None:
        for _ in range(ROUNDS):
            task = self.tasks.task("a", "command")
            launch = {"task": self.tasks.one(task, through_protobuf(task))}
            self.execute(command_executor, {"type": "LAUNCH", "launch": launch})
        self.assert_many_ran()

    def test_the_docker_executor_accepts_them(self) -> None:
        flags = [f"--{name}=a" for name in ("docker_socket", "container", "sandbox_directory", "mapped_directory")]
        for _ in range(4 * ROUNDS):
            launch = {"task": through_protobuf(self.tasks.task("a", "docker"))}
            self.execute(
                docker_executor, {"type": "LAUNCH", "launch": launch}, f"--docker={self.programs}/docker", *flags
            )
        self.assert_many_ran()

    def test_the_default_executor_accepts_them(self) -> None:
        def call(_api: str, body: Json, _timeout: float) -> Response:
            json.dumps(body, allow_nan=False)
            return Response(200, json.dumps({"wait_nested_container": self.tasks.some(exit_status=0)}))

        agent = Mock(call=call, stream=lambda *_: nullcontext(Mock(status=200, readline=io.BytesIO().readline)))
        self.enterContext(patch("mesos_tasks.agent.Agent.from_environment", return_value=agent))
        for _ in range(ROUNDS):
            group = {"tasks": [self.tasks.task(name, "group") for name in self.tasks.one("a", "ab")]}
            self.execute(group_executor, {"type": "LAUNCH_GROUP", "launch_group": {"task_group": group}})
        self.assert_many_ran()

    def test_the_fetcher_accepts_their_uris(self) -> None:
        archive = self.prefix / "a.tar"
        with tarfile.open(archive, "w") as packed:
            packed.add(self.programs / "curl", "tool")

        def item() -> Json:
            uri = self.tasks.uri(str(archive), f"file://{archive}", str(archive), "a.tar", "file://")
            cached = {"action": "DOWNLOAD_AND_CACHE", "cache_filename": "c1-a.tar"}
            return {"uri": uri, **self.tasks.one({"action": "BYPASS_CACHE"}, cached)}

        for _ in range(ROUNDS):
            info = {"sandbox_directory": "."} | self.tasks.some(
                items=self.tasks.several(item),
                cache_directory="cache",
                frameworks_home=self.tasks.one("", str(self.prefix)),
                stall_timeout=self.tasks.duration(),
                user=self.tasks.one(self.prefix.owner(), self.prefix.owner(), "no such user"),
            )
            with (
                self.round(info),
                patch.dict(os.environ, MESOS_FETCHER_INFO=json.dumps(info)),
                patch("sys.argv", [str(self.programs / "mesos-fetcher")]),
                # The machine that runs these tests need not have libarchive.
                patch("mesos_tasks.releases.Release.has", return_value=False),
                suppress(SystemExit),
            ):
                fetcher.main()
                self.ends["fetched"] += bool(info.get("items"))
        self.assertGreater(self.ends["fetched"], 5)


def through_protobuf(task: Json) -> Json:
    """Protobuf has no way to send an empty list, and no text for an infinite number."""
    numeric = json.loads(json.dumps(task).replace('"Infinity"', "Infinity"))
    # Our programs never send a map, so encode() cannot write one.
    limits = {"limits": numeric.pop("limits")} if "limits" in numeric else {}
    return decode("TaskInfo", encode("TaskInfo", numeric)) | limits


if __name__ == "__main__":
    unittest.main()
