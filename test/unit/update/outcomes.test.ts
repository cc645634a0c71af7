import assert from "node:assert/strict";
import {
  notReady,
  proveAgain,
  startApps,
  startUserContainers,
} from "../../../automation/clusters/update/prove-again";
import { removesAfter, runnerDiedReason } from "../../../automation/worker/protocol";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { cluster, clusterFile } from "../config/problems";
import { useFakeMachine } from "../fake/machine";

const progress = { signal: new AbortController().signal, onProgress: (): void => undefined };

describe("a cluster whose user's container has failed", () => {
  const settings = {
    mesos: "1.11.0",
    marathon: "1.8.222",
    containers: { db: { image: "pg", ports: [5432] } },
  };
  const apps = [{ id: "/web", cmd: "serve ${MESOS_MATRIX_DB_HOST}" }];
  const prepare = (more: object): ReturnType<typeof preparedCluster> => {
    const spec = {
      ...cluster(clusterFile(JSON.stringify({ ...settings, ...more }))),
      name: "c",
      readyTimeout: 1,
      appsTimeout: 1,
    };
    return preparedCluster(spec, unresolvedInputs(spec));
  };
  const machine = useFakeMachine();
  beforeEach(() => {
    machine.add("c-db", { state: "exited", exitCode: 1 });
  });

  it("is not ready after a reset, if its apps need that container", async () => {
    const outcome = await startApps(prepare({ apps }), "master-1", progress);
    assert.match(JSON.stringify(outcome), /^\{"kind":"not-ready","message":"c\b.*\bdb\b/);
  });

  it("is ready after a reset if it has no apps, until its test starts the container", async () => {
    const prepared = prepare({});
    assert.deepEqual(await startApps(prepared, "master-1", progress), { kind: "ready", leader: "master-1" });
    assert.equal(
      (await startUserContainers(prepared.plan, progress.signal, progress.onProgress))?.kind,
      "not-ready",
    );
  });

  it("is not ready after an update, if Mesos does not run either", async () => {
    assert.match(
      JSON.stringify(await proveAgain({ after: prepare({}) } as never, progress)),
      /^\{"kind":"not-ready".*master-1/,
    );
  });
});

describe("the outcome of a failed update", () => {
  const unmet = { missing: [], blame: undefined };
  for (const [kind, message, expected, rest] of [
    ["not-ready", "not ready after 9 s", "c is not ready after 9 s", { needsSubject: true }],
    ["not-ready", "agent-1 was rolled back", "c: agent-1 was rolled back", {}],
    ["wrong-version", "master-1 runs 1.9.0", "master-1 runs 1.9.0", {}],
  ] as const)
    it(`says "${expected}"`, () =>
      assert.deepEqual(notReady({ ...unmet, ...rest, kind, message }, "c"), { kind, message: expected }));

  it("names the container whose log it quotes", () => {
    const blame = { container: "c-db" } as never;
    assert.equal(notReady({ ...unmet, kind: "not-ready", message: "", blame }, "c").quotedContainer, "c-db");
  });

  for (const [what, kind, keepFailed, abortReason, removes] of [
    ["that is not ready", "not-ready", false, undefined, true],
    ["whose creation was interrupted", "error", false, "Ctrl-C", true],
    ["whose stack is locked", "locked", false, undefined, false],
    ["that the user wants to keep", "not-ready", true, undefined, false],
    ["whose runner has died", "error", false, runnerDiedReason, false],
  ] as const)
    it(`${removes ? "removes" : "leaves"} a cluster ${what}`, () => {
      assert.equal(removesAfter({ kind, message: "" }, keepFailed, abortReason), removes);
    });
});
