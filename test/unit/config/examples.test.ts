import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { billingNotes, clusterNotes } from "../../../core/change/notes";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import { loadClusterFile, loadMatrixFile, loadStackConfig } from "../../../core/config/files/load";
import { reviewCluster } from "../../../core/config/compatibility/review";
import { KEY } from "./problems";
import { parse } from "yaml";
import { packageRoot } from "../../../core/system/paths";
import { appTokenNames } from "../../../core/model/spec/container-variables";
import { samplePlan } from "../fixtures";

describe("the example configuration", () => {
  it("in quickstart.yaml defines small clusters for three Mesos versions", () => {
    const { name, cells, test } = loadMatrixFile(join(packageRoot, "examples", "quickstart.yaml"));
    assert.equal(name, "quickstart");
    assert.deepEqual(
      cells.map(({ displayName }) => displayName),
      ["mesos=1.4.3", "mesos=1.8.1", "mesos=1.11.0-rc1"],
    );
    for (const { cluster } of cells) {
      assert.equal(cluster.zookeeper.count, 1);
      assert.equal(cluster.masters.count, 1);
      assert.equal(cluster.masters.image.kind, "apache");
      assert.deepEqual(
        cluster.agents.map(({ count, resources }) => [count, resources]),
        [[2, "cpus:1;mem:512;disk:1024;ports:[31000-31099]"]],
      );
      assert.equal(cluster.timings, "fast");
    }
    assert.deepEqual(test, {
      command: ["node", "examples/node-framework/main.js"],
      image: undefined,
      timeout: 120,
      env: {},
      junit: undefined,
    });
  });

  it("in google-cloud.yaml defines a valid cluster with an old Mesos release", () => {
    const spec = loadClusterFile(join(packageRoot, "examples", "google-cloud.yaml"));
    assert.deepEqual(clusterNotes(spec), billingNotes(spec));
    assert.deepEqual(
      [spec.masters.version, spec.zookeeper.version, spec.marathon?.version, spec.mesosDns?.version],
      ["0.22.1", "3.5", "0.8.2", "0.6.0"],
    );
    assert.equal(spec.loadBalancer?.image.kind, "haproxy");
    assert.deepEqual([spec.masters.image.kind, spec.marathon?.image.kind], ["mesosphere", "mesosphere"]);
  });

  it("in google-cloud.yaml is compatible with a current Docker engine", () => {
    const { cluster, ...rest } = parse(
      readFileSync(join(packageRoot, "examples", "google-cloud.yaml"), "utf8"),
    ) as { cluster: object };
    for (const allow of [[], ["image-schema-1", "image-schema-1-engine"]]) {
      const local = { ...cluster, target: "local", agents: [{ containerizers: "docker,mesos" }], allow };
      const spec = parseCluster(JSON.stringify({ ...rest, cluster: local }), "cluster.yaml", {
        defaultName: "old",
      });
      const { refused, warnings } = reviewCluster(spec, {
        engine: "29.3.0",
        oldestApi: "1.40",
        cgroup: "v2",
      });
      assert.deepEqual(refused, []);
      assert.deepEqual(
        warnings.filter(({ rule }) => rule.includes("schema")),
        [],
      );
    }
  });

  it("in docs/services.md is valid, as are that page's snippets", () => {
    const page = readFileSync(join(packageRoot, "docs", "services.md"), "utf8");
    const [whole = "", dns = "", balancer = ""] = [...page.matchAll(/^```yaml\n([^]*?)^```$/gm)].map(
      ([, text = ""]) => text,
    );
    const spec = parseCluster(whole, "cluster.yaml", { defaultName: "example" });
    assert.equal(spec.marathon?.count, 2);
    assert.deepEqual([spec.mesosDns?.version, spec.loadBalancer?.image.kind], ["0.6.0", "haproxy"]);
    assert.deepEqual(reviewCluster(spec).refused, []);
    const [app] = spec.apps;
    assert.ok(app !== undefined && "definition" in app && app.definition.id === "/web");
    for (const token of appTokenNames)
      assert.ok(page.includes(`\${${token}}`), `the page documents ${token}`);
    const indented = `${dns}${balancer}`.replaceAll(/^(?=.)/gm, "  ");
    const more = `apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster:\n  mesos: "1.7.1"\n  marathon: "1.7.216"\n${indented}`;
    const added = parseCluster(more, "cluster.yaml", { defaultName: "example" });
    assert.deepEqual(added.mesosDns?.config, { ttl: 5 });
    assert.equal(added.loadBalancer?.command?.[1], "${MESOS_MATRIX_MARATHON}");
  });

  it("in Pulumi.full.yaml suits every target that it names, and says that Marathon is simulated", () => {
    const text = readFileSync(join(packageRoot, "Pulumi.full.yaml"), "utf8");
    const targets = ["local", ...(text.match(/\{ kind: .*/g) ?? [])];
    assert.equal(targets.length, 3);
    for (const target of targets) {
      const { config } = parse(text.replace("target: local", `target: ${target}`)) as {
        config: Record<string, object>;
      };
      const file = { apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster: config[KEY] };
      const spec = parseCluster(JSON.stringify(file), "cluster.yaml", { defaultName: "full" });
      const review = reviewCluster(spec, { cgroup: "v2" });
      assert.deepEqual(review.refused, []);
      assert.match(clusterNotes(spec, review).join("\n"), /^Marathon \S+ is simulated/m);
      const { apps, images } = samplePlan(spec);
      assert.ok(JSON.stringify(apps).includes(`"image":"${images.apps?.reference ?? "none"}"`));
    }
  });

  it("in Pulumi.dev.yaml defines a small local cluster that runs real Mesos", () => {
    const spec = loadStackConfig({
      file: join(packageRoot, "Pulumi.dev.yaml"),
      projectKey: KEY,
      name: "dev",
    });
    assert.equal(spec.name, "dev");
    assert.deepEqual(spec.target, { kind: "local" });
    assert.equal(spec.masters.image.kind, "apache");
    assert.deepEqual(
      spec.agents.map(({ count, version, attributes }) => [count, version, attributes]),
      [[2, "1.11.0", { rack: "a" }]],
    );
  });
});
