import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { StackState } from "../../core/pulumi/state";
import { docker } from "../../core/engine/docker";
import { cli, type Ended, labelled, Scratch, start, succeeds, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { clusterFile } from "../helpers/team";
import { beforeEachPulumi } from "../helpers/wrapped-pulumi";
import { run } from "../lab/run";

describe("a lasting cluster in a team's folder", function () {
  this.timeout(600_000);
  inOrder(this);
  const name = uniqueName("guarded");
  const label = `mesos-matrix.cluster=${name}`;
  let scratch: Scratch;
  let env: Record<string, string>;
  const inScratch = (...parts: string[]): string => scratch.at(...parts);
  const stateFile = (): string => inScratch("team/.pulumi/stacks/mesos-matrix", `${name}.json`);
  const colleague = (): Record<string, string> => ({ XDG_STATE_HOME: inScratch("colleague") });
  const file = (agents: number, version = "1"): string =>
    clusterFile(scratch, { name, timings: "fast", agents: [{ count: agents, env: { V: version } }] });
  const objects = async (): Promise<string[]> => [
    ...(await labelled(label)).sort(),
    await docker(["ps", "--quiet", "--filter", `label=${label}`]),
  ];

  async function command(args: string[], more = {}): Promise<Ended & { readonly calls: string[] }> {
    const log = scratch.file("calls", "");
    const ended = await cli(args, { env: { ...env, ...more }, seconds: 400 });
    return { ...ended, calls: readFileSync(log, "utf8").split("\n").filter(Boolean) };
  }

  async function assertRefused(args: string[], code: number, reason: RegExp, more = {}): Promise<string> {
    const before = await objects();
    const { stdout, stderr, ...ended } = await command(args, more);
    assert.match(stdout + stderr, reason);
    assert.deepEqual([ended.code, await objects()], [code, before]);
    return stderr;
  }

  function setInState(options: object): void {
    const stored = JSON.parse(readFileSync(stateFile(), "utf8")) as { checkpoint: { latest: StackState } };
    for (const one of stored.checkpoint.latest.resources ?? [])
      if (one.urn.endsWith("/agent-2-work")) Object.assign(one, options);
    writeFileSync(stateFile(), JSON.stringify(stored));
  }

  before(async () => {
    scratch = new Scratch();
    mkdirSync(inScratch("team"));
    env = {
      ...beforeEachPulumi(inScratch("pulumi"), `echo "$1" >>'${inScratch("calls")}'`),
      PULUMI_BACKEND_URL: `file://${inScratch("team")}?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE: "team",
    };
    const { calls, ...ended } = await command(["up", file(2)]);
    await succeeds(Promise.resolve(ended));
    assert.ok(calls.length <= 5, calls.join());
  });
  after(async () => {
    using _ = scratch;
    await cli(["down", name, "--without-state"]);
  });

  it("refuses a colleague with another passphrase, whose machine then knows nothing of the attempt", async () => {
    const wrong = { ...colleague(), PULUMI_CONFIG_PASSPHRASE: "other" };
    await assertRefused(["up", file(1), "--yes"], 3, /incorrect passphrase/, wrong);
    assert.ok(!existsSync(inScratch("colleague/mesos-matrix/stacks", name)));
    await assertRefused(["down", name], 1, /incorrect passphrase/, wrong);
    assert.ok(!existsSync(inScratch("colleague/mesos-matrix/stacks", name)));
    assert.match(await succeeds(command(["status", name], colleague())), /agent-2 +running/);
  });

  it("is not removed in any way while a volume is retained", async () => {
    setInState({ retainOnDelete: true });
    const reason = /retainOnDelete is set for volume agent-2-work/;
    await assertRefused(["down", name], 3, reason, colleague());
    await assertRefused(["down", name, "--without-state"], 3, reason);
    setInState({ retainOnDelete: false });
  });

  describe("with a protected volume @long", function () {
    inOrder(this);

    it("keeps that protection through an update, and refuses one that would delete the volume", async () => {
      const stack = [
        "--cwd",
        path.dirname(scratch.file("Pulumi.yaml", "name: mesos-matrix\nruntime: nodejs\n")),
      ];
      await succeeds(
        start(["bin/pulumi", "state", "protect", "--all", "--yes", "-s", name, ...stack], { env }).ended,
      );
      await succeeds(command(["up", file(3), "--yes"]));
      await assertRefused(["up", file(1), "--yes"], 3, /nothing changed.*\nPulumi protects \w+ agent-[23]/);
      await assertRefused(["up", file(3, "2"), "--yes"], 3, /Pulumi protects container agent-/);
    });

    it("refuses down, with a command that lifts the protection", async () => {
      const text = await assertRefused(["down", name], 3, /Pulumi protects volume/);
      run(
        "env",
        "PULUMI_CONFIG_PASSPHRASE=team",
        "sh",
        "-c",
        `cd / && ${/^.* unprotect .*$/m.exec(text)?.[0] ?? "false"} --yes`,
      );
    });

    it("refuses an update that would lose track of a retained volume, and a copy that lacks a container", async () => {
      setInState({ retainOnDelete: true });
      await assertRefused(["up", file(1), "--yes"], 3, /retainOnDelete is set for volume agent-2-work/);
      setInState({ retainOnDelete: false });
      const state = readFileSync(stateFile(), "utf8");
      const id = (await docker(["inspect", "-f", "{{.Id}}", `${name}-agent-1`])).trim();
      writeFileSync(`${stateFile()}.bak`, state.replaceAll(id, "earlier"));
      writeFileSync(stateFile(), state.slice(0, 4096));
      for (const args of [
        ["up", file(3)],
        ["down", name],
      ])
        await assertRefused(
          args,
          3,
          new RegExp(`its newest copy lacks ${name}-agent-1\n.*\n.* stack import `),
        );
      writeFileSync(stateFile(), state);
    });
  });

  describe("at its end", () => {
    it("is destroyed by Pulumi, in two calls", async () => {
      const { code, stderr, calls } = await command(["down", name]);
      assert.deepEqual([code, calls, await labelled(label)], [0, ["stack", "destroy"], []], stderr);
      assert.ok(!existsSync(stateFile()));
    });
  });
});
