import assert from "node:assert/strict";
import { parseCluster } from "../../../config/cluster-file";
import type { ClusterOverrides } from "../../../config/cluster-file";
import { assertRefused, clusterFile, matrix, matrixFile } from "./problems";

const TEST = 'test: { command: ["true"] }';
const PINNED = 'masters: { version: "1.4.3" }\nagents: [{ version: "1.4.3" }, { version: "1.5.0" }]';

describe("an axis that would name cells after what they do not run is refused:", () => {
  const refused = (keys: string, axes: string, message: RegExp, cure: RegExp): void => {
    assertRefused(matrix, matrixFile(keys, `axes: { ${axes} }\n${TEST}`), { message, cure });
  };

  it("one of Mesos versions where masters and all agents have their own, be it of one value", () => {
    const keys = `mesos: { image: simulator }\n${PINNED}`;
    const message = /changes nothing: masters and all agents have versions of their own/;
    refused(keys, '«mesos: ["1.4.3", "1.11.0"]', message, /remove these/);
    refused(keys, '«mesos: ["1.11.0"]', message, /remove these/);
    const axes = '"masters.version": ["1.4.3", "1.5.0"], "agents.*.version": ["1.4.3"], «mesos: ["1.4.3"]';
    refused("mesos: { image: simulator }", axes, message, /remove these/);
  });

  it("one of images likewise", () => {
    const keys = 'mesos: "1.11.0"\nmasters: { image: simulator }\nagents: [{ image: simulator }]';
    refused(keys, "«mesos.image: [simulator, mesosphere]", /have images of their own/, /remove these/);
  });

  it("one of an entry that a list has not", () => {
    const keys = 'mesos: "1.11.0"\nmarathon: "1.8.222"\nloadBalancer: { image: haproxy, groups: [external] }';
    const message = /an entry that the list does not have: it has 1/;
    refused(keys, '«"loadBalancer.groups[1]": [a, b]', message, /under cluster: loadBalancer\.groups/);
  });

  it("two values that mean the same", () => {
    const axes = "timings: [default, fast], readyTimeout: [60s, «1m, 2m]";
    refused('mesos: "1.11.0"', axes, /"1m" gives the same cluster as "60s"/, /keep one/);
  });
});

describe("an axis is good", () => {
  it("where one part of the cluster takes its values, or it replaces the first entry of a new list", () => {
    const masters = 'mesos: { image: simulator }\nmasters: { version: "1.11.0" }';
    const axes = 'mesos: ["1.10.0", "1.11.0"], "allow[0]": [masters-even, zookeeper-even]';
    assert.equal(matrix(matrixFile(masters, `axes: { ${axes} }\n${TEST}`)).cells.length, 4);
  });
});

describe("what a command line wants in place of the file's", () => {
  const read =
    (overrides: ClusterOverrides) =>
    (text: string): unknown =>
      parseCluster(text, "cluster.yaml", { defaultName: "test", overrides });

  it("is refused where nothing of the cluster would take it", () => {
    const file = clusterFile(
      'masters: { version: «"1.4.3" }\nagents: [{ version: "1.4.3" }]\nmesos: { image: simulator }',
    );
    const expected = {
      message: /"1\.8\.0" from the command line would change nothing/,
      cure: /remove these/,
    };
    assertRefused(read({ version: "1.8.0" }), file, expected);
    read({ image: "mesosphere" })(file.replace("«", ""));
  });
});
