import assert from "node:assert/strict";
import { cpSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { inOrder } from "../helpers/in-order";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { run } from "../lab/run";
import { configureSshd, tracesOn } from "../lab/user-ssh";
import { Workstation } from "../lab/workstation";
import { needsLab } from "../helpers/needs";
import { clusterText, Scratch, succeeds, uniqueName } from "../helpers/harness";

const now = ["--yes", "--skip-preview"];
const wrongPassphrase = { PULUMI_CONFIG_PASSPHRASE: "another" };

/** Two hosts, and two machines that share a backend. Both have the key, but only the first has the known_hosts file. */
class Scene {
  lab!: Lab;
  first!: Workstation;
  second!: Workstation;
  /** A key to pin for the second host, in place of the known_hosts file. */
  newHostKey: string | undefined;
  readonly name = uniqueName("portable");

  constructor() {
    let backend: Scratch;
    before(async () => {
      const images = await clusterImages();
      this.lab = await Lab.start([{ images }, { images }]);
      backend = new Scratch();
      const shared = {
        PULUMI_BACKEND_URL: `file://${backend.path}?metadata=skip`,
        PULUMI_CONFIG_PASSPHRASE: "shared",
      };
      this.first = new Workstation(shared);
      this.second = new Workstation(shared);
      await this.second.startEngine();
      for (const { home } of [this.first, this.second]) {
        mkdirSync(path.join(home, "lab"));
        cpSync(this.lab.identity, path.join(home, "lab", "key"));
      }
      cpSync(this.lab.knownHosts(), path.join(this.first.home, "lab", "known_hosts"));
    });
    after(async () => {
      for (const one of [this.first, this.second, this.lab]) await one[Symbol.asyncDispose]();
      backend[Symbol.dispose]();
    });
  }

  settings(agents: number): object {
    const pinned = this.lab.host(1);
    const known = this.lab.host(2);
    const hosts = [
      { address: pinned.address, hostKey: pinned.hostKey },
      {
        address: known.address,
        ...(this.newHostKey ? { hostKey: this.newHostKey } : { knownHosts: "~/lab/known_hosts" }),
      },
    ];
    return {
      name: this.name,
      agents: [{ count: agents }],
      target: { kind: "ssh", identity: "~/lab/key", hosts },
    };
  }

  /** A line of the private key. */
  get key(): string {
    return readFileSync(this.lab.identity, "utf8").split("\n")[3] ?? "";
  }

  async traces(): Promise<string[]> {
    return (await Promise.all(this.lab.hosts.map(tracesOn))).flat();
  }

  /** Runs an update that adds an agent, and checks that it keeps every container. */
  async grow(update: () => Promise<unknown>): Promise<void> {
    const containers = async (): Promise<string[]> =>
      (
        await Promise.all(
          this.lab.hosts.map((host) => host.must("docker", "ps", "--format", "{{.Names}} {{.ID}}")),
        )
      ).flatMap((text) => text.split("\n").filter(Boolean));
    const before = await containers();
    await update();
    const added = (await containers()).filter((line) => !before.includes(line));
    assert.deepEqual(
      added.map((line) => line.split(" ")[0]),
      [`${this.name}-agent-2`],
    );
  }
}

needsLab.describe("a program's cluster on ssh hosts, from a machine that has only the state", function () {
  this.timeout(900_000);
  inOrder(this);
  const scene = new Scene();

  it("is stored without a path of the first machine, and without its key", async () => {
    const { first, second } = scene;
    first.program(scene.settings(1));
    await succeeds(first.pulumi(["stack", "init"]));
    const shown = await succeeds(first.pulumi(["up", ...now, "--diff"]));
    const state = await succeeds(first.export());
    assert.ok(!`${shown}${state}`.includes(scene.key));
    first.assertNotIn(state);
    second.file("Pulumi.dev.yaml", readFileSync(path.join(first.project, "Pulumi.dev.yaml"), "utf8"));
    await first[Symbol.asyncDispose]();
  });

  it("is refreshed and previewed without a change, although that engine has none of its images", async () => {
    const { second } = scene;
    second.program(scene.settings(1));
    await succeeds(second.pulumi(["refresh", ...now]));
    assert.ok(!run("ps", "-eww", "-o", "args").includes(scene.key));
    await succeeds(second.pulumi(["preview", "--expect-no-changes"]));
    const files = readdirSync(second.home, { recursive: true, withFileTypes: true }).filter((one) =>
      one.isFile(),
    );
    assert.deepEqual(
      files
        .map((one) => path.join(one.parentPath, one.name))
        .filter((file) => readFileSync(file).includes(scene.key)),
      [path.join(second.home, "lab", "key")],
    );
  });

  it("gets another agent, and keeps its containers", async () => {
    scene.second.program(scene.settings(2));
    await scene.grow(() => succeeds(scene.second.pulumi(["up", ...now])));
  });

  it("is destroyed without the program, and leaves no container, volume or firewall rule", async () => {
    const { second } = scene;
    assert.ok((await scene.traces()).some((line) => line.startsWith("-A PREROUTING")));
    second.file("index.js", "throw new Error()");
    second.disconnect();
    await succeeds(second.pulumi(["destroy", ...now]));
    assert.deepEqual(await scene.traces(), []);
    assert.deepEqual(JSON.parse(await succeeds(second.cli(["ls", "--json"]))), []);
  });
});

needsLab.describe(
  "the CLI's cluster on ssh hosts, from a machine that shares its backend @soak",
  function () {
    this.timeout(900_000);
    inOrder(this);
    const scene = new Scene();
    const file = (machine: Workstation, agents: number): string => {
      const cluster = { mesos: { version: "1.11.0", image: "apache" }, ...scene.settings(agents) };
      return machine.file("cluster.yaml", clusterText(cluster));
    };
    const up = (): string[] => ["up", file(scene.second, 2)];
    const down = ["down", scene.name];
    const refuses = async (
      commands: string[][],
      message: RegExp,
      env: Record<string, string> = {},
    ): Promise<void> => {
      scene.second.disconnect();
      for (const args of commands) {
        const { code, stderr } = await scene.second.cli(args, env);
        assert.notEqual(code, 0, stderr);
        assert.match(stderr, message);
        assert.doesNotMatch(stderr, /^\s+at /m);
      }
    };

    it("is stored without a path of the first machine", async () => {
      const { first, name } = scene;
      await succeeds(first.cli(["up", file(first, 1)]));
      const state = await succeeds(first.export(`organization/mesos-matrix/${name}`));
      first.assertNotIn(state);
      assert.doesNotMatch(state, /sourcePosition/);
      await first[Symbol.asyncDispose]();
    });

    it("is left alone if the passphrase is wrong", async () => {
      const before = await scene.traces();
      await refuses([up(), down], /incorrect passphrase.*\n *set PULUMI_CONFIG_PASSPHRASE/, wrongPassphrase);
      assert.deepEqual(await scene.traces(), before);
    });

    it("is shown, previewed and changed", async () => {
      const { second, name } = scene;
      assert.match(await succeeds(second.cli(["status", name])), /is ready/);
      await succeeds(second.cli(["preview", file(second, 1), "--detailed-exitcode"]));
      await scene.grow(() => succeeds(second.cli(["up", file(second, 2)])));
    });

    it("names a host whose key has changed", async () => {
      const host = scene.lab.host(2);
      await host.must("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "/etc/ssh/other_key");
      await configureSshd(host, "HostKey /etc/ssh/other_key");
      await refuses([up()], /host h2 \(root@\S+\): its host key does not match the pinned one/);
    });

    it("accepts that key once the cluster's file names it", async () => {
      const key = await scene.lab.host(2).must("cat", "/etc/ssh/other_key.pub");
      scene.newHostKey = key.split(" ").slice(0, 2).join(" ");
      await succeeds(scene.second.cli(up()));
    });

    it("names a host that does not answer", async () => {
      await configureSshd(scene.lab.host(2), "Port 2222");
      await refuses([up(), down], /host h2 \(root@\S+\): nothing listens on its port 22/);
    });

    it("is removed completely once that host is back", async () => {
      await configureSshd(scene.lab.host(2), "HostKey /etc/ssh/other_key");
      await succeeds(scene.second.cli(down));
      assert.deepEqual(await scene.traces(), []);
    });
  },
);
