import assert from "node:assert/strict";
import { removeAbandonedFrom } from "../../../automation/clusters/removal/clean-hosts";
import { forgetHost } from "../../../automation/clusters/removal/forget-host";
import { removeCluster } from "../../../automation/clusters/removal/remove-cluster";
import { downWithoutState } from "../../../automation/clusters/removal/without-state";
import { sshHostsOf } from "../../../core/model/host-moves";
import { hostTag } from "../../../core/model/identity";
import { LABEL } from "../../../core/model/labels";
import { recordedHosts, recordHosts } from "../../../core/records/host-record";
import { useFakeMachine } from "../fake/machine";
import * as c from "../state/fixtures";

const name = "hosted";
const settings = { name, ...c.onHostsSpec() };
const plan = c.planOf({}, settings);
const theirs = c.planOf({ id: c.theirId }, settings);

describe("on a cluster whose hosts answer,", () => {
  const machine = useFakeMachine(name);
  const asked = { signal: new AbortController().signal, onProgress: (): void => undefined };
  /** The hosts from which the firewall of our cluster, or of its namesake, was removed without Pulumi. */
  let opened: string[];
  const inUse = (): string[] => Object.keys(machine.engines).filter((key) => machine.namesOn(key).length > 0);
  const stick = (host: string): void => void (machine.engines[host]![0]!.stuck = "device busy");

  function deploy(): void {
    machine.record(c.recordOf(plan));
    machine.addStack(name, c.stateOf(plan));
    recordHosts(plan);
  }

  beforeEach(() => {
    opened = [];
    machine.engines = { h1: c.objectsOf(plan, "h1"), h2: c.objectsOf(plan, "h2") };
    machine.onHost = (host, command) => {
      if (command.includes(hostTag(name, c.ourId))) opened.push(host);
      if (command.includes(hostTag(name, c.theirId))) opened.push(`theirs on ${host}`);
      return {};
    };
  });

  for (const [what, isDestroyed, stuck, expected] of [
    ["leaves the firewalls to Pulumi", true, undefined, []],
    ["removes the firewalls itself if the destroy fails", false, undefined, ["h1", "h2"]],
    ["keeps the firewalls, the stack and the records while a container is left", false, "h2", []],
  ] as const)
    it(`a removal ${what}`, async () => {
      deploy();
      if (!isDestroyed) machine.fail(/^pulumi destroy/, "error: the engine is busy");
      if (stuck) stick(stuck);
      assert.match((await removeCluster(name, { isTemporary: true })).join(), stuck ? / on host h2$/ : /^$/);
      assert.deepEqual(
        [opened.sort(), inUse(), machine.remains(), recordedHosts(name).length],
        stuck ? [expected, [stuck], ["stack", "record"], 2] : [expected, [], [], 0],
      );
    });

  for (const [what, forget, arrange] of [
    ["is forgotten", ["h2"], () => (machine.silent = ["h2"])],
    [
      "also has a namesake, whose volumes have the same names",
      [],
      () => machine.add("their-agent", { labels: theirs.containers.at(-1)!.labels }, "h2"),
    ],
  ] as const)
    it(`a removal keeps Pulumi away from a host that ${what}`, async () => {
      deploy();
      arrange();
      let destroyed = "";
      machine.on(
        /^pulumi destroy/,
        () =>
          void (destroyed = machine
            .stateOf()
            .resources!.map(({ urn }) => urn)
            .join()),
      );
      assert.deepEqual(await removeCluster(name, { forget }), []);
      assert.deepEqual([destroyed.includes("@192.0.2.1"), destroyed.includes("@192.0.2.2")], [true, false]);
    });

  describe("down --without-state", () => {
    it("finds the hosts in the user's file, skips one that is gone, and leaves this machine's engine alone", async () => {
      machine.add("local-master");
      const { existed } = await downWithoutState(name, c.specOf(settings), { ...asked, forgetHosts: ["h2"] });
      assert.deepEqual([existed, opened, inUse()], [true, ["h1"], ["h2", "local"]]);
    });

    it("removes the firewall only from a host that is clean, and reports one that stays", async () => {
      deploy();
      stick("h2");
      machine.onHost = () => ({ code: 1 });
      const lines: string[] = [];
      await downWithoutState(name, undefined, { ...asked, onProgress: (line) => void lines.push(line) });
      assert.match(lines.at(-1) ?? "", /^the firewall of h1 may still have/);
    });

    it("removes only a namesake, with its firewall, if the user's own cluster has its stack", async () => {
      deploy();
      const ours = machine.namesOn("h2");
      machine.add("their-agent", { labels: theirs.containers.at(-1)!.labels }, "h2");
      await downWithoutState(name, undefined, asked);
      assert.deepEqual([opened, machine.namesOn("h2"), inUse()], [["theirs on h2"], ours, ["h1", "h2"]]);
    });
  });

  describe("forget-host", () => {
    const former = "192.0.2.9";
    const forget = async (wanted: string, yes = false): Promise<string> =>
      (await forgetHost(name, wanted, { yes, warn: () => undefined })).did;
    beforeEach(deploy);

    it("refuses a host that is in use", () =>
      assert.rejects(forget("h2"), /h2 answers, and hosted still uses it/));

    /** The fake machine takes the key of a host for the name of its engine. */
    const addFormer = (what: string, role: string, more = {}): unknown =>
      machine.add(`${name}-${what}`, { labels: { ...plan.labels, [LABEL.role]: role }, ...more }, "192");

    it("deletes the data on a former host only with consent", async () => {
      machine.on(/^192: docker run/, { stdout: "a-file\n" });
      addFormer("old", "agent");
      addFormer("volume-rows", "user", { kind: "volume" });
      machine.add("local-master", { labels: plan.labels });
      assert.deepEqual([await forget(former), machine.namesOn("192").length, opened], ["refused", 2, []]);
      assert.deepEqual(
        [await forget(former, true), inUse(), opened],
        ["cleaned", ["h1", "h2", "local"], [former]],
      );
    });

    const both = "refused persistent-volumes volume";
    for (const [what, listing, expected] of [
      ["are empty", { stdout: "" }, "cleaned"],
      ["have files", { stdout: "slaves\n" }, "refused volume"],
      ["have a persistent volume", { stdout: "volumes\nvolumes/roles/r/db\n" }, both],
      ["cannot be listed", { code: 1 }, both],
      ["have no container with a shell to list them", undefined, both],
    ] as const)
      it(`ends with "${expected}" if a former host's volumes ${what}`, async () => {
        const volumes = {
          "volume-db": "user",
          "agent-1-work-0a1b2c3d": "agent",
          "zookeeper-1-data": "zookeeper",
        };
        for (const [volume, role] of Object.entries(volumes)) addFormer(volume, role, { kind: "volume" });
        if (listing) addFormer("old", "agent");
        machine.on(
          /^192: docker run .*:\/volume:ro --entrypoint sh image-of-\S+ -c cd \/volume && ls -A/,
          listing ?? {},
        );
        const result = await forgetHost(name, former, { yes: false, warn: () => undefined });
        assert.ok("losses" in result);
        assert.equal([result.did, ...result.losses.map((loss) => loss.what)].join(" "), expected);
      });
  });

  it("a run cleans a host that has come back, and fails while something is left there", async () => {
    const [h1, h2] = sshHostsOf(plan);
    const abandoned = { cluster: name, tag: hostTag(name, c.ourId) };
    machine.add("local-master");
    stick("h2");
    await removeAbandonedFrom(h1!, abandoned, assert.fail);
    await assert.rejects(removeAbandonedFrom(h2!, abandoned, assert.fail), /could not be removed: container/);
    assert.deepEqual([opened, inUse()], [["h1"], ["h2", "local"]]);
  });
});
