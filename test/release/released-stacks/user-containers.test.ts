// Run this test with `npm run test:release released-stacks`. It needs the git history.
import assert from "node:assert/strict";
import * as path from "node:path";
import { docker } from "../../../core/engine/docker";
import { debian, exampleContainers } from "../../helpers/containers-example";
import { clusterText, root, start, succeeds, uniqueName } from "../../helpers/harness";
import { checkOut } from "../../helpers/released-tree";
import { useScratch } from "../../helpers/scratch";

const release = "12696d20";

describe(`a cluster with the user's containers that ${release} created`, function () {
  this.timeout(1_200_000);
  const name = uniqueName("old-containers");
  const scratch = useScratch("suite");

  async function run(tree: string, ...args: string[]): Promise<string> {
    const program = path.relative(root, path.join(tree, "bin", "mesos-matrix"));
    const options = { cwd: scratch.path, seconds: 900, env: { TOKEN: "plum-tree-4711" } };
    const stdout = await succeeds(start([program, ...args], options).ended);
    return stdout;
  }
  const containers = async (): Promise<string[]> =>
    (await docker(["ps", "--all", "--filter", `name=${name}-`, "--format", "{{.Names}} {{.ID}}"])).split(
      "\n",
    );

  after(() => run(root, "down", name));

  it("keeps every container when it gets another agent", async () => {
    const { db, scheduler } = exampleContainers();
    const others = {
      migrate: { image: debian, command: "true", depends_on: ["db"] },
      tools: {
        image: debian,
        command: "sleep 3600",
        user: "nobody",
        environment: { TOKEN: { secret: { env: "TOKEN" } }, MODE: "test" },
        volumes: ["/cache", `${path.join(root, "examples")}:/examples`],
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      },
    };
    const file = (count: number): string => {
      const cluster = { mesos: "1.11.0", agents: [{ count }], containers: { db, scheduler, ...others } };
      const config = clusterText(cluster, name);
      return scratch.file("cluster.yaml", config);
    };
    await run(checkOut(release, scratch), "up", file(1));
    const before = await containers();
    assert.match(await run(root, "preview", file(1)), /no change/);
    await run(root, "up", file(2));
    const after = await containers();
    assert.deepEqual(
      after.filter((line) => !line.includes("-agent-2 ")),
      before,
    );
    assert.equal(after.length, before.length + 1);
  });
});
