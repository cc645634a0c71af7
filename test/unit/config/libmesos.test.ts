import assert from "node:assert/strict";
import type { ClusterPlan } from "../../../core/model/plan";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { assertRefused, cluster, matrix } from "./problems";
import { samplePlan } from "../fixtures";

const file = (keys: string): string => `apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { ${keys} }\n`;
const apache = (version: string): string => `mesos: { version: "${version}", image: apache }`;
const planOf = (keys: string): ClusterPlan => {
  const spec = cluster(file(keys));
  return samplePlan(spec);
};

describe('the "libmesos" key', () => {
  it("defaults to the masters' Mesos version when set to true", () => {
    assert.equal(cluster(file('mesos: "1.8.1", libmesos: true')).libmesos, "1.8.1");
    assert.equal(cluster(file('mesos: "1.8.0-rc3", libmesos: true')).libmesos, "1.8.0");
    assert.equal(cluster(file('mesos: "1.8.1", libmesos: "1.4.3"')).libmesos, "1.4.3");
    assert.deepEqual(cluster(file('mesos: "1.8.1", libmesos: false')), cluster(file('mesos: "1.8.1"')));
  });

  it("changes nothing in the cluster's plan except the libmesos version", () => {
    const plain = planOf('mesos: "1.8.1"');
    assert.deepEqual(planOf('mesos: "1.8.1", libmesos: true'), {
      ...plain,
      settings: { ...plain.settings, cluster: { ...plain.settings?.cluster, libmesos: true } },
      libmesos: "1.8.1",
    });
  });

  it("suggests the nearest release if no library was published for the requested version", () => {
    assertRefused(cluster, file('mesos: "1.8.1", libmesos: «"1.6.0"'), {
      path: "cluster.libmesos",
      kind: "invalid",
      message: /"1\.6\.0"/,
      remedy: /1\.6\.1/,
    });
    assertRefused(cluster, file('mesos: "1.8.1", libmesos: «"1.10"'), {
      path: "cluster.libmesos",
      kind: "invalid",
      message: /"1\.10"/,
      remedy: /1\.10\.0/,
    });
    assertRefused(cluster, file('mesos: "1.3.0", libmesos: «true'), {
      path: "cluster.libmesos",
      kind: "incompatible",
      message: /1\.3\.0/,
      remedy: /write libmesos: "1\.4\.3"/,
    });
  });

  it("restricts a version range to the releases that have a published libmesos", () => {
    const { cells } = matrix(
      "apiVersion: mesos-matrix/v1\nkind: Matrix\ncluster: { libmesos: true }\ntest: { command: [a] }\n" +
        'axes: { mesos: ["1.11.0"], libmesos: ">=1.4 <1.6" }\n',
    );
    assert.deepEqual(
      cells.map(({ displayName, cluster: { masters, libmesos } }) => [
        displayName,
        masters.version,
        libmesos,
      ]),
      ["1.4.3", "1.5.2", "1.5.3"].map((driver) => [`mesos=1.11.0 libmesos=${driver}`, "1.11.0", driver]),
    );
  });
});

describe('the "java" key', () => {
  const withJava = (version: string): string => `${apache(version)}, agents: [{ java: true }]`;
  const agentStays = (before: string, after: string): boolean =>
    withSurvivingContainers(planOf(after), planOf(before)).containers.find(({ role }) => role === "agent")
      ?.madeWith !== undefined;

  it("forces the agent containers to be replaced only when it is first enabled", () => {
    assert.equal(agentStays(apache("1.8.1"), withJava("1.8.1")), false);
    assert.equal(agentStays(withJava("1.8.1"), withJava("1.9.0")), true);
  });

  it("keeps the variables that earlier releases stored for true", () => {
    const keys = withJava("1.8.1");
    assert.match(JSON.stringify(planOf(keys).containers), /"JAVA_HOME":"\/usr\/lib\/jvm\/default-java"/);
  });

  it("replaces the agents for another version of Java, but upgrades Mesos in place under the same one", () => {
    const on = (java: string, mesos = "1.8.1"): string => `${apache(mesos)}, agents: [{ java: ${java} }]`;
    assert.equal(agentStays(on("8"), on("11")), false);
    assert.equal(agentStays(on("true"), on("17")), false);
    assert.equal(agentStays(on("8"), on('"8"', "1.9.0")), true);
  });

  it("refuses other versions", () => {
    for (const [java, kind] of [
      ["7", "invalid"],
      ["1.8", "invalid"],
      ["11.0.2", "wrong-type"],
    ] as const)
      assertRefused(cluster, file(`mesos: "1.8.1", agents: [{ java: «${java} }]`), {
        path: "cluster.agents[0].java",
        kind,
      });
  });
});
