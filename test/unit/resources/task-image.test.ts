import assert from "node:assert/strict";
import type { Resource } from "@pulumi/pulumi";
import { plannedCluster } from "../../../components/cluster";
import { cluster, clusterFile } from "../config/problems";
import { graphOf, promiseOf } from "../../helpers/resource-graph";
import { samplePlan } from "../fixtures";

describe("an app with ${MESOS_MATRIX_TASK_IMAGE}", () => {
  it("is deployed after every agent's host has that image", async () => {
    const spec = cluster(
      clusterFile(`target: { kind: ssh, hosts: [192.0.2.10, 192.0.2.11] }
mesos: { version: "1.7.3", image: apache }
agents: [{ count: 2, containerizers: docker }]
marathon: { version: "1.7.216", image: simulator }
apps: [{ id: /web, container: { type: DOCKER, docker: { image: "\${MESOS_MATRIX_TASK_IMAGE}" } } }]`),
    );
    const plan = samplePlan(spec);
    const hosts = Object.fromEntries(plan.hosts.map(({ key }) => [key, { engine: "ssh://h" }]));
    const graph = await graphOf(() => {
      plannedCluster("c", { plan, secrets: {}, files: {}, hosts, delivery: { registry: undefined } });
    });
    const app = graph.find(({ inputs }) => inputs.create === "deploy");
    assert.ok(app);
    const awaited = await Promise.all((app.options.dependsOn as Resource[]).map(({ urn }) => promiseOf(urn)));
    assert.equal(new Set(awaited.filter((urn) => urn.includes("image-task@"))).size, 2);
  });
});
