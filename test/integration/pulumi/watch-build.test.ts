import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:net";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { until } from "../../helpers/until";
import { WatchedFolder } from "../../unit/runs/watched-folder";

describe("watch mode with a build", () => {
  /**
   * Returns the output up to the first rest. A socket that hangs up stands in for the Docker engine, and shows when
   * the round has moved on from the build to the images.
   */
  async function watchAndSave(file: string): Promise<string> {
    using project = new WatchedFolder();
    project.write(".gitignore", "*\n");
    project.write("conf/a", "");
    const mounts = ["conf", "built"].map((source) => ({ source, target: `/${source}` }));
    const build = ["sh", "-c", "echo $$ > built"];
    project.matrix("matrix.yaml", { cluster: { masters: { mounts } }, test: { build } });
    let isReached = false;
    await using engine = createServer((socket) => {
      if (!isReached && existsSync(project.at("built"))) {
        isReached = true;
        project.write(file, "saved");
      }
      socket.destroy();
    });
    await once(engine.listen(project.at("engine")), "listening");
    const env = { DOCKER_HOST: `unix://${project.at("engine")}`, XDG_STATE_HOME: project.at("state") };
    const child = spawn(path.join(packageRoot, "bin/mesos-matrix"), ["run", "--watch", "matrix.yaml"], {
      cwd: project.path,
      env: { ...process.env, ...env },
      stdio: ["ignore", "ignore", "pipe"],
    });
    const closed = once(child, "close");
    let output = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (output += text));
    try {
      const hasEnded = (): boolean => output.includes("watching for changes") || child.exitCode !== null;
      await until("watch mode rests", () => hasEnded() || undefined, 120, 20);
    } finally {
      child.kill("SIGINT");
      await closed;
    }
    assert.ok(isReached, output);
    return output;
  }

  it("runs again for an ignored file that is saved after the build, but not for the build's output", async () => {
    const output = await watchAndSave("conf/a");
    assert.deepEqual(output.match(/changed: .*/g), ["changed: conf/a"], output);
  });
});
