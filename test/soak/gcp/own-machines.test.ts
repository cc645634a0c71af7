import assert from "node:assert/strict";
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { codeBlocks, read } from "../../helpers/docs/pages";
import { root } from "../../helpers/harness";
import { UserSsh } from "../../lab/user-ssh";
import { identity, linkTo, nameOf, projectId, region } from "./api/project";
import { exits, Rig } from "./rig";
import { Vpc } from "./vpc";

/** Stands in for `gcloud compute start-iap-tunnel NAME PORT --listen-on-stdin`, from inside the network's router. */
const tunnel = (router: string, folder: string): string => `#!/bin/sh
[ "$1 $2 $5" = "compute start-iap-tunnel --listen-on-stdin" ] || exit 2
exec ip netns exec ${router} ${process.execPath} -e '
  const socket = require("net").connect({ host: process.argv[1], port: process.argv[2], noDelay: true });
  process.stdin.pipe(socket).on("close", () => process.exit()).pipe(process.stdout);
' "$(cat "${folder}/$3")" "$4"
`;

describe("examples/own-machines", () => {
  const rig = new Rig();
  const user = rig.user();

  it("runs a cluster on private machines in an existing subnet, and leaves only that", async () => {
    const { project } = rig.api;
    const network = `projects/${projectId}/global/networks/corp`;
    const subnetwork = `projects/${projectId}/regions/${region}/subnetworks/corp`;
    const vpc = new Vpc();
    project.vpcs.set(network, vpc);
    project.resources.set(network, identity(network));
    project.resources.set(subnetwork, { ...identity(subnetwork), network: linkTo(network) });
    project.beforeBoot = () => {
      for (const { name, port } of project.machines.values()) user.file(name, port.internal);
    };

    using ssh = new UserSsh();
    ssh.configure(
      codeBlocks(read("examples/own-machines/README.md"), "").find((block) =>
        block.includes("start-iap-tunnel"),
      ) ?? "",
    );
    writeFileSync(ssh.file("../bin/gcloud"), tunnel(vpc.router, user.folder), { mode: 0o755 });
    const cwd = path.join(user.folder, "program");
    cpSync(path.join(root, "examples/own-machines"), cwd, { recursive: true });
    mkdirSync(path.join(cwd, "node_modules"));
    symlinkSync(root, path.join(cwd, "node_modules/mesos-matrix"));
    symlinkSync(path.join(root, "node_modules/@pulumi"), path.join(cwd, "node_modules/@pulumi"));
    const pulumi = (...args: string[]): Promise<string> =>
      exits(0, user.start(["bin/pulumi", ...args, "--stack", "dev", "--non-interactive"], { cwd }).ended);
    const settings = {
      network,
      subnetwork,
      zone: `${region}-b`,
      identity: ssh.key("id_ed25519"),
      masters: 1,
      agents: 1,
    };

    await pulumi("stack", "init");
    const pairs = Object.entries({ ...settings, "gcp:project": projectId });
    await pulumi("config", "set-all", ...pairs.flatMap(([key, value]) => ["--plaintext", `${key}=${value}`]));
    try {
      await pulumi("up", "--yes");
      assert.deepEqual(
        rig.instances.map((one) => [
          one.name,
          nameOf(one.machineType),
          one.networkInterfaces[0]?.accessConfigs,
        ]),
        [
          ["mesos-dev-agent-1", "e2-standard-8", []],
          ["mesos-dev-master-1", "e2-medium", []],
        ],
      );
      const machines = [...project.machines.values()].toSorted((a, b) => a.name.localeCompare(b.name));
      const roles = machines.map(({ host }) =>
        host.must(
          "docker",
          "ps",
          "--filter=label=mesos-matrix.node",
          "--format",
          '{{.Label "mesos-matrix.role"}}',
        ),
      );
      assert.deepEqual(
        (await Promise.all(roles)).map((text) => text.trim().split("\n").sort()),
        [["agent"], ["master", "zookeeper"]],
      );
      const bridge = await machines[0]?.host.must("docker", "network", "inspect", "bridge");
      assert.match(bridge ?? "", /driver\.mtu": "1460"/);
      const name = (await pulumi("stack", "output", "name")).trim();
      assert.match(await exits(0, user.cli("status", name)), /is ready: real Mesos 1\.11\.0/);
      await pulumi("preview", "--expect-no-changes");
    } finally {
      await pulumi("destroy", "--yes", "--skip-preview");
    }
    assert.deepEqual(await rig.inventory(), ["networks/corp", "subnetworks/corp"]);
    project.resources.clear();
    vpc.remove();
  });
});
