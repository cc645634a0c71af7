import assert from "node:assert/strict";
import { differences } from "../release/behaviours/replay/comparison";
import { fillIn } from "../release/behaviours/replay/recordings";
import type { Json } from "../helpers/framework";

const agentIp = "10.0.0.2";

function update(task: string, state: string, fields: Json = {}): Json {
  return { task_id: { value: task }, state, ...fields };
}

describe("comparing a replay with its recording", () => {
  const differ = (recorded: Json, replayed: Json): boolean =>
    differences([update("a", "TASK_FAILED", recorded)], [update("a", "TASK_FAILED", replayed)], agentIp)
      .length > 0;

  it("ignores ids, addresses and times", () => {
    const recorded = { uuid: "<uuid>", message: "No '<id1>' on <agent-ip> (1)", pid: "<pid>" };
    const replayed = {
      uuid: "AA==",
      message: "No 'c.d' on 10.0.0.2 (1)",
      pid: 7,
      timestamp: 1,
      agent_id: {},
    };
    assert.equal(differ(recorded, replayed), false);
  });

  it("reports a field that is different, missing or added, at any depth", () => {
    assert.ok(differ({ message: "'<id1>': status 1" }, { message: "'c': status 134" }));
    assert.ok(differ({ uuid: "<uuid>" }, {}));
    assert.ok(differ({}, { healthy: false }));
    assert.ok(differ({ check_status: { tcp: {} } }, { check_status: { tcp: { succeeded: false } } }));
    assert.ok(differ({ ip_address: "<ip>" }, { ip_address: agentIp }));
  });

  it("compares the order of each task's updates, but not the order of tasks", () => {
    const runs = update("a", "TASK_RUNNING");
    const ends = update("a", "TASK_FAILED");
    const other = update("b", "TASK_LOST");
    assert.deepEqual(differences([runs, ends, other], [other, runs, ends], agentIp), []);
    for (const replayed of [[ends, runs], [runs], [runs, ends, other], []])
      assert.notDeepEqual(differences([runs, ends], replayed, agentIp), []);
  });

  it("ignores the executor's pid only in a task group", () => {
    const status = (id: Json, fields: Json = {}): Json => ({
      container_status: { container_id: id, ...fields },
    });
    assert.ok(differ(status({}), status({}, { executor_pid: 7 })));
    assert.ok(!differ(status({ parent: {} }), status({ parent: {} }, { executor_pid: 7 })));
  });

  it("compares the settings of a Docker container", () => {
    const recorded = { data: { docker_inspect: { HostConfig: { Memory: 64 } } } };
    const inspected = (HostConfig: Json): Json => ({ data: btoa(JSON.stringify([{ Id: "c", HostConfig }])) });
    assert.ok(!differ(recorded, inspected({ Memory: 64, CpuQuota: 0 })));
    assert.ok(differ(recorded, inspected({ Memory: 64, CpuQuota: 1000 })));
  });

  it("compares a Docker container's variables, except those of its image", () => {
    const recorded = {
      data: { docker_inspect: { Config: { Env: ["A=1", "B=2", "MESOS_LAUNCHER=posix"] } } },
    };
    const inspected = (...Env: string[]): Json => ({ data: btoa(JSON.stringify([{ Config: { Env } }])) });
    assert.ok(!differ(recorded, inspected("B=2", "A=1")));
    assert.ok(differ(recorded, inspected("A=1")));
  });
});

describe("filling in a recorded case", () => {
  const placeholders = {
    files: "http://10.0.0.1:80",
    ftp: "ftp://10.0.0.1:21",
    image: "sha256:1",
    port: 31_000,
  };

  it("replaces placeholders, and leaves loopback addresses alone", () => {
    const definition = ["{port}", "{port_text}", "{login}/a", "http://[::1]:{port}/", { image: "{image}" }];
    assert.deepEqual(
      fillIn([...definition, { prefix: "#", repeat: ["x", 2] }], placeholders, (address) =>
        assert.fail(address),
      ),
      [
        31_000,
        "31000",
        "http://jane:p%40ss@10.0.0.1:80/a",
        "http://[::1]:31000/",
        { image: "sha256:1" },
        "#xx",
      ],
    );
  });

  it("redirects every other address to loopback", () => {
    const redirected: string[] = [];
    const definition = ["https://u:p@host.invalid:8/a", "nc 192.0.2.1 7", { image: "alpine" }];
    assert.deepEqual(
      fillIn(definition, placeholders, (address) => redirected.push(address)),
      ["https://u:p@127.0.0.1:31000/a", "nc 127.0.0.1 7", { image: "127.0.0.1:31000/alpine" }],
    );
    assert.deepEqual(redirected, ["host.invalid", "192.0.2.1", "alpine"]);
    const pulled = fillIn(
      { docker: { image: "{image}", force_pull_image: true } },
      placeholders,
      () => undefined,
    );
    assert.equal(pulled.docker.image, "127.0.0.1:31000/image");
  });
});
