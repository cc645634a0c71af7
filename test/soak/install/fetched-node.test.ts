import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, utimesSync } from "node:fs";
import { createServer } from "node:http";
import * as path from "node:path";
import { launchScript } from "../../../core/system/launch";
import { packageVersion } from "../../../core/system/paths";
import { listen } from "../../helpers/free-port";
import { type Ended, root, succeeds } from "../../helpers/harness";
import { outside } from "../../helpers/outside";
import { useScratch } from "../../helpers/scratch";
import { installTools, nodePackage, pack } from "./packages";

const { version } = launchScript("pinned-node");
const name = `node-linux-${process.arch}`;

describe("the npm package on a Node that is too old", function () {
  this.timeout(600_000);
  const scratch = useScratch("suite");
  let archives: Record<"working" | "wrong", string>;
  let programs: Record<16 | 20, string>;
  let state: "working" | "wrong" | "stalled" | "offline";
  const at = (...names: string[]): string => scratch.at(...names);
  const cache = (): string => at("home", ".cache", "mesos-matrix", "node", `${version}-${process.arch}`);

  /** A private registry, which only the project's .npmrc names. */
  const registry = createServer(({ url, headers }, response) => {
    const dist = { tarball: `http://${headers.host}/node.tgz` };
    if (state === "offline") response.destroy();
    else if (headers.authorization !== "Bearer test-token") response.writeHead(401).end();
    else if (url === `/${name}`)
      response.end(JSON.stringify({ name, versions: { [version]: { name, version, dist } } }));
    else if (state === "stalled")
      response.write(readFileSync(archives.working).subarray(0, 1e6), () => registry.emit("stalled"));
    else response.end(readFileSync(archives[state]));
  });

  /** The arguments for `env` that start the CLI without this machine's settings for npm. */
  const command = (node: 16 | 20, ...variables: string[]): string[] => [
    ...["-i", `HOME=${at("home")}`, `PATH=${programs[node]}:/usr/bin:/bin`, ...variables],
    ...[at("my project/node_modules/mesos-matrix/bin/mesos-matrix"), "--version"],
  ];
  const start = (node: 16 | 20 = 16, ...variables: string[]): Promise<Ended> =>
    outside(scratch.path, ["env", ...command(node, ...variables)]);

  before(async () => {
    archives = { working: await pack(at(), nodePackage(version)), wrong: await pack(at()) };
    programs = {
      16: await installTools(at("16"), nodePackage("16"), "npm@8"),
      20: await installTools(at("20"), nodePackage("20"), "npm@10"),
    };
    const installed = at("my project/node_modules/mesos-matrix");
    mkdirSync(installed, { recursive: true });
    await succeeds(outside(installed, ["tar", "-xzf", archives.wrong, "--strip-components=1"]));
    symlinkSync(path.join(root, "node_modules"), at("node_modules"));
    const address = `//127.0.0.1:${await listen(registry)}/`;
    scratch.file("my project/.npmrc", `registry=http:${address}\n${address}:_authToken=test-token\n`);
  });

  beforeEach(() => {
    state = "working";
    rmSync(at("home"), { recursive: true, force: true });
    mkdirSync(at("home"));
  });

  after(() => {
    registry.close().closeAllConnections();
  });

  it("fetches Node from the project's registry for two starts at once, and then works offline", async () => {
    const stdout = `${packageVersion()}\n`;
    for (const ended of await Promise.all([start(16), start(20)])) {
      assert.equal(ended.stdout, stdout, ended.stderr);
      assert.match(ended.stderr, /^mesos-matrix: fetching node-linux.*\n(?:.*still fetching.*\n)*$/);
    }
    assert.deepEqual(readdirSync(cache()), ["node"]);
    state = "offline";
    assert.deepEqual(await start(), { code: 0, stdout, stderr: "" });
  });

  for (const signal of ["SIGINT", "SIGKILL"] as const)
    it(`recovers from ${signal} during the download`, async () => {
      state = "stalled";
      const child = spawn("env", command(16), { cwd: at(), detached: true });
      await once(registry, "stalled");
      process.kill(-child.pid!, signal);
      await once(child, "close");
      const drafts = readdirSync(cache());
      assert.equal(drafts.length, signal === "SIGKILL" ? 1 : 0);
      for (const draft of drafts) utimesSync(path.join(cache(), draft), 0, 0);

      state = "working";
      await succeeds(start());
      assert.deepEqual(readdirSync(cache()), ["node"]);
    });

  it("discards a download with another checksum", async () => {
    state = "wrong";
    const { code, stderr } = await start();
    assert.match(stderr, /has the wrong checksum/);
    assert.deepEqual([code, readdirSync(cache())], [3, []]);
  });

  it("names the remedies when it is offline", async () => {
    state = "offline";
    const { code, stderr } = await start();
    assert.match(
      stderr,
      /npm cannot fetch .*\(ECONNRESET\)\ncheck the network.*\n.*\nput a newer node first on PATH\n$/,
    );
    assert.equal(code, 3);
  });

  it("names a cache that cannot be written", async () => {
    const { code, stderr } = await start(16, `XDG_CACHE_HOME=${scratch.file("a-file", "")}`);
    assert.match(stderr, /cannot store Node in .*a-file.*\nset XDG_CACHE_HOME/);
    assert.equal(code, 3);
  });
});
