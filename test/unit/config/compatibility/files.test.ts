import assert from "node:assert/strict";
import { planCluster } from "../../../../core/plan/cluster";
import { reviewCluster } from "../../../../core/config/compatibility/review";
import type { HostFacts } from "../../../../core/model/spec/rule";
import { clusterRules } from "../../../../core/config/compatibility/rules";
import { cluster, clusterFile } from "../problems";
import { planInputs } from "../../fixtures";

interface Written {
  /** The cluster's settings as YAML text. */
  readonly keys: string;
  /** The properties of the Docker host, for compatibility rules that depend on them. */
  readonly host?: HostFacts;
}

const simulated = (version: string): string => `mesos: { version: "${version}", image: simulator }`;
const real = (version: string): string => `mesos: "${version}"`;
const marathon = (version: string, image = "mesosphere"): string =>
  `marathon: { version: "${version}", image: ${image} }`;
const app = (keys: string): string =>
  `${simulated("1.11.0")}\n${marathon("1.8.222", "simulator")}\napps: [{ id: /a, ${keys} }]`;
const docker = 'containerizers: "docker,mesos"';
const host = "{ address: 192.0.2.10 }";

/** Maps the id of each compatibility rule to a cluster file that triggers the rule. */
const files: Readonly<Record<string, Written>> = {
  "agent-ignored": { keys: `${real("1.2.1")}\nagents: [{ version: 0.28.3 }]` },
  "agent-cannot-find-leader": { keys: `${real("0.24.0")}\nagents: [{ version: 0.22.2 }]` },
  "agent-never-supported": { keys: `${real("1.1.0")}\nagents: [{ version: 0.28.3 }]` },
  "agent-newer-than-master": { keys: `${real("1.8.0-rc3")}\nagents: [{ version: 1.8.0 }]` },
  "agent-minors-behind": { keys: `${real("0.28.0")}\nagents: [{ version: 0.26.2 }]` },
  "old-agent-fast-pings": { keys: `${real("0.23.0")}\nagents: [{ version: 0.22.2 }]\ntimings: fast` },
  "masters-even": { keys: `${real("1.7.1")}\nmasters: { count: 2 }` },
  "zookeeper-even": { keys: `${real("1.7.1")}\nzookeeper: { count: 4 }` },
  "zookeeper-beyond-client": { keys: `${real("1.7.1")}\nzookeeper: "3.9.5"` },
  "zookeeper-not-built": { keys: `${real("1.7.1")}\nzookeeper: { version: "3.5.1", image: apache }` },
  "zookeeper-line-unknown": { keys: `${real("1.7.1")}\nzookeeper: "3.3.6"` },
  "env-no-flag": { keys: `${real("1.7.1")}\nagents: [{ env: { MESOS_ISOLATOR: cgroups/cpu } }]` },
  "env-bad-value": { keys: `${real("1.7.1")}\nagents: [{ env: { MESOS_RECOVERY_TIMEOUT: soon } }]` },
  "env-registry-strict": { keys: `${real("1.0.0")}\nmasters: { env: { MESOS_REGISTRY_STRICT: "true" } }` },
  "env-advertised-address": {
    keys: `${real("1.11.0")}\nmasters: { env: { LIBPROCESS_ADVERTISE_PORT: "5050" } }`,
  },
  "env-advertise-too-early": {
    keys: `${real("0.23.1")}\nagents: [{ env: { LIBPROCESS_ADVERTISE_IP: 192.0.2.1 } }]`,
  },
  "image-unknown": { keys: 'mesos: { version: "1.8.0", image: mesosphere }' },
  "image-of-branch": { keys: 'mesos: { version: "1.8.0", image: mesos }' },
  "image-tag-misspelt": {
    keys: 'mesos: { version: "1.0.1", image: { custom: { repository: mesosphere/mesos-master, tag: 1.0.11.0.1-2.0.93.ubuntu1404 } } }',
  },
  "image-without-docker-client": { keys: `${real("0.28.2")}\nagents: [{ ${docker} }]` },
  "simulator-mixed": { keys: `${simulated("1.7.1")}\nagents: [{ image: mesosphere }]` },
  "apache-no-library": { keys: 'mesos: { version: "1.8.0-rc2", image: apache }' },
  "apache-flag": { keys: `${real("1.11.0")}\nflags: { hooks: org_apache_mesos_TestHook }` },
  "security-too-old": { keys: `${real("0.28.3")}\ntls: true` },
  "security-set-twice": {
    keys: `${real("1.11.0")}\ntls: true\nmasters: { env: { LIBPROCESS_SSL_CERT_FILE: /own.pem } }`,
  },
  "tls-simulator": { keys: `${simulated("1.11.0")}\ntls: true` },
  "tls-executor-variables": {
    keys: `${real("1.11.0")}\ntls: true\nagents: [{ env: { MESOS_EXECUTOR_ENVIRONMENT_VARIABLES: "{}" } }]`,
  },
  "tls-verification-stays-on": {
    keys: `${real("1.11.0")}\ntls: true\nagents: [{ env: { LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false" } }]`,
  },
  "tls-setting-ignored": {
    keys: `${real("1.11.0")}\ntls: true\nmasters: { env: { LIBPROCESS_SSL_REQUIRE_CLIENT_CERTS: "true" } }`,
  },
  "marathon-not-secured": {
    keys: `${simulated("1.11.0")}\n${marathon("1.8.222", "simulator")}\nauthentication: true`,
  },
  "mesos-dns-not-secured": { keys: `${real("1.7.1")}\nmesosDns: "0.5.2"\ntls: true` },
  "tls-mixed": { keys: `${real("1.11.0")}\nagents: [{ env: { LIBPROCESS_SSL_ENABLED: "true" } }]` },
  "libmesos-no-library": { keys: `${real("1.3.0")}\nlibmesos: true` },
  "apache-emulated": { keys: real("1.11.0"), host: { architecture: "aarch64" } },
  "clusterd-no-package": { keys: 'mesos: { version: "1.11.0", image: clusterd }' },
  "clusterd-processor": { keys: 'mesos: "1.11.0-0.9.0"', host: { architecture: "riscv64" } },
  "clusterd-arm64-unknown": { keys: 'mesos: "1.11.0-0.6.0"', host: { architecture: "aarch64" } },
  "hybrid-cgroups": { keys: `mesos: "1.11.0-0.9.0"\nagents: [{ ${docker} }]`, host: { hybridCgroups: true } },
  "launcher-and-cgroups": { keys: 'mesos: "1.11.0-0.9.0"\nagents: [{ flags: { isolation: cgroups/cpu } }]' },
  "docker-cgroup-v2": {
    keys: `${real("1.7.1")}\nagents: [{ ${docker}, flags: { qos_controller: load } }]`,
    host: { cgroup: "v2" },
  },
  "docker-needs-cgroup-v1": { keys: `${real("1.7.1")}\nagents: [{ ${docker}, flags: { launcher: linux } }]` },
  "isolation-cgroup-v2": {
    keys: `${real("1.7.1")}\nagents: [{ ${docker}, flags: { isolation: cgroups/mem } }]`,
    host: { cgroup: "v2" },
  },
  "cgroups-read-only": {
    keys: `${real("1.7.1")}\nagents: [{ flags: { launcher: linux }, mounts: [{ source: /sys/fs/cgroup, target: /sys/fs/cgroup }] }]`,
  },
  "cgroups-root-shared": {
    keys: `${real("1.7.1")}\nagents: [{ count: 2, flags: { launcher: linux, cgroups_root: a } }]`,
  },
  "cgroups-root-given": {
    keys: `${real("1.7.1")}\nagents: [{ flags: { launcher: linux, cgroups_root: a } }]`,
  },
  "cni-on-host-network": {
    keys: `${real("1.7.1")}\ntarget: { kind: ssh, hosts: [${host}] }\nagents: [{ flags: { launcher: linux, network_cni_config_dir: /a, network_cni_plugins_dir: /b } }]`,
  },
  "isolator-not-in-image": { keys: `${real("1.11.0")}\nagents: [{ flags: { isolation: posix/memory } }]` },
  "isolator-needs-machine": { keys: `${real("1.7.1")}\nagents: [{ flags: { isolation: disk/xfs } }]` },
  "isolator-posix-launcher": {
    keys: `${real("1.7.1")}\nagents: [{ flags: { isolation: filesystem/linux } }]`,
  },
  "isolator-incomplete": {
    keys: `${real("1.7.1")}\nagents: [{ flags: { launcher: linux, isolation: namespaces/pid } }]`,
  },
  "image-providers-posix-launcher": {
    keys: `${real("1.7.1")}\nagents: [{ ${docker}, flags: { image_providers: docker, isolation: filesystem/linux } }]`,
  },
  "ready-task-too-old": { keys: `${simulated("0.23.1")}\nreadyTask: true` },
  "isolator-kernel-too-new": {
    keys: `${real("1.7.1")}\nagents: [{ flags: { isolation: linux/capabilities } }]`,
    host: { kernel: "6.1.0-18-amd64" },
  },
  "isolator-needs-old-kernel": {
    keys: `${real("1.7.1")}\nagents: [{ flags: { isolation: linux/capabilities } }]`,
  },
  "isolator-too-new": { keys: `${real("1.0.4")}\nagents: [{ flags: { isolation: volume/image } }]` },
  "docker-client-too-new": {
    keys: `${real("0.22.1")}\nagents: [{ ${docker}, flags: { docker: /usr/bin/docker } }]`,
  },
  "docker-client-too-old": { keys: `${real("1.7.1")}\nagents: [{ ${docker} }]`, host: { oldestApi: "1.44" } },
  "docker-orphans": { keys: `${real("0.22.2")}\nagents: [{ count: 2, ${docker} }]` },
  "docker-orphans-default": {
    keys: `${real("1.7.1")}\nagents: [{ count: 2, ${docker}, flags: { docker_kill_orphans: true } }]`,
  },
  "podman-health-checks": {
    keys: `${real("1.7.1")}\ncontainers: { db: { image: pg, healthcheck: { test: pg_isready } } }`,
    host: { podman: { systemd: false } },
  },
  "ports-overlap": {
    keys: `${real("1.7.1")}\ntarget: { kind: ssh, hosts: [${host}] }\nagents: [{ count: 2, resources: "ports:[31000-31099]" }]`,
  },
  "resources-exceed-host": {
    keys: `${real("1.7.1")}\nagents: [{ count: 3, resources: "cpus:2;mem:512" }]`,
    host: { cpus: 4 },
  },
  "private-ranges-routed": { keys: real("1.7.1"), host: { coveringRoute: "the route 10.0.0.0/8" } },
  "resources-all-twice": { keys: `${real("1.7.1")}\nagents: [{ count: 2 }]` },
  "firewall-unmanaged": {
    keys: `${real("1.7.1")}\ntarget: { kind: ssh, firewall: unmanaged, hosts: [${host}] }`,
  },
  "container-ports-open": {
    keys: `${real("1.7.1")}\ntarget: { kind: ssh, firewall: unmanaged, hosts: [${host}] }\ncontainers: { db: { image: pg } }`,
  },
  "marathon-unknown": { keys: `${real("1.5.0")}\n${marathon("1.2.0-RC1")}` },
  "marathon-image-broken": { keys: `${real("1.5.0")}\n${marathon("1.6.322")}` },
  "marathon-master-too-old": { keys: `${real("1.4.3")}\n${marathon("1.8.222")}` },
  "marathon-cannot-find-leader": { keys: `${real("0.24.0")}\n${marathon("0.8.2")}` },
  "marathon-below-recommended": { keys: `${real("1.1.0")}\n${marathon("1.4.0")}` },
  "marathon-untested": { keys: `${real("1.0.0")}\n${marathon("1.1.5")}` },
  "marathon-simulated-masters": { keys: `${simulated("1.7.1")}\n${marathon("1.7.216")}` },
  "marathon-simulated-old-masters": { keys: `${simulated("0.23.1")}\n${marathon("0.8.2", "simulator")}` },
  "mesos-dns-no-state": { keys: `${real("1.8.0")}\nmesosDns: "0.5.2"` },
  "mesos-dns-unknown": {
    keys: `${real("1.7.1")}\nmesosDns: { version: "0.6.1", image: { custom: { repository: my/dns, tag: "1" } } }`,
  },
  "app-without-docker": {
    keys: `${simulated("1.11.0")}\n${marathon("1.8.222", "simulator")}\napps: [{ id: /a, container: { type: DOCKER } }]`,
  },
  "app-never-fits": {
    keys: `${simulated("1.11.0")}\n${marathon("1.8.222", "simulator")}\nagents: [{ resources: "cpus:1" }]\napps: [{ id: /a, cpus: 2 }]`,
  },
  "marathon-not-authenticated": {
    keys: `${simulated("1.11.0")}\n${marathon("1.8.222", "simulator")}\nmasters: { flags: { authenticate_frameworks: true, credentials: { file: c } } }`,
  },
  "app-field-misspelt": { keys: app("replicas: 2") },
  "app-constraint-unmet": { keys: app("instances: 2, constraints: [[hostname, UNIQUE]]") },
  "app-port-not-offered": { keys: app("ports: [80], requirePorts: true") },
  "app-role-not-offered": { keys: app("acceptedResourceRoles: [web]") },
  "app-on-balancer-port": {
    keys: `${simulated("1.11.0")}\n${marathon("1.8.222", "simulator")}\nloadBalancer: { groups: ["*"] }\napps: [{ id: /a, ports: [80] }]`,
  },
  "load-balancer-no-events": {
    keys: `${real("0.23.0")}\n${marathon("0.10.1")}\nloadBalancer: { image: marathon-lb, mode: events }`,
  },
};

describe("compatibility checking of a cluster file", () => {
  for (const { id } of clusterRules) {
    it(`reports a violation of "${id}" that the "allow" key can override`, () => {
      const written = files[id];
      assert.ok(written !== undefined, "every rule has a file");
      const spec = cluster(clusterFile(`${written.keys}\nallow: [${id}]`));
      const note = reviewCluster(spec, written.host).warnings.find(({ rule }) => rule === id);
      assert.equal(note?.allowed, true, JSON.stringify(reviewCluster(spec, written.host)));
    });
  }

  it("still uses a majority quorum if the user allows an even number of masters", () => {
    const spec = cluster(clusterFile(`${simulated("1.7.1")}\nmasters: { count: 4 }\nallow: [masters-even]`));
    const masters = planCluster(spec, planInputs()).containers.filter(({ role }) => role === "master");
    assert.equal(masters.length, 4);
    for (const { argv } of masters) assert.ok(argv.includes("--quorum=3"));
  });
});
