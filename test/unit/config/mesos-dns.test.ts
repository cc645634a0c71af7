import assert from "node:assert/strict";
import {
  assertRefused,
  cluster,
  clusterFile,
  matrix,
  matrixFile,
  expecting,
  type Reason,
  mistakes,
} from "./problems";

const BASE = 'mesos: { version: "1.7.3", image: simulator }';
const refused = (dns: string, message: Reason, remedy?: RegExp): void =>
  assertRefused(
    (text) => cluster(text),
    clusterFile(`${BASE}\nmesosDns: ${dns}`),
    expecting(message, remedy),
  );

describe("Mesos-DNS config", () => {
  it("accepts keys that the chosen Mesos-DNS release supports", () => {
    const text = 'mesosDns: { version: "0.6.0", config: { refreshSeconds: 5, resolvers: ["10.0.0.2:53"] } }';
    assert.deepEqual(cluster(clusterFile(`${BASE}\n${text}`)).mesosDns?.config, {
      refreshSeconds: 5,
      resolvers: ["10.0.0.2:53"],
    });
  });

  it("rejects a version that has no image, unless the user brings one", () => {
    const remedy = /write "0\.6\.0", which works with every Mesos, or add image: /;
    refused('«"0.7.0-rc2"', /no image of Mesos-DNS 0\.7\.0-rc2: only 0\.5\.2 or 0\.6\.0/, remedy);
    refused('{ version: «"0.8.0", image: mesosphere }', /no image of Mesos-DNS 0\.8\.0/, remedy);
    refused('{ version: «"0.5.2", image: go }', /only 0\.6\.0 can be built/, remedy);
    const own = 'mesosDns: { version: "0.7.0-rc2", image: { custom: { repository: my/dns, tag: "1" } } }';
    assert.equal(cluster(clusterFile(`${BASE}\n${own}`)).mesosDns?.version, "0.7.0-rc2");
  });

  it("rejects a key that the chosen Mesos-DNS release would ignore", () => {
    refused('{ version: "0.6.0", config: { «refreshSecond: 5 } }', "unknown-key");
    refused(
      '{ version: "0.5.1", image: { custom: { repository: my/dns, tag: "1" } }, config: { «enumerationOn: true } }',
      "unknown-key",
    );
  });

  it("rejects a value that the chosen release cannot use", () => {
    refused('{ version: "0.6.0", config: { ttl: «-1 } }', /number of 0 or more/, /write/);
    refused('{ version: "0.6.0", config: { refreshSeconds: «0 } }', /at least 1 second/, /write 1/);
    refused('{ version: "0.6.0", config: { IPSources: «[hosts] } }', /not a source/, /host/);
    refused(
      '{ version: "0.6.0", config: { resolvers: «[dns.example] } }',
      /not an IP address/,
      /10\.0\.0\.2/,
    );
  });

  it("does not let the user override settings that are derived from the cluster", () => {
    refused(
      '{ version: "0.6.0", config: { «zk: "zk://x/mesos" } }',
      /set from the cluster's ZooKeeper/,
      /remove it/,
    );
    refused('{ version: "0.6.0", config: { «mesosCredentials: {} } }', /secret/, /image of your own/);
  });

  it("requires explicit resolvers for a release that always forwards queries", () => {
    refused(
      '«{ version: "0.1.1", image: { custom: { repository: my/dns, tag: "1" } } }',
      /8\.8\.8\.8/,
      /resolvers/,
    );
  });

  it("is validated against every Mesos-DNS release on a matrix axis", () => {
    const keys = `${BASE}\nmesosDns: { version: "0.6.0", config: { enumerationOn: true } }`;
    const rest = 'axes: { mesosDns: ["0.6.0", "0.5.1"] }\ntest: { command: ["true"] }';
    assert.equal(
      mistakes(() => matrix(matrixFile(keys, rest)))[0],
      "cluster.mesosDns.config.enumerationOn: unknown-key",
    );
  });
});
