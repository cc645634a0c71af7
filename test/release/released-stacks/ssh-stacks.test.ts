// These tests let each released commit create a real stack on a lab host. They need the git history, and run with
// `npm run test:release released-stacks`.
import assert from "node:assert/strict";
import { readFileSync, renameSync } from "node:fs";
import * as path from "node:path";
import { clusterText, root, start, succeeded, succeeds, uniqueName } from "../../helpers/harness";
import { useScratch } from "../../helpers/scratch";
import { everythingIn } from "../../helpers/team";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { tracesOn, UserSsh } from "../../lab/user-ssh";
import { Workstation } from "../../lab/workstation";
import { needsLab } from "../../helpers/needs";
import { checkOut, withOwnState } from "../../helpers/released-tree";

const releases = [
  "51ae3a4",
  "24683eb",
  "8f4ca927",
  "e4756e95",
  "12696d20",
  "459712c7",
  "ce47dd5c",
  "2c877740",
  "817ba83a",
  "6c02ebd3",
];

for (const release of releases) {
  const tag = release === releases.at(-1) ? "" : " @soak";
  needsLab.describe(`a stack on an ssh host that ${release} created${tag}`, function () {
    this.timeout(1_200_000);
    const name = uniqueName("ssh-old");
    const scratch = useScratch("suite");
    let user: UserSsh;
    let lab: Lab;
    let state: Disposable;

    const run = async (tree: string, ...args: string[]): Promise<void> => {
      const program = path.relative(root, path.join(tree, "bin", "mesos-matrix"));
      const { code, stdout, stderr } = await start([program, ...args], { cwd: tree, seconds: 600 }).ended;
      assert.equal(code, 0, `${args.join(" ")}\n${stdout}${stderr}`);
    };
    const file = (agents: number): string => {
      const { address, hostKey } = lab.host(1);
      const cluster = {
        mesos: { version: "1.11.0", image: release === "51ae3a4" ? "simulator" : "apache" },
        agents: [{ count: agents }],
        target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }], prepare: true },
      };
      return scratch.file(`${name}.yaml`, clusterText(cluster));
    };
    const sshdFiles = (): Promise<string> => lab.host(1).must("ls", "/etc/ssh/sshd_config.d");
    const assertRemoved = async (): Promise<void> => {
      await run(root, "down", name);
      assert.deepEqual([await tracesOn(lab.host(1)), await sshdFiles()], [[], ""]);
    };

    before(async () => {
      checkOut(release, scratch);
      lab = await Lab.start([{ images: await clusterImages() }]);
      // Log the arguments of every setup script, which is run as `sh -s ACTION`.
      const logger = '#!/bin/sh\n[ "$1" != -s ] || echo "$2" >>/var/actions\nexec /bin/sh "$@"\n';
      lab.host(1).write("/usr/local/bin/sh", logger, 0o755);
      state = withOwnState(scratch);
      user = new UserSsh();
    });
    beforeEach(() => run(scratch.at("old"), "up", file(1)));
    after(async () => {
      user[Symbol.dispose]();
      state[Symbol.dispose]();
      await lab[Symbol.asyncDispose]();
    });

    it("is safe from another stack of that name, and is removed completely by its own", async () => {
      const before = await everythingIn(lab);
      await using other = new Workstation({});
      const { code, stderr } = await other.cli(["up", file(2), "--image", "apache"]);
      assert.equal(code, 3, stderr);
      assert.match(stderr, /belongs to another stack/);
      for (const verb of ["down", "gc"]) await succeeds(other.cli([verb, name]));
      assert.deepEqual(await everythingIn(lab), before);
      await assertRemoved();
    });

    it("keeps its containers, firewall and sshd settings through an update, and is then removed", async () => {
      const containers = async (): Promise<string[]> =>
        (await tracesOn(lab.host(1))).filter((line) => !line.startsWith("-A"));
      const actions = (): string => readFileSync(path.join(lab.host(1).root, "var/actions"), "utf8");
      const before = await containers();
      lab.host(1).write("/var/actions", "");
      await run(root, "preview", file(1), "--detailed-exitcode");
      await run(root, "up", file(2));
      await run(root, "preview", file(2), "--detailed-exitcode");
      const after = await containers();
      assert.deepEqual(
        before.filter((id) => !after.includes(id)),
        [],
      );
      // The scripts of earlier releases were remote commands, and run once more as local ones.
      const updated =
        releases.indexOf(release) >= releases.indexOf("459712c7") ? ["apply"] : ["prepare", "apply"];
      assert.deepEqual(actions().split("\n").filter(Boolean), updated);
      await assertRemoved();
      assert.deepEqual(actions().split("\n").filter(Boolean), [...updated, "remove", "undo"]);
    });

    const colleague = (variables = {}): Workstation => {
      const { PULUMI_BACKEND_URL = "", PULUMI_CONFIG_PASSPHRASE_FILE = "" } = process.env;
      return new Workstation({ PULUMI_BACKEND_URL, PULUMI_CONFIG_PASSPHRASE_FILE, ...variables });
    };
    const exported = (by: Workstation): Promise<string> =>
      succeeds(by.export(`organization/mesos-matrix/${name}`));
    const key = (): string => readFileSync(lab.identity, "utf8").split("\n")[3]!;

    it("works from another machine after its first update, which drops any copy of the key", async () => {
      const before = await tracesOn(lab.host(1));
      await run(root, "up", file(1));
      const after = await tracesOn(lab.host(1));
      assert.deepEqual(
        before.filter((line) => !after.includes(line)),
        [],
      );
      await using other = colleague();
      await other.startEngine();
      const state = await exported(other);
      other.assertNotIn(state);
      assert.ok(!state.includes(key()));
      await succeeds(other.cli(["preview", file(1), "--detailed-exitcode"]));
      await succeeds(other.cli(["down", name]));
      assert.deepEqual([await tracesOn(lab.host(1)), await sshdFiles()], [[], ""]);
      await assertRemoved();
    });

    if (release !== "6c02ebd3") return;
    it("is removed with the key in its state, by a machine that has no other, and has Docker's variables", async () => {
      await using other = colleague({ DOCKER_CONTEXT: "default", DOCKER_CERT_PATH: "/nonexistent" });
      assert.ok((await exported(other)).includes(key()));
      renameSync(lab.identity, `${lab.identity}.away`);
      try {
        other.disconnect();
        assert.doesNotMatch((await succeeded(other.cli(["down", name]))).stderr, /by label/);
      } finally {
        renameSync(`${lab.identity}.away`, lab.identity);
      }
      assert.deepEqual([await tracesOn(lab.host(1)), await sshdFiles()], [[], ""]);
      await assertRemoved();
    });
  });
}
