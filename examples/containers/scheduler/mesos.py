"""A connection to the leading master, over the scheduler HTTP API."""
import base64
import http.client
import json
import os
import ssl
import urllib.parse

# Masters send a heartbeat every 15 seconds.
SILENCE_SECONDS = 20
CALL_SECONDS = 5


class Subscription:
    """Subscribes at a master, or at the leader that it redirects to. Raises OSError if that fails."""

    def __init__(self, master, framework):
        self.framework_id = framework.get("id")
        call = {"type": "SUBSCRIBE", "framework_id": self.framework_id, "subscribe": {"framework_info": framework}}
        self.stream = post(master, call, {}, SILENCE_SECONDS)
        if self.stream.status == 307:
            master = urllib.parse.urlsplit(self.stream.headers["Location"]).netloc
            self.stream = post(master, call, {}, SILENCE_SECONDS)
        if self.stream.status != 200:
            raise OSError(f"{master} answered SUBSCRIBE with status {self.stream.status}")
        self.master = master

    def events(self):
        """Decodes RecordIO: each record is its length in bytes, a newline, and JSON."""
        with self.stream:
            while length := self.stream.readline():
                event = json.loads(self.stream.read(int(length)))
                if event["type"] == "SUBSCRIBED":
                    self.framework_id = event["subscribed"]["framework_id"]
                yield event["type"], event.get(event["type"].lower())

    def call(self, kind, contents):
        call = {"type": kind, "framework_id": self.framework_id, kind.lower(): contents}
        headers = {"Mesos-Stream-Id": self.stream.headers["Mesos-Stream-Id"]}
        with post(self.master, call, headers, CALL_SECONDS) as response:
            if response.status != 202:
                raise OSError(f"{self.master} answered {kind} with status {response.status}")


def post(master, call, headers, seconds):
    if os.environ.get("MESOS_MATRIX_SCHEME") == "https":
        context = ssl.create_default_context(cafile=os.environ["MESOS_MATRIX_CA_FILE"])
        connection = http.client.HTTPSConnection(master, timeout=seconds, context=context)
    else:
        connection = http.client.HTTPConnection(master, timeout=seconds)
    headers = {"Content-Type": "application/json", "Accept": "application/json", **headers}
    if principal := os.environ.get("MESOS_MATRIX_PRINCIPAL"):
        login = f"{principal}:{os.environ['MESOS_MATRIX_SECRET']}"
        headers["Authorization"] = "Basic " + base64.b64encode(login.encode()).decode()
    connection.request("POST", "/api/v1/scheduler", json.dumps(call), headers)
    return connection.getresponse()
