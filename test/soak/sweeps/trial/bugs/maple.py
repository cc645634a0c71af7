"""Supervises a driver whose first attempt fails. Bug: an outdated failure schedules another retry.

Follows the mechanism of SPARK-27347. There, the outdated update came from a returning agent; here it is a redelivery.
"""

from protocol import TERMINAL, Scheduler


class Dispatcher(Scheduler):
    def wanted(self):
        command = "sleep 600" if self.in_state("driver", "TASK_FAILED") else "false"
        return [("driver", command)] if self.store["queued"] else []

    def launch(self, offer, wanted):
        self.store["queued"] -= 1
        super().launch(offer, wanted)

    def record(self, task_id, state):
        super().record(task_id, state)
        if state in TERMINAL - {"TASK_FINISHED"}:
            self.store["queued"] += 1


Dispatcher(queued=1).run()
