"""Runs one worker. Bug: reuses its framework ID after the failover timeout has expired.

The symptom and the stale ID follow dcos-flink-service #44. The zero timeout, the default in Mesos, is an assumed
trigger.
"""

from protocol import Scheduler


class Cluster(Scheduler):
    info = {"failover_timeout": 0}

    def wanted(self):
        return [] if self.active() else [("worker", "sleep 600")]


Cluster().run()
