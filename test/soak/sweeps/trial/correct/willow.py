"""Upgrades a service without downtime, and suppresses offers whenever it has nothing to launch.

Every action is derived from the saved tasks. Kills and suppression are tracked per subscription, so both are repeated
after a fault.
"""

from protocol import Scheduler


class Upgrade(Scheduler):
    def wanted(self):
        target = self.store["target"]
        return [] if self.active(target) else [(target, "sleep 600")]

    def subscribed(self):
        self.suppressed = False
        self.kills_sent = set()
        super().subscribed()

    def record(self, task_id, state):
        super().record(task_id, state)
        if self.in_state("api-v1", "TASK_RUNNING"):
            self.store["target"] = "api-v2"

    def advance(self):
        if self.in_state("api-v2", "TASK_RUNNING"):
            for task_id in set(self.active("api-v1")) - self.kills_sent:
                self.mesos.kill(task_id)
                self.kills_sent.add(task_id)
        idle = not self.wanted()
        if idle != self.suppressed:
            self.mesos.call("SUPPRESS" if idle else "REVIVE")
            self.suppressed = idle


Upgrade(target="api-v1").run()
