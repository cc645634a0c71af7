import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { LABEL } from "../../core/model/labels";
import { removalVariable } from "../../core/model/logical-names";
import { confirming } from "../helpers/consent";
import { debian } from "../helpers/containers-example";
import { cli, type Running, succeeded, uniqueName } from "../helpers/harness";
import { fails, library, Project, succeeds } from "../helpers/library-project";
import { mesos, now } from "../helpers/team";
import { withEnv } from "../helpers/with-env";

const emptied = /no longer declares any cluster or GcpHosts[^]*MESOS_MATRIX_REMOVE_ALL=dev /;

/** A container that never becomes healthy, and so fails its update. */
const broken = { image: debian, command: ["no-such-program"] };

function cluster(settings: object): string {
  return `new m.Cluster("c", ${JSON.stringify({ mesos, ...settings })});`;
}

/** Declares only ZooKeeper, and exports no promise that Pulumi could wait for. */
function ownNodes(settings: object): string {
  return `m.prepareCluster(m.clusterSpec(${JSON.stringify({ mesos, ...settings })})).then((args) => {
    const infrastructure = new m.ClusterInfrastructure(args.plan.cluster, args);
    const servers = args.plan.containers.filter(({ role }) => role === "zookeeper");
    new m.ZookeeperEnsemble(args.plan.cluster, { servers, infrastructure });
  });`;
}

async function objectsOf(kind: "volume" | "container", name: string): Promise<string[]> {
  const ids = await docker([kind, "ls", "--quiet", `--filter=label=${LABEL.cluster}=${name}`]);
  return ids.split("\n").filter(Boolean).sort();
}

describe("the stored data of a program's stack", function () {
  this.timeout(900_000);
  let name: string;
  let project: Project;
  const up = (program: string, ...options: string[]): Running => {
    project.file("index.js", `const m = require(${JSON.stringify(library)});\n${program}`);
    return project.start("up", ...now, ...options);
  };
  /** Returns the reason for which `gc` would keep or remove the cluster. */
  const gcReason = async (): Promise<string> => {
    const env = { PULUMI_BACKEND_URL: `file://${project.path}` };
    const { stdout, stderr } = await succeeded(cli(["gc", "--dry-run", name], { cwd: project.path, env }));
    return stdout + stderr;
  };
  beforeEach(async () => {
    name = uniqueName("data");
    project = new Project(name);
    await project.must("stack", "init", "dev");
  });
  afterEach(async () => {
    await project.must("destroy", ...now).finally(() => project[Symbol.dispose]());
    assert.deepEqual(await objectsOf("volume", name), []);
  });

  it("stays if the program is emptied, or drops its ttl in an update that fails, but not in a partial destroy", async () => {
    await succeeds(up(cluster({ name, ttl: "1h" })));
    await project.must("preview", "--expect-no-changes");
    const containers = await objectsOf("container", name);
    await fails(up(""), emptied);
    assert.deepEqual(await objectsOf("container", name), containers);

    await fails(up(cluster({ name, containers: { broken } })), /no-such-program/);
    assert.match(await gcReason(), /it has no expiry date/);
    await project.must("destroy", ...now, "--target", "**:MesosCluster::c", "--target-dependents");
    assert.deepEqual(await objectsOf("volume", name), []);
  });

  it("stays if a cluster whose first update failed is dropped or renamed, until that is confirmed", async () => {
    await fails(up(cluster({ name, containers: { broken } })), /no-such-program/);
    const volumes = await objectsOf("volume", name);
    assert.notDeepEqual(volumes, []);
    await fails(up(""), emptied);
    const renamed = cluster({ name: `${name}-2` });
    const { stdout } = await fails(up(renamed), new RegExp(`no longer declares ${name}-.* of ${name},`));
    assert.deepEqual(await objectsOf("volume", name), volumes);
    await succeeds(up(renamed, ...confirming(stdout)));
    assert.deepEqual(await objectsOf("volume", name), []);
  });

  it("stays if a cluster of prepareCluster changes its ttl, is renamed or is dropped, until that is confirmed", async () => {
    await succeeds(up(ownNodes({ name, ttl: "1h" })));
    assert.match(await gcReason(), /it lives until/);
    const containers = await objectsOf("container", name);
    await succeeds(up(ownNodes({ name })));
    assert.match(await gcReason(), /it has no expiry date/);
    await fails(up(ownNodes({ name: `${name}-2` })), /no longer declares .* deletes stored data/);
    await fails(up(""), emptied);
    assert.deepEqual(await objectsOf("container", name), containers);

    using _ = withEnv({ [removalVariable]: "dev" });
    await succeeds(up(""));
    assert.deepEqual(await objectsOf("volume", name), []);
  });
});
