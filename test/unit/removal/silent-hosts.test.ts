import assert from "node:assert/strict";
import { dropDeletedMachines } from "../../../automation/clusters/removal/deleted-machines";
import { forgetHost } from "../../../automation/clusters/removal/forget-host";
import { down, removeCluster } from "../../../automation/clusters/removal/remove-cluster";
import { downWithoutState } from "../../../automation/clusters/removal/without-state";
import { recordedHosts, recordHosts } from "../../../core/inventory/host-record";
import { COMMAND } from "../../../core/plan/logical-names";
import type { StateResource } from "../../../core/pulumi/state";
import { host, resource as resourceOfC } from "./fixtures";
import { ScriptedMachine } from "./scripted-machine";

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
  let machine: ScriptedMachine;

  /** Gives the stack these resources. Pulumi notes the name of each that it imports. */
  function setState(resources: readonly StateResource[], branches = ""): void {
    machine.stack(name, resources);
    const imports = `*import*) grep -o '::${name}/[^"]*' | sed 's/.*[/]/imports /' >>"\${0%/bin/*}/calls" || true ;;`;
    machine.pulumi(
      `${branches} *export*) echo '${JSON.stringify({ deployment: { resources } })}' ;; ${imports}`,
    );
  }
  const imported = (): string[] => machine.calls().filter((call) => call.startsWith("imports"));

  beforeEach(() => {
    machine = new ScriptedMachine(name);
    machine.record(name, { target: "ssh", engine: undefined, plan: undefined });
    recordHosts({ cluster: name, hosts });
    setState([master, agent]);
  });
  afterEach(() => machine[Symbol.dispose]());

  describe("forget-host", () => {
    const forget = (wanted: string): ReturnType<typeof forgetHost> =>
      forgetHost(name, wanted, { yes: false, warn: () => undefined });

    it("drops a host from the stack and the record", async () => {
      assert.equal((await forget("h2")).did, "forgotten");
      assert.deepEqual([imported(), keys()], [["imports master-1@192.0.2.1"], ["h1"]]);
    });

    it("changes nothing if the host has a protected resource", async () => {
      setState([master, { ...agent, protect: true }]);
      await assert.rejects(forget("h2"), /container agent-1@192.0.2.2 is protected/);
      assert.deepEqual([machine.calls(), keys()], [[], ["h1", "h2"]]);
    });

    it("does not call a former host clean", async () => {
      await assert.rejects(forget("192.0.2.9"), /could not be cleaned/);
    });
  });

  for (const [outcome, branches] of [
    ["succeeds", ""],
    ["fails", 'destroy*) echo "error: no route" >&2; exit 255 ;;'],
  ])
    it(`a removal keeps the stack and names each host, if the destroy ${outcome}`, async () => {
      setState([master, agent], branches);
      const left = await removeCluster(name);
      assert.deepEqual(left.map((text) => /^everything on host (\w+)/.exec(text)?.[1]).sort(), ["h1", "h2"]);
      assert.deepEqual(machine.remains(), ["stack", "record"]);
    });

  it("down --forget-host takes a host out of the state before the destroy", async () => {
    const { left } = await down(name, { ...asked, forgetHosts: ["h2"] }, async (job) => ({
      left: await removeCluster(name, job),
    }));
    const calls = machine.calls().filter((call) => call !== "pulumi stack");
    assert.deepEqual(calls, ["pulumi refresh", "imports master-1@192.0.2.1", "pulumi destroy"]);
    assert.deepEqual([left.length, keys()], [1, ["h1"]]);
  });

  it("down --without-state skips the hosts that are gone, and never turns to the local engine", async () => {
    machine.container("c-master-1");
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
      [machine.calls()[0], imported(), keys().sort()],
      ["pulumi refresh", ["imports h1", "imports h1-prepared"], ["h1", "h3"]],
    );
  });
});
