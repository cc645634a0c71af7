import assert from "node:assert/strict";
import * as removal from "../../../automation/clusters/removal/remove-cluster";
import { saveBlueprint } from "../../../automation/clusters/warm/blueprint";
import * as caretaker from "../../../automation/clusters/warm/caretaker";
import * as zookeeper from "../../../automation/clusters/warm/empty-zookeeper";
import * as signatures from "../../../automation/clusters/warm/signature";
import { WarmClusters } from "../../../automation/clusters/warm/warm-clusters";
import * as dockerApi from "../../../core/engine/docker-api";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { copyRole, LABEL } from "../../../core/model/labels";
import * as prove from "../../../core/readiness/prove";
import * as faults from "../../../core/records/fault-log";
import { warmEngine, type WarmRecord, writeWarm } from "../../../core/records/warm-record";
import * as processes from "../../../core/system/leftover-processes";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { planOf, specOf } from "../plan/edits";

interface Scene {
  readonly record?: Partial<WarmRecord>;
  readonly minutesLeft?: number;
  /** The cell's settings. */
  readonly wanted?: object;
  /** The nodes that a drill has hit. */
  readonly hit?: string[];
  /** The frameworks that the master has after a reset. */
  readonly frameworks?: number;
  readonly isStuck?: true;
}

describe("a warm cluster, for a cell that may need it for ten minutes,", () => {
  const machine = useFakeMachine("test");
  const plan = planOf({});

  /** Lists the objects that the cell finds from the last test. Returns undefined if it gets a new cluster. */
  async function reused({ record, minutesLeft = 11, wanted = {}, hit = [], frameworks = 0, isStuck }: Scene) {
    const expires = new Date(Date.now() + minutesLeft * 60_000).toISOString();
    machine.addRecord("test", { plan, ownership: { run: "0a1b2c3d", expires } });
    machine.deploy(plan);
    for (const { name, role } of plan.volumes)
      machine.add(name, { kind: "volume", labels: { [LABEL.role]: role } });
    await saveBlueprint(plan, 0);
    machine.add("test-copy", { kind: "volume", labels: { [LABEL.role]: copyRole } });
    if (isStuck) machine.add("test-task", { stuck: "device busy" });
    const place = { name: "test", engine: await warmEngine(), folder: machine.path, matrix: "m", cell: "c" };
    writeWarm({
      schema: 1,
      ...place,
      memory: 1,
      state: "used",
      lastUsed: "noon",
      idleUntil: expires,
      ...record,
    });

    for (const step of ["ensureCaretaker", "wakeCaretaker"] as const)
      replace(caretaker, step, () => undefined);
    for (const step of ["signatureOf", "awaitSignature"] as const)
      replace(signatures, step, () => ({ signature: "clean", leader: "master-1", frameworks }));
    replace(processes, "endLeftoverProcesses", () => ({}));
    replace(faults, "intendedFaults", () => [{ nodes: hit }]);
    replace(zookeeper, "emptyZookeeper", () => true);
    replace(prove, "proveReady", () => ({ ready: true }));
    const created: string[] = [];
    replace(dockerApi, "engineRequest", (_method, path, body) => {
      if (path.includes("/create")) created.push(path.split("=")[1] ?? (body as { Name: string }).Name);
      return '{"Id":"new"}';
    });
    const removed = replace(removal, "removeCluster", () => []);

    const options = { matrix: "m", test: { timeout: 500 }, idleTimeout: 60, freeMemory: Infinity };
    const clusters = await WarmClusters.open({ ...options, onNote: () => undefined });
    const cluster = { ...specOf(wanted), readyTimeout: 100 };
    const planAs = (name: string): Promise<ClusterChange> =>
      Promise.resolve({ after: { spec: { ...cluster, name }, plan: planOf(wanted) } } as ClusterChange);
    const progress = { signal: new AbortController().signal, onProgress: () => undefined };
    const checkout = await clusters.checkOut({ displayName: "c", cluster } as never, planAs, progress);
    checkout.end({ kept: false });
    assert.deepEqual(removed, checkout.leader === undefined ? [["test"]] : []);
    if (checkout.leader === undefined) return undefined;
    const left = machine.namesOn("local");
    assert.deepEqual([...created, ...left].sort(), all);
    return left;
  }

  const lasting = ["test-copy", plan.network!.name];
  const names = [...plan.containers, ...plan.volumes].map(({ name }) => name);
  const all = [...lasting, ...names].sort();
  const withZookeeper = [...lasting, ...names.filter((name) => name.includes("zookeeper"))].sort();
  const watched = { zookeeperUntouched: "noon" };
  const rows: Record<string, [Scene, string[] | undefined]> = {
    "keeps only its network and its copies of mounted folders": [{}, lasting],
    "also keeps a ZooKeeper that its last test has not touched": [
      { record: watched, hit: ["agent-1"] },
      withZookeeper,
    ],
    "keeps no ZooKeeper that a drill has hit since": [{ record: watched, hit: ["zookeeper-1"] }, lasting],
    "keeps none that only an earlier test has left untouched": [
      { record: { zookeeperUntouched: "dawn" } },
      lasting,
    ],
    "is used as it is if nothing has changed since its reset": [
      { record: { state: "ready", signature: "clean" } },
      all,
    ],
    "is reset again, with its ZooKeeper, if something has": [
      { record: { ...watched, state: "ready", signature: "other" } },
      lasting,
    ],
    "is removed if its last test did not finish": [{ record: { state: "in-use" } }, undefined],
    "is removed if something of that test cannot be": [{ isStuck: true }, undefined],
    "is removed if that test's framework subscribes again": [{ frameworks: 1 }, undefined],
    "is removed if it would expire during the test": [{ minutesLeft: 9 }, undefined],
    "is removed if the cell has other settings": [{ wanted: { agents: [{ count: 3 }] } }, undefined],
  };
  for (const [title, [scene, expected]] of Object.entries(rows))
    it(title, async () => assert.deepEqual(await reused(scene), expected));
});
