"""Runs one job. Bug: a repeated terminal update raises KeyError, because the task has been deleted.

Lacks the check that task_processing #43 added. The crash loop is inferred, not reported.
"""

from protocol import TERMINAL, Scheduler


class Runner(Scheduler):
    def wanted(self):
        return [] if self.store["done"] or self.tasks else [("report", "sleep 1")]

    def record(self, task_id, state):
        self.tasks[task_id]["state"] = state
        if state in TERMINAL:
            del self.tasks[task_id]
            self.store["done"] = state == "TASK_FINISHED"


Runner(done=False).run()
