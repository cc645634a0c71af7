import assert from "node:assert/strict";
import * as path from "node:path";
import * as up from "../../../automation/operations/up";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import { matrixNotes } from "../../../core/change/notes";
import { nodesLeft } from "../../../core/config/matrix/upgrade";
import { replace } from "../../helpers/replace";
import { command } from "../cli/command-line";
import { useFakeMachine } from "../fake/machine";
import { planOf, recordOf } from "../state/fixtures";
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
      path: "cluster.agents[0].flags.reconfiguration_policy",
      kind: "invalid",
      message: /reconfiguration_policy/,
      remedy: /./,
    });
  });
});

describe("a target with its own source", () => {
  const machine = useFakeMachine();
  const file = (to: string, keys = "mesos: { image: apache }"): string =>
    matrixFile(keys, `axes: { mesos: ["1.11.0"] }\ntest: { command: ["true"], upgrade: { to: ${to} } }`);
  const warnings = (image: string, keys?: string, version = "1.12.0-rc1"): string =>
    matrixNotes(matrix(file(`{ version: "${version}", image: ${image} }`, keys)))
      .filter((note) => note.startsWith("warning: test.upgrade"))
      .join("\n");

  it("replaces the source of masters and agents that have their own", async () => {
    machine.deploy(planOf({}));
    machine.record(recordOf(planOf({}), { hasStack: false }));
    machine.file("cluster.yaml", clusterFile(`${apache}\nagents: [{ version: "1.9.0", image: apache }]`));
    const updates = replace(up, "planUp", () => Promise.reject(new Error("planned")));
    const build = "{ commit: 1234567, base: 1.12.0-rc1, image: { deb: rc.deb } }";
    const { stderr } = await command("upgrade", "c", "--file", "cluster.yaml", "--to", build);
    const [{ masters, agents }] = updates[0] ?? assert.fail(stderr);
    const wanted = ["1.12.0-rc1", "1234567", { kind: "deb", file: path.resolve("rc.deb"), base: undefined }];
    assert.deepEqual(
      [masters, ...agents].map(({ version, commit, image }) => [version, commit, image]),
      [wanted, wanted],
    );
  });

  for (const [to, message] of [
    ["{ version: 1.12.0", /YAML mapping/],
    ["{ version: 1.12.0 }", /--to.*no image/s],
    ["{ image: { deb: rc.deb } }", /no version/],
    ["{ version: 1.12.0, image: { dep: rc.deb } }", /image\.dep.* deb\?/s],
  ] as const)
    it(`is refused on the command line as ${to}`, async () => {
      const { code, stderr } = await command("upgrade", "c", "--to", to);
      assert.equal(code, 2);
      assert.match(stderr, message);
    });

  it("is refused in a matrix if it lacks a version", () => {
    assertRefused(matrix, file("«{ image: { deb: rc.deb } }"), {
      path: "test.upgrade.to",
      kind: "invalid",
      message: /no version/,
    });
  });

  it("gets no warning if the agents keep their tasks", () => {
    for (const image of ["{ deb: rc.deb }", "{ installTree: rc }"]) assert.equal(warnings(image), "");
    const secured = "mesos: { image: apache }\ntls: true\nauthentication: true";
    assert.equal(warnings("{ deb: rc.deb }", secured), "");
  });

  it("gets a warning that names the agents whose tasks end", () => {
    const ends = /replaces agent-1, which ends the tasks there\n {2}tasks survive only/;
    assert.match(warnings("{ archive: rc.tar }"), ends);
    assert.match(warnings('{ deb: { file: rc.deb, base: "ubuntu:24.04" } }'), ends);
    assert.match(warnings("{ deb: rc.deb }", "mesos: { image: { archive: old.tar } }"), ends);
    const groups = 'mesos: { image: apache }\nagents: [{}, { install: "true" }]';
    assert.match(warnings("{ deb: rc.deb }", groups), /replaces agent-2-1, which/);
  });

  it("gets a warning about Docker tasks on cgroup v2 only", () => {
    const keys = 'mesos: { image: apache }\nagents: [{ containerizers: "docker,mesos" }]';
    assert.equal(warnings("{ installTree: rc }", keys), "");
    assert.match(
      warnings("{ installTree: rc }", keys, "1.11.0-0.10.0"),
      /^[^\n]* if their host has only cgroup v2[^\n]*$/,
    );
  });
});

describe("the target of test.upgrade", () => {
  const file = (keys: string, from: string, to: string): string =>
    matrixFile(
      `mesos: { image: apache }\n${keys}`,
      `axes: { mesos: ["${from}"] }\ntest: { command: ["true"], upgrade: { to: "${to}" } }`,
    );

  it("refuses a cell if a rule refuses its cluster after the upgrade", () => {
    const refusedFor = (to: string) => matrix(file('mesosDns: "0.5.2"', "1.4.3", to)).cells[0]!.refused;
    assert.deepEqual(refusedFor("1.7.3"), []);
    const [note, ...others] = refusedFor("1.11.0");
    assert.match(note?.message ?? "", /^after test\.upgrade to 1\.11\.0, .*Mesos-DNS/);
    assert.deepEqual(others, []);
    const waived = matrix(file(`mesosDns: "0.5.2"\nallow: [${note!.rule}]`, "1.4.3", "1.11.0")).cells[0]!;
    assert.deepEqual(waived.refused, []);
    assert.ok(waived.warnings.some(({ rule, allowed }) => rule === note!.rule && allowed));
  });

  it("refuses a flag that the nodes lack after the upgrade", () => {
    const agents = 'agents: [{ version: "1.8.1", flags: { «reconfiguration_policy: additive } }]';
    assertRefused(matrix, file(agents, "1.11.0", "1.4.3"), {
      path: "cluster.agents[0].flags.reconfiguration_policy",
      kind: "invalid",
      message: /test\.upgrade.*1\.4\.3/,
      remedy: /./,
    });
  });

  it("reports a finding once if it holds both before and after", () => {
    const { refused } = matrix(file('mesosDns: "0.5.2"', "1.9.0", "1.11.0")).cells[0]!;
    assert.equal(refused.length, 1);
    assert.doesNotMatch(refused[0]!.message, /test\.upgrade/);
  });
});
