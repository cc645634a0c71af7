"""Keeps commands running on Mesos. Its framework id and its tasks are in PostgreSQL, so it can be killed at any time.

POST /tasks adds the command in the request's body, and GET /tasks lists the tasks.
"""
import http.client
import http.server
import itertools
import json
import os
import sys
import threading
import time

import psycopg2
import psycopg2.extras

from mesos import Subscription

LIVE = ("TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING")
NEEDS = {"cpus": 0.1, "mem": 32}
# Mistakes that can be switched on to see a sweep catch them. examples/README.md lists them.
MISTAKES = os.environ.get("MISTAKE", "").split()

# libpq reads the address from PGHOST and PGPORT.
database = psycopg2.connect("", cursor_factory=psycopg2.extras.RealDictCursor)
database.autocommit = True
subscribed = threading.Event()


def sql(statement, *values):
    with database.cursor() as cursor:
        cursor.execute(statement, values)
        return cursor.fetchall() if cursor.description else []


def on_subscribed(mesos, event):
    sql("INSERT INTO framework VALUES (%s) ON CONFLICT DO NOTHING", event["framework_id"]["value"])
    print(f"subscribed as {event['framework_id']['value']}")
    subscribed.set()
    reconcile(mesos)


def reconcile(mesos, _heartbeat=None):
    """Asks about every launched task. One whose launch never arrived comes back as TASK_LOST."""
    tasks = sql("SELECT task_id, agent_id FROM tasks WHERE state IN %s", LIVE)
    if tasks and "no-reconciliation" not in MISTAKES:
        asked = [{name: {"value": value} for name, value in task.items()} for task in tasks]
        mesos.call("RECONCILE", {"tasks": asked})


def on_offers(mesos, event):
    for offer in event.get("offers", []):
        offered = {one["name"]: one["scalar"]["value"] for one in offer["resources"] if "scalar" in one}
        room = min(int(offered.get(name, 0) / amount) for name, amount in NEEDS.items())
        tasks = sql(
            """SELECT id, command, 'task-' || nextval('launches') AS task_id, %s AS agent_id
               FROM tasks WHERE state = 'WAITING' ORDER BY id LIMIT %s""",
            offer["agent_id"]["value"],
            room,
        )
        reply = {"offer_ids": [offer["id"]], "filters": {"refuse_seconds": 1}}
        if not tasks:
            mesos.call("DECLINE", reply)
            continue
        launch = {"type": "LAUNCH", "launch": {"task_infos": [task_info(task) for task in tasks]}}
        # Save before launching. Otherwise a crash in between would leave a task that the scheduler does not know.
        steps = [lambda: save_launch(tasks), lambda: mesos.call("ACCEPT", {**reply, "operations": [launch]})]
        in_order(steps, "launch-before-save")


def save_launch(tasks):
    for task in tasks:
        values = (task["agent_id"], task["task_id"], task["id"])
        sql("UPDATE tasks SET state = 'TASK_STAGING', agent_id = %s, task_id = %s WHERE id = %s", *values)


def in_order(steps, mistake):
    for step in reversed(steps) if mistake in MISTAKES else steps:
        step()


def task_info(task):
    variables = [{"name": name, "value": os.environ[name]} for name in ("PGHOST", "PGPORT")]
    return {
        "name": f"command-{task['id']}",
        "task_id": {"value": task["task_id"]},
        "agent_id": {"value": task["agent_id"]},
        "command": {"value": task["command"], "environment": {"variables": variables}},
        "resources": [{"name": name, "type": "SCALAR", "scalar": {"value": value}} for name, value in NEEDS.items()],
    }


def on_update(mesos, event):
    status = event["status"]
    task_id, state = status["task_id"]["value"], status["state"]
    print(f"{task_id} is {state}")
    if state == "TASK_LOST":
        sql("INSERT INTO lost VALUES (%s) ON CONFLICT DO NOTHING", task_id)
    elif state in LIVE and sql("SELECT 1 FROM lost WHERE task_id = %s", task_id):
        # Its agent is back, but the command has been given to another task.
        mesos.call("KILL", {"task_id": status["task_id"]})
    saved = "WAITING" if state == "TASK_LOST" else state
    # Save before acknowledging, because Mesos repeats an update only until it is acknowledged.
    steps = [lambda: sql("UPDATE tasks SET state = %s WHERE task_id = %s AND state IN %s", saved, task_id, LIVE)]
    if "uuid" in status:
        steps.append(lambda: mesos.call("ACKNOWLEDGE", {name: status[name] for name in ("agent_id", "task_id", "uuid")}))
    in_order(steps, "acknowledge-before-save")


def on_error(_mesos, event):
    sys.exit(f"Mesos refused the framework: {event['message']}")


HANDLERS = {
    "SUBSCRIBED": on_subscribed,
    "HEARTBEAT": reconcile,
    "OFFERS": on_offers,
    "UPDATE": on_update,
    "ERROR": on_error,
}


class Api(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.reply(200 if subscribed.is_set() else 503, sql("SELECT * FROM tasks ORDER BY id"))

    def do_POST(self):
        command = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.reply(201, sql("INSERT INTO tasks (command) VALUES (%s) RETURNING id", command)[0])

    def reply(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_request(self, *_):
        """Keeps the health checks out of the log."""


def framework_info():
    saved = sql("SELECT id AS value FROM framework")
    return {
        "user": "root",
        "name": os.environ.get("FRAMEWORK_NAME", "keeper"),
        "principal": os.environ.get("MESOS_MATRIX_PRINCIPAL") or None,
        "id": saved[0] if saved else None,
        "checkpoint": True,
        "failover_timeout": 3600,
    }


def main():
    sql(
        """CREATE TABLE IF NOT EXISTS framework (id text PRIMARY KEY);
           CREATE TABLE IF NOT EXISTS lost (task_id text PRIMARY KEY);
           CREATE SEQUENCE IF NOT EXISTS launches;
           CREATE TABLE IF NOT EXISTS tasks (
             id serial, command text, state text DEFAULT 'WAITING', task_id text, agent_id text)"""
    )
    threading.Thread(target=http.server.ThreadingHTTPServer(("", 8080), Api).serve_forever, daemon=True).start()
    for master in itertools.cycle(os.environ["MESOS_MATRIX_MASTERS"].split(",")):
        try:
            mesos = Subscription(master, framework_info())
            for kind, event in mesos.events():
                if kind in HANDLERS:
                    HANDLERS[kind](mesos, event)
        except (OSError, ValueError, http.client.HTTPException) as error:
            print(f"connection: {error}")
        time.sleep(0.25)


if __name__ == "__main__":
    main()
