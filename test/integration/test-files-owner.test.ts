import assert from "node:assert/strict";
import { chownSync, lstatSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { foreignFiles } from "../../automation/runs/test/test-files-owner";
import { Scratch, uniqueName } from "../helpers/harness";
import { finish } from "../lab/run";
import { isRoot, needsRoot } from "../helpers/needs";

const uid = isRoot ? 4242 : (process.getuid?.() ?? 0);

describe("a test that runs in test.image", () => {
  it("creates files that belong to the user, even though it runs as root", async () => {
    using scratch = new Scratch();
    const [source = "", out = "", cache = ""] = ["project", "out", "cache"].map(
      (name) => `${scratch.path}/${name}`,
    );
    for (const folder of [source, out, cache, `${source}/src`]) mkdirSync(folder);
    if (isRoot) await finish(["chown", "-R", `${uid}:${uid}`, scratch.path]);
    const script = `set -e; test "$(id -u)" = 0; umask 077; mkdir -p target/classes; touch target/classes/A src/B
      ln -s /etc/passwd link; touch ${out}/result.xml /root/.m2/jar`;
    const container = {
      ...{ plan: { cluster: uniqueName("owner"), labels: {} }, image: "mesos-matrix/debian:bookworm" },
      ...{ command: ["sh", "-c", script], env: {}, secret: [], folders: { source, out } },
      mounts: [{ source: cache, target: "/root/.m2", readOnly: false }],
    };
    const drop = `process.setgroups([${statSync("/var/run/docker.sock").gid}]); process.setgid(${uid}); process.setuid(${uid});`;
    const program = `
      const { createTestContainer, removeTestContainer } = require("${require.resolve("../../automation/runs/test/test-container")}");
      ${isRoot ? `${drop} process.env.DOCKER_CONFIG = "${scratch.path}";` : ""}
      createTestContainer(${JSON.stringify(container)}).then(async (created) => {
        try {
          require("child_process").execFileSync("docker", ["start", "--attach", created.name]);
          console.log(JSON.stringify(await created.collectFiles()));
        } finally {
          await removeTestContainer(created.name);
        }
      });`;
    const { stdout, stderr } = await finish([process.execPath, "-e", program]);
    assert.equal(stdout, "[]\n", stderr);
    const files = readdirSync(scratch.path, { recursive: true, encoding: "utf8" });
    assert.equal(files.length, 11);
    assert.deepEqual(
      files.filter((file) => lstatSync(scratch.at(file)).uid !== uid),
      [],
    );
  });

  needsRoot("create files of other users").it(
    "does not change the owner of older files or of files in other users' folders",
    () => {
      using scratch = new Scratch();
      const [own = "", shared = ""] = ["own", "shared"].map((name) => scratch.at(name));
      for (const folder of [own, shared]) mkdirSync(folder);
      chownSync(own, uid, uid);
      const older = path.join(own, "older");
      mkdirSync(older);
      const since = statSync(older).birthtimeMs + 1;
      while (Date.now() < since + 50);
      for (const folder of [own, shared, older]) writeFileSync(path.join(folder, "new"), "");
      assert.deepEqual(foreignFiles(own, uid, since), [path.join(own, "new")]);
      assert.deepEqual(foreignFiles(shared, uid, since), []);
    },
  );
});
