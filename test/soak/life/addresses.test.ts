import assert from "node:assert/strict";
import { patient, succeeds } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { Colleagues } from "../../helpers/life/colleagues";
import { app, fill } from "../../helpers/losses/contents";
import { agent, db } from "../../helpers/losses/edits/small-cluster";
import { fatesOf, type Thing } from "../../helpers/losses/judge";
import { observe } from "../../helpers/losses/observer";
import { Site } from "../../helpers/losses/site";
import { needsLab } from "../../helpers/needs";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { tracesOn } from "../../lab/user-ssh";

for (const [tool, count] of [
  ["pulumi", 3],
  ["cli", 1],
] as const)
  needsLab.describe(
    `a cluster on three hosts with ${count === 1 ? "one master, and our" : "three masters, and Pulumi's"} up`,
    function () {
      this.timeout(1_200_000);
      inOrder(this);
      let lab: Lab;
      let team: Colleagues;

      const write = (firstName?: string): void =>
        team.write({
          mesos: { version: "1.11.0", image: "apache" },
          target: {
            ...{ kind: "ssh", identity: lab.identity, knownHosts: lab.knownHosts() },
            hosts: lab.hosts.map(({ address, n }) => ({ address, name: n === 1 ? firstName : undefined })),
          },
          zookeeper: { count },
          masters: { count, flags: { ...patient, allocation_interval: "100ms" } },
          agents: [{ ...agent, count: 2 }],
          marathon: { version: "1.7.216", image: "simulator", flags: { decline_offer_duration: 1000 } },
          apps: [app],
          containers: { db },
          confirm: ["tasks-lost", "container-data-loss", "quorum-loss"],
        });
      const look = async (how: (site: Site) => Promise<readonly Thing[]>): Promise<readonly Thing[]> => {
        using site = new Site(team.name, Object.fromEntries(lab.hosts.map((host) => [host.address, host])));
        return await how(site);
      };
      const keepsData = async (accident: () => Promise<unknown>): Promise<void> => {
        team.takeTurns();
        const before = await look(fill);
        await accident();
        assert.equal(await team.upAsAdvised(), undefined);
        await succeeds(team.cli("wait", team.name));
        const data = ["registry", "zookeeper-data", "volume", "persistent-volumes", "reservations"];
        const fates = fatesOf(before, await look(observe)).filter(({ what }) => data.includes(what));
        assert.deepEqual(new Set(fates.map(({ what }) => what)), new Set(data));
        assert.deepEqual(
          fates.filter(({ isLost }) => isLost),
          [],
        );
      };

      before(async () => {
        const images = await clusterImages();
        lab = await Lab.start([{ images }, { images }, { images }]);
        team = new Colleagues(tool);
        await team.createStack();
        write();
        await succeeds(team.up());
      });
      after(async () => {
        for (const one of [team, lab]) await one[Symbol.asyncDispose]();
      });

      it("keeps its data if each host gets the address of the next", () =>
        keepsData(async () => {
          await Promise.all(lab.hosts.map((host) => host.reboot((host.n % 3) + 1)));
          write();
        }));

      it("keeps the volumes of a host with a new address and no containers, once the file gives the host's name", () =>
        keepsData(async () => {
          await lab.host(1).must("sh", "-c", "docker ps -aq | xargs docker rm -f");
          await lab.host(1).reboot(41);
          write();
          const { code, stdout, stderr } = await team.up();
          assert.notEqual(code, 0);
          write((/list it as \{ name: (\w+),/.exec(stdout + stderr) ?? assert.fail(stdout + stderr))[1]);
        }));

      it("is then removed from every host", async () => {
        team.takeTurns();
        await succeeds(team.destroy());
        for (const host of lab.hosts) assert.deepEqual(await tracesOn(host), []);
      });
    },
  );
