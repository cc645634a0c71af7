import assert from "node:assert/strict";
import { chmodSync, readdirSync, statSync } from "node:fs";
import * as path from "node:path";
import { type BuildContext, buildOnce, buildReference } from "../../../core/images/build/build-once";
import { quietOptions } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";

describe("the build of one of our images", () => {
  const machine = useFakeMachine();

  /** Returns the arguments that Docker gets, and the modes of the files in its context. */
  async function build(context: Partial<BuildContext>): Promise<{ command: string; modes: string[] }> {
    const seen = { command: "", modes: [] as string[] };
    machine.on(/^docker build /, ({ args }) => {
      const folder = args.at(-1)!;
      const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
      seen.command = args.join(" ");
      seen.modes = names.map(
        (name) => `${(statSync(path.join(folder, name)).mode & 0o777).toString(8)} ${name}`,
      );
      machine.hasImages = true;
      return {};
    });
    await buildOnce({ name: "x", files: {}, args: {}, ...context }, quietOptions);
    return seen;
  }

  for (const [clone, mode, umask] of [
    ["a clone made with umask 077", 0o600, 0o077],
    ["a file system on which everything is executable", 0o777, 0o000],
  ] as const)
    it(`normalises the modes of files copied from ${clone}`, async () => {
      const files = {
        "tasks/run": machine.file("run", "#!/bin/sh\n"),
        "tasks/lib/module.py": machine.file("module.py", ""),
        node: machine.file("node", "\u007FELF"),
      };
      for (const file of Object.values(files)) chmodSync(file, mode);
      const before = process.umask(umask);
      const { modes } = await build({ files }).finally(() => process.umask(before));
      assert.deepEqual(modes, [
        "755 node",
        "755 tasks",
        "755 tasks/lib",
        "644 tasks/lib/module.py",
        "755 tasks/run",
      ]);
    });

  it("avoids the name that release 0.2.0 gave it, because that image may have incorrect file modes", () => {
    const context = { name: "x", files: { a: "unread" }, known: { a: "a" }, args: { BASE: "sha256:1" } };
    assert.notEqual(buildReference(context), "mesos-matrix/x:6964bbfeab3d");
  });

  for (const [title, proxy, network, expected] of [
    ["keeps off this machine's network by default", "http://proxy.example:3128", undefined, false],
    ["uses it to reach a proxy on localhost", "http://localhost:3128", undefined, true],
    ["uses it to reach a mirror on localhost", "http://proxy.example:3128", "host", true],
  ] as const)
    it(title, async () => {
      const proxies = { http_proxy: proxy, https_proxy: proxy, HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
      using _ = withEnv({ ...proxies, DOCKER_CONFIG: machine.path });
      const { command } = await build({ network });
      assert.match(command, /--tag mesos-matrix\/x:/);
      assert.equal(command.includes("--network host"), expected);
    });
});
