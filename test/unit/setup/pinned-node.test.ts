import assert from "node:assert/strict";
import * as path from "node:path";
import { read } from "../../helpers/docs/pages";
import { load } from "../../helpers/load";
import { Machine, run } from "./machine";

const { version, checksums, startFailure } = load("core/launch/pinned-node.js") as {
  version: string;
  checksums: Record<string, string>;
  startFailure: (binary: string) => Promise<string | undefined>;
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

  it("names the package to install if the system lacks libatomic", async () => {
    using machine = new Machine();
    const loader =
      "node: error while loading shared libraries: libatomic.so.1: cannot open shared object file";
    const node = machine.write("node", `#!/bin/sh\necho '${loader}' >&2; exit 127`, 0o755);
    assert.match((await startFailure(node)) ?? "", /\ninstall the package libatomic1/);
    assert.equal(await startFailure(process.execPath), undefined);
  });

  it("is the project's from 26 on, and otherwise the cached one", async () => {
    using machine = new Machine();
    machine.real("dirname");
    machine.make("package/dist");
    const command = machine.write("package/bin/mesos-matrix", read("bin/mesos-matrix"), 0o755);
    const answer = (name: string, own: string): string =>
      `[ "$1" = --version ] && echo v${own} || echo ${name}`;
    const without = await run([command], machine.environment());
    assert.deepEqual([without.code, without.stderr.includes("needs Node 26")], [3, true]);

    const cache = path.relative(machine.folder, machine.cache);
    machine.program("node", answer("cached", version), `${cache}/node/${version}-x64`);
    const expected = {
      cached: ["8.17.0", "18.20.8", "20.20.2", "22.20.0", "24.21.0", "25.9.0"],
      own: ["26.0.0", "27.1.0", "100.0.0"],
    };
    for (const [name, versions] of Object.entries(expected))
      for (const own of versions) {
        machine.program("node", answer("own", own));
        assert.equal((await run([command], machine.environment())).stdout, `${name}\n`, own);
      }
  });
});
