import assert from "node:assert/strict";
import { compareWithPulumi } from "../../../automation/preview/agreement";
import type { PulumiOperation } from "../../../automation/preview/pulumi";
import { planCluster } from "../../../core/plan/cluster";
import { agentGroup, clusterSpec, image, planInputs } from "../fixtures";
import type { ContainerPlan } from "../../../core/model/plan";

/**
 * Returns the comparison for a case in which no change was predicted, but Pulumi's preview updates the given
 * properties of the readiness command.
 */
function unexplained(...properties: string[]): ReturnType<typeof compareWithPulumi> {
  const type = "command:local:Command";
  const found: PulumiOperation = { kind: "readiness", type, name: "ready", operation: "update", properties };
  return compareWithPulumi([], [found], { after: [], unknown: [], running: new Map() });
}

describe("comparison of the predicted changes with Pulumi's preview", () => {
  it("ignores the removal of the paths that an earlier release stored", () => {
    assert.deepEqual(unexplained("interpreter", "stdin"), { more: [], disagreements: [] });
  });

  it("ignores a newer script for the same firewall rules, but no other script", () => {
    const changes = ["firewall", "prepare"].map((script) => {
      const name = `h1@192.0.2.1-${script}`;
      const found = {
        kind: undefined,
        type: "command:local:Command",
        name,
        operation: "update",
        properties: ["stdin"],
      } as const;
      return compareWithPulumi([], [found], { after: [], unknown: [], running: new Map() }).more.length;
    });
    assert.deepEqual(changes, [0, 1]);
  });

  it("reports a change that Pulumi would make but that was not predicted", () => {
    const { disagreements } = unexplained("stdin");
    assert.match(disagreements.join(), /update the readiness ready for stdin, and nothing/);
  });

  it("accepts any operation on a container that is down, but not on the running agent in its network", () => {
    const replaced = (kind: "readiness" | "container", name: string): PulumiOperation => {
      const type = kind === "container" ? "docker:index/container:Container" : "command:local:Command";
      return { kind, type, name, operation: "replace", properties: ["any"] };
    };
    const group = agentGroup({ image: { kind: "apache" }, flags: { containerizers: "docker,mesos" } });
    const images = { ...planInputs().images, dockerProxy: image("proxy") };
    const after = planCluster(clusterSpec({ agents: [group] }), planInputs(1, { images })).containers;
    const running = new Map(Object.entries({ "agent-1": "running", "agent-1-docker": "exited" }));
    const found = [
      replaced("readiness", "ready"),
      ...[...running.keys()].map((key) => replaced("container", key)),
    ];
    const facts = { after, unknown: [], running };
    assert.match(
      compareWithPulumi([], found, facts).disagreements.join(),
      /^Pulumi would replace the container agent-1 for any, and nothing explains it$/,
    );
    const agent = { kind: "container", key: "agent-1", operation: "replace" } as const;
    assert.deepEqual(compareWithPulumi([agent], found, facts), { more: [], disagreements: [] });
  });

  for (const [our, theirs, isAgreed] of [
    ["create", "update", true],
    ["replace", "delete", true],
    ["create", "replace", false],
    [undefined, "delete", false],
  ] as const)
    it(`${isAgreed ? "accepts" : "reports"} a volume in doubt that Pulumi would ${theirs}, if we expect ${our ?? "nothing"}`, () => {
      const { disagreements } = compareWithPulumi(
        our === undefined ? [] : [{ kind: "volume", key: "v", operation: our }],
        [
          {
            kind: "volume",
            type: "docker:index/volume:Volume",
            name: "v",
            operation: theirs,
            properties: [],
          },
        ],
        { after: [], unknown: ["volume v"], running: new Map() },
      );
      assert.equal(disagreements.length, isAgreed ? 0 : 1);
    });

  it("ignores a setup script that becomes a local command, but not one that is removed", () => {
    const step = (type: string, name: string, operation: PulumiOperation["operation"]): PulumiOperation => ({
      kind: undefined,
      type,
      name,
      operation,
      properties: [],
    });
    const found = [
      step("pulumi:providers:pulumi", "default", "create"),
      step("command:local:Command", "h1-prepare", "create"),
      step("command:remote:Command", "h1-prepare", "update"),
      step("command:remote:Command", "h1-firewall", "delete"),
    ];
    const { more } = compareWithPulumi([], found, { after: [], unknown: [], running: new Map() });
    assert.deepEqual(
      more.map(({ subject }) => subject),
      ["h1-firewall"],
    );
  });

  it("counts no upload, script or new machine as a change beside the planned ones", () => {
    const found = (
      [
        ["command:local:Command", "image-0a1b@192.0.2.1", "create"],
        ["command:local:Command", "h1@192.0.2.1-firewall", "update"],
        ["gcp:compute/instance:Instance", "h3", "create"],
        ["gcp:compute/firewall:Firewall", "ssh", "update"],
      ] as const
    ).map(([type, name, operation]) => ({ kind: undefined, type, name, operation, properties: [] }));
    const circumstances = { after: [], unknown: [], running: new Map() };
    const after = [{ key: "agent-3", host: "h3" } as ContainerPlan];
    const added = { kind: "container", key: "agent-3", operation: "create" } as const;
    const { more } = compareWithPulumi([added], found, { ...circumstances, after, hasPlannedChanges: true });
    assert.deepEqual(
      more.map(({ subject }) => subject),
      ["ssh"],
    );
    const alone = compareWithPulumi([], found, circumstances).more;
    assert.equal(alone.length, 4);
    assert.doesNotMatch(JSON.stringify(alone), /command:local/);
  });

  it("counts a resource that comes or goes for no planned node", () => {
    const found = (
      [
        ["gcp:compute/instance:Instance", "h3", "create"],
        ["gcp:compute/instance:Instance", "h2", "delete"],
        ["tls:index/privateKey:PrivateKey", "h2-host-key", "delete"],
        ["gcp:compute/firewall:Firewall", "web", "create"],
      ] as const
    ).map(([type, name, operation]) => ({ kind: undefined, type, name, operation, properties: [] }));
    const circumstances = { after: [], unknown: [], running: new Map(), hasPlannedChanges: true };
    const beside = (
      planned: Parameters<typeof compareWithPulumi>[0][number],
      ...vacatedHosts: string[]
    ): string =>
      compareWithPulumi([planned], found, { ...circumstances, vacatedHosts })
        .more.map(({ subject }) => subject)
        .join();
    assert.equal(
      beside({ kind: "container", key: "agent-1", operation: "replace" }),
      "h3,h2,h2-host-key,web",
    );
    const removal = { kind: "container", key: "agent-2", operation: "delete" } as const;
    assert.equal(beside(removal, "h2"), "h3,web");
    assert.equal(beside(removal, "h1"), "h3,h2,h2-host-key,web");
    assert.equal(beside({ kind: "readiness", key: "ready", operation: "create" }), "h2,h2-host-key");
  });

  it("accepts that Pulumi neither deletes nor replaces what was removed by hand", () => {
    const explained = [
      { kind: "container", key: "db", operation: "delete" },
      { kind: "volume", key: "volume-rows", operation: "replace" },
    ] as const;
    const type = "docker:index/volume:Volume";
    const found = { kind: "volume", type, name: "volume-rows", operation: "create", properties: [] } as const;
    const facts = { after: [], unknown: [], running: new Map() };
    assert.deepEqual(compareWithPulumi(explained, [found], facts).disagreements, []);
  });

  it("reports a predicted change that Pulumi would not make", () => {
    const circumstances = { after: [], unknown: [], running: new Map() };
    const { disagreements } = compareWithPulumi(
      [{ kind: "container", key: "agent-1", operation: "replace" }],
      [],
      circumstances,
    );
    assert.deepEqual(disagreements, ["Pulumi would not replace the container agent-1, which was explained"]);
  });
});
