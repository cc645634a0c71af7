"""Runs an executor, and fails its tasks if the executor itself has a bug."""

from __future__ import annotations

import signal

from .crashes import report_crash
from .loop import Loop
from .processes import signal_children
from .reports import Reporter
from .subscription import Subscription

# How long to wait for acknowledgements after a crash. The wait is limited because the connection may be broken.
EXIT_SECONDS = 5.0


def supervise(loop: Loop, subscription: Subscription) -> int:
    """Runs the executor and returns its exit status. The agent cleans up nested and Docker containers afterwards."""

    def fail_tasks(error: Exception) -> None:
        message = report_crash(error)
        signal_children(signal.SIGKILL)
        for task in list(subscription.unfinished_tasks.values()):
            Reporter(subscription, task).state("TASK_FAILED", message=message)
        subscription.stop_events()
        loop.later(EXIT_SECONDS, lambda: loop.stop(1))

    signal.signal(signal.SIGINT, signal.SIG_DFL)
    loop.post(subscription.start)
    return loop.run(fail_tasks)
