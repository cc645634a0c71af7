import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { root, Scratch } from "../../helpers/harness";

/** A small repository with the real scripts, and CI jobs that copy it. They have no git history or Docker engine. */
class Jobs implements Disposable {
  readonly #scratch = new Scratch();
  readonly #repository = path.join(this.#scratch.path, "repository");
  readonly clone = path.join(this.#scratch.path, "clone");
  readonly cache = path.join(this.#scratch.path, "cache");

  /** Runs the first job, which fills the cache. */
  constructor() {
    const filter = (file: string): boolean => !/\.go$|node_modules/.test(path.relative(root, file));
    for (const name of ["core/launch", "packages/toolchain"])
      cpSync(path.join(root, name), path.join(this.#repository, name), { recursive: true, filter });
    const lock = JSON.stringify({ packages: {} });
    this.#scratch.file("repository/package-lock.json", lock);
    this.#scratch.file("repository/index.ts", "first");
    this.start();
    this.write("node_modules/.package-lock.json", lock);
    this.write("dist/index.js", "compiled");
    this.#node("-e", 'require("./core/launch/build").markBuilt()');
    assert.match(this.run("save"), /packages: saved/);
  }

  /** Starts a job in a new clone, and returns what restoring printed. */
  start(change = (): void => undefined): string {
    rmSync(this.clone, { recursive: true, force: true });
    cpSync(this.#repository, this.clone, { recursive: true });
    change();
    return this.run("restore");
  }

  run(action: string): string {
    return this.#node("packages/toolchain/cache.js", action, this.cache);
  }

  write(name: string, text: string): void {
    mkdirSync(path.dirname(path.join(this.clone, name)), { recursive: true });
    writeFileSync(path.join(this.clone, name), text);
  }

  /** Whether the clone has its packages, and whether it would run without compiling. */
  get state(): readonly [boolean, boolean] {
    const isBuilt = this.#node("-e", 'console.error(require("./core/launch/build").isBuilt())');
    return [existsSync(path.join(this.clone, "node_modules")), isBuilt.includes("true")];
  }

  [Symbol.dispose](): void {
    this.#scratch[Symbol.dispose]();
  }

  #node(...args: string[]): string {
    const { path: folder } = this.#scratch;
    const env = { ...process.env, XDG_CACHE_HOME: folder, DOCKER_HOST: `unix://${folder}/no-engine` };
    const { status, stderr } = spawnSync(process.execPath, args, { cwd: this.clone, env, encoding: "utf8" });
    assert.equal(status, 0, stderr);
    return stderr;
  }
}

describe("the cache of a CI job", function () {
  it("gives a new clone its packages and compiled code, but only for the same sources", () => {
    using jobs = new Jobs();
    jobs.start();
    assert.deepEqual(jobs.state, [true, true]);
    assert.equal(readFileSync(path.join(jobs.clone, "dist", "index.js"), "utf8"), "compiled");
    assert.match(jobs.run("save"), /packages: unchanged/);

    jobs.start(() => jobs.write("cluster.generated.ts", "left by an earlier build"));
    assert.deepEqual(jobs.state, [true, true]);

    const edited = jobs.start(() => jobs.write("index.ts", "other"));
    assert.match(edited, /compiled: not used, because it is for sources [0-9a-f]{20} on /);
    assert.deepEqual(jobs.state, [false, false]);
  });

  it("is not used if it is damaged, and is then saved anew", () => {
    using jobs = new Jobs();
    // tar itself does not notice a change in a file's content.
    const archive = path.join(jobs.cache, "compiled.tar");
    writeFileSync(archive, readFileSync(archive, "latin1").replace("compiled", "tampered"), "latin1");
    truncateSync(path.join(jobs.cache, "packages.json"), 20);
    assert.equal(jobs.start().match(/not used, because it is damaged/g)?.length, 2);
    assert.deepEqual(jobs.state, [false, false]);
    jobs.write("node_modules/.package-lock.json", JSON.stringify({ packages: {} }));
    assert.match(jobs.run("save"), /packages: saved/);
  });

  it("takes no image that may hold the user's files, script or base image", () => {
    const { isCacheable } = createRequire(path.join(root, "packages", "toolchain", "cache.js"))(
      "./action/cache-parts",
    ) as { isCacheable: (image: string) => boolean };
    const named = (name: string): string => `mesos-matrix/${name}:0123456789ab`;
    const ours = [named("zookeeper"), "mesos-matrix/apache:1.11.0-0123456789ab"];
    const users = [
      "agent-software",
      "archive",
      "base",
      "build",
      "clusterd",
      "container",
      "install-tree",
      "java",
    ].map(named);
    assert.deepEqual([...ours, ...users].filter(isCacheable), ours);
  });
});
