// This test needs the git history.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { docker } from "../../../core/engine/docker";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { debian } from "../../helpers/containers-example";
import { clusterText, root, start, succeeds, uniqueName } from "../../helpers/harness";
import { checkOut } from "../../helpers/released-tree";
import { useScratch } from "../../helpers/scratch";

for (const release of ["12696d20", "817ba83a", "6c02ebd3"])
  describe(`a cluster that ${release} created without storing its settings`, function () {
    this.timeout(1_200_000);
    const name = uniqueName("one-node");
    const scratch = useScratch("suite");
    const token = "plum-tree-4711";

    function run(tree: string, ...args: string[]): Promise<string> {
      const program = path.relative(root, path.join(tree, "bin", "mesos-matrix"));
      return succeeds(
        start([program, ...args], { cwd: scratch.path, seconds: 900, env: { TOKEN: token } }).ended,
      );
    }
    const containers = async (): Promise<string[]> =>
      (await docker(["ps", "--all", "--filter", `name=^${name}-`, "--format", "{{.Names}} {{.ID}}"])).split(
        "\n",
      );
    const file = (verbosity: string): string => {
      const agents = [{ containerizers: "docker,mesos" }, { env: { GLOG_v: verbosity } }];
      const environment = { TOKEN: { secret: { env: "TOKEN" } } };
      const db = { image: debian, command: "sleep 3600", environment, volumes: ["rows:/data"] };
      const cluster = { mesos: { version: "1.11.0", image: "apache" }, agents, containers: { db } };
      return scratch.file("cluster.yaml", clusterText(cluster, name));
    };

    after(() => run(root, "down", name));

    it("replaces only the edited node, and then names the keys of its edits", async () => {
      await run(checkOut(release, scratch), "up", file("0"));
      const before = await containers();
      assert.match(
        await run(root, "preview", file("1")),
        /1 change;[^]*cannot\s+be\s+named:\s+it\s+differs\s+in\s+GLOG_v/,
      );

      await run(root, "up", file("1"), "--yes");
      const after = await containers();
      assert.deepEqual(
        before.filter((line) => !after.includes(line)).map((line) => line.split(" ")[0]),
        [`${name}-agent-2-1`],
      );
      assert.equal(after.length, before.length);

      assert.match(
        await run(root, "preview", file("2")),
        /Update the agents \(agents\[1\]\.env\.GLOG_v changed\)/,
      );
      const state = await succeeds(start(["bin/pulumi", "stack", "export", "--stack", name]).ended);
      const record = readFileSync(path.join(stackFolder(name), "cluster.json"), "utf8");
      for (const text of [state, record]) assert.ok(text.includes('"sections') && !text.includes(token));
    });
  });
