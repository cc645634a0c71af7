import assert from "node:assert/strict";
import { dropDeletedMachines } from "../../../automation/clusters/removal/deleted-machines";
import { forgetHost } from "../../../automation/clusters/removal/forget-host";
import { down, removeCluster } from "../../../automation/clusters/removal/remove-cluster";
import { downWithoutState } from "../../../automation/clusters/removal/without-state";
import { recordedHosts, recordHosts } from "../../../core/records/host-record";
import { COMMAND } from "../../../core/model/logical-names";
import type { StateResource } from "../../../core/pulumi/state";
import { host, resource as resourceOfC } from "./fixtures";
import { useFakeMachine } from "../fake/machine";

const name = "silent";
const resource: typeof resourceOfC = (kind, key) => {
  const one = resourceOfC(kind, key);
  return { ...one, urn: one.urn.replace("::c/", `::${name}/`) };
};

describe("on a cluster whose hosts do not answer,", () => {
  const master = resource("Container", "master-1@192.0.2.1");
  const agent = resource("Container", "agent-1@192.0.2.2");
  const hosts = [host(1), host(2)];
  const asked = { signal: new AbortController().signal, onProgress: (): void => undefined };
  const keys = (): string[] => recordedHosts(name).map(({ key }) => key);
  const machine = useFakeMachine(name);

  const setState = (resources: StateResource[]): void => machine.addStack(name, { resources });
  const inState = (): string[] => machine.stateOf().resources!.map(({ urn }) => urn.replace(/.*\//, ""));

  beforeEach(() => {
    machine.addRecord(name, { target: "ssh", engine: undefined, plan: undefined });
    recordHosts({ cluster: name, hosts });
    setState([master, agent]);
    machine.silent = ["h1", "h2", "h3", "192.0.2.9"];
  });

  describe("forget-host", () => {
    const forget = (wanted: string): ReturnType<typeof forgetHost> =>
      forgetHost(name, wanted, { yes: false, warn: () => undefined });

    it("drops a host from the stack and the record", async () => {
      assert.equal((await forget("h2")).did, "forgotten");
      assert.deepEqual([inState(), keys()], [["master-1@192.0.2.1"], ["h1"]]);
    });

    it("changes nothing if the host has a protected resource", async () => {
      setState([master, { ...agent, protect: true }]);
      await assert.rejects(forget("h2"), /container agent-1@192.0.2.2 is protected/);
      assert.deepEqual([machine.changes, keys()], [[], ["h1", "h2"]]);
    });

    it("does not call a former host clean", async () => {
      await assert.rejects(forget("192.0.2.9"), /could not be cleaned/);
    });
  });

  for (const outcome of ["succeeds", "fails"])
    it(`a removal keeps the stack and names each host, if the destroy ${outcome}`, async () => {
      if (outcome === "fails") machine.fail(/^pulumi destroy/, "error: no route");
      const left = await removeCluster(name);
      assert.deepEqual(left.map((text) => /^everything on host (\w+)/.exec(text)?.[1]).sort(), ["h1", "h2"]);
      assert.deepEqual(machine.remains(), ["stack", "record"]);
    });

  it("down --forget-host takes a host out of the state before the destroy", async () => {
    const { left } = await down(name, { ...asked, forgetHosts: ["h2"] }, async (job) => ({
      left: await removeCluster(name, job),
    }));
    assert.deepEqual(machine.changes, ["pulumi refresh", "pulumi stack import", "pulumi destroy"]);
    assert.deepEqual([left.length, inState(), keys()], [1, ["master-1@192.0.2.1"], ["h1"]]);
  });

  it("down --without-state skips the hosts that are gone, and never turns to the local engine", async () => {
    machine.add("c-master-1");
    assert.match(
      (await downWithoutState(name, undefined, { ...asked, forgetHosts: ["h2"] })).left.join(),
      /^everything on host h1(?!.*h2)/s,
    );
    assert.deepEqual(
      (await downWithoutState(name, undefined, { ...asked, forgetHosts: ["h1", "h2"] })).left,
      [],
    );
    assert.deepEqual(machine.remains(), ["c-master-1", "stack"]);
  });

  it("a machine counts as deleted only if a refresh has dropped it from the state", async () => {
    const prepared = hosts.map(({ key }) => resource("Command", COMMAND.machine(key)));
    const type = "gcp:compute/instance:Instance";
    setState([{ type, urn: `urn:pulumi:${name}::p::${type}::${name}/h1` }, ...prepared, agent]);
    recordHosts({ cluster: name, hosts: [host(3)] });
    assert.deepEqual(await dropDeletedMachines({ name, state: {} }), ["h2"]);
    assert.deepEqual(
      [machine.changes[0], inState(), keys().sort()],
      ["pulumi refresh", ["h1", "h1-prepared"], ["h1", "h3"]],
    );
  });
});
