"""Sends three reminders, at least a second apart and each at most once.

A reminder whose launch is lost is skipped by design. Idempotent calls are retried on the same subscription; a failed
ACCEPT causes a new subscription, which releases the offer.
"""

import time

from protocol import NETWORK_ERRORS, Scheduler, Subscription


class Retrying(Subscription):
    def call(self, kind, **fields):
        try:
            super().call(kind, **fields)
        except NETWORK_ERRORS:
            if kind == "ACCEPT":
                raise
            time.sleep(0.2)
            super().call(kind, **fields)


class Reminders(Scheduler):
    subscription = Retrying

    def wanted(self):
        due = len(self.tasks) < 3 and time.time() >= self.store["next"]
        return [(f"reminder-{len(self.tasks) + 1}", "true")] if due else []

    def launch(self, offer, wanted):
        self.store["next"] = time.time() + 1
        super().launch(offer, wanted)


Reminders(next=0).run()
