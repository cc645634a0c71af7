"""Keeps two randomly named replicas running, and saves only its framework ID.

Implicit reconciliation has no end marker, so the scheduler then reconciles a task that does not exist. The master
answers in order, so that answer completes the list.
"""

import random
import string

from protocol import TERMINAL, Store, Subscription, fits, new_id, reconnecting, task_info


def serve():
    with Subscription(Store()) as mesos:
        seen, ended, marker = set(), set(), new_id("marker")
        mesos.reconcile([])
        mesos.reconcile([marker])
        for kind, value in mesos:
            if kind == "update":
                (ended if value["state"] in TERMINAL else seen).add(value["task_id"]["value"])
                mesos.acknowledge(value)
            elif kind == "offer":
                if marker in ended and len(seen - ended) < 2 and fits(value):
                    name = "replica-" + "".join(random.choices(string.ascii_lowercase, k=8))
                    seen.add(name)
                    mesos.launch(value, task_info(value, name, name, "sleep 600"))
                else:
                    mesos.decline(value)


reconnecting(serve)
