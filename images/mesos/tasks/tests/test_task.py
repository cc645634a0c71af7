"""Tests when a task is killed. The clock is simulated, so the times are exact on any machine."""

from __future__ import annotations

import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).parent.parent))

from mesos_tasks.loop import Action, Timer
from mesos_tasks.messages import Message
from mesos_tasks.releases import Release
from mesos_tasks.reports import StopReason
from mesos_tasks.task import Task


class Clock:
    """Stands in for time.monotonic() and for the timers of the event loop."""

    def __init__(self) -> None:
        self.now = 0.0
        self._timers: dict[Timer, float] = {}

    def later(self, seconds: float, action: Action) -> Timer:
        timer = Timer(action)
        self._timers[timer] = self.now + seconds
        return timer

    def advance_to(self, end: float) -> None:
        while due := [timer for timer, at in self._timers.items() if at <= end]:
            timer = min(due, key=self._timers.__getitem__)
            self.now = self._timers.pop(timer)
            if not timer.cancelled:
                timer.action()
        self.now = end


class StubbornTask(Task):
    """A running task that ignores SIGTERM, has a max_completion_time of 100 s, and records when it gets SIGKILL."""

    def __init__(self, clock: Clock) -> None:
        info = {"task_id": {"value": "task"}, "max_completion_time": {"nanoseconds": 100_000_000_000}}
        super().__init__(mock.Mock(later=clock.later), mock.Mock(), Release("1.11.0"), Message("TaskInfo", info), 3.0)
        self._clock = clock
        self.killed_at: list[float] = []
        self.running(mock.Mock())

    def _terminate(self, grace_seconds: float) -> None:
        pass

    def _kill(self) -> None:
        self.killed_at.append(self._clock.now)


class KillTimeTest(unittest.TestCase):
    def killed_at(self, *requests: tuple[float, float]) -> list[float]:
        """Sends kill requests, each given as (time, grace period), and returns the times at which SIGKILL was sent."""
        clock = Clock()
        with mock.patch("time.monotonic", lambda: clock.now):
            task = StubbornTask(clock)
            for at, grace in requests:
                clock.advance_to(at)
                task.end(StopReason.KILLED, grace)
            clock.advance_to(1000)
        return task.killed_at

    def test_measures_a_shortened_grace_period_from_the_first_request(self) -> None:
        self.assertEqual(self.killed_at((10, 60), (12, 5)), [15])

    def test_does_not_let_a_second_request_extend_the_grace_period(self) -> None:
        self.assertEqual(self.killed_at((10, 5), (12, 60)), [15])

    def test_kills_a_task_immediately_at_its_max_completion_time(self) -> None:
        self.assertEqual(self.killed_at(), [100])

    def test_does_not_let_max_completion_time_cut_a_grace_period_short(self) -> None:
        self.assertEqual(self.killed_at((90, 20)), [110])


if __name__ == "__main__":
    unittest.main()
