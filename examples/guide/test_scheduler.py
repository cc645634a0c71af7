"""A tiny scheduler with the mistake that docs/getting-started.md tracks down."""

import json
import os
from http.client import HTTPConnection

MASTER = os.environ["MESOS_MASTER"]  # host:port
PENDING = ["TASK_STAGING"]  # the states in which a task may still start


def call(body, **headers):
    connection = HTTPConnection(MASTER, timeout=60)
    connection.request("POST", "/api/v1/scheduler", json.dumps(body), {"Content-Type": "application/json", **headers})
    response = connection.getresponse()
    assert response.status < 300, response.read()
    return response


def start_service(name, command):
    """Launches one task, and returns whether it is running."""

    def send(kind, **body):
        call({"framework_id": framework, "type": kind, **body}, **{"Mesos-Stream-Id": stream}).close()

    events = call({"type": "SUBSCRIBE", "subscribe": {"framework_info": {"user": "root", "name": "guide"}}})
    stream = events.headers["Mesos-Stream-Id"]
    state = None
    while state is None or state in PENDING:
        # Each event follows a line with its length.
        event = json.loads(events.read(int(events.readline())))
        if event["type"] == "SUBSCRIBED":
            framework = event["subscribed"]["framework_id"]
        elif event["type"] == "OFFERS" and state is None:
            offer = event["offers"]["offers"][0]
            task = {"name": name, "task_id": {"value": name}, "command": {"value": command}}
            task.update(agent_id=offer["agent_id"], resources=offer["resources"])
            launch = {"type": "LAUNCH", "launch": {"task_infos": [task]}}
            send("ACCEPT", accept={"offer_ids": [offer["id"]], "operations": [launch]})
            state = "TASK_STAGING"
        elif event["type"] == "UPDATE":
            status = event["update"]["status"]
            state = status["state"]
            if "uuid" in status:
                send("ACKNOWLEDGE", acknowledge={key: status[key] for key in ("agent_id", "task_id", "uuid")})
    send("TEARDOWN")
    events.close()
    return state == "TASK_RUNNING"


def test_the_service_starts():
    assert start_service("web", "sleep 600"), "the service did not come up"
