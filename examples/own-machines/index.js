// Creates private machines in an existing subnet, and passes them to a cluster as ssh hosts. The same approach works
// with any cloud. README.md has the set-up.
const { readFileSync } = require("node:fs");
const command = require("@pulumi/command");
const { Firewall } = require("@pulumi/gcp/compute/firewall");
const { Instance } = require("@pulumi/gcp/compute/instance");
const pulumi = require("@pulumi/pulumi");
const { Cluster } = require("mesos-matrix");

const config = new pulumi.Config();
const network = config.require("network");
const subnetwork = config.require("subnetwork");
const zone = config.require("zone");
const identity = config.require("identity");
// With OS Login, Google ignores the key in the metadata. Register the key there, and set your OS Login user name.
const user = config.get("user") ?? "mesos";
const masters = config.getNumber("masters") ?? 3;
const agents = config.getNumber("agents") ?? 2;
const tag = `mesos-${pulumi.getStack()}`;

const rules = [
  new Firewall("ssh", {
    name: `${tag}-ssh`,
    network,
    // The addresses of Google's Identity-Aware Proxy (IAP).
    sourceRanges: ["35.235.240.0/20"],
    targetTags: [tag],
    allows: [{ protocol: "tcp", ports: ["22"] }],
  }),
  new Firewall("inside", {
    name: `${tag}-inside`,
    network,
    sourceTags: [tag],
    targetTags: [tag],
    allows: [{ protocol: "all" }],
  }),
];

/** @param {string} name @param {string} machineType @param {("zookeeper" | "master" | "agent")[]} roles */
function host(name, machineType, roles) {
  const machine = new Instance(
    name,
    {
      name: `${tag}-${name}`,
      zone,
      machineType,
      tags: [tag],
      bootDisk: { initializeParams: { image: "debian-cloud/debian-12", size: 30 } },
      shieldedInstanceConfig: { enableSecureBoot: true },
      // Without `accessConfigs`, a machine has no public address.
      networkInterfaces: [{ subnetwork }],
      metadata: {
        "ssh-keys": `${user}:${readFileSync(`${identity}.pub`, "utf8").trim()}`,
        // Docker's default MTU of 1500 is too large for a network with Google's default.
        "startup-script": `mkdir -p /etc/docker && echo '{ "mtu": 1460 }' > /etc/docker/daemon.json`,
      },
    },
    { deleteBeforeReplace: true },
  );
  // The cluster waits for this output, and so for the machine's boot.
  const hostKey = new command.local.Command(
    `${name}-host-key`,
    {
      create: "sh read-host-key.sh",
      environment: { HOST: machine.name, LOGIN: user, IDENTITY: identity },
      triggers: [machine.instanceId],
    },
    { dependsOn: rules },
  );
  const privateAddress = machine.networkInterfaces.apply(([card]) => card?.networkIp ?? "");
  return { name, roles, address: machine.name, privateAddress, hostKey: hostKey.stdout };
}

const numbers = (/** @type {number} */ count) => Array.from({ length: count }, (_, i) => i + 1);
const hosts = [
  ...numbers(masters).map((n) => host(`master-${n}`, "e2-medium", ["zookeeper", "master"])),
  ...numbers(agents).map((n) => host(`agent-${n}`, "e2-standard-8", ["agent"])),
];

const cluster = new Cluster("mesos", {
  mesos: { version: "1.11.0", image: "apache" },
  // `prepare` installs Docker, so the subnet needs Cloud NAT or a mirror of Debian's packages.
  target: { kind: "ssh", hosts, user, identity, prepare: true },
  zookeeper: { count: masters },
  masters: { count: masters },
  agents: [{ count: agents }],
});

exports.name = cluster.clusterName;
