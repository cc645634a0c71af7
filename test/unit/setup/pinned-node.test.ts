import assert from "node:assert/strict";
import * as path from "node:path";
import { nodeIdentity } from "../../../core/images/node-base";
import { read } from "../../helpers/docs/pages";
import { load } from "../../helpers/load";
import { Machine, run } from "./machine";
import { needsLinux } from "../../helpers/needs";

const { version, checksums } = load("core/launch/pinned-node.js") as {
  version: string;
  checksums: Record<string, string>;
};

describe("the Node of the npm package", () => {
  it("is pinned like a clone's", () => {
    const { packages } = load("package-lock.json") as {
      packages: Record<string, { version: string; integrity: string }>;
    };
    for (const cpu of ["x64", "arm64"]) {
      const locked = packages[`node_modules/node-linux-${cpu}`];
      assert.deepEqual([version, checksums[cpu]], [locked?.version, locked?.integrity]);
    }
  });

  needsLinux.it("gives images the tags that they had in 0.6.0", () => {
    assert.equal(nodeIdentity(process.arch), read(`node_modules/node-linux-${process.arch}/package.json`));
  });

  it("is the project's from 22.12 on, and otherwise the cached one", async () => {
    using machine = new Machine();
    machine.real("dirname");
    machine.make("package/dist");
    const command = machine.write("package/bin/mesos-matrix", read("bin/mesos-matrix"), 0o755);
    const answer = (name: string, own: string): string =>
      `[ "$1" = --version ] && echo v${own} || echo ${name}`;
    const without = await run([command], machine.environment());
    assert.deepEqual([without.code, without.stderr.includes("needs Node 22.12")], [3, true]);

    const cache = path.relative(machine.folder, machine.cache);
    machine.program("node", answer("cached", version), `${cache}/node/${version}-x64`);
    const expected = {
      cached: ["8.17.0", "18.20.8", "20.20.2", "21.7.3", "22.9.0", "22.11.0"],
      own: ["22.12.0", "22.20.0", "24.0.0", "100.0.0"],
    };
    for (const [name, versions] of Object.entries(expected))
      for (const own of versions) {
        machine.program("node", answer("own", own));
        assert.equal((await run([command], machine.environment())).stdout, `${name}\n`, own);
      }
  });
});
