import assert from "node:assert/strict";
import {
  loadBalancerMarathon,
  marathonMesos,
  mesosDnsMesos,
  type PairFinding,
} from "../../../../core/config/compatibility/pairs";
import { reviewCluster } from "../../../../core/config/compatibility/review";
import { type HostFacts, noteLine } from "../../../../core/model/spec/rule";
import { allRules, clusterRules, findRule, ruleIdRule } from "../../../../core/config/compatibility/rules";
import { buildContainers } from "../../../../core/config/containers/containers";
import type {
  AgentGroupSpec,
  ClusterSpec,
  ImageSource,
  MastersSpec,
  RuleNote,
} from "../../../../core/model/spec/spec";
import { agentGroup, clusterSpec, sshTarget } from "../../fixtures";
import { longSentences } from "../../sentences";
import { securityScenes } from "./security-scenes";
import { serviceScenes } from "./service-scenes";
import { assertSource } from "../../mesos/sources";

const { containers = [] } = buildContainers(
  { db: { image: "pg" } },
  { version: "1.11.0", empty: [], secretAt: () => undefined },
);

interface Scene {
  readonly spec: ClusterSpec;
  readonly host?: HostFacts;
}

/** Builds a cluster with masters of version `master` and one agent group of version `agent`. */
const skew = (agent: string, master: string, change: Partial<ClusterSpec> = {}): Scene => ({
  spec: clusterSpec({
    masters: masters({ version: master }),
    agents: [agentGroup({ version: agent })],
    ...change,
  }),
});

const masters = (change: Partial<MastersSpec>): MastersSpec => ({ ...clusterSpec().masters, ...change });

const oneGroup = (group: Partial<AgentGroupSpec>, host: HostFacts = {}): Scene => {
  const version = group.version ?? "1.11.0";
  return { spec: clusterSpec({ masters: masters({ version }), agents: [agentGroup(group)] }), host };
};

const ofClusterd = (flags: AgentGroupSpec["flags"], host: HostFacts, version = "1.11.0-0.5.1"): Scene =>
  oneGroup({ flags, version, image: { kind: "clusterd" } }, host);

const podman = (systemd: boolean): HostFacts => ({ podman: { systemd } });

const withHealthCheck = (test: readonly string[], host: HostFacts): Scene => {
  const healthcheck = { test, interval: 1000, timeout: 1000, startPeriod: 0, retries: 3 };
  return { spec: clusterSpec({ containers: containers.map((one) => ({ ...one, healthcheck })) }), host };
};

const images = (version: string, image: ImageSource, host: HostFacts = {}, flags = {}): Scene => ({
  spec: clusterSpec({
    masters: masters({ version, image }),
    agents: [agentGroup({ version, image, flags, count: 1 })],
  }),
  host,
});

const mastersEnv = (version: string, env: Record<string, string>, count = 3): Scene => ({
  spec: clusterSpec({ masters: masters({ version, env, count }), agents: [agentGroup({ version })] }),
});

/** Builds a cluster that runs the given agent groups on the given number of SSH hosts, to test port conflicts. */
const portsAt = (groups: readonly Partial<AgentGroupSpec>[], machines = 1): Scene => {
  const [host] = sshTarget().hosts;
  assert.ok(host !== undefined);
  const hosts = Array.from({ length: machines }, (_, i) => ({ ...host, name: `h${i + 1}` }));
  return { spec: clusterSpec({ target: sshTarget({ hosts }), agents: groups.map(agentGroup) }) };
};

const docker = { containerizers: "docker,mesos" };
const linux = { launcher: "linux" };
const cni = { network_cni_config_dir: "/cni/conf", network_cni_plugins_dir: "/cni/bin" };
const cgroupMount = { source: "/sys/fs/cgroup", target: "/sys/fs/cgroup/", readOnly: true };
const oversubscribing = { ...docker, qos_controller: "org_apache_mesos_LoadQoSController" };
const mesosphere: ImageSource = { kind: "mesosphere" };
const apache: ImageSource = { kind: "apache" };
const clusterd: ImageSource = { kind: "clusterd" };

/**
 * The test cases, keyed by rule id. `speaks` is a cluster that triggers the rule, `at` is the config path that the
 * rule should report, and `silent` lists similar clusters that must not trigger it.
 */
const scenes: Readonly<
  Record<string, { speaks: Scene; at: string; remedy: RegExp; silent: readonly Scene[] }>
> = {
  "agent-ignored": {
    speaks: skew("0.28.3", "1.2.1"),
    at: "agents[0].version",
    remedy: /agents 1\.0\.4 or newer, or masters 1\.0\.4/,
    silent: [skew("1.0.0-rc1", "1.11.0"), skew("0.28.3", "1.2.0"), skew("1.0.0", "master")],
  },
  "private-ranges-routed": {
    speaks: { spec: clusterSpec(), host: { coveringRoute: "the route 10.0.0.0/8" } },
    at: "target",
    remedy: /subnet/,
    silent: [
      { spec: clusterSpec() },
      {
        spec: clusterSpec({ target: { kind: "local", subnet: "10.99.0.0/16" } }),
        host: { coveringRoute: "the route 10.0.0.0/8" },
      },
    ],
  },
  "firewall-unmanaged": {
    speaks: { spec: clusterSpec({ target: sshTarget({ firewall: false }) }) },
    at: "target.firewall",
    remedy: /firewall: strict/,
    silent: [{ spec: clusterSpec({ target: sshTarget() }) }, { spec: clusterSpec() }],
  },
  "container-ports-open": {
    speaks: { spec: clusterSpec({ target: sshTarget({ firewall: false }), containers }) },
    at: "target.firewall",
    remedy: /DOCKER-USER/,
    silent: [
      { spec: clusterSpec({ target: sshTarget(), containers }) },
      { spec: clusterSpec({ target: sshTarget({ firewall: false }) }) },
      { spec: clusterSpec({ containers }) },
    ],
  },
  "agent-cannot-find-leader": {
    speaks: skew("0.22.2", "0.24.0-rc1"),
    at: "agents[0].version",
    remedy: /agents 0\.23\.1 or newer, or masters 0\.23\.1/,
    silent: [skew("0.22.2", "0.23.1"), skew("0.23.0", "0.24.0"), skew("0.25.0", "0.22.0")],
  },
  "agent-never-supported": {
    speaks: skew("0.28.3", "1.1.0"),
    at: "agents[0].version",
    remedy: /masters 1\.0\.4/,
    silent: [skew("0.28.3", "1.0.4"), skew("0.28.3", "1.2.1"), skew("1.0.4", "1.1.0")],
  },
  "agent-newer-than-master": {
    speaks: skew("1.8.0", "1.8.0-rc3"),
    at: "agents[0].version",
    remedy: /agents 1\.8\.0-rc3, or masters 1\.8\.0/,
    silent: [skew("1.8.0-rc3", "1.8.0"), skew("1.8.0", "1.8.0")],
  },
  "agent-minors-behind": {
    speaks: skew("0.26.2", "0.28.0"),
    at: "agents[0].version",
    remedy: /minor release/,
    silent: [
      skew("0.27.3", "0.28.0"),
      skew("0.28.3", "1.0.0"),
      skew("1.4.0", "1.11.0"),
      skew("0.21.0", "0.28.0"),
    ],
  },
  "old-agent-fast-pings": {
    speaks: skew("0.22.2", "0.23.0", { timings: "fast" }),
    at: "agents[0].version",
    remedy: /timings: default/,
    silent: [
      skew("0.22.2", "0.23.0"),
      skew("0.23.0", "0.23.0", { timings: "fast" }),
      skew("0.22.2", "0.22.2", { timings: "fast" }),
    ],
  },
  "masters-even": {
    speaks: { spec: clusterSpec({ masters: masters({ count: 4 }) }) },
    at: "masters.count",
    remedy: /write 3 or 5/,
    silent: [1, 3, 5].map((count) => ({ spec: clusterSpec({ masters: masters({ count }) }) })),
  },
  "zookeeper-even": {
    speaks: { spec: clusterSpec({ zookeeper: { count: 2, version: undefined } }) },
    at: "zookeeper.count",
    remedy: /write 1 or 3/,
    silent: [1, 3, 5].map((count) => ({ spec: clusterSpec({ zookeeper: { count, version: undefined } }) })),
  },
  "zookeeper-beyond-client": {
    speaks: { spec: clusterSpec({ zookeeper: { count: 1, version: "3.9.5" } }) },
    at: "zookeeper.version",
    remedy: /3\.6 or older/,
    silent: [
      { spec: clusterSpec({ zookeeper: { count: 1, version: "3.6.4" } }) },
      { spec: clusterSpec({ zookeeper: { count: 1, version: undefined } }) },
    ],
  },
  "zookeeper-line-unknown": {
    speaks: { spec: clusterSpec({ zookeeper: { count: 1, version: "3.3.6" } }) },
    at: "zookeeper.version",
    remedy: /3\.6/,
    silent: [{ spec: clusterSpec({ zookeeper: { count: 1, version: "3.4.14" } }) }],
  },
  "zookeeper-not-built": {
    speaks: { spec: clusterSpec({ zookeeper: { count: 1, version: "3.5.1", image: { kind: "apache" } } }) },
    at: "zookeeper.version",
    remedy: /write "3\.5\.10"/,
    silent: [
      { spec: clusterSpec({ zookeeper: { count: 1, version: "3.5.1" } }) },
      { spec: clusterSpec({ zookeeper: { count: 1, version: "3.5", image: { kind: "apache" } } }) },
      { spec: clusterSpec({ zookeeper: { count: 1, version: "3.5.10", image: { kind: "apache" } } }) },
    ],
  },
  "env-no-flag": {
    speaks: oneGroup({ env: { MESOS_ISOLATOR: "cgroups/cpu" } }),
    at: "agents[0].env.MESOS_ISOLATOR",
    remedy: /did you mean MESOS_ISOLATION\?/,
    silent: [
      oneGroup({ env: { MESOS_ISOLATION: "posix/cpu" } }),
      oneGroup({
        env: { MESOS_NATIVE_JAVA_LIBRARY: "/usr/lib/libmesos.so", LIBPROCESS_IP: "1.2.3.4", MY: "x" },
      }),
    ],
  },
  "env-bad-value": {
    speaks: oneGroup({ env: { MESOS_PORT: "tcp://10.0.0.1:5051" } }),
    at: "agents[0].env.MESOS_PORT",
    remedy: /write it like 3/,
    silent: [
      oneGroup({ env: { MESOS_PORT: "5052", MESOS_RECOVERY_TIMEOUT: "1.5mins", MESOS_STRICT: "" } }),
      oneGroup({ env: { MESOS_FETCHER_CACHE_SIZE: "2GB", MESOS_LOGBUFSECS: "file:///etc/seconds" } }),
    ],
  },
  "env-registry-strict": {
    speaks: mastersEnv("1.0.0-rc1", { MESOS_REGISTRY_STRICT: "true" }),
    at: "masters.env.MESOS_REGISTRY_STRICT",
    remedy: /remove it/,
    silent: [
      mastersEnv("0.28.3", { MESOS_REGISTRY_STRICT: "true" }),
      mastersEnv("1.0.0", { MESOS_REGISTRY_STRICT: "false" }),
    ],
  },
  "env-advertised-address": {
    speaks: mastersEnv("1.11.0", { LIBPROCESS_ADVERTISE_IP: "192.0.2.10" }),
    at: "masters.env.LIBPROCESS_ADVERTISE_IP",
    remedy: /remove it/,
    silent: [
      mastersEnv("0.23.1", { LIBPROCESS_ADVERTISE_IP: "192.0.2.10" }),
      mastersEnv("1.11.0", { LIBPROCESS_IP: "192.0.2.10", ADVERTISE_IP: "192.0.2.10" }),
    ],
  },
  "env-advertise-too-early": {
    speaks: oneGroup({ version: "0.23.1", env: { LIBPROCESS_ADVERTISE_IP: "10.0.0.1" } }),
    at: "agents[0].env.LIBPROCESS_ADVERTISE_IP",
    remedy: /remove it/,
    silent: [
      oneGroup({ version: "0.24.0-rc1", env: { LIBPROCESS_ADVERTISE_IP: "10.0.0.1" } }),
      oneGroup({ version: "0.23.1", env: { LIBPROCESS_IP: "10.0.0.1" } }),
    ],
  },
  "image-unknown": {
    speaks: images("1.8.0", mesosphere),
    at: "masters.image",
    remedy: /use .*1\.7\.1.* from mesosphere/,
    silent: [
      images("1.7.1", mesosphere),
      images("1.8.0", { kind: "mesos" }),
      images("1.8.0", { kind: "custom", repository: "my/mesos", tag: "1.8.0" }),
    ],
  },
  "image-of-branch": {
    speaks: images("1.8.0", { kind: "mesos" }),
    at: "masters.image",
    remedy: /version: "1\.8\.2", image: "mesos\/mesos-centos:1\.8\.x"/,
    silent: [images("master", { kind: "mesos" }), images("1.7.1", mesosphere)],
  },
  "image-tag-misspelt": {
    speaks: images("1.0.1", {
      kind: "custom",
      repository: "mesosphere/mesos-master",
      tag: "1.0.11.0.1-2.0.93.ubuntu1404",
    }),
    at: "masters.image",
    remedy: /write 1\.0\.1-2\.0\.93\.ubuntu1404/,
    silent: [images("1.0.1", mesosphere)],
  },
  "image-without-docker-client": {
    speaks: images("0.28.2", mesosphere, {}, docker),
    at: "agents[0].image",
    remedy: /1\.0\.0 or newer/,
    silent: [images("1.0.0", mesosphere, {}, docker), images("0.28.2", mesosphere)],
  },
  "simulator-mixed": {
    speaks: {
      spec: clusterSpec({ agents: [agentGroup(), agentGroup({ image: mesosphere, version: "1.7.1" })] }),
    },
    at: "agents[1].image",
    remedy: /image source/,
    silent: [{ spec: clusterSpec() }, images("1.7.1", mesosphere)],
  },
  "apache-no-library": {
    speaks: images("1.3.0", apache),
    at: "masters.version",
    remedy: /use 1\.4\.3, .* get 1\.3\.0 from mesosphere, your own image .* simulator/,
    silent: [images("1.4.3", apache), images("1.3.0", mesosphere)],
  },
  "apache-flag": {
    speaks: images("1.11.0", apache, {}, { authorizer: "com_example_Authorizer" }),
    at: "agents[0].flags.authorizer",
    remedy: /local.*image/,
    silent: [
      images("1.11.0", apache, {}, { authorizer: "local" }),
      images("1.11.0", apache, {}, { authenticate_http_executors: "true" }),
      images("1.11.0", mesosphere, {}, { authorizer: "com_example_Authorizer" }),
    ],
  },
  "libmesos-no-library": {
    speaks: { spec: clusterSpec({ libmesos: "1.3.0" }) },
    at: "libmesos",
    remedy: /write libmesos: "1\.4\.3"/,
    silent: [skew("1.3.0", "1.3.0"), skew("1.3.0", "1.3.0", { libmesos: "1.4.3" })],
  },
  ...securityScenes,
  "apache-emulated": {
    speaks: images("1.11.0", apache, { architecture: "aarch64" }),
    at: "masters.image",
    remedy: /an x86-64 machine/,
    silent: [
      images("1.11.0", apache, { architecture: "x86_64" }),
      images("1.11.0", { kind: "simulator" }, { architecture: "aarch64" }),
    ],
  },
  "clusterd-no-package": {
    speaks: images("1.11.0", clusterd),
    at: "masters.version",
    remedy: /1\.11\.0-0\.9\.0.*1\.11\.0.*mesos, apache/,
    silent: [images("1.11.0-0.2.0", clusterd), images("1.11.0", apache)],
  },
  "clusterd-processor": {
    speaks: images("1.11.0-0.9.0", clusterd, { architecture: "riscv64" }),
    at: "masters.image",
    remedy: /x86-64 or arm64/,
    silent: ["x86_64", "aarch64"].map((architecture) => images("1.11.0-0.9.0", clusterd, { architecture })),
  },
  "clusterd-arm64-unknown": {
    speaks: images("1.11.0-0.6.0", clusterd, { architecture: "aarch64" }),
    at: "masters.version",
    remedy: /use 1\.11\.0-0\.7\.0 or newer/,
    silent: [
      images("1.11.0-0.6.0", clusterd, { architecture: "x86_64" }),
      images("1.11.0-0.7.0", clusterd, { architecture: "aarch64" }),
    ],
  },
  "docker-cgroup-v2": {
    speaks: oneGroup({ flags: oversubscribing }, { cgroup: "v2" }),
    at: "agents[0]",
    remedy: /cgroup v1/,
    silent: [
      oneGroup({ flags: docker }, { cgroup: "v2" }),
      oneGroup({ flags: oversubscribing }, { cgroup: "v1" }),
      oneGroup({ flags: oversubscribing, version: "1.11.0-0.5.1" }, { cgroup: "v2" }),
      oneGroup(
        { flags: { ...oversubscribing, enable_cgroupsv2: "true" }, version: "1.11.0-0.4.0" },
        { cgroup: "v2" },
      ),
    ],
  },
  "hybrid-cgroups": {
    speaks: ofClusterd(docker, { hybridCgroups: true }),
    at: "agents[0]",
    remedy: /cgroup version/,
    silent: [
      ofClusterd(docker, { cgroup: "v1", hybridCgroups: false }),
      ofClusterd(docker, { hybridCgroups: true }, "1.11.0-0.5.0"),
      ofClusterd({}, { hybridCgroups: true }),
    ],
  },
  "launcher-and-cgroups": {
    speaks: ofClusterd({ launcher: "linux" }, { cgroup: "v1" }),
    at: "agents[0]",
    remedy: /add cgroups\/cpu/,
    silent: [
      ofClusterd({ launcher: "linux", agent_subsystems: "cpu" }, { cgroup: "v2" }),
      ofClusterd({ launcher: "linux", isolation: "cgroups/cpu" }, { cgroup: "v1" }),
      ofClusterd({ isolation: "cgroups/cpu" }, { cgroup: "v1" }, "1.11.0-0.5.0"),
    ],
  },
  "docker-needs-cgroup-v1": {
    speaks: oneGroup({ env: { MESOS_CONTAINERIZERS: "mesos, docker", MESOS_ISOLATION: "cgroups/mem" } }),
    at: "agents[0]",
    remedy: /\/sys\/fs\/cgroup\/cpu/,
    silent: [
      oneGroup({ flags: docker }),
      oneGroup({ flags: { ...docker, isolation: "cgroups/mem" } }, { cgroup: "v1" }),
    ],
  },
  "isolation-cgroup-v2": {
    speaks: oneGroup({ flags: { isolation: "posix/disk,cgroups/mem" } }, { cgroup: "v2" }),
    at: "agents[0]",
    remedy: /remove it/,
    silent: [
      oneGroup({ flags: { isolation: "posix/disk,cgroups/mem" } }),
      oneGroup({ flags: { isolation: "cgroups/mem" }, version: "master" }, { cgroup: "v2" }),
      oneGroup({ flags: { isolation: "cgroups/mem" }, version: "1.11.0-0.5.1" }, { cgroup: "v2" }),
      oneGroup({ flags: { isolation: "posix/cpu,posix/mem" } }, { cgroup: "v2" }),
    ],
  },
  "podman-health-checks": {
    speaks: withHealthCheck(["CMD", "true"], podman(false)),
    at: "containers.db.healthcheck",
    remedy: /systemctl/,
    silent: [
      withHealthCheck(["CMD", "true"], podman(true)),
      withHealthCheck(["CMD", "true"], {}),
      withHealthCheck(["NONE"], podman(false)),
      { spec: clusterSpec({ containers }), host: podman(false) },
    ],
  },
  "cgroups-read-only": {
    speaks: oneGroup({ image: apache, flags: { isolation: "cgroups/mem" }, mounts: [cgroupMount] }),
    at: "agents[0]",
    remedy: /remove the mount/,
    silent: [
      oneGroup({ image: apache, flags: linux }),
      oneGroup({ image: apache, flags: linux, mounts: [{ ...cgroupMount, readOnly: false }] }),
      oneGroup({ image: apache, mounts: [cgroupMount] }),
    ],
  },
  "cgroups-root-shared": {
    speaks: oneGroup({ image: apache, flags: { ...linux, cgroups_root: "a" } }),
    at: "agents[0]",
    remedy: /remove cgroups_root/,
    silent: [
      oneGroup({ image: apache, flags: linux }),
      oneGroup({ image: apache, flags: { cgroups_root: "a" } }),
      portsAt([{ image: apache, flags: { ...linux, cgroups_root: "a" } }], 2),
      portsAt(
        ["a", "b"].map((root) => ({ image: apache, count: 1, flags: { ...linux, cgroups_root: root } })),
      ),
    ],
  },
  "cgroups-root-given": {
    speaks: oneGroup({ image: apache, count: 1, flags: linux, env: { MESOS_CGROUPS_ROOT: "a" } }),
    at: "agents[0]",
    remedy: /each agent/,
    silent: [oneGroup({ image: apache, count: 1, flags: linux })],
  },
  "cni-on-host-network": {
    speaks: portsAt([{ image: apache, flags: { ...linux, ...cni } }]),
    at: "agents[0]",
    remedy: /subnet/,
    silent: [
      oneGroup({ image: apache, flags: { ...linux, ...cni } }),
      portsAt([{ image: apache, flags: linux }]),
    ],
  },
  "isolator-not-in-image": {
    speaks: oneGroup({ image: apache, flags: { isolation: "posix/cpu,posix/rlimit" } }),
    at: "agents[0]",
    remedy: /write posix\/rlimits/,
    silent: [
      oneGroup({ image: mesosphere, version: "1.7.1", flags: { isolation: "org_example,network/ports" } }),
      oneGroup({ image: apache, flags: { isolation: "linux/seccomp,environment_secret" } }),
      oneGroup({ image: apache, flags: { isolation: "org_example", modules_dir: "/modules" } }),
    ],
  },
  "isolator-needs-machine": {
    speaks: oneGroup({ image: apache, flags: { isolation: "gpu/nvidia" } }),
    at: "agents[0]",
    remedy: /remove it/,
    silent: [
      oneGroup({ flags: { isolation: "gpu/nvidia" } }),
      oneGroup({ image: apache, flags: { containerizers: "docker", isolation: "gpu/nvidia" } }),
    ],
  },
  "isolator-posix-launcher": {
    speaks: oneGroup({ image: apache, flags: cni }),
    at: "agents[0]",
    remedy: /launcher: linux/,
    silent: [
      oneGroup({ image: apache, flags: { ...linux, ...cni } }),
      oneGroup({ image: apache, flags: { isolation: "cgroups/mem,posix/rlimits,network/cni" } }),
      oneGroup({ image: mesosphere, version: "0.24.1", flags: { isolation: "namespaces/pid" } }),
      oneGroup({ image: { kind: "clusterd" }, version: "1.11.0-0.5.1", flags: { ...docker, ...cni } }),
    ],
  },
  "isolator-incomplete": {
    speaks: oneGroup({ image: apache, version: "1.9.0", flags: { ...linux, isolation: "namespaces/ipc" } }),
    at: "agents[0]",
    remedy: /add filesystem\/linux to isolation/,
    silent: [
      oneGroup({ image: apache, version: "1.8.1", flags: { ...linux, isolation: "namespaces/ipc" } }),
      oneGroup({ image: apache, flags: { ...linux, ...cni, isolation: "namespaces/ipc,filesystem/linux" } }),
    ],
  },
  "image-providers-posix-launcher": {
    speaks: oneGroup({ image: apache, flags: { ...docker, image_providers: "docker" } }),
    at: "agents[0]",
    remedy: /launcher: linux/,
    silent: [oneGroup({ image: apache, flags: { ...docker, image_providers: "docker", launcher: "linux" } })],
  },
  "ready-task-too-old": {
    speaks: skew("0.23.1", "0.23.1", { readyTask: true }),
    at: "readyTask",
    remedy: /remove readyTask/,
    silent: [skew("0.23.1", "0.23.1"), skew("0.23.1", "0.24.1", { readyTask: true })],
  },
  "isolator-kernel-too-new": {
    speaks: oneGroup({ image: apache, flags: { isolation: "linux/seccomp" } }, { kernel: "5.10.0-28" }),
    at: "agents[0]",
    remedy: /older kernel/,
    silent: [
      oneGroup({ image: apache, flags: { isolation: "linux/capabilities" } }, { kernel: "5.4.0-150" }),
      oneGroup(
        { image: apache, flags: { isolation: "linux/capabilities" }, version: "master" },
        { kernel: "6.1" },
      ),
      oneGroup({ image: apache, flags: { isolation: "linux/nnp" } }, { kernel: "6.1" }),
    ],
  },
  "isolator-needs-old-kernel": {
    speaks: oneGroup({ image: apache, flags: { isolation: "linux/capabilities" } }),
    at: "agents[0]",
    remedy: /older kernel/,
    silent: [oneGroup({ image: apache, flags: { isolation: "linux/capabilities" } }, { kernel: "4.19.0" })],
  },
  "isolator-too-new": {
    speaks: oneGroup({ version: "1.0.4", flags: { isolation: "posix/cpu, volume/image" } }),
    at: "agents[0]",
    remedy: /agents of 1\.1\.0 or newer/,
    silent: [
      oneGroup({ version: "1.1.0-rc1", flags: { isolation: "volume/image" } }),
      oneGroup({ version: "1.0.4", flags: { isolation: "posix/cpu,org_example_isolator,network/cni" } }),
    ],
  },
  "docker-client-too-new": {
    speaks: oneGroup({ version: "0.22.1", flags: { ...docker, docker: "/usr/bin/docker" } }),
    at: "agents[0]",
    remedy: /0\.22\.2/,
    silent: [
      oneGroup({ version: "0.22.2", flags: { ...docker, docker: "/usr/bin/docker" } }),
      oneGroup({ version: "0.22.1", flags: docker }),
    ],
  },
  "docker-client-too-old": {
    speaks: images("1.7.1", mesosphere, { oldestApi: "1.44" }, docker),
    at: "agents[0]",
    remedy: /DOCKER_MIN_API_VERSION=1\.24/,
    silent: [
      images("1.7.1", mesosphere, { engine: "29.0.1", oldestApi: "1.24" }, docker),
      images("1.7.1", mesosphere, { oldestApi: "1.44" }),
      images("0.28.2", mesosphere, { oldestApi: "1.44" }, docker),
      images("1.7.1", mesosphere, {}, docker),
    ],
  },
  "docker-orphans": {
    speaks: oneGroup({ version: "0.22.2", flags: docker, count: 2 }),
    at: "agents[0]",
    remedy: /run one agent/,
    silent: [
      oneGroup({ version: "0.22.2", flags: docker, count: 1 }),
      portsAt([{ version: "0.22.2", flags: docker, count: 2 }], 2),
      oneGroup({ version: "0.23.0", flags: docker, count: 2 }),
    ],
  },
  "docker-orphans-default": {
    speaks: oneGroup({ flags: { ...docker, docker_kill_orphans: "true" }, count: 2 }),
    at: "agents[0]",
    remedy: /remove.*docker_kill_orphans/,
    silent: [
      oneGroup({ flags: { ...docker, docker_kill_orphans: "false" }, count: 2 }),
      oneGroup({ flags: { ...docker, docker_kill_orphans: "true" }, count: 1 }),
      oneGroup({ flags: docker, count: 2 }),
    ],
  },
  "ports-overlap": {
    speaks: portsAt([
      { count: 1, resources: "cpus:1;ports:[31000-31099]" },
      { count: 1, resources: "ports(web):[31099-31200]" },
    ]),
    at: "agents[1].resources",
    remedy: /its own ports/,
    silent: [
      // No ports conflict here, because each agent of a local cluster has its own IP address.
      oneGroup({ count: 3, resources: "ports:[31000-31099]" }),
      portsAt([
        { count: 1, resources: "ports:[31000-31099]" },
        { count: 1, resources: "ports:[31100-31200]" },
      ]),
      portsAt([{ count: 2, resources: "ports:[31000-31099]" }], 2),
      portsAt([{ count: 2, resources: "cpus:1" }]),
    ],
  },
  "resources-exceed-host": {
    speaks: oneGroup({ count: 3, resources: "cpus:1;cpus(web):1;mem:512" }, { cpus: 4, memory: 16000 }),
    at: "agents",
    remedy: /offer less/,
    silent: [
      oneGroup({ count: 2, resources: "cpus:2;mem:512" }, { cpus: 4, memory: 1024 }),
      oneGroup({ count: 99 }),
    ],
  },
  "resources-all-twice": {
    speaks: oneGroup({ count: 2, resources: undefined }),
    at: "agents[0]",
    remedy: /resources: "cpus:1;mem:512"/,
    silent: [oneGroup({ count: 1, resources: undefined }), oneGroup({ count: 2 })],
  },
  ...serviceScenes,
};

const notesFor = ({ spec, host }: Scene): RuleNote[] => {
  const { refused, warnings } = reviewCluster(spec, host);
  return [...refused, ...warnings];
};

describe("the compatibility rule set", () => {
  it("asks for agent_subsystems if Clusterd's Linux launcher runs on cgroup v2", () => {
    const { spec, host } = ofClusterd({ launcher: "linux" }, { cgroup: "v2" });
    assert.match(JSON.stringify(reviewCluster(spec, host)), /add.*agent_subsystems/);
  });

  for (const { id, verdict } of clusterRules) {
    it(`triggers "${id}" for an affected cluster but not for similar ones`, () => {
      const scene = scenes[id];
      assert.ok(scene !== undefined, "every rule has test cases");
      const note = notesFor(scene.speaks).find(({ rule }) => rule === id);
      assert.ok(note !== undefined, "the rule is triggered");
      assert.equal(note.path, scene.at);
      assert.match(note.cure, scene.remedy);
      assert.deepEqual(longSentences(noteLine(note)), []);
      assert.equal(noteLine(note).split("\n")[2], `  details: mesos-matrix explain ${id}`);
      assert.match(note.cure, new RegExp(`(?:, or|\\? Or) allow: \\[${id}\\]$`));
      for (const [i, silent] of scene.silent.entries()) {
        assert.ok(
          !notesFor(silent).some(({ rule }) => rule === id),
          `unaffected case ${i} does not trigger ${id}`,
        );
      }
      const { refused } = reviewCluster(scene.speaks.spec, scene.speaks.host);
      assert.equal(
        refused.some(({ rule }) => rule === id),
        verdict === "refuse",
      );
    });
  }

  it("gives every rule a unique id, a title, an explanation and a valid source", () => {
    const rules = allRules();
    assert.equal(new Set(rules.map(({ id }) => id)).size, rules.length);
    for (const { id, title, fact, source } of rules) {
      assert.match(id, /^[a-z0-9]+(?:-[a-z0-9]+)+$/);
      assert.ok(title.length > 20 && fact.length > 20, id);
      assert.doesNotMatch(`${title}${fact}`, /[.;]$/);
      assertSource(source);
      assert.equal(findRule(id)?.id, id);
    }
  });

  it("rejects an unknown rule id", () => {
    assert.equal(ruleIdRule("agents-newer-than-masters")?.kind, "unknown-value");
    assert.equal(ruleIdRule("marathon-master-too-old"), undefined);
  });

  it("suggests a fix that depends on why a MESOS_* variable matches no flag", () => {
    const remedyOf = (scene: Scene): string =>
      notesFor(scene).find(({ rule }) => rule === "env-no-flag")?.cure ?? "";
    assert.match(
      remedyOf(oneGroup({ version: "0.24.0", env: { MESOS_LAUNCHER: "posix" } })),
      /was added in 0\.25/,
    );
    assert.match(remedyOf(oneGroup({ env: { MESOS_CONTAINERIZER_PATH: "/x" } })), /last version .* 1\.0\.4/);
    assert.match(remedyOf(oneGroup({ env: { MESOS_QUORUM: "1" } })), /under masters/);
    assert.match(
      remedyOf(mastersEnv("0.28.3", { MESOS_AGENT_PING_TIMEOUT: "1secs" })),
      /write MESOS_SLAVE_PING_TIMEOUT/,
    );
    assert.match(remedyOf(oneGroup({ env: { MESOS_XYZZY_FOO: "1" } })), /^remove it, or allow/);
  });

  it('only warns about a violated rule if that rule is listed under "allow"', () => {
    const { spec } = skew("0.28.3", "1.3.0");
    const { refused, warnings } = reviewCluster({ ...spec, allow: ["agent-ignored"] });
    assert.deepEqual(refused, []);
    const note = warnings.find(({ rule }) => rule === "agent-ignored");
    assert.equal(note?.allowed, true);
    assert.equal(note.verdict, "refuse");
  });
});

describe("version compatibility between services", () => {
  const ids = (findings: readonly PairFinding[]): string[] => findings.map(({ id }) => id);

  it("refuses Mesos versions that are too old or too new for the Marathon version", () => {
    assert.deepEqual(ids(marathonMesos("1.4.0", "1.0.4")), ["marathon-master-too-old"]);
    assert.match(
      marathonMesos("1.4.0", "1.0.4")[0]?.remedy ?? "",
      /Mesos 1\.1\.0 or newer, or Marathon 1\.3/,
    );
    assert.deepEqual(ids(marathonMesos("1.4.0", "1.2.0")), []);
    assert.deepEqual(ids(marathonMesos("1.11.24", "1.4.3")), ["marathon-master-too-old"]);
    assert.deepEqual(ids(marathonMesos("1.11.24", "1.8.1")), ["marathon-below-recommended"]);
    assert.deepEqual(ids(marathonMesos("1.11.24", "1.9.0")), []);
    assert.deepEqual(ids(marathonMesos("1.4.0", "1.1.0-rc1")), ["marathon-below-recommended"]);
    assert.deepEqual(ids(marathonMesos("1.7.37", "1.4.3")), ["marathon-master-too-old"]);
    assert.deepEqual(ids(marathonMesos("0.8.2", "0.24.0")), ["marathon-cannot-find-leader"]);
    assert.deepEqual(ids(marathonMesos("0.8.2", "0.23.1")), []);
    assert.deepEqual(ids(marathonMesos("0.11.1", "0.24.0")), []);
  });

  it("reports broken Marathon images and untested combinations of Marathon and Mesos", () => {
    assert.deepEqual(ids(marathonMesos("1.1.5", "1.0.0")), ["marathon-untested"]);
    assert.deepEqual(ids(marathonMesos("1.1.5", "0.28.3")), []);
    assert.deepEqual(ids(marathonMesos("v1.6.322", "1.5.0")), ["marathon-image-broken"]);
    assert.deepEqual(ids(marathonMesos("1.2.0", "1.5.0")), ["marathon-unknown"]);
  });

  it("refuses Mesos versions that lack the state endpoint needed by Mesos-DNS", () => {
    const published = { version: "0.6.0", image: { kind: "mesosphere" } };
    assert.deepEqual(ids(mesosDnsMesos(published, "1.8.0-rc1")), ["mesos-dns-no-state"]);
    assert.match(mesosDnsMesos(published, "1.8.0")[0]?.remedy ?? "", /"0\.6\.0" without an image/);
    assert.deepEqual(ids(mesosDnsMesos({ version: "0.6.0" }, "1.8.0-rc1")), []);
    assert.deepEqual(ids(mesosDnsMesos({ version: "0.5.2" }, "1.8.0-rc1")), ["mesos-dns-no-state"]);
    assert.deepEqual(ids(mesosDnsMesos({ version: "v0.6.0" }, "1.7.3")), []);
    assert.deepEqual(ids(mesosDnsMesos({ version: "0.7.0-rc1" }, "0.24.2")), ["mesos-dns-no-state"]);
    assert.deepEqual(ids(mesosDnsMesos({ version: "0.7.0-rc1" }, "0.25.0-rc1")), []);
    assert.deepEqual(ids(mesosDnsMesos({ version: "0.7.0" }, "1.8.0")), ["mesos-dns-unknown"]);
  });

  it("refuses a load balancer in events mode if Marathon has no event stream", () => {
    assert.deepEqual(ids(loadBalancerMarathon("marathon-lb", "events", "0.10.1")), [
      "load-balancer-no-events",
    ]);
    assert.deepEqual(ids(loadBalancerMarathon("marathon-lb", "events", "0.11.0")), []);
    assert.deepEqual(ids(loadBalancerMarathon("marathon-lb", "poll", "0.8.2")), []);
  });
});
