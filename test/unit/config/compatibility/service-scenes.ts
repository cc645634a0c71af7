import type { AgentGroupSpec, ClusterSpec, Flags, JsonObject } from "../../../../core/model/spec/spec";
import { agentGroup, clusterSpec, marathon } from "../../fixtures";

interface Scene {
  readonly spec: ClusterSpec;
}

const at = (mesos: string, change: Partial<ClusterSpec>): Scene => ({
  spec: clusterSpec({
    masters: { ...clusterSpec().masters, version: mesos, image: { kind: "mesosphere" } },
    ...change,
  }),
});

const marathonAt = (
  version: string,
  mesos: string,
  image: "simulator" | "mesosphere" = "mesosphere",
): Scene => at(mesos, { marathon: marathon({ version, image: { kind: image } }) });

const simulated = (image: "simulator" | "mesosphere"): Scene => ({
  spec: clusterSpec({ marathon: marathon({ image: { kind: image } }) }),
});

const dnsAt = (version: string, mesos: string): Scene =>
  at(mesos, { mesosDns: { version, image: undefined, domain: "mesos", config: {} } });

const lbAt = (version: string, image: "haproxy" | "marathon-lb", mode: "events" | "poll"): Scene =>
  at("0.23.0", {
    marathon: marathon({ version, image: { kind: "mesosphere" } }),
    loadBalancer: { version: undefined, image: { kind: image }, groups: ["external"], mode },
  });

/** Builds a cluster that requires framework authentication and runs Marathon with the given flags. */
const withPassword = (flags: Flags): Scene => ({
  spec: clusterSpec({ marathon: marathon({ flags }), flags: { authenticate_frameworks: "true" } }),
});

/** Builds a cluster with one app, agents with 1 CPU and 512 MB, and a load balancer for the group `external`. */
const withApp = (definition: JsonObject, agent: Partial<AgentGroupSpec> = {}): Scene => ({
  spec: clusterSpec({
    marathon: marathon(),
    loadBalancer: { version: undefined, image: { kind: "haproxy" }, groups: ["external"], mode: "events" },
    agents: [agentGroup({ resources: "cpus:1;mem:512", ...agent })],
    apps: [{ definition: { id: "/web", ...definition } }],
  }),
});

const small = { cpus: 0.1, mem: 32 };
const served = { labels: { HAPROXY_GROUP: "external" } };

/** Test cases for the Marathon, Mesos-DNS and load balancer rules, by rule id. */
export const serviceScenes = {
  "marathon-not-authenticated": {
    speaks: withPassword({}),
    at: "marathon",
    remedy: /mesos_authentication_principal: NAME/,
    silent: [withPassword({ mesos_authentication_principal: "marathon" }), simulated("simulator")],
  },
  "app-without-docker": {
    speaks: withApp({ container: { type: "DOCKER", docker: { image: "nginx" } } }),
    at: "apps[0].container",
    remedy: /containerizers: "docker,mesos"/,
    silent: [
      withApp({ container: { type: "DOCKER" } }, { flags: { containerizers: "docker,mesos" } }),
      withApp({ container: { type: "MESOS", docker: { image: "nginx" } } }),
    ],
  },
  "app-field-misspelt": {
    speaks: withApp({ replicas: 2 }),
    at: "apps[0].replicas",
    remedy: /instances/,
    silent: [withApp({ instances: 1, gpus: 0, ports: [0], user: "root", uris: [] })],
  },
  "app-never-fits": {
    speaks: withApp({ mem: 4096 }),
    at: "apps[0].mem",
    remedy: /write mem: 512 or less/,
    silent: [
      withApp({ mem: 512, cpus: 1 }),
      withApp({ mem: 4096 }, { resources: undefined }),
      withApp({ mem: 4096 }, { resources: "cpus:1" }),
      withApp({ mem: 4096, instances: 0 }),
      withApp({ mem: 700 }, { resources: "mem(web):300;mem:512" }),
      withApp({ cpus: 0.1, mem: 32, instances: 10 }),
    ],
  },
  "app-constraint-unmet": {
    speaks: withApp({ ...small, instances: 2, constraints: [["hostname", "UNIQUE"]] }, { count: 1 }),
    at: "apps[0].constraints[0]",
    remedy: /write instances: 1, or add agents,/,
    silent: [
      withApp({ ...small, instances: 2, constraints: [["hostname", "UNIQUE"]] }, { count: 2 }),
      withApp({ ...small, instances: 2, constraints: [["hostname", "MAX_PER", "2"]] }, { count: 1 }),
      withApp({ ...small, constraints: [["hostname", "CLUSTER", "10.0.0.9"]] }),
      withApp({ ...small, constraints: [["rack", "LIKE", "[ab]"]] }, { attributes: { rack: "b" } }),
      withApp({ ...small, constraints: [["rack", "UNLIKE", "a"]] }),
      withApp({ ...small, constraints: [["rack", "IS", "a"]] }, { flags: { attributes: "rack:a" } }),
    ],
  },
  "app-port-not-offered": {
    speaks: withApp({ ...small, container: { portMappings: [{ containerPort: 6379, hostPort: 6379 }] } }),
    at: "apps[0].container.portMappings[0].hostPort",
    remedy: /ports:\[6379-6379,31000-32000\]/,
    silent: [
      withApp({ ...small, portDefinitions: [{ port: 10000 }] }),
      withApp({ ...small, ports: [0, 31005], requirePorts: true }),
      withApp({ ...small, ports: [8080], requirePorts: true }, { resources: "ports:[8000-8100]" }),
    ],
  },
  "app-role-not-offered": {
    speaks: withApp({ ...small, acceptedResourceRoles: ["slave_public"] }),
    at: "apps[0].acceptedResourceRoles",
    remedy: /write acceptedResourceRoles: \["\*"\]/,
    silent: [
      withApp({ ...small, acceptedResourceRoles: ["*", "web"] }),
      withApp({ ...small, acceptedResourceRoles: ["web"] }, { resources: "cpus(web):1;mem:512" }),
      withApp({ ...small, acceptedResourceRoles: ["web"] }, { flags: { default_role: "web" } }),
      withApp({ ...small, acceptedResourceRoles: [] }),
    ],
  },
  "app-on-balancer-port": {
    speaks: withApp({ ...served, portDefinitions: [{ port: 10000 }, { port: 80 }] }),
    at: "apps[0].portDefinitions[1].port",
    remedy: /10080/,
    silent: [
      withApp({ ...served, portDefinitions: [{ port: 8080 }], ports: [0] }),
      withApp({ portDefinitions: [{ port: 80 }] }),
      withApp({ ...served, container: { portMappings: [{ containerPort: 80, servicePort: 10000 }] } }),
    ],
  },
  "marathon-unknown": {
    speaks: marathonAt("1.2.0", "1.5.0"),
    at: "marathon.version",
    remedy: /a known line/,
    silent: [marathonAt("1.3.0", "1.5.0"), at("1.5.0", {})],
  },
  "marathon-image-broken": {
    speaks: marathonAt("1.6.322", "1.5.0"),
    at: "marathon.version",
    remedy: /another release of 1\.6/,
    silent: [marathonAt("1.6.322", "1.5.0", "simulator"), marathonAt("1.6.352", "1.5.0")],
  },
  "marathon-master-too-old": {
    speaks: marathonAt("1.8.222", "1.4.3"),
    at: "marathon.version",
    remedy: /Mesos 1\.5\.0 or newer/,
    silent: [marathonAt("1.8.222", "1.5.0"), marathonAt("1.6.549", "1.4.3")],
  },
  "marathon-cannot-find-leader": {
    speaks: marathonAt("0.8.2", "0.24.0"),
    at: "marathon.version",
    remedy: /0\.23\.1 or older/,
    silent: [marathonAt("0.8.2", "0.23.1"), marathonAt("0.11.1", "0.24.0")],
  },
  "marathon-below-recommended": {
    speaks: marathonAt("1.4.0", "1.1.0"),
    at: "marathon.version",
    remedy: /Mesos 1\.2\.0 or newer/,
    silent: [marathonAt("1.4.0", "1.2.0")],
  },
  "marathon-untested": {
    speaks: marathonAt("1.1.5", "1.0.0"),
    at: "marathon.version",
    remedy: /Marathon 1\.3 or newer/,
    silent: [marathonAt("1.1.5", "0.28.3"), marathonAt("1.3.0", "1.0.0")],
  },
  "marathon-simulated-masters": {
    speaks: simulated("mesosphere"),
    at: "marathon.image",
    remedy: /image: simulator/,
    silent: [simulated("simulator"), marathonAt("1.8.222", "1.8.0")],
  },
  "marathon-simulated-old-masters": {
    speaks: marathonAt("0.8.2", "0.23.1", "simulator"),
    at: "marathon.image",
    remedy: /0\.24\.2 or newer/,
    silent: [marathonAt("0.8.2", "0.23.1"), marathonAt("0.11.0", "0.24.0-rc1", "simulator")],
  },
  "mesos-dns-no-state": {
    speaks: dnsAt("0.5.2", "1.8.0-rc1"),
    at: "mesosDns.version",
    remedy: /"0\.6\.0"/,
    silent: [dnsAt("0.5.2", "1.7.3"), dnsAt("0.6.0", "1.8.0"), dnsAt("0.7.0-rc2", "1.8.0")],
  },
  "mesos-dns-unknown": {
    speaks: dnsAt("0.7.0", "1.8.0"),
    at: "mesosDns.version",
    remedy: /"0\.6\.0"/,
    silent: [dnsAt("0.5.2", "1.7.0")],
  },
  "load-balancer-no-events": {
    speaks: lbAt("0.10.1", "marathon-lb", "events"),
    at: "loadBalancer.mode",
    remedy: /or poll/,
    silent: [
      lbAt("0.10.1", "marathon-lb", "poll"),
      lbAt("0.11.0", "marathon-lb", "events"),
      lbAt("0.10.1", "haproxy", "events"),
    ],
  },
};
