"""Runs a chain of jobs on a Mesos cluster, and exits with 0 if the result is correct."""
import sys

from toil.common import Toil
from toil.job import Job


def count(job, left):
    """Each job starts the next job and returns that job's result."""
    return "done" if left == 0 else job.addChildJobFn(count, left - 1).rv()


if __name__ == "__main__":
    options = Job.Runner.getDefaultArgumentParser().parse_args()
    with Toil(options) as toil:
        answer = toil.start(Job.wrapJobFn(count, 2))
    if answer != "done":
        sys.exit("the workflow answered %s, not done" % answer)
    print("the workflow has ended")
