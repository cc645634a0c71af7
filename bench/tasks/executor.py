"""An executor whose tasks do nothing, so that a small agent can run thousands of them. Each gets the usual three updates."""

import base64
import http.client
import json
import os
import ssl
import uuid

IDS = {name: {"value": os.environ[f"MESOS_{name.upper()}"]} for name in ("framework_id", "executor_id")}
HEADERS = {"Content-Type": "application/json", "Accept": "application/json"}


def call(connection: http.client.HTTPConnection, kind: str, content: object) -> http.client.HTTPResponse:
    body = json.dumps({**IDS, "type": kind, kind.lower(): content})
    connection.request("POST", "/api/v1/executor", body, HEADERS)
    return connection.getresponse()


def connect() -> http.client.HTTPConnection:
    agent, authority = os.environ["MESOS_AGENT_ENDPOINT"], os.environ.get("LIBPROCESS_SSL_CA_FILE")
    if authority is None:
        return http.client.HTTPConnection(agent)
    return http.client.HTTPSConnection(agent, context=ssl.create_default_context(cafile=authority))


stream, calls = connect(), connect()
events = call(stream, "SUBSCRIBE", {})
while length := events.readline():
    event = json.loads(events.read(int(length)))
    if event["type"] == "SHUTDOWN":
        break
    if event["type"] != "LAUNCH":
        continue
    task = event["launch"]["task"]
    for state in ("TASK_STARTING", "TASK_RUNNING", base64.b64decode(task["data"]).decode()):
        status = {"task_id": task["task_id"], "state": state, "source": "SOURCE_EXECUTOR"}
        status["uuid"] = base64.b64encode(uuid.uuid4().bytes).decode()
        call(calls, "UPDATE", {"status": status}).read()
