import assert from "node:assert/strict";
import { mock } from "node:test";
import { readUndeclared } from "../../../core/inventory/deployed";
import * as programState from "../../../core/pulumi/program-state";
import { replace } from "../../helpers/replace";
import { LABEL } from "../../../core/model/labels";
import type { DeclaredData } from "../../../core/model/losses";
import type { ClusterPlan } from "../../../core/model/plan";
import { labelList, resource } from "./fixtures";

const volume = (name: string, cluster?: string) =>
  resource("docker:index/volume:Volume", name, {
    outputs: { name, labels: labelList(cluster === undefined ? {} : { [LABEL.cluster]: cluster }) },
  });
const machine = (pool: string) =>
  resource("gcp:compute/instance:Instance", `mesos-${pool}/h1`, {
    outputs: { name: `${pool}-h1`, labels: { "mesos-matrix-cluster": pool } },
  });
const state = [
  ...[volume("c-rows", "c"), volume("c-work", "c"), volume("the-users-own")],
  ...[machine("pool"), machine("c"), resource("mesos:cluster:GcpHosts", "c-hosts")],
];

/** Declares some volumes of a cluster whose plan has the others too. */
const cluster = (declared: string[], planned = declared): Partial<DeclaredData> => ({
  plans: new Set([{ cluster: "c", volumes: planned.map((name) => ({ name })) } as unknown as ClusterPlan]),
  volumes: new Map(declared.map((name) => [name, true])),
});
const both = ["c-rows", "c-work"];
const pools = new Set(["pool"]);

describe("the data that a program no longer declares", () => {
  afterEach(() => mock.reset());

  for (const [title, declared, expected] of [
    ["is none if it declares everything", { ...cluster(both), pools }, {}],
    ["has a cluster's volumes, without the machines of its target", { pools }, { c: both }],
    ["has a pool's machines", cluster(both), { pool: ["pool-h1"] }],
    [
      "has the volume of a planned node that it leaves out",
      { ...cluster(["c-work"], both), pools },
      { c: ["c-rows"] },
    ],
    ["lacks a volume that the plan drops", { ...cluster(["c-work"]), pools }, {}],
    ["lacks a cluster whose renaming is confirmed", { confirmed: new Set(["c"]), pools }, {}],
  ] as [string, Partial<DeclaredData>, object][])
    it(title, async () => {
      replace(programState, "ownState", () => state);
      const nothing: DeclaredData = {
        plans: new Set(),
        volumes: new Map(),
        pools: new Set(),
        confirmed: new Set(),
      };
      const found = [...(await readUndeclared({ ...nothing, ...declared }))];
      assert.deepEqual(
        Object.fromEntries(found.map(([name, all]) => [name, all.map(({ outputs }) => outputs?.name)])),
        expected,
      );
    });
});
