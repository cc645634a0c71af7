import assert from "node:assert/strict";
import { localBase } from "../../core/images/debian-base";
import { docker } from "../../core/engine/docker";
import { inOrder } from "../helpers/in-order";
import { addressOf, leadingState } from "../helpers/mesos";
import { withImages } from "../helpers/with-images";
import { cli, clusterText, Scratch, succeeds, uniqueName } from "../helpers/harness";

describe("an upgrade of a cluster with the user's containers", function () {
  this.timeout(900_000);
  inOrder(this);
  const name = uniqueName("upgrade-db");
  const scratch = new Scratch();
  const upgrade = ["upgrade", name, "--to", "1.11.0"];
  const file = (version: string): string => {
    const idle = { image: localBase, command: ["sleep", "infinity"] };
    const cluster = {
      mesos: { version, image: "apache" },
      libmesos: true,
      agents: [{ version, resources: "cpus:1;mem:512" }],
      containers: { db: idle, scheduler: { ...idle, environment: { V: "${MESOS_MATRIX_MESOS_VERSION}" } } },
    };
    const text = clusterText(cluster, name);
    return scratch.file("cluster.yaml", text);
  };
  const versions = async (): Promise<unknown[]> => {
    const state = await leadingState([await addressOf(`${name}-master-1`, 5050)]);
    return [state?.version, ...(state?.slaves ?? []).map(({ version }) => version)];
  };
  const row = (): Promise<string> => docker(["exec", `${name}-db`, "ls", "/row"]);

  withImages();
  before(async () => {
    await succeeds(cli(["up", file("1.4.3")], { seconds: 600 }));
    await docker(["exec", `${name}-db`, "touch", "/row"]);
  });
  after(async () => {
    await cli(["down", name], { seconds: 300 });
    scratch[Symbol.dispose]();
  });

  it("is refused if it must recreate one of them, and names only that one", async () => {
    const { code, stderr } = await cli(upgrade, { seconds: 600 });
    assert.equal(code, 2, stderr);
    assert.match(stderr, /! Upgrade Mesos .*\n +Discards the files of scheduler that are not in a volume/);
    assert.equal(stderr.match(/^ +! /gm)?.length, 1, stderr);
    assert.deepEqual(await versions(), ["1.4.3", "1.4.3"]);
  });

  it("changes agents that have their own version too, and leaves the database alone", async () => {
    const { code, stderr } = await cli([...upgrade, "--yes"], { seconds: 300 });
    assert.equal(code, 0, stderr);
    assert.deepEqual(await versions(), ["1.11.0", "1.11.0"]);
    assert.match(await row(), /^\/row/);
    assert.match(stderr, /the earlier libmesos stays in db\n/);
  });

  it("leaves nothing to change for a file with the new version", async () => {
    await succeeds(cli(["preview", file("1.11.0"), "--detailed-exitcode"]));
  });
});
