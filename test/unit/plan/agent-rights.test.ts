import assert from "node:assert/strict";
import type { AgentGroupSpec, ClusterSpec } from "../../../core/model/spec/spec";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import { same } from "../../../core/base/same";
import { keptNotes } from "../../../core/update/keep/notes";
import type { PlanInputs } from "../../../core/model/inputs";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { taskRemovalPlan } from "../../../core/plan/removal-plans";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { agentGroup, clusterSpec, image, planInputs } from "../fixtures";

const notesOf = (spec: ClusterSpec, inputs: PlanInputs, plan: ClusterPlan): string[] =>
  keptNotes(spec, plan, planCluster(spec, inputs));

const docker = { containerizers: "docker,mesos" };
const linux = { launcher: "linux" };

const spec = (group: Partial<AgentGroupSpec>, name = "test"): ClusterSpec =>
  clusterSpec({ name, agents: [agentGroup({ image: { kind: "apache" }, ...group })] });

function inputs(release = "agent0", change: Partial<PlanInputs> = {}): PlanInputs {
  const { images } = planInputs();
  return planInputs(1, {
    images: { ...images, "agents[0]": { ...image(release), keeper: true } },
    ...change,
  });
}

const agents = ({ containers }: ClusterPlan): ContainerPlan[] =>
  containers.filter(({ role }) => role === "agent");
const rootOf = ({ argv }: ContainerPlan): string | undefined =>
  argv.find((word) => word.startsWith("--cgroups_root="));
const agent = (group: Partial<AgentGroupSpec>, given = inputs()): ContainerPlan =>
  agents(planCluster(spec(group), given))[0]!;

/** Lists the capabilities, security options and mounts that a container has beyond Docker's defaults. */
function granted(one: ContainerPlan): string {
  const options = (one.securityOptions ?? []).filter((option) => option !== "label=disable");
  return [
    ...one.capabilities,
    ...options,
    ...one.hostMounts.map(({ path }) => path),
    ...(one.hostProcesses ? ["processes"] : []),
    ...(one.sharesMounts === true ? ["shared"] : []),
  ].join(" ");
}

describe("agent container privilege planning", () => {
  const ofLauncher = "CAP_SYS_ADMIN CAP_SYS_PTRACE apparmor=unconfined /sys/fs/cgroup";
  const cases: [Record<string, string>, string][] = [
    [{}, ""],
    [{ isolation: "posix/cpu,disk/du,linux/nnp,network/cni" }, ""],
    [{ isolation: "posix/rlimits" }, "CAP_SYS_RESOURCE"],
    [{ isolation: "linux/capabilities" }, "ALL"],
    [{ isolation: "cgroups/mem" }, "/sys/fs/cgroup"],
    [linux, ofLauncher],
    [{ ...linux, isolation: "filesystem/linux,namespaces/pid" }, ofLauncher],
    [
      { ...linux, isolation: "filesystem/linux", image_providers: "docker" },
      "CAP_SYS_ADMIN CAP_SYS_PTRACE apparmor=unconfined seccomp=unconfined /sys/fs/cgroup",
    ],
    [
      { ...linux, network_cni_config_dir: "/a", network_cni_plugins_dir: "/b" },
      "CAP_SYS_ADMIN CAP_SYS_PTRACE CAP_NET_ADMIN apparmor=unconfined /sys/fs/cgroup",
    ],
    [
      { containerizers: "docker", isolation: "posix/rlimits" },
      "CAP_SYS_ADMIN CAP_SYS_PTRACE apparmor=unconfined /run/docker.sock /sys/fs/cgroup processes shared",
    ],
  ];
  for (const [flags, expected] of cases) {
    it(`grants ${expected ? "the required" : "no extra"} privileges for the flags ${JSON.stringify(flags)}`, () => {
      assert.equal(granted(agent({ flags })), expected);
    });
  }

  it("grants the Linux launcher's privileges even if no flag selects that launcher", () => {
    assert.equal(granted(agent({ env: { MESOS_LAUNCHER: "linux" } })), ofLauncher);
    assert.equal(granted(agent({ version: "0.24.1", flags: { isolation: "cgroups/cpu" } })), ofLauncher);
  });

  it("omits privileges that the engine cannot grant", () => {
    const given = inputs("agent0", { unavailableRights: ["shared-mounts", "limits"] });
    const found = granted(agent({ flags: { ...docker, isolation: "posix/rlimits" } }, given));
    assert.doesNotMatch(found, /shared|RESOURCE/);
  });

  it("grants nothing extra to a simulated agent", () => {
    assert.equal(granted(agent({ image: { kind: "simulator" }, flags: linux })), "");
  });

  it("does not mount /sys/fs/cgroup twice if the user mounts it too", () => {
    const mounts = [{ source: "/sys/fs/cgroup", target: "/sys/fs/cgroup", readOnly: false }];
    assert.equal(granted(agent({ flags: linux, mounts })), ofLauncher);
  });
});

describe("agent cgroup root planning", () => {
  it("gives every agent of every cluster its own cgroup root", () => {
    const roots = ["a", "b"].flatMap((name) =>
      agents(planCluster(spec({ flags: linux }, name), inputs())).map(rootOf),
    );
    assert.equal(new Set(roots).size, 4);
  });

  it("sets a default cgroup root only for agents that create cgroups", () => {
    assert.equal(rootOf(agent({ flags: docker })), undefined);
    assert.equal(rootOf(agent({ flags: linux, env: { MESOS_CGROUPS_ROOT: "mine" } })), undefined);
    assert.notEqual(rootOf(agent({ flags: { isolation: "cgroups/cpu" } })), undefined);
  });

  it("removes an agent's cgroups along with the agent, even if it runs no Docker tasks", () => {
    const cleanup = (flags: Record<string, string>): unknown => {
      const plan = planCluster(spec({ flags }), inputs());
      return taskRemovalPlan(plan, agents(plan)[0]!)?.cleanup;
    };
    assert.deepEqual(cleanup(linux), { cluster: "test", image: "sha256:agent0" });
    assert.equal(cleanup({}), undefined);
  });
});

describe("planning for agents created by an earlier mesos-matrix release", () => {
  const flags = { ...docker, ...linux };
  /** Plans agents as releases up to 0.2 did: with the basic privileges, and on Mesos' own cgroup root. */
  function released(count: number): ClusterPlan {
    const plan = planCluster(spec({ flags, count }), inputs());
    const { capabilities } = agent({ flags, image: { kind: "simulator" } });
    const containers = plan.containers.map((one) => {
      const { securityOptions: _, sharesMounts: __, ...rest } = one;
      const argv = one.argv.filter((word) => !word.startsWith("--cgroups_root="));
      return one.role === "agent" ? { ...rest, capabilities, argv } : one;
    });
    return { ...plan, containers };
  }
  const again = (
    group: Partial<AgentGroupSpec>,
    given = inputs(),
    before = deployed,
    refresh = false,
  ): ClusterPlan =>
    withSurvivingContainers(
      preparedCluster(spec({ flags, count: 1, ...group }), given, before, refresh).plan,
      before,
    );
  const deployed = preparedCluster(spec({ flags, count: 1 }), inputs(), released(1)).plan;
  const renewed = (plan: ClusterPlan): boolean[] =>
    agents(plan).map((one) => rootOf(one) !== undefined && one.sharesMounts === true);

  it("tells the user how to update the agents instead of replacing them automatically", () => {
    const plan = again({});
    const [note = ""] = notesOf(spec({ flags, count: 1 }), inputs(), plan);
    assert.ok(same(agents(plan), agents(released(1))));
    assert.deepEqual(changesBetween(deployed, plan).operations, []);
    assert.match(note, /agent-1 in test are outdated: .*persistent volumes.*\nup --refresh-images/);
  });

  it("replaces agents that would kill each other's tasks, as a change that must be confirmed", () => {
    const plan = again({ count: 2 }, inputs(), released(2));
    assert.deepEqual(renewed(plan), [true, true]);
    assert.deepEqual(
      changesBetween(released(2), plan).changes.flatMap(({ dangers }) => dangers),
      ["tasks-lost"],
    );
  });

  it("keeps the agents' containers and cgroup root unchanged when Mesos is upgraded", () => {
    const upgraded = again({ version: "1.10.0" }, inputs("newer"));
    for (const plan of [upgraded, again({ version: "1.10.0" }, inputs("newer"), upgraded)]) {
      assert.deepEqual(agents(plan).map(rootOf), [undefined]);
      const { operations } = changesBetween(deployed, plan);
      assert.deepEqual(
        operations.filter(({ kind }) => kind !== "readiness"),
        [],
      );
    }
  });

  it("recreates an agent only if its configuration changes or the user requests it", () => {
    assert.deepEqual(renewed(again({ count: 2 })), [false, true]);
    assert.deepEqual(renewed(again({ env: { A: "b" } })), [true]);
    assert.deepEqual(renewed(again({ flags: { ...flags, isolation: "posix/rlimits" } })), [true]);
    assert.deepEqual(renewed(again({}, inputs(), deployed, true)), [true]);
  });

  it("takes a privilege from an agent that no longer needs it", () => {
    const withImages = { ...flags, isolation: "filesystem/linux,docker/runtime", image_providers: "docker" };
    const current = planCluster(spec({ flags: withImages, count: 1 }), inputs());
    const [before, after] = [current, again({}, inputs(), current)].map((plan) =>
      agents(plan)[0]!.securityOptions?.includes("seccomp=unconfined"),
    );
    assert.deepEqual([before, after], [true, false]);
  });

  it("does not treat agents created by the current release as old", () => {
    for (const own of [flags, linux, { isolation: "cgroups/mem" }, { isolation: "posix/rlimits" }]) {
      const current = planCluster(spec({ flags: own }), inputs());
      const plan = again({ flags: own, count: 2 }, inputs(), current);
      assert.deepEqual(changesBetween(current, plan).operations, []);
      assert.deepEqual(notesOf(spec({ flags: own }), inputs(), plan), []);
    }
  });
});

describe("an agent that manages cgroup v2", () => {
  const version = "1.11.0-0.9.0";
  const onV2 = inputs("agent0", { cgroupV2Hosts: ["local"] });

  it("shares the host's cgroup namespace, so that it finds its tasks' cgroups", () => {
    for (const flags of [docker, linux]) assert.equal(agent({ version, flags }, onV2).hostCgroups, true);
    const others = [
      agent({ version }, onV2),
      agent({ flags: docker }, onV2),
      agent({ version, flags: docker }),
    ];
    assert.deepEqual(
      others.filter(({ hostCgroups }) => hostCgroups),
      [],
    );
  });

  it("stays in the namespace that an earlier release gave it, until the user asks for new agents", () => {
    const cluster = spec({ version, flags: docker });
    const deployed = planCluster(cluster, inputs());
    const next = (refresh: boolean): ClusterPlan => preparedCluster(cluster, onV2, deployed, refresh).plan;
    assert.deepEqual(
      [false, true].map((refresh) => agents(next(refresh))[0]!.hostCgroups),
      [undefined, true],
    );
    assert.match(
      notesOf(cluster, onV2, next(false)).join(),
      /cannot find the tasks' cgroups.*\nup --refresh-images/,
    );
    assert.deepEqual(notesOf(cluster, onV2, next(true)), []);
  });
});
