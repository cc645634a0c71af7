import assert from "node:assert/strict";
import { type ContainerSituation, troubleOf, type Vitals } from "../../../core/observation/judge-user";

const running = { status: "running", exitCode: 0 };
/** Docker also calls a container unhealthy once it has exited. */
const exited = (exitCode: number): Vitals => ({ status: "exited", exitCode, health: "unhealthy" });
const unhealthy = { ...running, health: "unhealthy" };

describe("trouble in one of the user's containers", () => {
  const scenes: readonly (readonly [string, Vitals | undefined, Partial<ContainerSituation>, string?])[] = [
    ["runs", { ...running, health: "starting" }, {}],
    ["waits to be started", { status: "created", exitCode: 0 }, {}],
    ["cannot start", { status: "created", exitCode: 127, error: "no sh" }, {}, "cannot start (no sh)"],
    ["was removed", undefined, {}, "no longer exists"],
    ["crashed", exited(7), {}, "exited with code 7"],
    ["is dead", { status: "dead", exitCode: 1 }, {}, "exited with code 1"],
    ["finished", exited(0), {}],
    ["is being restarted", { status: "restarting", exitCode: 1, restarts: 1 }, {}],
    [
      "is restarted over and over",
      { status: "restarting", exitCode: 1, restarts: 3 },
      {},
      "keeps exiting with code 1",
    ],
    ["was killed", exited(137), {}, "exited with code 137"],
    ["was killed by a fault", exited(137), { faulted: true }],
    ["crashed after a fault", exited(7), { faulted: true }, "exited with code 7"],
    [
      "ran out of memory after a fault",
      { ...exited(137), outOfMemory: true },
      { faulted: true },
      "ran out of memory",
    ],
    ["is unhealthy", unhealthy, {}, "fails its health check"],
    ["is unhealthy after a fault", unhealthy, { faulted: true }],
    ["is a job whose image has a server's health check", unhealthy, { isJob: true }],
  ];
  for (const [title, vitals, circumstances, expected] of scenes)
    it(`is ${expected === undefined ? "not " : ""}reported if it ${title}`, () => {
      assert.equal(troubleOf(vitals, { isJob: false, faulted: false, ...circumstances }), expected);
    });
});
