import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { imageSubject } from "../../../automation/explain/image-topic";
import { packageRoot } from "../../../core/system/paths";
import type { AgentGroupSpec, ClusterSpec } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import { presets } from "../../../core/plan/containers/presets";
import type { PlanInputs } from "../../../core/model/inputs";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { agentGroup, clusterSpec, planInputs, sshTarget } from "../fixtures";

const read = (file: string): string => readFileSync(path.join(packageRoot, file), "utf8");
const listed = new Set(presets.flatMap(({ names }) => names));
const apache = { kind: "apache" } as const;

function specOf(group: Partial<AgentGroupSpec> = {}, change: Partial<ClusterSpec> = {}): ClusterSpec {
  return clusterSpec({ agents: [agentGroup({ image: apache, resources: undefined, ...group })], ...change });
}

function agentArguments({ containers }: ClusterPlan): readonly string[] {
  return containers.find(({ role }) => role === "agent")?.argv ?? [];
}

/** Lists what the masters and agents of a cluster get beyond the user's flags, as `role name`. */
function unasked(spec: ClusterSpec): string[] {
  const inputs = unresolvedInputs(spec);
  const docker = {
    ...{ roots: {}, clients: { "agents[0]": "/bin/docker" } },
    cgroupViews: { "agents[0]": { processor: "x86_64", library: "", imagePreload: undefined } },
  };
  const images = Object.entries(inputs.images).map(([key, one]) => [key, { ...one, keeper: true }] as const);
  return planCluster(spec, {
    ...inputs,
    docker,
    cgroupV2Hosts: ["local"],
    images: Object.fromEntries(images),
  })
    .containers.filter(({ role }) => role === "master" || role === "agent")
    .flatMap(({ role, argv, env }) =>
      [...argv.map((flag) => flag.slice(2, flag.indexOf("="))), ...Object.keys(env)]
        .filter((name) => role === "master" || !(name in (spec.agents[0]?.flags ?? {})))
        .map((name) => `${role} ${name}`),
    );
}

describe("the flags and variables that are set without being asked for", () => {
  const images = ["mesos", "clusterd"].map((folder) => read(`images/${folder}/Dockerfile`));
  const inImages = [
    ...images.flatMap((text) => text.match(/\b(?:MESOS|LIBPROCESS|GLOG)_\w+(?==)/g) ?? []),
    // The launcher also sets the socket's location, but only to Mesos' own default.
    ...(read("images/mesos/mesos.cpp").match(/(?<=setenv\(")(?!MESOS_DOMAIN_SOCKET_LOCATION)\w+/g) ?? []),
  ];
  const docker = { containerizers: "docker,mesos" };
  const inPlans = new Set(
    [{}, { target: sshTarget() }].flatMap((where) =>
      [
        {},
        { flags: docker },
        { flags: { launcher: "linux", isolation: "cgroups/cpu" } },
        { flags: docker, image: { kind: "clusterd" } as const, version: "1.11.0-0.3.0" },
        { flags: docker, image: { kind: "mesosphere" } as const, version: "0.22.1" },
      ].flatMap((group) => unasked(specOf(group, where))),
    ),
  );

  it("are all in the table", () => {
    const rows = new Set(
      presets.flatMap(({ roles, names }) => roles.flatMap((r) => names.map((n) => `${r} ${n}`))),
    );
    assert.deepEqual(
      [...inPlans].filter((one) => !rows.has(one)),
      [],
    );
    assert.deepEqual(
      inImages.filter((name) => !listed.has(name)),
      [],
    );
  });

  it("are all that the table lists", () => {
    const set = new Set([...inImages, ...[...inPlans].map((one) => one.split(" ")[1])]);
    assert.deepEqual(
      [...listed].filter((name) => !set.has(name)),
      [],
    );
  });

  it("are in the manual and in explain apache, with their reasons", () => {
    const manual = read("docs/contributing/clusters.md").split("\n");
    const explained = (imageSubject.find("apache")?.facts ?? []).map(({ text }) => text);
    for (const { names, why, otherImages } of presets) {
      const describes = (line: string): boolean => [...names, why].every((part) => line.includes(part));
      assert.ok(manual.some(describes), `the manual lacks ${names.join(", ")}`);
      assert.equal(explained.some(describes), otherImages !== true, names.join(", "));
    }
  });

  it("do not include, on image: apache, those that the table reserves for other images", () => {
    const others = presets.filter(({ otherImages }) => otherImages).flatMap(({ names }) => names);
    const found = [...unasked(specOf({ flags: docker })), images[0] ?? ""].join("\n");
    assert.deepEqual(
      others.filter((name) => found.includes(name)),
      [],
    );
  });
});

describe("a default that is no longer set", () => {
  const base = planInputs();
  const images = Object.entries(base.images).map(([key, one]) => [key, { ...one, keeper: true }] as const);
  const inputs: PlanInputs = { ...base, images: Object.fromEntries(images) };
  const patient = "--executor_reregistration_timeout=5secs";
  const update = (deployed: ClusterPlan, spec: ClusterSpec): ClusterPlan =>
    preparedCluster(spec, inputs, deployed).plan;

  function released(): ClusterPlan {
    const { format: _, ...plan } = planCluster(specOf(), inputs);
    const withFlag = ({ argv, ...agent }: ContainerPlan): ContainerPlan => ({
      ...agent,
      argv: argv.toSpliced(3, 0, patient),
    });
    return {
      ...plan,
      containers: plan.containers.map((one) => (one.role === "agent" ? withFlag(one) : one)),
    };
  }

  it("goes away when its agent is replaced anyway", () => {
    assert.ok(!agentArguments(update(released(), specOf({ env: { A: "b" } }))).includes(patient));
  });

  it("stays in a cluster of an earlier release, through any number of updates", () => {
    const earlier = released();
    assert.deepEqual(agentArguments(update(earlier, specOf())), agentArguments(earlier));
    const upgraded = update(update(earlier, specOf({ version: "1.10.0" })), specOf());
    assert.ok(agentArguments(upgraded).includes(patient));
  });

  it("can still be overridden in such a cluster", () => {
    const earlier = released();
    const next = update(earlier, specOf({ flags: { executor_reregistration_timeout: "2secs" } }));
    const given = agentArguments(next).filter((flag) => flag.includes("reregistration"));
    assert.deepEqual(given, ["--executor_reregistration_timeout=2secs"]);
  });

  it("goes away in a new cluster when the user removes a flag with the same value", () => {
    const own = planCluster(specOf({ flags: { executor_reregistration_timeout: "5secs" } }), inputs);
    assert.ok(agentArguments(own).includes(patient));
    assert.ok(!agentArguments(update(own, specOf())).includes(patient));
  });
});
