import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { load } from "../../helpers/load";
import { Machine, root } from "./machine";

interface Job {
  readonly strategy?: { readonly matrix: { readonly command: readonly string[] } };
  readonly steps?: readonly { readonly run?: string }[];
}

const { version, scripts } = load("package.json") as { version: string; scripts: Record<string, string> };

/** The set-up leaves the packages in the clone, and Pulumi in a cache folder that a script may change. */
const packages = "$HOME/packages";
const pulumi = "${XDG_CACHE_HOME-$HOME}/pulumi";

/** Reports to a file, because a script may ignore the exit code. */
const needs = (marker: string): string =>
  `[ -e "${marker}" ] || { echo "\${0##*/} $*" >>"$HOME/too-early"; exit 3; }`;

/** Shell code for the programs that a job may call. Each fails like the real one if it runs before the set-up. */
const programs = {
  "clone/bin/pulumi": needs(pulumi),
  "clone/bin/mesos-matrix": needs(pulumi),
  "bin/npx": needs(packages),
  "bin/gh": "",
  // The test runner calls the set-up itself.
  "bin/node": `case $* in
    "packages/toolchain/setup.js --only packages") : >"${packages}" ;;
    "packages/toolchain/setup.js --only"*) ;;
    packages/toolchain/setup.js*) : >"${packages}"; : >"${pulumi}" ;;
    packages/toolchain/test.js*) echo 1 passed, 0 failed ;;
    --print*) echo ${version} ;;
    *) ${needs(packages)} ;;
  esac`,
  "bin/npm": `for word; do case $word in run | --silent) shift ;; *) break ;; esac; done
  if [ -f "$HOME/scripts/$1" ]; then exec sh -e "$HOME/scripts/$1"; fi
  ${needs(packages)}`,
  // The container of .ci/on-debian shares the clone, but has a cache of its own.
  "bin/docker": `[ "$1" = run ] || exit 0
  while [ "$1" != mesos-matrix-ci ]; do shift; done
  shift
  [ "$1" = chown ] || XDG_CACHE_HOME=$(mktemp -d) exec "$@"`,
};

/** Runs a job's steps on a runner that has only the checkout, and returns the calls that came before their set-up. */
function callsBeforeSetUp(steps: readonly string[]): string[] {
  using runner = new Machine();
  const clone = runner.make("clone");
  for (const name of [".ci", "Pulumi.full.yaml"])
    cpSync(path.join(root, name), path.join(clone, name), { recursive: true });
  runner.write("clone/CHANGELOG.md", `## ${version}\nA change.\n`);
  for (const [name, code] of Object.entries(programs)) runner.write(name, `#!/bin/sh\n${code}\n`, 0o755);
  for (const [name, code] of Object.entries(scripts)) runner.write(`home/scripts/${name}`, code);
  const record = runner.write("home/too-early", "");

  const env = runner.environment({
    PATH: `${runner.bin}:/usr/bin:/bin`,
    GITHUB_REF_NAME: `v${version}`,
    GITHUB_RUN_NUMBER: "1",
  });
  for (const step of steps) {
    const { status, stderr } = spawnSync("sh", ["-ec", step], { cwd: clone, env, encoding: "utf8" });
    const early = readFileSync(record, "utf8").split("\n").filter(Boolean);
    if (early.length > 0) return early;
    assert.equal(status, 0, `${step}\n${stderr}`);
  }
  return [];
}

/** Lists the `run:` steps of each job, once for each command of its matrix. */
function jobsIn(file: string): string[][] {
  const { jobs } = parse(readFileSync(file, "utf8")) as { jobs: Record<string, Job> };
  return Object.values(jobs).flatMap(({ strategy, steps }) =>
    steps === undefined
      ? []
      : (strategy?.matrix.command ?? [""]).map((command) =>
          steps.flatMap(({ run }) => run?.replace("${{ matrix.command }}", () => command) ?? []),
        ),
  );
}

describe("a job on a runner that has only the checkout", () => {
  const folder = path.join(root, ".github", "workflows");
  for (const name of readdirSync(folder))
    for (const steps of jobsIn(path.join(folder, name)))
      it(`runs the set-up before it needs it: ${name}, ${steps[0]}`, () => {
        assert.deepEqual(callsBeforeSetUp(steps), []);
      });

  const setUp = "node packages/toolchain/setup.js";
  for (const [mistake, steps, call] of [
    ["runs no set-up", ["bin/pulumi up || true"], "pulumi up"],
    ["installs only the packages", [`${setUp} --only packages`, "bin/mesos-matrix ls"], "mesos-matrix ls"],
    ["sets up outside its container", [setUp, ".ci/on-debian bin/pulumi up"], "pulumi up"],
    ["runs an npm script that has no set-up", ["npm run docs"], "node packages/toolchain/compile.js"],
  ] as const)
    it(`fails if it ${mistake}`, () => {
      assert.deepEqual(callsBeforeSetUp(steps), [call]);
    });
});

describe("the weekly matrix of Docker Hub's images", () => {
  it("has no cell that a rule warns about", () => {
    const args = [path.join(root, "dist/automation/cli/main.js"), "check", ".ci/docker-hub.yaml"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
    assert.doesNotMatch(stdout + stderr, /warning/);
    assert.equal(status, 0, stderr);
  });
});
