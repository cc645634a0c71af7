"""A client for the v1 scheduler API, a state file, and an optional base class for schedulers."""

import http.client
import json
import os
import time
import uuid

NETWORK_ERRORS = (OSError, http.client.HTTPException)
TERMINAL = {"TASK_FINISHED", "TASK_FAILED", "TASK_KILLED", "TASK_ERROR", "TASK_LOST"}
FILTERS = {"refuse_seconds": 0.5}
CPUS, MEM = 0.1, 32


class Store(dict):
    def __init__(self, **defaults):
        super().__init__(defaults)
        self.path = os.path.join(os.environ["MESOS_MATRIX_OUT"], "scheduler-state.json")
        if os.path.exists(self.path):
            with open(self.path) as file:
                self.update(json.load(file))

    def save(self):
        with open(self.path + ".tmp", "w") as file:
            json.dump(self, file)
        os.replace(self.path + ".tmp", self.path)


def scalar(name, value):
    return {"name": name, "type": "SCALAR", "scalar": {"value": value}}


def unreserved(offer, name):
    return sum(r["scalar"]["value"] for r in offer["resources"] if r["name"] == name and r.get("role", "*") == "*")


def fits(offer, count=1):
    return unreserved(offer, "cpus") >= CPUS * count and unreserved(offer, "mem") >= MEM * count


def new_id(name):
    return f"{name}.{uuid.uuid4()}"


def task_info(offer, task_id, name, command, extra=()):
    return {
        "name": name,
        "task_id": {"value": task_id},
        "agent_id": offer["agent_id"],
        "command": {"value": command},
        "resources": [scalar("cpus", CPUS), scalar("mem", MEM), *extra],
    }


def post(body, expected, headers):
    connection = http.client.HTTPConnection(os.environ["MESOS_MATRIX_MASTER"], timeout=120)
    headers = {"Content-Type": "application/json", "Accept": "application/json", **headers}
    try:
        connection.request("POST", "/api/v1/scheduler", json.dumps(body).encode(), headers)
        response = connection.getresponse()
        if response.status != expected:
            raise ConnectionError(f"{body['type']}: {response.status} {response.read()}")
        return connection, response
    except NETWORK_ERRORS:
        connection.close()
        raise


class Subscription:
    """Subscribing again invalidates all earlier offers and calls in flight, and ends suppression."""

    def __init__(self, store, **info):
        info = {"user": "root", "name": "trial", "failover_timeout": 604800, "checkpoint": True, **info}
        body = {"type": "SUBSCRIBE", "subscribe": {"framework_info": info}}
        if "framework_id" in store:
            body["framework_id"] = info["id"] = store["framework_id"]
        self.connection, self.stream = post(body, 200, {})
        self.headers = {"Mesos-Stream-Id": self.stream.getheader("Mesos-Stream-Id")}
        self.framework_id = store["framework_id"] = self.read()["subscribed"]["framework_id"]
        store.save()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stream.close()
        self.connection.close()

    def read(self):
        try:
            event = json.loads(self.stream.read(int(self.stream.readline())))
        except ValueError:
            raise ConnectionError("The event stream ended.") from None
        if event["type"] == "ERROR":
            raise ConnectionError(event["error"]["message"])
        return event

    def __iter__(self):
        """Yields ("offer", offer), ("rescind", offer ID) and ("update", status)."""
        while True:
            event = self.read()
            if event["type"] == "OFFERS":
                for offer in event["offers"].get("offers", []):
                    yield "offer", offer
            elif event["type"] == "RESCIND":
                yield "rescind", event["rescind"]["offer_id"]
            elif event["type"] == "UPDATE":
                status = event["update"]["status"]
                print(time.strftime("%T"), "UPDATE", status["task_id"]["value"], status["state"], status.get("reason", ""))
                yield "update", status

    def call(self, kind, **fields):
        print(time.strftime("%T"), kind)
        body = {"type": kind, "framework_id": self.framework_id}
        if fields:
            body[kind.lower()] = fields
        connection, _ = post(body, 202, self.headers)
        connection.close()

    def accept(self, offer, *operations):
        self.call("ACCEPT", offer_ids=[offer["id"]], operations=operations, filters=FILTERS)

    def launch(self, offer, *tasks):
        self.accept(offer, {"type": "LAUNCH", "launch": {"task_infos": tasks}})

    def decline(self, offer):
        self.call("DECLINE", offer_ids=[offer["id"]], filters=FILTERS)

    def acknowledge(self, status):
        if "uuid" in status:
            self.call("ACKNOWLEDGE", **{key: status[key] for key in ("agent_id", "task_id", "uuid")})

    def reconcile(self, task_ids):
        self.call("RECONCILE", tasks=[{"task_id": {"value": task_id}} for task_id in task_ids])

    def kill(self, task_id):
        self.call("KILL", task_id={"value": task_id})


def reconnecting(serve):
    while True:
        try:
            serve()
        except NETWORK_ERRORS as error:
            print("Disconnected:", repr(error))
        time.sleep(0.5)


class Scheduler:
    """Saves before each launch and acknowledgement. Resubscribes and reconciles after any network error."""

    info = {}
    subscription = Subscription

    def __init__(self, **defaults):
        self.store = Store(tasks={}, **defaults)
        self.tasks = self.store["tasks"]

    def active(self, name=None):
        return [key for key, task in self.tasks.items() if name in (None, task["name"]) and task["state"] not in TERMINAL]

    def in_state(self, name, state):
        return [key for key, task in self.tasks.items() if (task["name"], task["state"]) == (name, state)]

    def next_in_sequence(self, *steps):
        for name, command in steps:
            if not self.in_state(name, "TASK_FINISHED"):
                return [] if self.active(name) else [(name, command)]
        return []

    def wanted(self):
        """Returns the (name, command) pairs to launch now."""
        raise NotImplementedError

    def advance(self):
        """Runs after subscribing and after each event."""

    def subscribed(self):
        if self.active():
            self.mesos.reconcile(self.active())

    def offered(self, offer):
        wanted = self.wanted()
        if wanted and fits(offer, len(wanted)):
            self.launch(offer, wanted)
        else:
            self.mesos.decline(offer)

    def launch(self, offer, wanted, extra=()):
        infos = [task_info(offer, new_id(name), name, command, extra) for name, command in wanted]
        for info in infos:
            self.tasks[info["task_id"]["value"]] = {"name": info["name"], "state": "TASK_STAGING"}
        self.store.save()
        self.mesos.launch(offer, *infos)

    def record(self, task_id, state):
        if task_id in self.active():
            self.tasks[task_id]["state"] = state

    def updated(self, status):
        self.record(status["task_id"]["value"], status["state"])
        self.store.save()
        self.mesos.acknowledge(status)

    def serve(self):
        with self.subscription(self.store, **self.info) as self.mesos:
            self.subscribed()
            self.advance()
            for kind, value in self.mesos:
                if kind == "offer":
                    self.offered(value)
                elif kind == "update":
                    self.updated(value)
                self.advance()

    def run(self):
        reconnecting(self.serve)
