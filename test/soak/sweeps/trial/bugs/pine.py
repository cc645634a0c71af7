"""Runs one supervisor. Bug: forgets an offer even if declining it failed.

Has the symptom of Storm on Mesos #132, an offer that is never returned. The lost DECLINE is an assumed cause.
"""

from protocol import NETWORK_ERRORS, Scheduler, Subscription


class Driver(Subscription):
    def decline(self, offer):
        try:
            super().decline(offer)
        except NETWORK_ERRORS as error:
            print("Call failed:", error)


class Topology(Scheduler):
    subscription = Driver

    def wanted(self):
        return [] if self.active() else [("supervisor", "sleep 600")]


Topology().run()
