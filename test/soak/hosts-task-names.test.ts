import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { localBase } from "../../core/images/debian-base";
import { resolverImage } from "../../core/images/sources/helper-images";
import { cli, quietOptions, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { needsLab } from "../helpers/needs";
import { nameSteps, probedCluster } from "../helpers/task-names";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";

const hostResolver = "nameserver 127.0.0.53\n";

needsLab.describe(
  "a cluster with Mesos-DNS that shares its SSH hosts with another, seen from inside",
  function () {
    this.timeout(900_000);
    const first = uniqueName("first");
    const name = uniqueName("names");
    const scratch = new Scratch();
    let lab: Lab;
    let endpoints: Endpoints;

    async function up(cluster: string, settings: object): Promise<Endpoints> {
      const hosts = lab.hosts.map(({ address, hostKey }) => ({ address, hostKey }));
      const target = { kind: "ssh", identity: lab.identity, hosts };
      const file = { apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster: { ...settings, target } };
      const args = ["up", scratch.file("c.yaml", JSON.stringify(file)), "--name", cluster, "--json"];
      const stdout = await succeeds(cli(args, { seconds: 600 }));
      return JSON.parse(stdout) as Endpoints;
    }

    before(async () => {
      const images = await clusterImages();
      lab = await Lab.start([{ images }, { images }]);
      // Each host has a nameserver of its own on loopback, as with systemd-resolved.
      const { reference } = await resolverImage(quietOptions);
      for (const host of lab.hosts) {
        host.write("/etc/resolv.conf", hostResolver);
        await host.must(
          ...[
            "docker",
            "run",
            "--detach",
            "--name",
            "company-dns",
            "--network",
            "host",
            reference,
            "dnsmasq",
            "-k",
          ],
          ...[
            "--no-resolv",
            "--bind-interfaces",
            "--listen-address=127.0.0.53",
            "--host-record=db.test,192.0.2.7",
          ],
        );
      }
      // The first cluster takes port 53, so the second one's Mesos-DNS is on a port that no resolv.conf can name.
      await up(first, { mesos: { version: "1.11.0", image: "apache" }, mesosDns: "0.6.0" });
      endpoints = await up(name, probedCluster(2, localBase));
      assert.match(endpoints.dns?.address ?? "", /:153$/);
    });
    after(async () => {
      await using _ = lab;
      scratch[Symbol.dispose]();
      for (const cluster of [name, first]) {
        await succeeds(cli(["down", cluster], { seconds: 300 }));
      }
      const left =
        "docker ps -a --format '{{.Names}}'; docker network ls -q -f type=custom; ip -4 address | grep 169.254";
      for (const host of lab.hosts)
        assert.equal(await host.must("sh", "-c", `${left}; true`), "company-dns\n");
    });

    it("leaves the hosts' own resolvers alone", () => {
      for (const { root } of lab.hosts)
        assert.equal(readFileSync(`${root}/etc/resolv.conf`, "utf8"), hostResolver);
    });

    nameSteps(() => ({
      endpoints,
      docker: (args) => lab.hosts[0]!.must("docker", ...args),
      otherName: ["address/db.test", "192.0.2.7"],
    }));
  },
);
