"""Starts two nodes, one per offer. Bug: a task that never started still counts as a node.

Follows Elasticsearch on Mesos #164, with TASK_LOST from a lost launch in place of TASK_ERROR.
"""

from protocol import Scheduler


class Cluster(Scheduler):
    def wanted(self):
        return [("node", "sleep 600")] if len(self.tasks) < 2 else []

    def record(self, task_id, state):
        super().record(task_id, state)
        if state in ("TASK_FINISHED", "TASK_FAILED", "TASK_KILLED"):
            self.tasks.pop(task_id, None)


Cluster().run()
