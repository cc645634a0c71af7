import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { valueAt } from "../../../core/base/json";
import { confirming } from "../../helpers/consent";
import { root } from "../../helpers/harness";
import { library } from "../../helpers/library-project";
import { gcpTarget } from "../../unit/gcp-fixtures";
import type { Instance } from "./api/instances";
import { exits, Rig, target, type User } from "./rig";
import { addresses } from "./vpc";

const release = "24683eb";

/**
 * Creates a Pulumi project with a `dev` stack in the user's folder. Returns a function that runs Pulumi on a
 * program.
 */
async function project(
  user: User,
): Promise<(program: string, code: number, ...args: string[]) => Promise<string>> {
  user.file("Pulumi.yaml", { name: "own", runtime: { name: "nodejs", options: { typescript: false } } });
  symlinkSync(path.join(root, "node_modules"), path.join(user.folder, "node_modules"));
  const pulumi = (program: string, code: number, ...args: string[]): Promise<string> => {
    user.file("index.js", program);
    return exits(
      code,
      user.start(["bin/pulumi", ...args, "--stack", "dev", "--non-interactive"], { cwd: user.folder }).ended,
    );
  };
  await pulumi("", 0, "stack", "init");
  return pulumi;
}

/** Returns a Pulumi program that creates a matrix's machines, using the checkout at `tree`. */
function machinesOf(tree: string): string {
  const order = {
    name: "dev",
    target: gcpTarget({ count: 1 }),
    ownership: { run: "r", cell: "c" },
    cgroupV1: false,
  };
  const file = path.join(
    tree,
    "dist",
    tree === root ? "components/hosts/declare-machines.js" : "automation/hosts/gcp/machines.js",
  );
  return `module.exports = () => require(${JSON.stringify(file)}).makeHosts(${JSON.stringify(order)});`;
}

/** Checks out and compiles the earlier release. This needs the git history. */
function checkOut(folder: string): string {
  mkdirSync(folder);
  const archive = execFileSync("git", ["archive", release], { cwd: root, maxBuffer: 2 ** 28 });
  execFileSync("tar", ["-x", "-C", folder], { input: archive });
  execFileSync(process.execPath, [
    path.join(root, "node_modules/typescript-native/bin/tsc"),
    "-p",
    folder,
    "--noCheck",
  ]);
  return folder;
}

describe("Pulumi programs that create only Google Cloud machines", () => {
  const rig = new Rig();
  const now = ["--yes", "--skip-preview"];

  it(`keeps a machine that was created by mesos-matrix ${release}`, async () => {
    const ann = rig.user();
    const bob = rig.user();
    const asAnn = await project(ann);
    const asBob = await project(bob);
    // Adapt the machine image to release 0.2.0, which fails if Debian backports are enabled and always runs
    // update-grub.
    rig.api.project.beforeBoot = (host) => {
      const sources = "/etc/apt/sources.list";
      host.write(sources, readFileSync(path.join(host.root, sources), "utf8").replace(/.*backports.*\n/, ""));
      host.write("/usr/sbin/update-grub", "#!/bin/sh\n", 0o755);
    };
    await asAnn(machinesOf(checkOut(path.join(ann.folder, "release"))), 0, "up", ...now);
    rig.api.project.beforeBoot = undefined;
    const before = await rig.inventory();
    assert.ok(before.includes("instances/mesos-dev-h1"));

    rig.api.writes.length = 0;
    await asAnn(machinesOf(root), 0, "up", ...now);
    assert.deepEqual(
      rig.api.writes.map((write) => write.split(" ")[0]),
      ["compute.instances.setMetadata"],
    );

    await asBob(machinesOf(root), 0, "up", ...now);
    assert.equal((await rig.inventory()).length, 2 * before.length);
    await asBob("", 0, "destroy", ...now);
    assert.deepEqual(await rig.inventory(), before);
    await asAnn("", 0, "destroy", ...now);
  });

  it("deletes the machines of a GcpHosts only with consent", async () => {
    const user = rig.user();
    const pulumi = await project(user);
    const pool = (name: string, settings: object = {}): string =>
      `new (require(${JSON.stringify(library)}).GcpHosts)("${name}", ${JSON.stringify({ ...target, kind: undefined, count: 2, ...settings })});`;
    await pulumi(pool("own"), 0, "up", ...now);
    const before = rig.instances.map(({ id }) => id);
    assert.match(await pulumi("", 1, "up", ...now), /no longer declares any cluster or GcpHosts/);
    for (const change of [{ project: "other-project" }, { machineImage: "debian-cloud/debian-13" }])
      assert.match(
        await pulumi(pool("own", change), 1, "up", ...now),
        /deletes or replaces h1 and h2 of own/,
      );
    const moved = ["--config", "gcp:project=other-project"];
    assert.match(
      await pulumi(pool("own", { project: undefined }), 1, "up", ...now, ...moved),
      /are in the project my-project/,
    );
    const shrunk = await pulumi(pool("own", { count: 1 }), 1, "up", ...now);
    assert.deepEqual(
      rig.instances.map(({ id }) => id),
      before,
    );
    await pulumi(pool("own", { count: 1 }), 0, "up", ...now, ...confirming(shrunk));

    const renamed = await pulumi(pool("new", { count: 1 }), 1, "up", ...now);
    assert.match(renamed, /no longer declares mesos-\S+-h1 of /);
    assert.ok(rig.instances.some(({ id }) => id === before[0]));
    await pulumi(pool("new", { count: 1 }), 0, "up", ...now, ...confirming(renamed));
    assert.match(rig.instances.map(({ name }) => name).join(), /^mesos-[^,]*new[^,]*$/);
    await pulumi("", 0, "destroy", ...now);
  }).timeout(1_800_000);

  it("follows a cluster's ttl and sshFrom without replacing its machine, which has no time limit", async () => {
    const pulumi = await project(rig.user());
    const cluster = (settings: object, change: object = {}): string =>
      `new (require(${JSON.stringify(library)}).Cluster)("c", ${JSON.stringify({ mesos: "1.11.0", target: { ...target, count: 1, ...change }, ...settings })});`;
    const rule = () => rig.api.project.all("firewalls").find(({ name }) => String(name).endsWith("-ssh"))!;
    await pulumi(cluster({ ttl: "9h" }), 0, "up", ...now);
    assert.match(String(rule().description), /expires=2/);
    const [{ id, scheduling }] = rig.instances as [Instance];
    assert.equal(valueAt(scheduling, ["maxRunDuration"]), undefined);

    // The user has moved: the rule and the state have only another address.
    const elsewhere = [`${addresses.stranger}/32`];
    await pulumi(cluster({ ttl: "9h" }, { sshFrom: elsewhere }), 0, "up", ...now);
    assert.deepEqual(rule().sourceRanges, elsewhere);
    assert.match(await pulumi(cluster({}), 0, "up", ...now), /admitting ssh from [^]*no longer expires/);
    assert.deepEqual(rule().sourceRanges, target.sshFrom);
    assert.match(String(rule().description), /expires=never/);

    const bigger = cluster({}, { machineType: "e2-standard-4" });
    assert.match(await pulumi(bigger, 1, "up", ...now), /deletes stored data, so it was refused/);
    assert.deepEqual(
      rig.instances.map((one) => one.id),
      [id],
    );
    await pulumi("", 0, "destroy", ...now);
  }).timeout(1_800_000);

  it("previews GcpHosts with an unknown setting, and shows the other values", async () => {
    const pulumi = await project(rig.user());
    const commands = JSON.stringify(path.join(root, "node_modules/@pulumi/command"));
    const program = `const { stdout } = new (require(${commands}).local.Command)("team", { create: "printf a" });
      const settings = { ...${JSON.stringify({ ...target, kind: undefined })}, machineType: Promise.resolve("e2-standard-4") };
      new (require(${JSON.stringify(library)}).GcpHosts)("own", { ...settings, labels: { team: stdout } });`;
    const diff = await pulumi(program, 0, "preview", "--diff");
    assert.match(diff, /labels *: \[unknown\]/);
    assert.match(diff, /machineType *: "e2-standard-4"/);
  });

  const machines = { ...target, count: 2 };
  for (const [component, settings] of [
    ["GcpHosts", { ...machines, kind: undefined }],
    ["Cluster", { mesos: "1.11.0", target: machines }],
  ] as const) {
    it(`reports an exceeded quota without a stack trace when a program uses ${component}`, async () => {
      const pulumi = await project(rig.user());
      rig.api.project.restrictions = { cpuQuota: 2 };
      rig.api.writes.length = 0;
      const program = `new (require(${JSON.stringify(library)}).${component})("own", ${JSON.stringify(settings)});`;
      const output = await pulumi(program, 1, "up", ...now);
      assert.match(
        output,
        /^ +error: Project my-project has a CPUS quota of 2 in europe-west1, and would need 4\.$/m,
      );
      assert.doesNotMatch(output, /^\s+at |error serializing/m);
      assert.deepEqual(rig.api.writes, []);
    });
  }
});
