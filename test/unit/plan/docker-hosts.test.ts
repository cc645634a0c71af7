import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { reviewCluster } from "../../../core/config/compatibility/review";
import { loadClusterFile } from "../../../core/config/files/load";
import type { AgentGroupSpec, ClusterSpec } from "../../../core/model/spec/spec";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import { deployedLibrary, needsCgroupView } from "../../../core/plan/containers/preload";
import { keptNotes } from "../../../core/update/keep/notes";
import type { DockerInputs, PlanInputs } from "../../../core/model/inputs";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { agentGroup, clusterSpec, image, planInputs } from "../fixtures";
import { dockerWrapper } from "../../../core/model/node-paths";

const docker = { containerizers: "docker,mesos" };
const library = "/etc/mesos-matrix/cgroup-view/x86_64.so";
const view = { processor: "x86_64", library: "f0VMRg==", imagePreload: undefined };

const group = (change: Partial<AgentGroupSpec> = {}): AgentGroupSpec =>
  agentGroup({ count: 1, image: { kind: "apache" }, ...change, flags: { ...docker, ...change.flags } });

function plan(
  change: Partial<AgentGroupSpec>,
  { cgroupV2Hosts = [], ...found }: Partial<DockerInputs> & Pick<PlanInputs, "cgroupV2Hosts"> = {},
): ClusterPlan {
  const inputs = planInputs();
  return planCluster(clusterSpec({ agents: [group(change)] }), {
    ...inputs,
    cgroupV2Hosts,
    images: { ...inputs.images, dockerProxy: image("docker-proxy") },
    docker: { roots: {}, clients: {}, ...found },
  });
}

const container = ({ containers }: ClusterPlan, key = "agent-1"): ContainerPlan =>
  containers.find((one) => one.key === key)!;

const targets = ({ hostMounts }: ContainerPlan): string[] => hostMounts.map((mount) => mount.path);

describe("planning for agents with Docker tasks on cgroup v2", () => {
  const onV2 = { cgroupV2Hosts: ["local"], cgroupViews: { "agents[0]": view } };

  it("preloads the cgroup compatibility library in the agent container only", () => {
    const planned = plan({}, onV2);
    const preloading = planned.containers.filter(({ env }) => env.LD_PRELOAD === library);
    assert.deepEqual(preloading, [container(planned)]);
    assert.deepEqual(container(planned).uploads[0], { path: library, content: view.library, base64: true });
    assert.equal(deployedLibrary(planned, "cgroup-view", "x86_64"), view.library);
    assert.equal(deployedLibrary(planned, "cgroup-view", "aarch64"), undefined);
  });

  it("does not change agents on hosts with cgroup v1", () => {
    assert.deepEqual(plan({}, { ...onV2, cgroupV2Hosts: ["h2"] }), plan({}));
  });

  it("keeps an LD_PRELOAD that the user or the image sets", () => {
    const found = { ...onV2, cgroupViews: { "agents[0]": { ...view, imagePreload: "/image.so" } } };
    assert.equal(container(plan({}, found)).env.LD_PRELOAD, `${library}:/image.so`);
    const own = plan({ env: { LD_PRELOAD: "/user.so" } }, found);
    assert.equal(container(own).env.LD_PRELOAD, `${library}:/user.so`);
  });

  it("preloads the compatibility library only if the Mesos release lacks cgroup v2 support", () => {
    const cases: [Partial<AgentGroupSpec>, boolean][] = [
      [{ version: "0.22.1", image: { kind: "mesosphere" } }, true],
      [{ version: "1.11.0" }, true],
      [{ version: "1.11.0-0.4.0" }, true],
      [{ version: "1.11.0-0.4.0", flags: { enable_cgroupsv2: "true" } }, false],
      [{ version: "1.11.0-0.5.1" }, false],
      [{ image: { kind: "simulator" } }, false],
      [{ flags: { containerizers: "mesos" } }, false],
    ];
    for (const [change, needed] of cases)
      assert.equal(needsCgroupView(clusterSpec(), group(change)), needed, JSON.stringify(change));
  });

  it("refuses an agent only if it uses cgroup isolators or the Linux launcher", () => {
    const refused = (flags: Record<string, string>): string[] => {
      const masters = { ...clusterSpec().masters, image: { kind: "apache" } } as const;
      const spec = clusterSpec({ masters, agents: [group({ flags })] });
      return reviewCluster(spec, { cgroup: "v2" }).refused.map(({ rule }) => rule);
    };
    assert.deepEqual(refused({}), []);
    assert.deepEqual(refused({ isolation: "cgroups/cpu" }), ["isolation-cgroup-v2"]);
    assert.deepEqual(refused({ launcher: "linux" }), ["isolation-cgroup-v2"]);
  });
});

describe("agent mount planning", () => {
  it("mounts the engine's socket from its detected path", () => {
    const socket = "/run/user/1000/docker.sock";
    const planned = plan({}, { socket });
    for (const key of ["agent-1", "agent-1-docker"]) {
      const [mount] = container(planned, key).hostMounts;
      assert.deepEqual(mount, { source: socket, path: "/run/docker.sock", readOnly: false });
    }
  });

  it("rewrites mount targets under /var/run to /run", () => {
    const mounts = ["/var/run/secrets", "/var//run/a/", "/var/running"].map((target) => ({
      source: "/srv",
      target,
      readOnly: true,
    }));
    const agent = container(plan({ mounts }));
    assert.deepEqual(targets(agent).slice(-3), ["/run/secrets", "/run/a/", "/var/running"]);
  });
});

describe("an existing agent with an earlier Docker client", () => {
  const spec = clusterSpec({ agents: [group({ flags: { docker_socket: "/run/docker.sock" } })] });
  const inputs = { ...planInputs(), docker: { roots: {}, clients: { "agents[0]": "/opt/docker" } } };
  const current = planCluster(spec, inputs);
  const changes = (earlier: Partial<ContainerPlan>): readonly unknown[] => {
    const containers = current.containers.map((one) => (one.role === "agent" ? { ...one, ...earlier } : one));
    const deployed = { ...current, containers };
    return changesBetween(deployed, preparedCluster(spec, inputs, deployed).plan).operations;
  };

  it("keeps calling the mounted client directly", () => {
    const argv = container(current).argv.map((arg) => arg.replace(dockerWrapper, "/usr/bin/docker"));
    assert.deepEqual(changes({ argv, uploads: [] }), []);
  });

  it("keeps the wrapper that it was created with", () => {
    assert.deepEqual(changes({ uploads: [{ path: dockerWrapper, content: "old", executable: true }] }), []);
  });
});

/** The folder that contains plans generated by earlier mesos-matrix releases, along with their config files. */
const stored = path.join(packageRoot, "test/fixtures/stored/docker-tasks");

for (const release of ["51ae3a4", "24683eb"]) {
  for (const target of ["local", "ssh"]) {
    describe(`an existing ${target} cluster with Docker tasks from an earlier release (commit ${release})`, () => {
      const spec = loadClusterFile(path.join(stored, `${target}.yaml`), {});
      const text = readFileSync(path.join(stored, `${target}-${release}.json`), "utf8");
      const deployed = JSON.parse(text) as ClusterPlan;

      /** Plans the cluster again. Like `up`, it reuses the images and ports that are already deployed. */
      const planAgain = (wanted: ClusterSpec, refresh = false): ClusterPlan => {
        const { remote, ...rest } = unresolvedInputs(wanted);
        const ports = deployed.containers.map(({ key, listen, tasks }) => [key, { listen, tasks }] as const);
        const inputs = {
          ...rest,
          images: deployed.images,
          remote: remote && { ...remote, ports: { ...remote.ports, ...Object.fromEntries(ports) } },
        } as PlanInputs;
        return withSurvivingContainers(preparedCluster(wanted, inputs, deployed, refresh).plan, deployed);
      };
      const withAgents = (change: Partial<AgentGroupSpec>): ClusterPlan =>
        planAgain({ ...spec, agents: [{ ...spec.agents[0]!, ...change }] });

      it("is left unchanged if the config has not changed", () => {
        const next = planAgain(spec);
        assert.deepEqual(changesBetween(deployed, next).operations, []);
        // Only the firewall gains a rule, which closes Docker's default bridge.
        const setups = deployed.setups.map((one) => ({
          ...one,
          firewall: { ...one.firewall, closesBridge: true },
        }));
        assert.deepEqual(JSON.parse(JSON.stringify(next.setups)), setups);
      });

      if (!deployed.containers.some(({ role }) => role === "docker-proxy")) {
        it("gets the Docker client's wrapper only in new, replaced or refreshed agents", () => {
          const isWrapped = ({ argv, uploads }: ContainerPlan): boolean[] => [
            argv.includes(`--docker=${dockerWrapper}`),
            uploads.some((upload) => upload.path === dockerWrapper),
          ];
          const grown = withAgents({ count: 2 });
          assert.deepEqual(isWrapped(container(grown)), [false, false]);
          assert.deepEqual(isWrapped(container(grown, "agent-2")), [true, true]);
          assert.deepEqual(isWrapped(container(withAgents({ env: { A: "b" } }))), [true, true]);
          assert.deepEqual(isWrapped(container(planAgain(spec, true))), [true, true]);
        });

        it("gets a warning until its agents have the wrapper", () => {
          const [note = ""] = keptNotes(spec, planAgain(spec), planAgain(spec, true));
          assert.match(note, /containers of agent-1 in .*Engine 26 or later\nup --refresh-images/);
          const renewed = planAgain(spec, true);
          assert.deepEqual(keptNotes(spec, renewed, renewed), []);
        });
      }

      it("mounts the Docker socket under /run only in new or replaced agents", () => {
        const grown = withAgents({ count: 2 });
        assert.equal(targets(container(grown))[0], "/var/run/docker.sock");
        assert.equal(targets(container(grown, "agent-2"))[0], "/run/docker.sock");
        assert.equal(targets(container(withAgents({ env: { A: "b" } })))[0], "/run/docker.sock");
      });
    });
  }
}
