import assert from "node:assert/strict";
import { clusterDrills } from "../../../core/model/spec/drill-spec";
import { cli, start, uniqueName } from "../../helpers/harness";
import { until } from "../../helpers/until";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { needsLab } from "../../helpers/needs";
import { bringUp, drillCluster, passesDrill } from "../../helpers/drills/scenes";

needsLab.describe("the drill command on SSH hosts", function () {
  this.timeout(900_000);
  const name = uniqueName("drills");
  let lab: Lab;

  before(async () => {
    const images = await clusterImages();
    // Use only two hosts, so that masters, agents and the framework's SSH tunnels share IP addresses.
    lab = await Lab.start([{ images }, { images }]);
    const hosts = lab.hosts.map(({ address, hostKey }) => ({ address, hostKey }));
    await bringUp(name, {
      ...drillCluster("1.11.0"),
      target: { kind: "ssh", identity: lab.identity, hosts },
    });
  });
  after(async () => {
    await cli(["down", name]);
    await lab[Symbol.asyncDispose]();
  });

  for (const drill of clusterDrills) it(`completes the ${drill} drill`, () => passesDrill(name, drill));

  it("resumes a suspended agent even if the drill process is killed", async () => {
    const onHosts = async (script: string): Promise<string> =>
      (await Promise.all(lab.hosts.map((host) => host.must("sh", "-ec", script)))).join("");
    const network = (): Promise<string> => onHosts("iptables -S; iptables -t mangle -S; ip route; ip rule");
    const suspended = "cat /proc/[0-9]*/stat 2>/dev/null | grep -c '(mesos-agent) T' || true";
    const before = await network();
    const drill = start([
      "bin/mesos-matrix",
      "drill",
      name,
      "agent-partitioned",
      "--when",
      "now",
      "--for",
      "5m",
    ]);
    await drill.sees(/is suspended/);
    assert.match(await onHosts(suspended), /1/);
    assert.equal(await network(), before);
    drill.child.kill("SIGKILL");
    await until("the agent is resumed", async () =>
      (await onHosts(suspended)).includes("1") ? undefined : true,
    );
  });
});
