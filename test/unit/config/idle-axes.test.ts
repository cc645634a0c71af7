import assert from "node:assert/strict";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import type { ClusterOverrides } from "../../../core/model/spec/cluster-overrides";
import { assertRefused, type Expected, clusterFile, matrix, matrixFile } from "./problems";

const TEST = 'test: { command: ["true"] }';
const PINNED = 'masters: { version: "1.4.3" }\nagents: [{ version: "1.4.3" }, { version: "1.5.0" }]';

describe("validation of matrix axes that have no effect", () => {
  const refused = (keys: string, axes: string, expected: Expected): void => {
    assertRefused(matrix, matrixFile(keys, `axes: { ${axes} }\n${TEST}`), expected);
  };

  it("rejects a version axis if the masters and all agents set their own versions", () => {
    const keys = `mesos: { image: simulator }\n${PINNED}`;
    const idle = { path: "axes.mesos", kind: "invalid", message: /versions/ } as const;
    refused(keys, '«mesos: ["1.4.3", "1.11.0"]', idle);
    refused(keys, '«mesos: ["1.11.0"]', idle);
    const axes = '"masters.version": ["1.4.3", "1.5.0"], "agents.*.version": ["1.4.3"], «mesos: ["1.4.3"]';
    refused("mesos: { image: simulator }", axes, idle);
  });

  it("rejects an image axis if the masters and all agents set their own images", () => {
    const keys = 'mesos: "1.11.0"\nmasters: { image: simulator }\nagents: [{ image: simulator }]';
    refused(keys, "«mesos.image: [simulator, mesosphere]", {
      path: 'axes["mesos.image"]',
      kind: "invalid",
      message: /images/,
    });
  });

  it("rejects an axis that refers to a nonexistent list entry", () => {
    const keys = 'mesos: "1.11.0"\nmarathon: "1.8.222"\nloadBalancer: { image: haproxy, groups: [external] }';
    refused(keys, '«"loadBalancer.groups[1]": [a, b]', {
      path: 'axes["loadBalancer.groups[1]"]',
      kind: "invalid",
      message: /has 1/,
      remedy: /cluster: loadBalancer\.groups/,
    });
  });

  it("rejects an axis with two equivalent values", () => {
    const axes = "timings: [default, fast], readyTimeout: [60s, «1m, 2m]";
    refused('mesos: "1.11.0"', axes, {
      path: "axes.readyTimeout[1]",
      kind: "invalid",
      message: /"1m".*"60s"/,
    });
  });
});

describe("validation of matrix axes that affect part of the cluster", () => {
  it("accepts an axis that changes at least one setting", () => {
    const masters = 'mesos: { image: simulator }\nmasters: { version: "1.11.0" }';
    const axes = 'mesos: ["1.10.0", "1.11.0"], "allow[0]": [masters-even, zookeeper-even]';
    assert.equal(matrix(matrixFile(masters, `axes: { ${axes} }\n${TEST}`)).cells.length, 4);
  });
});

describe("command-line override validation", () => {
  const read =
    (overrides: ClusterOverrides) =>
    (text: string): unknown =>
      parseCluster(text, "cluster.yaml", { defaultName: "test", overrides });

  it("rejects an override that would have no effect", () => {
    const file = clusterFile(
      'masters: { version: «"1.4.3" }\nagents: [{ version: "1.4.3" }]\nmesos: { image: simulator }',
    );
    const expected: Expected = { path: "cluster.masters.version", kind: "invalid", message: /"1\.8\.0"/ };
    assertRefused(read({ version: "1.8.0" }), file, expected);
    read({ image: "mesosphere" })(file.replace("«", ""));
  });
});
