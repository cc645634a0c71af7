"""Runs two jobs that must not be repeated. Bug: acknowledges an update before saving it.

pymesos #43 reports this order for schedulers that process updates asynchronously. The repeated job is inferred.
"""

from protocol import Scheduler


class Billing(Scheduler):
    def wanted(self):
        return self.next_in_sequence(("bill", "true"), ("notify", "true"))

    def updated(self, status):
        self.mesos.acknowledge(status)
        self.record(status["task_id"]["value"], status["state"])
        self.store.save()


Billing().run()
