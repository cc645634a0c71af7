"""Runs two queued jobs in turn. Bug: each subscription reloads the waiting jobs without clearing the queue.

Follows the mechanism of Chronos #371, with a reconnection in place of a re-election.
"""

from protocol import TERMINAL, Scheduler


class Jobs(Scheduler):
    def __init__(self):
        super().__init__()
        self.queue = []

    def subscribed(self):
        self.queue += [name for name in ("backup", "mail") if not self.active(name) and not self.in_state(name, "TASK_FINISHED")]
        super().subscribed()

    def wanted(self):
        return [(self.queue[0], "true")] if self.queue and not self.active() else []

    def launch(self, offer, wanted):
        self.queue.pop(0)
        super().launch(offer, wanted)

    def record(self, task_id, state):
        if task_id in self.active() and state in TERMINAL - {"TASK_FINISHED"}:
            self.queue.insert(0, self.tasks[task_id]["name"])
        super().record(task_id, state)


Jobs().run()
