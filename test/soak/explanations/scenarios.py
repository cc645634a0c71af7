"""Tests of frameworks on the JSON API. The argument names one, and scenarios.js says why it fails."""

import json
import os
import queue
import sqlite3
import subprocess
import sys
import time
import traceback
import urllib.error
import urllib.parse
import urllib.request
from datetime import datetime, timezone
from pathlib import Path
from xml.etree import ElementTree

from planted import Framework, request

OUT = Path(os.environ["MESOS_MATRIX_OUT"])
PENDING = {"TASK_STAGING", "TASK_STARTING"}


class Scheduler(Framework):
    """Keeps the events that it is not waiting for, so that no offer is lost while a task runs."""

    def __init__(self, name, role="*", **info):
        self.backlog = []
        super().__init__(framework_info={"name": name, "user": "root", "role": role, **info})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.call("TEARDOWN")

    def next(self, kind, seconds=90):
        end = time.monotonic() + seconds
        while not (found := [event for event in self.backlog if event["type"] == kind]):
            try:
                self.backlog.append(self.events.get(timeout=max(0, end - time.monotonic())))
            except queue.Empty:
                raise TimeoutError(f"no {kind} within {seconds} s") from None
        self.backlog.remove(found[0])
        return found[0][kind.lower()]

    def offer(self):
        while True:
            offer = self.next("OFFERS")["offers"][0]
            while not self.events.empty():
                self.backlog.append(self.events.get())
            if {"type": "RESCIND", "rescind": {"offer_id": offer["id"]}} not in self.backlog:
                return offer

    def launch(self, offer, name, command):
        resources = [{"name": key, "type": "SCALAR", "scalar": {"value": value}} for key, value in (("cpus", 0.1), ("mem", 32))]
        task = {"name": name, "task_id": {"value": f"{name}.{time.time_ns()}"}, "agent_id": offer["agent_id"]}
        launch = {"task_infos": [{**task, "resources": resources, "command": {"value": command}}]}
        operations = [{"type": "LAUNCH", "launch": launch}]
        self.call("ACCEPT", accept={"offer_ids": [offer["id"]], "operations": operations, "filters": {"refuse_seconds": 0}})
        return task["task_id"]

    def status(self, skipping=PENDING):
        while True:
            status = self.next("UPDATE")["status"]
            if "uuid" in status:
                self.call("ACKNOWLEDGE", acknowledge={key: status[key] for key in ("agent_id", "task_id", "uuid")})
            if status["state"] not in skipping:
                return status

    def outcome(self):
        return self.status(PENDING | {"TASK_RUNNING"})["state"]


def ask_agent(offer, path):
    address = offer["url"]["address"]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    return json.load(opener.open(f"http://{address['ip']}:{address['port']}{path}"))


def tenant_budget():
    budget = 0.5
    config = {"role": "analytics", "limits": {"cpus": {"value": budget}}}
    try:
        request("/api/v1", {"type": "UPDATE_QUOTA", "update_quota": {"force": True, "quota_configs": [config]}})
    except urllib.error.HTTPError:
        pass  # The tenant may be left over from an earlier run.
    with Scheduler("notebooks", role="analytics") as scheduler:
        scheduler.launch(scheduler.offer(), "warm-cache", "true")
        assert scheduler.outcome() == "TASK_FINISHED"
        cpus = sum(item["scalar"]["value"] for item in scheduler.offer()["resources"] if item["name"] == "cpus")
        kernels = int(cpus / 0.25)
        assert kernels <= budget / 0.25, f"the tenant could start {kernels} kernels, but pays for 2"


def log_viewer():
    with Scheduler("log-viewer") as scheduler:
        offer = scheduler.offer()
        task = scheduler.launch(offer, "greeter", "echo ready to serve")
        assert scheduler.outcome() == "TASK_FINISHED"
        path = f"/frameworks/{scheduler.subscribed['framework_id']['value']}/executors/{task['value']}/runs/latest/stdout"
        log = ""
        for _ in range(4):
            try:
                log = ask_agent(offer, "/files/read?" + urllib.parse.urlencode({"path": path, "offset": 0}))["data"]
                break
            except urllib.error.HTTPError:
                time.sleep(0.5)  # The file may not be there yet.
        assert "ready to serve" in log, f"'ready to serve' not found in {log!r}"


def test_runs_a_job(scheduler):
    scheduler.launch(scheduler.offer(), "report", "true")
    assert scheduler.outcome() == "TASK_FINISHED"


def test_shows_port_ranges(scheduler):
    scheduler.offer()
    role = next(role for role in json.load(request("/roles"))["roles"] if role["name"] == "console")
    assert role["resources"]["ports"].strip("[]").split("-") == ["31000", "32000"]


def test_lists_agents(_scheduler):
    assert [agent["active"] for agent in json.load(request("/slaves"))["slaves"]] == [True]


def test_forgets_stale_tasks(scheduler):
    known = {"report.restored": scheduler.offer()["agent_id"]}
    scheduler.call("RECONCILE", reconcile={"tasks": [{"task_id": {"value": key}, "agent_id": known[key]} for key in known]})
    status = scheduler.status()
    if status["state"] in ("TASK_LOST", "TASK_UNKNOWN"):
        del known[status["task_id"]["value"]]
    assert len(known) == 0, f"{len(known)} != 0"


def test_shows_the_leader(scheduler):
    assert json.load(request("/state"))["id"] == scheduler.subscribed["master_info"]["id"]


def console():
    suite = ElementTree.Element("testsuite", name="console", timestamp=datetime.now(timezone.utc).isoformat())
    for test in (test_runs_a_job, test_shows_port_ranges, test_lists_agents, test_forgets_stale_tasks, test_shows_the_leader):
        case = ElementTree.SubElement(suite, "testcase", classname="console", name=test.__name__)
        began = time.monotonic()
        try:
            with Scheduler("console", role="console", capabilities=[{"type": "PARTITION_AWARE"}]) as scheduler:
                test(scheduler)
        except Exception as error:
            failure = ElementTree.SubElement(case, "failure", message=f"{type(error).__name__}: {error}")
            failure.text = traceback.format_exc()
        case.set("time", f"{time.monotonic() - began:.3f}")
    ElementTree.ElementTree(suite).write(OUT / "junit.xml")
    failed = len(suite.findall("*/failure"))
    print(f"{failed} failed, {len(suite) - failed} passed")
    sys.exit(1 if failed else 0)


def restore():
    checkpoint = OUT / "checkpoint.json"
    saved = json.dumps({"queue": [{"name": "reindex", "command": "true"}]})
    checkpoint.write_text(saved[:24] if "AFFLICTED" in os.environ else saved)
    with Scheduler("indexer") as scheduler:
        offer = scheduler.offer()
        try:
            agent = ask_agent(offer, "/state.json")
        except urllib.error.HTTPError:
            agent = ask_agent(offer, "/state")
        print("placing jobs on", agent["hostname"], flush=True)
        (job,) = json.loads(checkpoint.read_text())["queue"]
        scheduler.launch(offer, job["name"], job["command"])
        assert scheduler.outcome() == "TASK_FINISHED"


def agent_crash():
    with Scheduler("keeper") as scheduler:
        scheduler.launch(scheduler.offer(), "cache", "sleep 600")
        assert scheduler.status()["state"] == "TASK_RUNNING"
        spare = scheduler.offer()
        cluster = os.environ["MESOS_MATRIX_CLUSTER"]
        subprocess.run(["../../../bin/mesos-matrix", "kill", cluster, "agent-1"], check=True)
        subprocess.run(["../../../bin/mesos-matrix", "wait", cluster], check=True)
        # The master may still give up on an agent that has just returned, for the pings that it missed before.
        time.sleep(3)
        print("the cache went down:", scheduler.outcome(), flush=True)
        scheduler.launch(spare if "UNLUCKY" in os.environ else scheduler.offer(), "cache", "sleep 600")
        state = scheduler.status()["state"]
        assert state == "TASK_RUNNING", f"the cache did not come back: {state}"


def history():
    database, backup = (sqlite3.connect(OUT / "history.db", timeout=1, isolation_level=None) for _ in range(2))
    database.execute("create table runs (job, state)")
    with Scheduler("cron") as scheduler:
        scheduler.launch(scheduler.offer(), "rotate", "true")
        if "UNLUCKY" in os.environ:
            backup.execute("begin exclusive")
        database.execute("insert into runs values ('rotate', ?)", (scheduler.outcome(),))
    assert database.execute("select state from runs").fetchall() == [("TASK_FINISHED",)]


globals()[sys.argv[1].replace("-", "_")]()
