import assert from "node:assert/strict";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import type { ClusterOverrides } from "../../../core/config/cluster/cluster-overrides";
import { assertRefused, clusterFile, matrix, matrixFile } from "./problems";

const TEST = 'test: { command: ["true"] }';
const PINNED = 'masters: { version: "1.4.3" }\nagents: [{ version: "1.4.3" }, { version: "1.5.0" }]';

describe("validation of matrix axes that have no effect", () => {
  const refused = (keys: string, axes: string, message: RegExp, remedy: RegExp): void => {
    assertRefused(matrix, matrixFile(keys, `axes: { ${axes} }\n${TEST}`), { message, remedy });
  };

  it("rejects a version axis if the masters and all agents set their own versions", () => {
    const keys = `mesos: { image: simulator }\n${PINNED}`;
    const message = /changes nothing: masters and all agents have versions of their own/;
    refused(keys, '«mesos: ["1.4.3", "1.11.0"]', message, /remove these/);
    refused(keys, '«mesos: ["1.11.0"]', message, /remove these/);
    const axes = '"masters.version": ["1.4.3", "1.5.0"], "agents.*.version": ["1.4.3"], «mesos: ["1.4.3"]';
    refused("mesos: { image: simulator }", axes, message, /remove these/);
  });

  it("rejects an image axis if the masters and all agents set their own images", () => {
    const keys = 'mesos: "1.11.0"\nmasters: { image: simulator }\nagents: [{ image: simulator }]';
    refused(keys, "«mesos.image: [simulator, mesosphere]", /have images of their own/, /remove these/);
  });

  it("rejects an axis that refers to a nonexistent list entry", () => {
    const keys = 'mesos: "1.11.0"\nmarathon: "1.8.222"\nloadBalancer: { image: haproxy, groups: [external] }';
    const message = /an entry that does not exist \(the list has 1/;
    refused(keys, '«"loadBalancer.groups[1]": [a, b]', message, /under cluster: loadBalancer\.groups/);
  });

  it("rejects an axis with two equivalent values", () => {
    const axes = "timings: [default, fast], readyTimeout: [60s, «1m, 2m]";
    refused('mesos: "1.11.0"', axes, /"1m" produces the same cluster as "60s"/, /keep one/);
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
    const expected = {
      message: /"1\.8\.0" from the command line would change nothing/,
      remedy: /remove these/,
    };
    assertRefused(read({ version: "1.8.0" }), file, expected);
    read({ image: "mesosphere" })(file.replace("«", ""));
  });
});
