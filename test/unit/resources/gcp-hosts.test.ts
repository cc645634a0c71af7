import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { GcpHosts } from "../../../components/index";
import * as project from "../../../components/hosts/project/check";
import * as mockedCluster from "../../../components/program/mocked-cluster";
import { hostSchema } from "../../../core/config/targets/target-schema";
import { planGcp } from "../../../core/placement/gcp";
import { parseStamp } from "../../../core/gcp/stamp";
import * as sshRule from "../../../core/gcp/ssh-rule";
import { consentIn } from "../../helpers/consent";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { gcpTarget } from "../gcp-fixtures";
import { clearText, graphOf, plantedKey, promiseOf, type Registered } from "../../helpers/resource-graph";

const ownership = { run: "Run 1", cell: "mesos=1.11.0 timings=fast", expires: "2026-11-27T09:30:00Z" };
const plan = planGcp("nightly", gcpTarget(), ["203.0.113.7/32", "192.0.2.0/24"], ownership);

const instanceType = "gcp:compute/instance:Instance";
const keyType = "tls:index/privateKey:PrivateKey";
const commandType = "command:remote:Command";

describe("GcpHosts", () => {
  let graph: Registered[];
  let made: GcpHosts;

  const of = (type: string): Registered[] => graph.filter((r) => r.type === type);
  const named = (type: string, name: string): Registered => {
    const found = of(type).find((r) => r.name === name);
    assert.ok(found, `no ${type} ${name}`);
    return found;
  };
  const custom = ({ options }: Registered): pulumi.CustomResourceOptions => options;

  before(async () => {
    graph = await graphOf(() => {
      made = new GcpHosts("nightly", { plan });
    });
  });

  it("creates only the expected network, firewall rules, service account, keys and machines", () => {
    const names = graph.map(({ type, name }) => `${type} ${name}`).sort();
    const machines = ["h1", "h2", "h3", "h4"];
    const expected = [
      "mesos:cluster:GcpHosts nightly",
      "gcp:compute/network:Network network",
      "gcp:compute/subnetwork:Subnetwork subnetwork",
      "gcp:compute/firewall:Firewall firewall-ssh",
      "gcp:compute/firewall:Firewall firewall-inside",
      "gcp:serviceaccount/account:Account account",
      `${keyType} login-key`,
      ...machines.flatMap((key) => [
        `${keyType} ${key}-host-key`,
        `${instanceType} ${key}`,
        `command:local:Command ${key}-reachable`,
        `${commandType} ${key}-prepared`,
      ]),
    ];
    assert.deepEqual(names, expected.sort());
    for (const resource of graph.slice(1)) {
      const [parents] = resource.urn.split("::").slice(2);
      assert.equal(parents, `mesos:cluster:GcpHosts$${resource.type}`);
    }
  });

  it("blocks all traffic from outside, except SSH from the given address ranges", () => {
    const rules = of("gcp:compute/firewall:Firewall").map(({ inputs }) => inputs);
    for (const rule of rules) {
      assert.equal(rule.direction, "INGRESS");
      assert.equal(rule.network, "network-id");
      assert.deepEqual(rule.targetTags, ["mesos-nightly"]);
    }
    const open = rules.map(
      ({ name, sourceRanges, allows }) =>
        [String(name).replace(/-[\da-f]{6}-/, "-"), { sourceRanges, allows }] as const,
    );
    assert.deepEqual(Object.fromEntries(open), {
      "mesos-nightly-ssh": {
        sourceRanges: ["203.0.113.7/32", "192.0.2.0/24"],
        allows: [{ protocol: "tcp", ports: ["22"] }],
      },
      "mesos-nightly-inside": { sourceRanges: ["10.201.0.0/20"], allows: [{ protocol: "all" }] },
    });
    assert.equal(named("gcp:compute/network:Network", "network").inputs.autoCreateSubnetworks, false);
    const { network, ipCidrRange, region } = named("gcp:compute/subnetwork:Subnetwork", "subnetwork").inputs;
    assert.deepEqual([network, ipCidrRange, region], ["network-id", "10.201.0.0/20", "europe-west1"]);
  });

  it("gives two stacks different cloud resource names even if the stacks have the same name", async () => {
    const names = (resources: Registered[]): unknown[] =>
      resources
        .filter(({ type }) => type.startsWith("gcp:"))
        .map(({ inputs }) => inputs.name ?? inputs.accountId);
    const other = names(
      await graphOf(() => {
        new GcpHosts("nightly", { plan });
      }),
    );
    assert.equal(other.length, 9);
    assert.deepEqual(
      names(graph).filter((name) => other.includes(name)),
      [],
    );
    assert.ok(custom(named("gcp:compute/network:Network", "network")).ignoreChanges?.includes("name"));
  });

  it("stamps what takes no label with its expiry, and leaves the descriptions of an existing stack alone", () => {
    const unlabelled = graph.filter(({ type }) => type.startsWith("gcp:") && type !== instanceType);
    const { name } = named("gcp:compute/network:Network", "network").inputs;
    assert.equal(unlabelled.length, 5);
    for (const resource of unlabelled) {
      const { network, expires } = parseStamp(String(resource.inputs.description)) ?? {};
      assert.deepEqual([network, expires], [name, ownership.expires]);
      assert.ok(custom(resource).ignoreChanges?.includes("description"));
    }
  });

  it("gives only a new network the MTU of Docker's bridges", () => {
    const network = named("gcp:compute/network:Network", "network");
    assert.deepEqual([network.inputs.mtu, custom(network).ignoreChanges?.includes("mtu")], [1500, true]);
  });

  it("distributes the machines evenly across the zones", () => {
    const places = of(instanceType).map(({ inputs }) => {
      const [card] = inputs.networkInterfaces as { networkIp: string; subnetwork: string }[];
      assert.equal(card?.subnetwork, "subnetwork-id");
      return [inputs.zone, card.networkIp];
    });
    assert.deepEqual(places, [
      ["europe-west1-b", "10.201.0.11"],
      ["europe-west1-c", "10.201.0.12"],
      ["europe-west1-d", "10.201.0.13"],
      ["europe-west1-b", "10.201.0.14"],
    ]);
  });

  it("tells Google Cloud to delete each machine when its time to live expires", () => {
    for (const { inputs } of of(instanceType)) {
      assert.deepEqual(inputs.scheduling, {
        provisioningModel: "STANDARD",
        preemptible: false,
        automaticRestart: false,
        onHostMaintenance: "MIGRATE",
        maxRunDuration: { seconds: 28800 },
        instanceTerminationAction: "DELETE",
      });
      assert.equal((inputs.bootDisk as { autoDelete: boolean }).autoDelete, true);
    }
  });

  it("gives each machine a network tag, valid labels and a service account that has no scopes", () => {
    const labels = {
      team: "schedulers",
      "mesos-matrix-run": "run-1",
      "mesos-matrix-cluster": "nightly",
      "mesos-matrix-cell": "mesos-1-11-0-timings-fast",
      "mesos-matrix-expires": "2026-11-27t09-30-00z",
    };
    for (const { inputs } of of(instanceType)) {
      assert.deepEqual(inputs.serviceAccount, {
        email: "account@my-project.iam.gserviceaccount.com",
        scopes: [],
      });
      assert.deepEqual(inputs.tags, ["mesos-nightly"]);
      assert.deepEqual(inputs.labels, labels);
      assert.equal(inputs.machineType, "e2-standard-2");
      assert.deepEqual(inputs.shieldedInstanceConfig, { enableSecureBoot: true });
      const disk = inputs.bootDisk as { initializeParams: object };
      assert.deepEqual(disk.initializeParams, {
        image: "debian-cloud/debian-12",
        size: 30,
        type: "pd-balanced",
        labels,
      });
    }
  });

  it("replaces a machine if its type or disk size changes, but not if its labels change", () => {
    for (const machine of of(instanceType)) {
      assert.deepEqual(custom(machine).ignoreChanges, [
        "bootDisk.initializeParams.labels",
        "shieldedInstanceConfig",
        "description",
      ]);
      assert.deepEqual(custom(machine).replaceOnChanges, ["machineType", "bootDisk.initializeParams.size"]);
    }
  });

  it("configures each machine to accept only the stack's SSH key", () => {
    for (const { name, inputs } of of(instanceType)) {
      // The metadata contains a secret, so the mocks wrap the whole object as one secret. Unwrap it.
      const { value: metadata } = inputs.metadata as { value: Record<string, unknown> };
      assert.equal(metadata["ssh-keys"], "mesos:ssh-ed25519 AAAA-login-key mesos");
      assert.equal(metadata["block-project-ssh-keys"], "true");
      assert.equal(metadata["enable-oslogin"], "FALSE");
      assert.ok(JSON.stringify(metadata["mesos-matrix-host-key"]).includes(`${plantedKey} ${name}-host-key`));
      assert.match(String(metadata["startup-script"]), /^MM_HOST=mesos-nightly-h\d\n/);
      assert.match(String(metadata["startup-script"]), /\nMM_CGROUP=v1\n/);
      assert.equal("metadataStartupScript" in inputs, false);
    }
  });

  it("waits until each machine is reachable over SSH", () => {
    for (const { name, inputs, ...wait } of of(commandType)) {
      const key = name.replace("-prepared", "");
      const connection = (inputs.connection as { value: Record<string, unknown> }).value;
      assert.equal(connection.host, `198.51.100.${key.slice(1)}`);
      assert.equal(connection.user, "mesos");
      assert.equal(connection.hostKey, `ssh-ed25519 AAAA-${key}-host-key`);
      assert.ok(Number(connection.dialErrorLimit) >= 120);
      assert.deepEqual(inputs.triggers, [`${key}-id`]);
      const options = custom({ name, inputs, ...wait });
      const dependencies = options.dependsOn as pulumi.Resource[];
      assert.equal(dependencies.length, 3);
      const host = made.hosts.find((one) => one.name === key);
      assert.ok(host);
      assert.deepEqual(host.onMachine.replaceWith, [options.deletedWith]);
      assert.deepEqual(options.replaceWith, [options.deletedWith]);
    }
  });

  it("never stores a private key in clear text in the state", () => {
    const holders = graph.filter((r) => JSON.stringify(r.inputs).includes(plantedKey));
    assert.equal(holders.length, 8, "four machines and four logins hold the key as a secret");
    for (const { inputs } of graph)
      assert.equal(JSON.stringify(clearText(inputs) ?? null).includes(plantedKey), false);
    for (const key of of(keyType)) {
      assert.equal(key.inputs.algorithm, "ED25519");
      assert.deepEqual(custom(key).additionalSecretOutputs, [
        "privateKeyOpenssh",
        "privateKeyPem",
        "privateKeyPemPkcs8",
      ]);
    }
    for (const machine of of(instanceType))
      assert.ok(custom(machine).additionalSecretOutputs?.includes("metadata"));
  });

  it("returns its hosts in the format used to configure SSH hosts", async () => {
    const [first] = made.hosts;
    assert.ok(first);
    assert.equal(await promiseOf(first.address), "198.51.100.1");
    assert.equal(await promiseOf(first.hostKey), "ssh-ed25519 AAAA-h1-host-key");
    const { name, port, user, privateAddress } = first;
    assert.deepEqual([name, port, user, privateAddress], ["h1", 22, "mesos", "10.201.0.11"]);
  });

  it("exports its hosts as a secret output that `hostsFrom` can read", async () => {
    const hosts = await promiseOf(made.pool);
    assert.deepEqual(hosts[0], {
      ...{ name: "h1", address: "198.51.100.1", port: 22, user: "mesos" },
      ...{ hostKey: "ssh-ed25519 AAAA-h1-host-key", privateAddress: "10.201.0.11" },
      privateKey: `${plantedKey} login-key`,
    });
    assert.equal(hosts.length, 4);
    assert.equal(await pulumi.isSecret(made.pool), true);
    for (const host of hosts) {
      // Leave out the SSH keys, because the mock keys would fail validation.
      const given = Object.entries(host).filter(([key]) => !/^(?:private|host)Key$/.test(key));
      assert.equal(hostSchema.safeParse(Object.fromEntries(given)).success, true);
    }
  });

  it("configures spot machines so that they are neither migrated nor restarted", async () => {
    const spot = planGcp("nightly", gcpTarget({ count: 1, spot: true }), ["203.0.113.7/32"], ownership);
    const [machine] = (
      await graphOf(() => {
        new GcpHosts("nightly", { plan: spot });
      })
    ).filter(({ type }) => type === instanceType);
    assert.deepEqual(machine?.inputs.scheduling, {
      provisioningModel: "SPOT",
      preemptible: true,
      automaticRestart: false,
      onHostMaintenance: "TERMINATE",
      maxRunDuration: { seconds: 28800 },
      instanceTerminationAction: "DELETE",
    });
  });

  it("falls back to the user's default project if none is given", async () => {
    const unnamed = planGcp("nightly", gcpTarget({ count: 1, project: undefined }), [], ownership);
    const resources = await graphOf(() => {
      new GcpHosts("nightly", { plan: unnamed });
    });
    assert.deepEqual(
      resources.filter(({ inputs }) => "project" in inputs),
      [],
    );
    assert.ok(graph.some(({ inputs }) => inputs.project === "my-project"));
  });
});

describe("the check of a GcpHosts' project", () => {
  it("is finished before anything is created in Google Cloud", async () => {
    let isChecked = false;
    const check = async (hosts: pulumi.Resource): Promise<void> => {
      await promiseOf(hosts.urn);
      await setTimeout(200);
      isChecked = true;
    };
    const early: string[] = [];
    const onCreate = (type: string): void => {
      if (type.startsWith("gcp:") && !isChecked) early.push(type);
    };
    await graphOf(
      () => {
        new GcpHosts("nightly", { plan, check });
      },
      {},
      onCreate,
    );
    assert.deepEqual([isChecked, early], [true, []]);
  });
});

describe("a preview of a program's GcpHosts", () => {
  useFakeMachine();
  const settings = { project: "my-project", region: "europe-west1", count: 2 };
  let resources: Registered[];
  before(
    async () =>
      (resources = await graphOf(() => {
        new GcpHosts("pool", settings);
      })),
  );

  async function warnings(name: string, edit: object, code = ""): Promise<string> {
    replace(mockedCluster, "isMocked", () => false);
    replace(project, "checkProject", () => Promise.resolve());
    replace(sshRule, "sshRanges", () => ["192.0.2.1/32"]);
    replace(pulumi.log, "info", () => undefined);
    const logged = replace(pulumi.log, "warn", () => undefined);
    const program = (): void => {
      pulumi.runtime.setAllConfig({ "mesos-matrix:confirm": code });
      new GcpHosts(name, { ...settings, ...edit });
    };
    await graphOf(program, {}, undefined, { resources, isPreview: true });
    return logged.map(([line]) => line).join("\n");
  }

  for (const [edit, lost] of [
    [{ count: 3 }, undefined],
    [{ count: 1 }, "h2"],
    [{ machineType: "e2-standard-8" }, "h1 and h2"],
    [{ region: "us-central1" }, "h1 and h2"],
    [{ project: "another-project" }, "h1 and h2"],
    [{ spot: true }, "h1 and h2"],
    [{ ttl: "1h" }, "h1 and h2"],
  ] as const)
    it(`with ${JSON.stringify(edit)} warns of the loss of ${lost ?? "no machine"}`, async () =>
      assert.equal(/deletes or replaces (.*) of pool/.exec(await warnings("pool", edit))?.[1], lost));

  it("warns of the machines that the program no longer declares, until the config has the code", async () => {
    assert.equal(await warnings("pool", {}), "");
    const warning = await warnings("renamed", {});
    assert.match(warning, /no longer declares \S+-h1, \S+-h2 of pool/);
    assert.equal(await warnings("renamed", {}, consentIn(warning)), "");
  });
});
