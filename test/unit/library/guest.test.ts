import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { globSync, readFileSync, readlinkSync } from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import { root, Scratch } from "../../helpers/harness";

/** Runs a user's script that has neither Docker nor Pulumi, and returns the last line that it prints. */
async function script(code: string, home: Scratch, flags: string[] = []): Promise<string | undefined> {
  const env = {
    HOME: home.path,
    PATH: "",
    DOCKER_HOST: `unix://${home.path}/none.sock`,
    PULUMI_CONFIG: JSON.stringify({ "mesos-matrix:cluster": '{ "mesos": "1.11.0" }' }),
  };
  const inHome = `process.chdir(process.env.HOME); ${code}`;
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, "-e", inHome], {
    cwd: root,
    env,
  });
  return stdout.trim().split("\n").at(-1);
}

const dependency = (name: string): string => JSON.stringify(require.resolve(name));

/** Defines `watch`, which returns a function that lists what has changed since. Pulumi's own changes come before. */
const watcher = `
  const Module = require("node:module");
  const pulumi = require(${dependency("@pulumi/pulumi")});
  const zod = require(${dependency("zod")});
  const listeners = (emitter) => Object.fromEntries(emitter.eventNames().map((name) => [name, emitter.listenerCount(name)]));
  const snapshot = () => new Map(
    Object.entries({
      env: process.env, globalThis, Error, Module, prototype: Module.prototype, extensions: Module._extensions,
      log: pulumi.log, runtime: pulumi.runtime, zod: zod.config(), process: { cwd: process.cwd(), title: process.title },
      listeners: listeners(process), stdout: listeners(process.stdout), stderr: listeners(process.stderr),
    }).flatMap(([name, object]) =>
      Object.entries(Object.getOwnPropertyDescriptors(object)).map(([key, { value }]) => [name + "." + key, value]),
    ),
  );
  const watch = () => {
    // Node and zod set these up on first use.
    zod.object({ a: zod.string() }).safeParse({});
    for (const name of Object.getOwnPropertyNames(globalThis)) if (/^[A-Z]/.test(name)) globalThis[name];
    const before = snapshot();
    return () => {
      const after = snapshot();
      return [...new Set([...before.keys(), ...after.keys()])].filter((key) => !Object.is(before.get(key), after.get(key)));
    };
  };`;

describe("the library in a user's process", () => {
  it("changes no variable, global, listener or setting, when it is imported or called", async () => {
    using home = new Scratch();
    const code = `${watcher}
      (async () => {
        await pulumi.runtime.setMocks({ newResource: ({ name, inputs }) => ({ id: name, state: inputs }) }, "shop", "dev");
        await new Promise((done) => new pulumi.ComponentResource("my:own:Thing", "first").urn.apply(done));
        const changed = watch();
        const { Cluster, readStackSettings } = require(${dependency("mesos-matrix")});
        const mm = require(${dependency("mesos-matrix/automation")});
        const settings = { name: "guest", mesos: "1.11.0" };
        const matrix = { cluster: { mesos: "1.11.0" }, axes: { mesos: ["1.11.0"] }, test: { command: ["/bin/true"] } };
        const calls = {
          import: () => {},
          Cluster: () => new Promise((done) => new Cluster("ci", readStackSettings()).leader.apply(done)),
          connectCluster: () => mm.connectCluster("guest"),
          startCluster: () => mm.startCluster({ mesos: "1.11.0" }),
          previewCluster: () => mm.previewCluster(settings),
          upCluster: () => mm.upCluster(settings),
          destroyCluster: () => mm.destroyCluster("guest"),
          runMatrix: () => mm.runMatrix(matrix, { reporter: "terminal" }),
        };
        const found = [];
        for (const [name, call] of Object.entries(calls)) {
          try {
            await call();
          } catch (error) {
            if (!/docker|pulumi|no cluster/i.test(error.message)) throw error;
          }
          found.push(...changed().map((what) => name + ": " + what));
        }
        console.log(JSON.stringify(found));
      })();`;
    assert.deepEqual(JSON.parse((await script(code, home)) ?? ""), []);
  });

  it("links its installation, for the destroy of an inline program on a new machine", async () => {
    using home = new Scratch();
    await script(`require(${dependency("mesos-matrix")}); setTimeout(() => {}, 1);`, home);
    assert.equal(readlinkSync(path.join(home.path, ".local/state/mesos-matrix/installation")), root);
  });

  it("loads nothing of automation/ for a Pulumi program", async () => {
    using home = new Scratch();
    const code = `require(${dependency("mesos-matrix")}); console.log(JSON.stringify(Object.keys(require.cache)));`;
    const loaded = (JSON.parse((await script(code, home)) ?? "") as string[]).map((file) =>
      path.relative(root, file),
    );
    assert.ok(loaded.includes("dist/components/cluster.js"));
    assert.deepEqual(
      loaded.filter((file) => file.startsWith("dist/automation/")),
      [],
    );
  });

  it("needs neither import() nor a require of an ES module, both of which Jest refuses", async () => {
    using home = new Scratch();
    const files = globSync("dist/**/*.js", { cwd: root })
      .filter((file) => !/^dist\/(?:test|bench|packages|automation\/cli)\/|main\.js$/.test(file))
      .map((file) => readFileSync(path.join(root, file), "utf8").replaceAll(/^\s*(?:\/\/|\/?\*).*$/gm, ""));
    assert.deepEqual(
      files.flatMap((text) => /.*\bimport\(.*/.exec(text) ?? []),
      [],
    );
    const manifest = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as {
      dependencies: object;
    };
    // Only the CLI uses Commander.
    const packages = Object.keys(manifest.dependencies).filter((name) => name !== "commander");
    const code = `
      for (const file of [${[dependency("mesos-matrix"), dependency("mesos-matrix/automation"), ...packages.map(dependency)].join()}]) require(file);
      console.log(require(${dependency("../../../automation/terminal/columns")}).columnsOf("日本"));`;
    assert.equal(await script(code, home, ["--no-experimental-require-module"]), "4");
  });
});
