"""Replaces two old instances with a new one, promising that one always runs. Bug: a restart repeats the initial kill.

As in Marathon #2688, the upgrade assumes that it starts only once and drops below its minimum capacity. The miscount
differs: Marathon counted unhealthy new tasks, whereas this model uses the configured size.
"""

from protocol import Scheduler

INSTANCES, MINIMUM = 2, 1


class Upgrade(Scheduler):
    started = False

    def wanted(self):
        old = len(self.active("web-v1"))
        if not self.store["upgrading"]:
            return [("web-v1", "sleep 600")] * (INSTANCES - old)
        return [("web-v2", "sleep 600")] if old < INSTANCES and not self.active("web-v2") else []

    def subscribed(self):
        self.kills_sent = set()
        super().subscribed()

    def advance(self):
        retiring = self.store["retiring"]
        old = [task_id for task_id in self.in_state("web-v1", "TASK_RUNNING") if task_id not in retiring]
        if len(old) == INSTANCES:
            self.store["upgrading"] = True
        if self.in_state("web-v2", "TASK_RUNNING"):
            retiring += old
        elif self.store["upgrading"] and not self.started:
            self.started = True
            retiring += old[: INSTANCES - MINIMUM]
        self.store.save()
        for task_id in self.active():
            if task_id in retiring and task_id not in self.kills_sent:
                self.mesos.kill(task_id)
                self.kills_sent.add(task_id)


Upgrade(upgrading=False, retiring=[]).run()
