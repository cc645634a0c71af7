"""Frameworks on the JSON API. Each depends on one difference between releases, which its argument names."""

import json
import os
import queue
import sys
import threading
import time
import urllib.request

MASTER = "http://" + os.environ["MESOS_MATRIX_MASTER"]


def request(path, body=None, headers=()):
    data = None if body is None else json.dumps(body).encode()
    own = {"Content-Type": "application/json", "Accept": "application/json", **dict(headers)}
    return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(urllib.request.Request(MASTER + path, data, own))


class Framework:
    def __init__(self, **subscribe):
        info = {"name": f"planted-{os.getpid()}", "user": "root", "roles": ["*"], "capabilities": [{"type": "MULTI_ROLE"}]}
        self.stream = request("/api/v1/scheduler", {"type": "SUBSCRIBE", "subscribe": {"framework_info": info, **subscribe}})
        self.events = queue.Queue()
        threading.Thread(target=self.read, daemon=True).start()
        self.subscribed = self.next("SUBSCRIBED")

    def read(self):
        while size := self.stream.readline():
            self.events.put(json.loads(self.stream.read(int(size))))

    def next(self, kind, seconds=60):
        end = time.monotonic() + seconds
        while True:
            event = self.events.get(timeout=max(0, end - time.monotonic()))
            if event["type"] == kind:
                return event[kind.lower()]

    def call(self, kind, **content):
        body = {"type": kind, "framework_id": self.subscribed["framework_id"], **content}
        request("/api/v1/scheduler", body, {"Mesos-Stream-Id": self.stream.headers["Mesos-Stream-Id"]})

    def run_task(self):
        """Runs a task as any release allows, which puts harmless differences ahead of the planted one."""
        offer = self.next("OFFERS")["offers"][0]
        ids = {"task_id": {"value": f"job-{time.time_ns()}"}, "agent_id": offer["agent_id"]}
        task = {"name": "job", **ids, "resources": offer["resources"], "command": {"value": "true"}}
        operation = {"type": "LAUNCH", "launch": {"task_infos": [task]}}
        self.call("ACCEPT", accept={"offer_ids": [offer["id"]], "operations": [operation]})
        state = ""
        while state != "TASK_FINISHED":
            status = self.next("UPDATE")["status"]
            self.call("ACKNOWLEDGE", acknowledge={**ids, "uuid": status["uuid"]})
            state = status["state"]


def endpoint(framework):
    framework.run_task()
    return json.load(request("/master/state.json"))["activated_slaves"] == 1


def empty_list(framework):
    framework.run_task()
    return json.load(request("/api/v1", {"type": "GET_FRAMEWORKS"}))["get_frameworks"].get("completed_frameworks") == []


def metric(framework):
    framework.run_task()
    return json.load(request("/metrics/snapshot"))["master/operator_event_stream_subscribers"] == 0


def offer_constraints(framework):
    try:
        return not framework.next("OFFERS", 15)
    except queue.Empty:
        return True


def strict_parser(framework):
    if set(framework.subscribed["master_info"]) - {"id", "ip", "port", "pid", "hostname", "version", "address"}:
        return False
    framework.run_task()
    return True


def main(name):
    only_gpus = {"attribute_constraints": [{"selector": {"attribute_name": "gpu"}, "predicate": {"exists": {}}}]}
    constraints = {"offer_constraints": {"role_constraints": {"*": {"groups": [only_gpus]}}}}
    framework = Framework(**(constraints if name == "offer_constraints" else {}))
    try:
        return globals()[name](framework)
    finally:
        framework.call("TEARDOWN")


if __name__ == "__main__":
    # The message gives no hint, so that the summary has to find the difference in the record.
    sys.exit(0 if main(sys.argv[1].replace("-", "_")) else "the check failed")
