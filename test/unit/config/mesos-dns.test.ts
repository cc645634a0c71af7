import assert from "node:assert/strict";
import { assertRefused, cluster, clusterFile, matrix, matrixFile, type Expected, mistakes } from "./problems";

const BASE = 'mesos: { version: "1.7.3", image: simulator }';
const refused = (dns: string, expected: Expected): void =>
  assertRefused((text) => cluster(text), clusterFile(`${BASE}\nmesosDns: ${dns}`), expected);

describe("Mesos-DNS config", () => {
  it("accepts keys that the chosen Mesos-DNS release supports", () => {
    const text = 'mesosDns: { version: "0.6.0", config: { refreshSeconds: 5, resolvers: ["10.0.0.2:53"] } }';
    assert.deepEqual(cluster(clusterFile(`${BASE}\n${text}`)).mesosDns?.config, {
      refreshSeconds: 5,
      resolvers: ["10.0.0.2:53"],
    });
  });

  it("rejects a version that has no image, unless the user brings one", () => {
    refused('«"0.7.0-rc2"', {
      path: "cluster.mesosDns",
      kind: "invalid",
      message: /0\.7\.0-rc2.*0\.5\.2.*0\.6\.0/,
      remedy: /"0\.6\.0".*image/,
    });
    refused('{ version: «"0.8.0", image: mesosphere }', {
      path: "cluster.mesosDns.version",
      kind: "invalid",
      message: /Mesos-DNS 0\.8\.0/,
      remedy: /"0\.6\.0".*image/,
    });
    refused('{ version: «"0.5.2", image: go }', {
      path: "cluster.mesosDns.version",
      kind: "invalid",
      message: /0\.6\.0.*built/,
      remedy: /"0\.6\.0".*image/,
    });
    const own = 'mesosDns: { version: "0.7.0-rc2", image: { custom: { repository: my/dns, tag: "1" } } }';
    assert.equal(cluster(clusterFile(`${BASE}\n${own}`)).mesosDns?.version, "0.7.0-rc2");
  });

  it("rejects a key that the chosen Mesos-DNS release would ignore", () => {
    refused('{ version: "0.6.0", config: { «refreshSecond: 5 } }', {
      path: "cluster.mesosDns.config.refreshSecond",
      kind: "unknown-key",
    });
    refused(
      '{ version: "0.5.1", image: { custom: { repository: my/dns, tag: "1" } }, config: { «enumerationOn: true } }',
      { path: "cluster.mesosDns.config.enumerationOn", kind: "unknown-key" },
    );
  });

  it("rejects a value that the chosen release cannot use", () => {
    refused('{ version: "0.6.0", config: { ttl: «-1 } }', {
      path: "cluster.mesosDns.config.ttl",
      kind: "invalid",
      message: /number.*0/,
      remedy: /write/,
    });
    refused('{ version: "0.6.0", config: { refreshSeconds: «0 } }', {
      path: "cluster.mesosDns.config.refreshSeconds",
      kind: "invalid",
      message: /least 1/,
      remedy: /write 1/,
    });
    refused('{ version: "0.6.0", config: { IPSources: «[hosts] } }', {
      path: "cluster.mesosDns.config.IPSources",
      kind: "invalid",
      message: /not a source/,
      remedy: /host/,
    });
    refused('{ version: "0.6.0", config: { resolvers: «[dns.example] } }', {
      path: "cluster.mesosDns.config.resolvers",
      kind: "invalid",
      message: /IP/,
      remedy: /10\.0\.0\.2/,
    });
  });

  it("does not let the user override settings that are derived from the cluster", () => {
    refused('{ version: "0.6.0", config: { «zk: "zk://x/mesos" } }', {
      path: "cluster.mesosDns.config.zk",
      kind: "invalid",
      message: /ZooKeeper/,
    });
    refused('{ version: "0.6.0", config: { «mesosCredentials: {} } }', {
      path: "cluster.mesosDns.config.mesosCredentials",
      kind: "invalid",
      message: /secret/,
    });
  });

  it("requires explicit resolvers for a release that always forwards queries", () => {
    refused('«{ version: "0.1.1", image: { custom: { repository: my/dns, tag: "1" } } }', {
      path: "cluster.mesosDns",
      kind: "invalid",
      message: /8\.8\.8\.8/,
      remedy: /resolvers/,
    });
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
