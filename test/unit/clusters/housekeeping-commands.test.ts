import assert from "node:assert/strict";
import { detachOthers } from "../../../automation/clusters/removal/attached";
import { removeLeftovers } from "../../../core/inventory/engine-labels";
import { LABEL } from "../../../core/model/labels";
import { useFakeMachine } from "../fake/machine";
import { until } from "../../helpers/until";

describe("mesos-matrix logs", () => {
  const machine = useFakeMachine();
  const at = (...all: string[]): string =>
    all.map((line) => `2026-01-31T12:00:0${line.replace(" ", ".000000000Z ")}\n`).join("");
  let asked: string;

  // Each container disappears after one `docker logs --follow`. New lines come in the order of their timestamps.
  beforeEach(() => {
    for (const name of ["c-master-1", "c-agent-1"]) machine.add(name);
    machine.on(/logs .*c-master-1/, { stdout: at("1 starts", "4 old"), stderr: at("3 elected") });
    machine.on(
      /logs .*c-agent-1/,
      ({ args }) => ((asked = args.join(" ")), { stdout: at("2 registers", "4 old") }),
    );
    let hasLed = false;
    machine.on(/logs --follow/, async ({ args }) => {
      const name = args.at(-1)!;
      machine.fail(new RegExp(`logs --follow .*${name}`), `Error: No such container: ${name}`);
      if (name === "c-agent-1")
        return until("the master leads", () => hasLed || undefined).then(() => ({
          stdout: at("4 old", "6 down"),
        }));
      setImmediate(() => (hasLed = true));
      return { stdout: at("4 old"), stderr: at("5 leads") };
    });
  });

  it("merges the logs of all containers in timestamp order", async () => {
    const { stdout, stderr } = await machine.run("logs", "c", "--follow");
    const old = "master-1 | starts\nagent-1 | registers\nmaster-1 | elected\nagent-1 | old\nmaster-1 | old\n";
    assert.deepEqual([stdout, stderr], [`${old}master-1 | leads\nagent-1 | down\n`, ""]);
  });

  it("passes valid --tail and --since options on to Docker", async () => {
    assert.match((await machine.run("logs", "c", "--since", "soon")).stderr, /such as 10m, or a time/);
    await machine.run("logs", "c", "agent-1", "--tail", "5", "--since", "2026-01-31");
    assert.match(asked, /--tail 5 --since 2026-01-31T00:00/);
  });
});

describe("mesos-matrix ls", () => {
  const machine = useFakeMachine();
  it("omits a cluster that was removed by hand", async () => {
    machine.add("here-master-1", { labels: { [LABEL.cluster]: "here", [LABEL.role]: "master" } });
    for (const name of ["here", "gone"]) machine.addRecord(name);
    const { stdout } = await machine.run("ls");
    assert.match(stdout, /^here .* 1\/1 /m);
    assert.doesNotMatch(stdout, /gone/);
  });
});

describe("detachOthers", () => {
  const machine = useFakeMachine();
  for (const [asked, args] of [
    [false, "network disconnect --force c-net mine"],
    [true, "container rm --force mine"],
  ] as const)
    it(`${asked ? "removes" : "detaches"} a user's container on the cluster's network`, async () => {
      machine.add("c-master-1");
      machine.add("c-net", { kind: "network", attached: ["c-master-1", "mine"] });
      const messages: string[] = [];
      await detachOthers("c", asked, (text) => messages.push(text));
      assert.match(messages.join("\n"), /^the container mine is not part of c.*(?:\nto remove it: .*)?$/);
      assert.deepEqual(machine.changes, [`docker ${args}`]);
    });
});

describe("removeLeftovers", () => {
  const machine = useFakeMachine();
  it("waits for a container that the engine is already removing", async () => {
    machine.add("c-agent-1", { stuck: "removal of container c-agent-1 is already in progress" });
    machine.on(/container rm/, () => {
      if (machine.changes.length <= 3) return undefined;
      machine.engines.local = [];
      return { code: 1, stderr: "Error: No such container: c-agent-1" };
    });
    assert.deepEqual(await removeLeftovers("c"), []);
  });
});

describe("container removal order", () => {
  const machine = useFakeMachine();
  for (const [version, network, groups] of [
    ["20.10.24+dfsg1", "c-net", ["a", "b"]],
    ["dev", "c-net", ["a", "b"]],
    ["28.1.0", "c-net", ["a b"]],
    ["29.0.0", "c-net", ["a b"]],
    ["20.10.24+dfsg1", "", ["a b"]],
  ] as const) {
    const how = groups.length === 1 ? "together" : "one by one";
    it(`removes ${network === "" ? "host-network" : "bridged"} containers ${how} on Docker ${version}`, async () => {
      machine.dockerVersion = { Version: version };
      for (const name of ["a", "b"]) machine.add(name);
      if (network !== "") machine.add(network, { kind: "network" });
      assert.deepEqual(await removeLeftovers("c"), []);
      assert.deepEqual(
        machine.changes.flatMap((call) => call.split("container rm --force --volumes ").slice(1)),
        groups,
      );
    });
  }
});
