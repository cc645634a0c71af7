"""Runs one service. Bug: a network error ends the driver thread, and the main thread does not notice.

Has the symptom of Scale #1716, which a leader election triggered. The dead thread is an assumed cause.
"""

import threading

from protocol import Scheduler


class Service(Scheduler):
    def wanted(self):
        return [] if self.active() else [("ingest", "sleep 600")]


threading.Thread(target=Service().serve, daemon=True).start()
threading.Event().wait()
