import assert from "node:assert/strict";
import { parseCluster } from "../../../config/cluster-file";
import { nodesLeft } from "../../../config/upgrade-target";
import { assertRefused, clusterFile, matrix, matrixFile } from "./problems";

const upgraded = (text: string, version = "1.11.0") =>
  parseCluster(text, "cluster.yaml", { defaultName: "c", overrides: { version, isUpgrade: true } });
const versions = (keys: string): string[] => {
  const { masters, agents } = upgraded(clusterFile(keys));
  return [masters, ...agents].map(({ version }) => version);
};
const apache = 'mesos: { version: "1.8.1", image: apache }';

describe("the target of upgrade --to", () => {
  it("includes masters and agents that have their own version", () => {
    const own = 'masters: { version: "1.9.0" }\nagents: [{ version: "1.4.3" }, { version: "1.7.3" }]';
    assert.deepEqual(versions(`${apache}\n${own}`), ["1.11.0", "1.11.0", "1.11.0"]);
    assert.deepEqual(nodesLeft(upgraded(clusterFile(`${apache}\n${own}`), "v1.11.0"), "v1.11.0"), []);
  });

  it("leaves and names the agents whose own image has only their version", () => {
    const group = (tag: string): string =>
      `{ version: "1.4.3", image: { custom: { repository: my/mesos, tag: "${tag}" } } }`;
    const keys = `${apache}\nagents: [${group("{version}")}, ${group("patched")}]`;
    assert.deepEqual(versions(keys), ["1.11.0", "1.11.0", "1.4.3"]);
    const [left = "", ...others] = nodesLeft(upgraded(clusterFile(keys)), "1.11.0");
    assert.match(left, /^agents\[1\] is left at Mesos 1\.4\.3, .*\n {2}change agents\[1\]\.image/);
    assert.deepEqual(others, []);
  });

  it("is checked like a new cluster, also for agents with their own version", () => {
    const agents = 'agents: [{ version: "1.8.1", flags: { «reconfiguration_policy: additive } }]';
    assertRefused((text) => upgraded(text, "1.4.3"), clusterFile(`${apache}\n${agents}`), {
      message: /reconfiguration_policy/,
      cure: /./,
    });
  });
});

describe("the target of test.upgrade", () => {
  const file = (keys: string, from: string, to: string): string =>
    matrixFile(
      `mesos: { image: apache }\n${keys}`,
      `axes: { mesos: ["${from}"] }\ntest: { command: ["true"], upgrade: { to: "${to}" } }`,
    );

  it("refuses a cell if a rule refuses its cluster after the upgrade", () => {
    const refusedFor = (to: string) => matrix(file('mesosDns: "0.6.0"', "1.4.3", to)).cells[0]!.refused;
    assert.deepEqual(refusedFor("1.7.3"), []);
    const [note, ...others] = refusedFor("1.11.0");
    assert.match(note?.message ?? "", /^after test\.upgrade to 1\.11\.0, .*Mesos-DNS/);
    assert.deepEqual(others, []);
    const waived = matrix(file(`mesosDns: "0.6.0"\nallow: [${note!.rule}]`, "1.4.3", "1.11.0")).cells[0]!;
    assert.deepEqual(waived.refused, []);
    assert.ok(waived.warnings.some(({ rule, allowed }) => rule === note!.rule && allowed));
  });

  it("refuses a flag that the nodes lack after the upgrade", () => {
    const agents = 'agents: [{ version: "1.8.1", flags: { «reconfiguration_policy: additive } }]';
    assertRefused(matrix, file(agents, "1.11.0", "1.4.3"), {
      path: "cluster.agents[0].flags.reconfiguration_policy",
      message: /^after test\.upgrade to 1\.4\.3, /,
      cure: /./,
    });
  });

  it("reports a finding once if it holds both before and after", () => {
    const { refused } = matrix(file('mesosDns: "0.6.0"', "1.9.0", "1.11.0")).cells[0]!;
    assert.equal(refused.length, 1);
    assert.doesNotMatch(refused[0]!.message, /test\.upgrade/);
  });
});
