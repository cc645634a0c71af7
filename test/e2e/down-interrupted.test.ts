import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { localBase } from "../../core/images/debian-base";
import { removeLeftovers } from "../../core/inventory/engine-labels";
import { docker } from "../../core/engine/docker";
import { run } from "../lab/run";
import { type Ended, labelled, Scratch, start, uniqueName } from "../helpers/harness";

/** The docker client is the child of a worker, whose parent is the command. */
const command = "$(ps -o ppid= -p $PPID)";

describe("an interrupted mesos-matrix down command", () => {
  const name = uniqueName("down");
  const label = `mesos-matrix.cluster=${name}`;

  /**
   * Runs `down` with a wrapper around the docker client.
   * @param script a shell script that runs in place of the first `docker container rm`
   */
  async function down(script: string): Promise<Ended & { readonly recorded: boolean }> {
    using scratch = new Scratch();
    const stack = `mesos-matrix/stacks/${name}`;
    scratch.file(
      `${stack}/cluster.json`,
      JSON.stringify({ schema: 1, name, target: "local", hasStack: false, ownership: {} }),
    );
    const lines = [
      "#!/bin/sh",
      `if [ "$1 $2" = "container rm" ] && mkdir "$0.called" 2>/dev/null; then ${script}; fi`,
      `exec '${run("which", "docker").trim()}' "$@"`,
    ];
    scratch.program("docker", lines.join("\n"));
    const env = { XDG_STATE_HOME: scratch.path, PATH: scratch.searchPath() };
    const ended = await start(["bin/mesos-matrix", "down", name], { env }).ended;
    return { ...ended, recorded: existsSync(scratch.at(stack)) };
  }

  beforeEach(() => docker(["create", "--label", label, "--network", "none", localBase, "true"]));
  afterEach(() => removeLeftovers(name));

  it("finishes the removal after one Ctrl-C", async () => {
    const { code, stderr, recorded } = await down(`kill -INT ${command}`);
    assert.match(stderr, /interrupted: still removing/);
    assert.deepEqual([code, recorded, await labelled(label)], [0, false, []]);
  });

  it("stops on a second Ctrl-C even if Docker hangs", async () => {
    const { code, stderr, recorded } = await down(
      `pid=${command}; while kill -INT $pid; do sleep 0.4; done; exit 1`,
    );
    assert.match(stderr, new RegExp(`to remove the rest: \\S+ down ${name}`));
    assert.deepEqual([code, recorded, (await labelled(label)).length], [130, true, 1]);
  });
});
