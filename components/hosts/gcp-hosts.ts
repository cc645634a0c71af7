import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { gcpUser, type GcpMachinePlan, type GcpPlan, namePrefix } from "../../core/placement/gcp";
import { ChildNames } from "../child-names";
import { disposable } from "../protection";
import type { OnMachine } from "./connection";
import { gcpMachine } from "./gcp-machine";
import { gcpNetwork, type GcpNetwork } from "./gcp-network";
import { guardStack, notePool } from "../program/data-guard";
import { plannedHosts } from "../program/gcp-settings";
import { isMocked } from "../program/mocked-cluster";
import type { GcpMachinesArgs } from "../settings/inputs";
import { type GcpHostsArgs, type GcpValue, machineValue, projectOf } from "./gcp-value";
import { asUser, script } from "../../core/hosts/script";
import { COMMAND, poolType } from "../../core/model/logical-names";
import { Account, PrivateKey } from "./google-sdk";

/** Describes a created machine, using the same fields as a host of the `ssh` target. */
export interface MadeHost {
  /** The machine's short name, such as `h1`. */
  readonly name: string;
  /** The address for SSH. */
  readonly address: pulumi.Output<string>;
  /** The port of sshd. */
  readonly port: number;
  /** The user to log in as. */
  readonly user: string;
  /** The machine's pinned host key: `ssh-ed25519 AAAA...`. */
  readonly hostKey: pulumi.Output<string>;
  /** The address that the other machines use to reach this machine. */
  readonly privateAddress: string;
  /** The time at which Google Cloud deletes the machine, in ISO format, or `never`. */
  readonly until: pulumi.Output<string>;
  /** The Pulumi options that cause a resource to be deleted or replaced together with this machine. */
  readonly onMachine: OnMachine;
  /** A resource to use in `dependsOn`. It completes once the machine is fully set up and Docker responds. */
  readonly prepared: pulumi.Resource;
}

/** A machine's entry in the stack's `hosts` output. Other stacks read that output through their `hostsFrom` setting. */
export interface PoolHost extends Pick<MadeHost, "name" | "port" | "user" | "privateAddress"> {
  /** The address for SSH. */
  readonly address: string;
  /** The machine's pinned host key: `ssh-ed25519 AAAA...`. */
  readonly hostKey: string;
  /** An OpenSSH private key. Secret. */
  readonly privateKey: string;
}

/**
 * Google Cloud machines with Docker installed, on a dedicated network that admits only ssh connections.
 * Several clusters can share the machines.
 * @example
 * const hosts = new GcpHosts("pool", { region: "europe-west1", count: 3 });
 * new Cluster("ci", { mesos: "1.11.0", target: { kind: "ssh", hosts } });
 */
export class GcpHosts extends pulumi.ComponentResource {
  /** The machines, with their addresses and host keys. */
  readonly hosts: readonly MadeHost[];
  /** The OpenSSH private key for all the machines. Secret. */
  readonly privateKey: pulumi.Output<string>;
  /** The value that a stack exports as `hosts`, so that other stacks can use these machines through `hostsFrom`. */
  readonly pool: pulumi.Output<PoolHost[]>;
  readonly #names: ChildNames;

  /**
   * @param args the machines' settings, of which only `region` is required, or their finished plan
   * @throws ConfigError with every problem. Arguments with an output are checked later, and then fail the preview or update.
   */
  constructor(name: string, args: GcpMachinesArgs | GcpHostsArgs, opts?: pulumi.ComponentResourceOptions) {
    const planned = plannedHosts(name, args);
    super(poolType, name, {}, opts);
    const { plan } = planned;
    const value: GcpValue = planned.value ?? ((_, pick) => pick(plan));
    const names = new ChildNames(plan.network, planned.adoptUnprefixed);
    this.#names = names;
    const login = sshKey("login-key", names, this);
    const network = gcpNetwork(
      { plan, value, sshFrom: planned.sshFrom, checked: planned.check?.(this) },
      names,
      this,
    );
    const account = new Account(
      names.name("account"),
      {
        project: projectOf(value),
        accountId: network.named(plan.account),
        displayName: `machines of ${plan.network}, without any role`,
        description: network.stamp,
      },
      names.options("account", { parent: this, ignoreChanges: ["description"] }),
    );
    this.privateKey = pulumi.secret(login.privateKeyOpenssh);
    this.hosts = plan.machines.map((machine) =>
      this.#host(plan, machine, { login, network, account, value }),
    );
    this.pool = pulumi.all(
      this.hosts.map(({ name, address, port, user, hostKey, privateAddress }) =>
        pulumi.output({ name, address, port, user, hostKey, privateAddress, privateKey: this.privateKey }),
      ),
    );
    if (planned.check !== undefined && !isMocked())
      guardStack(Promise.resolve(this.hosts.map(({ prepared }) => prepared)));
    notePool(plan.network.slice(namePrefix.length));
    this.registerOutputs({ privateKey: this.privateKey, pool: this.pool });
  }

  #host(plan: GcpPlan, machine: GcpMachinePlan, { login, network, account, value }: MachineBase): MadeHost {
    const names = this.#names;
    const key = sshKey(`${machine.key}-host-key`, names, this);
    const made = gcpMachine(
      {
        plan,
        machine,
        value,
        name: network.named(machine.name),
        subnetwork: network.subnetwork.id,
        account: account.email,
        loginKey: publicKey(login),
        hostKey: key.privateKeyOpenssh,
      },
      names,
      this,
    );
    const address = made.networkInterfaces.apply((all) => all[0]?.accessConfigs?.[0]?.natIp ?? "");
    // Check that the SSH port is reachable before logging in. If a firewall dropped the packets, the login would
    // assume that the machine was still being set up and would keep retrying for 45 minutes.
    const reachable = new command.local.Command(
      names.name(COMMAND.reachable(machine.key)),
      {
        create: asUser(),
        stdin: pulumi
          .all([made.name, address])
          .apply(([name, at]) => script(["reachable"], { MM_HOST: name, MM_ADDRESS: at, MM_SECONDS: "180" })),
      },
      { parent: this, dependsOn: [...network.firewalls], replaceWith: [made], ...disposable },
    );
    // sshd presents this host key only after the startup script has finished, so a successful login means that the
    // machine is ready.
    const prepared = new command.remote.Command(
      names.name(COMMAND.machine(machine.key)),
      {
        connection: {
          host: address,
          user: gcpUser,
          privateKey: this.privateKey,
          hostKey: publicKey(key),
          dialErrorLimit: prepareAttempts,
          perDialTimeout: 10,
        },
        create: asUser(),
        stdin: made.name.apply((name) => script(["started"], { MM_HOST: name })),
        triggers: [made.id],
      },
      names.options(COMMAND.machine(machine.key), {
        parent: this,
        dependsOn: [...network.firewalls, reachable],
        deletedWith: made,
        replaceWith: [made],
      }),
    );
    const ttl = machineValue(value, machine)(["ttl"], (own) => own.ttl);
    return {
      name: machine.key,
      address,
      port: 22,
      user: gcpUser,
      hostKey: publicKey(key),
      privateAddress: machine.ip,
      until: pulumi
        .all<string | undefined, number | undefined>([made.creationTimestamp, ttl])
        .apply(([at, seconds]) =>
          seconds === undefined
            ? "never"
            : new Date((at === undefined ? 0 : Date.parse(at)) + seconds * 1000).toISOString(),
        ),
      // Pulumi ignores `deletedWith` if it points at a machine that is being replaced, and deletes that machine's
      // resources one by one in arbitrary order. To avoid this, point it at `prepared`, the command that waits for the
      // machine's setup and is replaced along with it.
      onMachine: { deletedWith: prepared, replaceWith: [made] },
      prepared,
    };
  }
}

interface MachineBase {
  readonly login: PrivateKey;
  readonly network: GcpNetwork;
  readonly account: Account;
  readonly value: GcpValue;
}

/**
 * The number of login attempts. With 5 s between attempts, a machine has 15 minutes to boot, install packages and
 * reboot.
 */
const prepareAttempts = 180;

function sshKey(key: string, names: ChildNames, parent: pulumi.Resource): PrivateKey {
  return new PrivateKey(names.name(key), { algorithm: "ED25519" }, names.options(key, { parent }));
}

function publicKey(key: PrivateKey): pulumi.Output<string> {
  // Pulumi's mocks may give no output.
  return key.publicKeyOpenssh.apply((text: string | undefined) => text?.trim() ?? "");
}
