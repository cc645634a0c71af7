"""Runs a migration, then a server. Bug: a failed REVIVE is never repeated.

Follows Marathon #1935 closely, but that report describes a risk, not an incident.
"""

from protocol import NETWORK_ERRORS, Scheduler


class Deployment(Scheduler):
    def wanted(self):
        return self.next_in_sequence(("migrate", "true"), ("server", "sleep 600"))

    def subscribed(self):
        self.suppressed = False
        super().subscribed()

    def advance(self):
        idle = not self.wanted()
        if idle != self.suppressed:
            self.suppressed = idle
            try:
                self.mesos.call("SUPPRESS" if idle else "REVIVE")
            except NETWORK_ERRORS as error:
                print("Call failed:", error)


Deployment().run()
