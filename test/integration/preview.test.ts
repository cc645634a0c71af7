import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { parseCluster } from "../../core/config/cluster/cluster-file";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { removeCluster } from "../../automation/clusters/removal/remove-cluster";
import type { ClusterSettings } from "../../components/settings/cluster.generated";
import { clusterSpec } from "../../components/program/cluster-spec";
import { againstDeployed, type ClusterComparison } from "../../automation/preview/against-deployed";
import { changesBetween } from "../../core/update/changes/changes";
import { planCluster } from "../../core/plan/cluster";
import { unresolvedInputs } from "../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../core/model/plan";
import { cli, labelled, Scratch, succeeds, uniqueName, vendorImage } from "../helpers/harness";
import { services, servicesScenes } from "../unit/plan/change-scenes-services";
import {
  type ChangeScene,
  type Config,
  large,
  largeScenes,
  small,
  smallScenes,
} from "../unit/plan/change-scenes";

/**
 * Maps the Mesos versions in the scenarios to releases whose images are already built for other tests. The
 * mapping preserves the version order, so an upgrade is still an upgrade.
 */
const releases: Readonly<Record<string, string>> = {
  "1.6.2": "1.4.3",
  "1.7.1": "1.7.3",
  "1.7.2": "1.8.1",
  "1.8.0-rc3": "1.8.1",
  "1.8.0": "1.8.1",
  "1.9.0": "1.11.0",
  "1.10.0": "1.8.1",
};

/** The `image` setting for the Mesos releases used in these tests. It is assigned before a cluster starts. */
let image: object;

/** Returns the config file for a scenario, with real Mesos instead of the simulator. */
function text(name: string, scene: Config): string {
  const cluster = { ...scene, mesos: { ...(scene.mesos as object), image } };
  return JSON.stringify(
    { apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster },
    (key, value: unknown) => (key === "version" ? (releases[value as string] ?? value) : value),
  );
}

const specOf = (name: string, cluster: Config): ClusterSpec =>
  parseCluster(text(name, cluster), "test.yaml", { defaultName: name });

/**
 * Throws if Pulumi's preview and the mesos-matrix preview disagree about any creation, replacement or
 * deletion.
 */
const compare = (spec: ClusterSpec): Promise<ClusterComparison> =>
  againstDeployed(spec, {
    file: "cluster.yaml",
    onProgress: () => undefined,
    signal: new AbortController().signal,
  });

/**
 * Classifies a scenario's changes. Each entry names the operation, the component, and the changed properties.
 */
function kinds(base: Config, scene: ChangeScene): Set<string> {
  const planOf = (cluster: Config): ClusterPlan => {
    const spec = clusterSpec(cluster as unknown as ClusterSettings);
    return planCluster(spec, unresolvedInputs(spec));
  };
  const before = planOf(base);
  const after = planOf(scene.change(base));
  return new Set(
    changesBetween(before, after).operations.map(({ operation, kind, key }) => {
      const [was, is] = [before, after].map(({ containers }) => containers.find((one) => one.key === key));
      const changed = Object.entries(is ?? {}).filter(([name, value]) => {
        return was !== undefined && !isDeepStrictEqual(value, was[name as keyof ContainerPlan]);
      });
      return [operation, kind, (is ?? was)?.role, ...changed.map(([name]) => name)].join(" ");
    }),
  );
}

const shown = new Set<string>();

/**
 * Selects as few scenarios as possible while covering every kind of change that earlier suites have not
 * covered. The full set of scenarios is checked without Docker in test/unit/plan/changes.test.ts.
 */
function needed(base: Config, scenes: readonly ChangeScene[]): ChangeScene[] {
  const found = new Map(scenes.map((scene) => [scene, kinds(base, scene)]));
  const chosen = scenes.filter(({ title }) => title.startsWith("reports no change"));
  const missing = new Set([...found.values()].flatMap((all) => [...all]).filter((kind) => !shown.has(kind)));
  while (missing.size > 0) {
    const gain = (scene: ChangeScene): number =>
      [...(found.get(scene) ?? [])].filter((kind) => missing.has(kind)).length;
    const best = scenes.reduce((a, b) => (gain(b) > gain(a) ? b : a));
    chosen.push(best);
    for (const kind of found.get(best) ?? []) {
      missing.delete(kind);
      shown.add(kind);
    }
  }
  return chosen;
}

/**
 * Declares a suite that compares our preview with Pulumi's for changes to one cluster.
 * @param applied the titles of the scenarios to apply in sequence at the end
 */
function describeComparison(
  title: string,
  base: Config,
  scenes: readonly ChangeScene[],
  applied: readonly string[] = [],
): void {
  describe(title, function () {
    const name = uniqueName("pv");
    before(async () => {
      image = await vendorImage(Object.values(releases));
      process.env.CHANGE_SCENE_SECRET = '{"credentials":[{"principal":"p","secret":"s"}]}';
      using scratch = new Scratch();
      await succeeds(cli(["up", scratch.file("cluster.yaml", text(name, base))]));
    });
    after(async () => {
      delete process.env.CHANGE_SCENE_SECRET;
      assert.deepEqual(await removeCluster(name), []);
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
    });

    for (const scene of needed(base, scenes)) {
      it(scene.title, async () => {
        const found = await compare(specOf(name, scene.change(base)));
        assert.deepEqual(found.doubts, []);
        const containers = (found.pulumi ?? []).filter(({ kind }) => kind === "container");
        for (const operation of ["create", "replace", "update", "delete"] as const) {
          const names = containers.filter((one) => one.operation === operation).map((one) => one.name);
          assert.deepEqual(names.sort(), [...(scene.containers[operation] ?? [])].sort(), operation);
        }
      });
    }

    if (applied.length > 0)
      it("reports no pending changes after a change has been applied @soak", async () => {
        using scratch = new Scratch();
        let cluster = base;
        for (const one of applied) {
          const change = scenes.find((scene) => scene.title === one);
          assert.ok(change, one);
          cluster = change.change(cluster);
          assert.notDeepEqual((await compare(specOf(name, cluster))).changes, [], one);
          await succeeds(cli(["up", scratch.file("c.yaml", text(name, cluster)), "--yes"]));
          const { changes, doubts } = await compare(specOf(name, cluster));
          assert.deepEqual({ changes, doubts }, { changes: [], doubts: [] }, one);
        }
      });
  });
}

describeComparison("preview compared with pulumi preview for a small cluster", small, smallScenes, [
  "replaces agents when an attribute value changes",
  "replaces masters and agents for a minor upgrade, and lists what changes",
  "replaces agents when two groups swap places",
]);
describeComparison(
  "preview compared with pulumi preview for a cluster with three masters @soak",
  large,
  largeScenes,
);

describeComparison(
  "preview compared with pulumi preview for a cluster with services @soak",
  services,
  servicesScenes,
);
