// Draws matrices, and runs each on this machine and on another one. SEED selects other draws.
import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import * as path from "node:path";
import fc from "fast-check";
import { docker } from "../../core/engine/docker";
import { dockerProxyImage } from "../../core/images/sources/helper-images";
import { cli, quietOptions, reportOf, root, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters, needsLab } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";
import type { Lab } from "../lab/lab";
import { clusterObjectsOn, preload, runOn, startMachines } from "../lab/machines";

const drawsInCi = 2;
const allDraws = 30;

/** `data/logs` is mounted twice: inside `data`, and as a separate mount. */
const targets = { data: "/data", "data/logs": "/logs", conf: "/conf" };
const inProject = Object.keys(targets).map((folder) => `${folder}/value`);
const onAgent = ["/data/value", "/data/logs/value", "/logs/value", "/conf/value"];

const digit = fc.integer({ min: 3, max: 9 });
const access = (by: "test" | "task", files: readonly string[]) =>
  fc.record({
    by: fc.constant(by),
    file: fc.constantFrom(...files),
    writes: fc.option(digit, { nil: undefined, freq: 3 }),
  });
const matrices = fc.record({
  testInImage: fc.boolean(),
  dockerTask: fc.boolean(),
  writable: fc.subarray(Object.keys(targets)),
  steps: fc.array(fc.oneof(access("test", inProject), access("task", onAgent)), {
    minLength: 2,
    maxLength: 4,
  }),
  /** Whether `test.build` builds the image, or the user does before the run. */
  buildsInRun: fc.boolean(),
  staleTag: fc.boolean(),
  /** Whether the other machine has run the project before its last edit. */
  ranBefore: fc.boolean(),
  version: digit,
});
type Draw = typeof matrices extends fc.Arbitrary<infer T> ? T : never;

/** The reasons for which docs/machines.md allows another verdict than this machine's. */
const namedReasons =
  /changed on this machine after the cluster got its copy|which the test on this machine cannot see/;

needsLab
  .and(needsClusters(1))
  .describe("a drawn matrix has the same verdict on another machine", function () {
    this.timeout(900_000);
    let lab: Lab;
    let draws: Draw[];
    /** Any of our images that has Node.js will do. */
    let base: string;
    const project = useScratch();

    before(async () => {
      draws = await fc.sample<Draw>(matrices, { numRuns: allDraws, plugins: [fc.unbiased()] });
      const proxy = await dockerProxyImage(quietOptions);
      base = proxy.reference;
      lab = await startMachines(1);
      await preload(lab, [proxy]);
    });
    after(() => lab[Symbol.asyncDispose]());

    const dockerfile = (version: number): string =>
      `FROM ${base}\nENTRYPOINT []\nRUN echo ${version} >/version\n`;

    /** Writes every file anew, because a run on this machine changes them. */
    const write = (draw: Draw, tag: string, version: number): void => {
      for (const [n, file] of inProject.entries()) project.file(file, `${version + 10 * n}\n`);
      project.file("image/Dockerfile", dockerfile(version));
      cpSync(path.join(root, "examples/node-framework"), project.at("framework"), { recursive: true });
      cpSync(path.join(root, "test/fixtures/programs/drawn-steps.js"), project.at("test.js"));
      const mounts = Object.entries(targets).map(([source, target]) => ({
        source,
        target,
        readOnly: !draw.writable.includes(source),
      }));
      const steps = [
        ...draw.steps,
        ...(draw.testInImage ? [{ by: "test", file: "/version" }] : []),
        ...(draw.dockerTask ? [{ by: "docker", file: "/version" }] : []),
      ];
      const agent = {
        resources: "cpus:1;mem:512",
        mounts,
        ...(draw.dockerTask && { containerizers: "docker,mesos" }),
      };
      const test = {
        env: { STEPS: JSON.stringify(steps), TASK_IMAGE: tag },
        timeout: "3m",
        ...(draw.testInImage && { image: tag }),
        ...(draw.buildsInRun && { build: ["docker", "build", "--force-rm", "--tag", tag, "image"] }),
      };
      project.file(
        "matrix.yaml",
        matrixFile({ cluster: { agents: [agent] }, command: ["node", "test.js"], test }),
      );
    };

    for (let n = 0; n < allDraws; n++)
      it(`in draw ${n + 1}${n < drawsInCi ? "" : " @soak"}`, async () => {
        const draw = draws[n]!;
        const tag = `${uniqueName("drawn")}:dev`;
        const env = { DOCKER_BUILDKIT: "0" };
        const built = new Set<string>();
        const idOf = ["image", "inspect", "--format", "{{.Id}}", tag];
        const run = async (version: number, on: string) => {
          write(draw, tag, version);
          if (!draw.buildsInRun)
            await docker(["build", "--tag", tag, project.at("image")], { timeout: 200, env });
          const args = ["run", "matrix.yaml", "--json", "--on", on];
          const { stdout, stderr } = await cli(args, { cwd: project.path, env, seconds: 280 });
          built.add((await docker(idOf)).trim());
          const { out, cells } = reportOf(stdout);
          const { name, verdict, reason, unverified = false } = cells[0]!;
          const story = `${JSON.stringify(draw)}\n${reason}\n${stderr}`;
          assert.ok(["passed", "failed"].includes(verdict), story);
          const seen = readFileSync(path.join(out, name, "seen"), "utf8");
          assert.match(seen, /^[\d ]+$/, story);
          return { verdict, reason, unverified, seen, story };
        };
        const host = lab.host(1);
        const machine = JSON.stringify(runOn(lab));
        try {
          if (draw.staleTag)
            await host.exec(["docker", "build", "--tag", tag, "-"], { input: dockerfile(1) });
          const stale = draw.staleTag ? await host.must("docker", ...idOf) : undefined;
          if (draw.ranBefore) await run(draw.version - 1, machine);
          const there = await run(draw.version, machine);
          const here = await run(draw.version, "local");

          assert.equal(here.unverified, false, here.story);
          // Only a test on this machine has other files than its cluster, and only once one side writes.
          const maySplit = !draw.testInImage && draw.steps.some(({ writes }) => writes !== undefined);
          if (there.unverified && maySplit) assert.match(there.reason, namedReasons, there.story);
          else {
            assert.deepEqual([there.verdict, there.unverified], [here.verdict, false], there.story);
            if (here.verdict === "passed" || !maySplit) assert.equal(there.seen, here.seen, there.story);
          }
          if (stale !== undefined) assert.equal(await host.must("docker", ...idOf), stale);
          assert.deepEqual(await clusterObjectsOn(host), []);
        } finally {
          for (const image of [tag, ...built]) await docker(["image", "rm", image]).catch(() => undefined);
        }
      });
  });
