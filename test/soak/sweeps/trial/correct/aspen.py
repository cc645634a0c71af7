"""A crash-only pipeline of two stages: any error ends the process.

Each attempt is saved before its launch, and each result before its acknowledgement. An attempt that the master does not
know therefore never ran.
"""

from protocol import TERMINAL, Store, Subscription, fits, task_info

store = Store(stages=["extract", "load"], attempts=0, current=None)
mesos = Subscription(store)
if store["current"]:
    mesos.reconcile([store["current"]])

for kind, value in mesos:
    if kind == "offer":
        if store["stages"] and not store["current"] and fits(value):
            stage = store["stages"][0]
            store["attempts"] += 1
            store["current"] = f"{stage}-{store['attempts']}"
            store.save()
            mesos.launch(value, task_info(value, store["current"], stage, "true"))
        else:
            mesos.decline(value)
    elif kind == "update":
        if value["task_id"]["value"] == store["current"] and value["state"] in TERMINAL:
            store["current"] = None
            if value["state"] == "TASK_FINISHED":
                store["stages"].pop(0)
            store.save()
        mesos.acknowledge(value)
