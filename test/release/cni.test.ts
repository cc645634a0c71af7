import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync } from "node:fs";
import * as path from "node:path";
import { succeeds } from "../helpers/harness";
import { needsCgroupV1, needsProgram, needsRoot } from "../helpers/needs";
import { AgentCluster, finishes } from "../helpers/agent-cluster";

needsRoot("give an agent the Linux launcher").describe("an agent with CNI networks", function () {
  this.timeout(900_000);

  needsCgroupV1
    .and(needsProgram("apt-get"))
    .it("runs a task on each, whether or not Mesos can read the address in the plugin's result", async () => {
      await using cluster = new AgentCluster();
      const { path: cwd } = cluster.scratch;
      execFileSync("apt-get", ["download", "-qq", "containernetworking-plugins"], { cwd, stdio: "ignore" });
      execFileSync("dpkg-deb", ["-x", globSync(`${cwd}/*.deb`)[0]!, cwd]);
      const networks = [
        { name: "old", cniVersion: "0.2.0", prefix: "198.18.10." },
        { name: "new", cniVersion: "0.3.0", prefix: "198.18.11." },
      ];
      const files = networks.map(({ name, cniVersion, prefix }) => {
        const ipam = { type: "host-local", subnet: `${prefix}0/24`, routes: [{ dst: "0.0.0.0/0" }] };
        const network = { cniVersion, name, type: "bridge", bridge: `${name}0`, isGateway: true, ipam };
        const source = cluster.scratch.file(`${name}.conf`, JSON.stringify(network));
        return { source, target: `/cni/conf/${name}.conf` };
      });
      const flags = {
        ...{ launcher: "linux", isolation: "filesystem/linux" },
        ...{ network_cni_config_dir: "/cni/conf", network_cni_plugins_dir: "/cni/bin" },
      };
      const mounts = [{ source: path.join(cwd, "usr/lib/cni"), target: "/cni/bin" }, ...files];
      await succeeds(cluster.up({ agents: [{ resources: "cpus:1;mem:512", flags, mounts }] }));
      using framework = await cluster.framework();
      for (const { name, prefix } of networks) {
        const container = { type: "MESOS", network_infos: [{ name }] };
        await finishes(framework, name, `ip address show eth0 | grep -q 'inet ${prefix}'`, { container });
      }
      assert.match(JSON.stringify(framework.updates), /"ip_address":"198\.18\.10\.2"/);
    });
});
