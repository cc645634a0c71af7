import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import type { Ended } from "../../helpers/harness";
import { load } from "../../helpers/load";
import { Machine, root } from "./machine";

const { ensureBuilt, bundles } = load("core/launch/build.js") as {
  ensureBuilt: (root: string) => void;
  bundles: Record<string, string>;
};
const { packagesPresent } = load("core/launch/packages.js") as { packagesPresent: (root: string) => boolean };

/** JavaScript for a fake compiler. It creates the output files that the bundler needs. */
const bundlerInput = `for (const name of ${JSON.stringify(Object.keys(bundles))}) { fs.mkdirSync("dist/" + name, { recursive: true }); fs.writeFileSync("dist/" + name + "/main.js", ""); }`;

describe("automatic compilation before a run", () => {
  let machine: Machine;
  let clone: string;

  beforeEach(() => {
    machine = new Machine();
    clone = machine.make("clone");
    const compilerOptions = {
      ...{ target: "es2015", lib: ["es5"], module: "commonjs", ignoreDeprecations: "6.0", types: [] },
      ...{
        rootDir: ".",
        outDir: "dist",
        tsBuildInfoFile: "dist/.tsbuildinfo",
        incremental: true,
        noEmitOnError: true,
      },
    };
    machine.write(
      "clone/tsconfig.json",
      JSON.stringify({ compilerOptions, include: ["index.ts", "core/plan/*.ts", "images/**/*.ts"] }),
    );
    machine.write(
      "clone/index.ts",
      'import { part } from "./core/plan/part";\nexport const answer = `the ${part}`;\n',
    );
    machine.write("clone/core/plan/part.ts", 'export const part: string = "first";\n');
    const ofSimulator = {
      ...compilerOptions,
      ...{ rootDir: "../..", outDir: "../../dist", tsBuildInfoFile: "../../dist/simulator.tsbuildinfo" },
    };
    machine.write(
      "clone/packages/simulator/tsconfig.json",
      JSON.stringify({ compilerOptions: ofSimulator, include: ["src/main.ts"] }),
    );
    machine.write(
      "clone/packages/simulator/src/main.ts",
      'import { part } from "../../../core/plan/part";\nexport const role = part;\n',
    );
    for (const folder of Object.keys(bundles).filter((name) => name.startsWith("images/"))) {
      machine.write(`clone/${folder}/main.ts`, "export const started = true;\n");
    }
    machine.write("clone/components/hosts/google-sdk.ts", "export {};\n");
    machine.write("clone/automation/terminal/string-width.ts", "export {};\n");
    machine.write("clone/automation/declarations/sources.ts", "export {};\n");
    machine.make("clone/node_modules");
    for (const name of ["typescript-native", "esbuild"]) {
      symlinkSync(path.join(root, "node_modules", name), path.join(clone, "node_modules", name));
    }
  });
  afterEach(() => machine[Symbol.dispose]());

  const stamp = (): string => path.join(clone, "dist", ".built");
  const lock = (): string => path.join(clone, "node_modules", ".mesos-matrix-build");
  /** Compiles and runs the test's copy of the repository in a separate process, as bin/program.js does. */
  const runProgram = (): Promise<Ended> => {
    const code = `
      try {
        require("./core/launch/build").ensureBuilt(${JSON.stringify(clone)});
      } catch (error) {
        console.error(error.message);
        process.exit(1);
      }
      process.stdout.write(require(${JSON.stringify(path.join(clone, "dist/index.js"))}).answer);`;
    // Use the real temporary folder: the compiler caches its own bytecode there, so it starts faster.
    return machine.node(["-e", code], { TMPDIR: tmpdir() });
  };
  /** Replaces the compiler with a fake, and returns a function that reports how often the fake has run. */
  const countCompilations = (code: string): (() => number) => {
    const log = machine.write("compilations", "");
    rmSync(path.join(clone, "node_modules/typescript-native"));
    const note = `const fs = require("node:fs"); fs.appendFileSync(${JSON.stringify(log)}, "x");`;
    machine.write("clone/node_modules/typescript-native/bin/tsc", `${note} ${code}`);
    return () => readFileSync(log, "utf8").length;
  };
  /** Returns the time of the last compilation. Every compilation rewrites the stamp file. */
  const compiledAt = (): bigint => statSync(stamp(), { bigint: true }).mtimeNs;

  it("compiles on the first run, and after that only if a source file has changed", async () => {
    assert.deepEqual(await runProgram(), { code: 0, stdout: "the first", stderr: "" });
    assert.match(readFileSync(path.join(clone, "dist/simulator.cjs"), "utf8"), /"first"/);
    const before = compiledAt();
    assert.equal((await runProgram()).stdout, "the first");
    assert.equal(compiledAt(), before);
    machine.write("clone/core/plan/part.ts", 'export const part: string = "other";\n');
    assert.equal((await runProgram()).stdout, "the other");
    assert.match(readFileSync(path.join(clone, "dist/simulator.cjs"), "utf8"), /"other"/);
  });

  it("recompiles if a source file is touched, added or removed", () => {
    const starts = countCompilations(bundlerInput);
    ensureBuilt(clone);
    utimesSync(path.join(clone, "index.ts"), 1, 1);
    ensureBuilt(clone);
    machine.write("clone/core/plan/new.ts", "export const added = 1;\n");
    ensureBuilt(clone);
    rmSync(path.join(clone, "core/plan/new.ts"));
    ensureBuilt(clone);
    ensureBuilt(clone);
    assert.equal(starts(), 4);
  });

  it("reports a compile error on every run until it is fixed, rather than running stale code", async () => {
    ensureBuilt(clone);
    machine.write("clone/core/plan/part.ts", "\nexport const part: string = 42;\n");
    for (let time = 0; time < 2; time++) {
      const { code, stdout, stderr } = await runProgram();
      assert.equal(code, 1);
      assert.equal(stdout, "");
      assert.match(
        stderr,
        /^core\/plan\/part\.ts:2:14: error TS2322: Type 'number' is not assignable to type 'string'/m,
      );
    }
    machine.write("clone/core/plan/part.ts", 'export const part: string = "mended";\n');
    assert.equal((await runProgram()).stdout, "the mended");
  });

  it("shows only the compile error, without a stack trace, when Pulumi runs the program", async () => {
    for (const folder of ["bin", "core/launch", "core/launch/patches"]) {
      const scripts = readdirSync(path.join(root, folder)).filter((name) => name.endsWith(".js"));
      for (const name of scripts)
        machine.write(`clone/${folder}/${name}`, readFileSync(path.join(root, folder, name), "utf8"));
    }
    symlinkSync(path.join(root, "node_modules/@pulumi"), path.join(clone, "node_modules/@pulumi"));
    countCompilations('console.log("core/plan/part.ts(2,14): error TS2322: no."); process.exitCode = 2;');
    const program = JSON.stringify(path.join(clone, "bin/program.js"));
    const code = `
      try {
        require(${program});
      } catch (error) {
        console.log(require("@pulumi/pulumi").RunError.isInstance(error), error.message);
      }`;
    assert.match(
      (await machine.node(["-e", code])).stdout,
      /^true core\/plan\/part\.ts:2:14: error TS2322: no\.\n/,
    );
  });

  it("generates the public types before it compiles, without taking them for changed sources", () => {
    const generator = "clone/automation/declarations/sources.ts";
    machine.make("clone/components/settings");
    machine.write(generator, 'export const cluster = "export type Count = number;";\n');
    machine.write(
      "clone/index.ts",
      'export const count: import("./components/settings/cluster.generated").Count = 1;\n',
    );
    ensureBuilt(clone);
    const before = compiledAt();
    ensureBuilt(clone);
    assert.equal(compiledAt(), before);
    machine.write(generator, 'throw new Error("the key has no description");\n');
    assert.throws(() => ensureBuilt(clone), /the key has no description/);
    machine.write(generator, 'export const cluster = "export type Count = string;";\n');
    assert.throws(() => ensureBuilt(clone), /'number' is not assignable to type 'string'/);
  });

  it("adds a hint to a compile error if node_modules does not match the lock file", () => {
    machine.write("clone/index.ts", 'export { gone } from "gone";\n');
    assert.throws(
      () => ensureBuilt(clone),
      /index\.ts:1:22: error TS2307.*node_modules does not match package-lock\.json/s,
    );
    machine.write("clone/package-lock.json", '{"packages":{}}');
    machine.write("clone/node_modules/.package-lock.json", '{"packages":{}}');
    assert.throws(
      () => ensureBuilt(clone),
      (error: Error) => !error.message.includes("package-lock.json"),
    );
  });

  it("suggests running setup.js if the packages are not installed", () => {
    rmSync(path.join(clone, "node_modules"), { recursive: true });
    assert.throws(
      () => ensureBuilt(clone),
      /packages are not installed in .*clone\nrun: node packages\/toolchain\/setup\.js/,
    );
  });

  it("compiles only once if two runs start at the same time", async () => {
    const starts = countCompilations(
      `require(${JSON.stringify(path.join(root, "node_modules/typescript-native/bin/tsc"))});`,
    );
    const ends = await Promise.all([runProgram(), runProgram()]);
    for (const end of ends) assert.deepEqual(end, { code: 0, stdout: "the first", stderr: "" });
    assert.equal(starts(), 1);
  });

  it("recompiles after a failed compilation, even if the sources were reverted", () => {
    const starts = countCompilations(`${bundlerInput} if (fs.existsSync("broken")) process.exitCode = 1;`);
    const part = path.join(clone, "core/plan/part.ts");
    utimesSync(part, 1, 1);
    ensureBuilt(clone);
    utimesSync(part, 2, 2);
    machine.write("clone/broken", "");
    assert.throws(() => ensureBuilt(clone));
    utimesSync(part, 1, 1);
    rmSync(path.join(clone, "broken"));
    ensureBuilt(clone);
    assert.equal(starts(), 3);
  });

  it("does not wait for the build lock if no source file has changed", () => {
    countCompilations(bundlerInput);
    ensureBuilt(clone);
    writeFileSync(lock(), String(process.pid));
    ensureBuilt(clone);
    assert.equal(existsSync(lock()), true);
  });

  it("does not wait for a lock that was left behind by a dead process", async () => {
    const dead = await machine.node(["-e", "process.stdout.write(String(process.pid))"]);
    countCompilations(bundlerInput);
    writeFileSync(lock(), dead.stdout);
    ensureBuilt(clone);
    assert.equal(existsSync(lock()), false);
  });
});

describe("setup lock", () => {
  let machine: Machine;
  beforeEach(() => (machine = new Machine()));
  afterEach(() => machine[Symbol.dispose]());

  /**
   * Starts processes that each increment a counter in a file. Each increment is deliberately slow, so that
   * updates would be lost if the lock did not work.
   */
  const count = (processes: number): Promise<readonly Ended[]> => {
    const code = `
      const fs = require("node:fs");
      const { withLock } = require("./core/launch/lock");
      for (let i = 0; i < 5; i++) {
        withLock("${machine.folder}/lock", () => {
          const before = Number(fs.readFileSync("${machine.folder}/count", "utf8"));
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3);
          fs.writeFileSync("${machine.folder}/count", String(before + 1));
        });
      }`;
    machine.write("count", "0");
    return Promise.all(Array.from({ length: processes }, () => machine.node(["-e", code])));
  };
  const counted = (): string => readFileSync(path.join(machine.folder, "count"), "utf8");

  it("admits one process at a time, even if all of them find a stale lock", async () => {
    const dead = await machine.node(["-e", "process.stdout.write(String(process.pid))"]);
    machine.write("lock", dead.stdout);
    for (const { code, stderr } of await count(4)) assert.equal(code, 0, stderr);
    assert.equal(counted(), "20");
    assert.equal(existsSync(path.join(machine.folder, "lock")), false);
  });

  it("can be taken over if the lock file is empty or too old, even if its pid is still in use", async () => {
    machine.write("lock", "");
    assert.equal((await count(1))[0]?.code, 0);
    utimesSync(machine.write("lock", String(process.pid)), 1, 1);
    assert.equal((await count(1))[0]?.code, 0);
    assert.equal(counted(), "5");
  });

  it("is released when the work fails", async () => {
    const code = `require("./core/launch/lock").withLock("${machine.folder}/lock", () => { throw new Error("no"); })`;
    assert.match((await machine.node(["-e", code])).stderr, /Error: no/);
    assert.equal(existsSync(path.join(machine.folder, "lock")), false);
  });
});

describe("packagesPresent", () => {
  let machine: Machine;
  beforeEach(() => (machine = new Machine()));
  afterEach(() => machine[Symbol.dispose]());

  const locked = { version: "1.0.0", integrity: "sha512-a" };
  const here = { ...locked, optional: true, os: [process.platform], cpu: [process.arch] };
  const elsewhere = { ...here, os: ["plan9"] };
  const present = (lock: object, installed: object): boolean => {
    mkdirSync(path.join(machine.folder, "node_modules"), { recursive: true });
    machine.write("package-lock.json", JSON.stringify({ packages: { "": { name: "project" }, ...lock } }));
    machine.write("node_modules/.package-lock.json", JSON.stringify({ packages: installed }));
    return packagesPresent(machine.folder);
  };

  it("returns true if the installed versions match the lock file", () => {
    assert.equal(present({ "node_modules/a": locked }, { "node_modules/a": locked }), true);
  });

  it("returns false if a package is missing, different or extraneous", () => {
    const lock = { "node_modules/a": locked };
    assert.equal(present(lock, {}), false);
    assert.equal(present(lock, { "node_modules/a": { ...locked, version: "1.0.1" } }), false);
    assert.equal(present(lock, { "node_modules/a": { ...locked, integrity: "sha512-b" } }), false);
    assert.equal(present(lock, { "node_modules/a": locked, "node_modules/b": locked }), false);
  });

  it("requires optional packages only if they are for this platform", () => {
    assert.equal(present({ "node_modules/node": elsewhere }, {}), true);
    assert.equal(present({ "node_modules/node": here }, {}), false);
  });

  it("returns false before the first installation", () => {
    machine.write("package-lock.json", '{"packages":{}}');
    assert.equal(packagesPresent(machine.folder), false);
  });
});
