"""Runs two idempotent jobs at least once, with a reader thread and a planner that holds offers for a second.

The reader acknowledges updates before the planner saves them, so a crash can repeat a job but cannot drop one. Any
error in either thread ends the process.
"""

import os
import queue
import threading
import time
import traceback

from protocol import TERMINAL, Store, Subscription, fits, new_id, task_info

store = Store(waiting=["thumbnails", "index"], launched={})
waiting, launched = store["waiting"], store["launched"]
mesos = Subscription(store)
inbox = queue.Queue()


def read():
    try:
        for kind, value in mesos:
            if kind == "update":
                mesos.acknowledge(value)
            inbox.put((kind, value))
    finally:
        traceback.print_exc()
        os._exit(1)


def use(offer):
    if not waiting or not fits(offer, len(waiting)):
        mesos.decline(offer)
        return
    batch = {new_id(name): name for name in waiting}
    waiting.clear()
    launched.update(batch)
    store.save()
    mesos.launch(offer, *(task_info(offer, task_id, name, "sleep 1") for task_id, name in batch.items()))


if launched:
    mesos.reconcile(launched)
threading.Thread(target=read, daemon=True).start()
held = []
while True:
    try:
        kind, value = inbox.get(timeout=0.25)
    except queue.Empty:
        kind = None
    if kind == "offer":
        held.append((time.monotonic() + 1, value))
    elif kind == "rescind":
        held = [(due, offer) for due, offer in held if offer["id"] != value]
    elif kind == "update" and value["state"] in TERMINAL:
        job = launched.pop(value["task_id"]["value"], None)
        if job and value["state"] != "TASK_FINISHED":
            waiting.append(job)
        store.save()
    while held and held[0][0] <= time.monotonic():
        use(held.pop(0)[1])
