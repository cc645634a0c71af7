import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { firewallVariables, type FirewallPlan } from "../../plan/hosts/firewall";
import { checkVariables, prepareVariables, type HostNeeds } from "../../plan/hosts/preparation";
import { aliasesFromParent } from "../child-names";
import type { OnMachine, RemoteShell } from "./connection";
import { asRoot, asUser, script, sshPort, type ScriptName } from "./script";

export interface SshHostArgs {
  /** The host's name in messages. */
  readonly key: string;
  readonly cluster: string;
  readonly shell: RemoteShell;
  readonly needs: HostNeeds;
  /** Whether to install missing prerequisites, rather than just report them. */
  readonly prepare: boolean;
  /** The firewall rules to install. Undefined if mesos-matrix does not manage the host's firewall. */
  readonly firewall: FirewallPlan | undefined;
  /** Options that tie resources to the machine's lifetime. Undefined if this stack never replaces the machine. */
  readonly onMachine: OnMachine | undefined;
}

/** Checks or prepares a machine for a cluster. Resources on the machine depend on this component. */
export class SshHost extends pulumi.ComponentResource {
  readonly #args: SshHostArgs;
  /** The prefix of the child resources' names. */
  readonly #name: string;
  readonly #opts: pulumi.ComponentResourceOptions | undefined;
  #last: pulumi.Resource | undefined;

  constructor(name: string, args: SshHostArgs, opts?: pulumi.ComponentResourceOptions) {
    super("mesos:cluster:SshHost", name, {}, opts);
    this.#args = args;
    this.#name = name;
    this.#opts = opts;
    const { key, prepare, needs, cluster, firewall, shell } = args;
    const host = { name: key, user: shell.user, needs };

    if (prepare) this.#do("prepare", asRoot("prepare"), prepareVariables(host, cluster), asRoot("undo"));
    if (prepare && needs.cgroupV1) {
      this.#do("reboot", asRoot(sshPort), { MM_HOST: key });
      this.#do("rebooted", asUser(), { MM_HOST: key });
    }
    const looked = { prepare: false, firewall: firewall !== undefined, now: undefined };
    this.#do("check", asUser(), checkVariables(host, looked));
    if (firewall !== undefined)
      this.#do("firewall", asRoot("apply", sshPort), firewallVariables(firewall, key), asRoot("remove"));
    this.registerOutputs({});
  }

  /**
   * Declares a script that runs after the previously declared script, and reruns whenever its text or variables change.
   */
  #do(name: ScriptName, create: string, variables: Record<string, string>, undo?: string): void {
    const { shell, onMachine } = this.#args;
    this.#last = new command.remote.Command(
      `${this.#name}-${name}`,
      {
        connection: {
          host: shell.host,
          port: shell.port,
          user: shell.user,
          ...(shell.privateKey === undefined ? {} : { privateKey: pulumi.secret(shell.privateKey) }),
          hostKey: shell.hostKey,
          dialErrorLimit: name === "rebooted" ? bootAttempts : dialAttempts,
          perDialTimeout: 10,
        },
        create,
        stdin: script([name], variables),
        ...(undo === undefined ? {} : { delete: undo }),
        // When the script reruns, do not pass its previous output in environment variables.
        addPreviousOutputInEnv: false,
      },
      {
        parent: this,
        aliases: aliasesFromParent(this.#opts, (former) => `${former}-${name}`),
        ...(this.#last === undefined ? {} : { dependsOn: [this.#last] }),
        ...onMachine,
      },
    );
  }
}

/**
 * The limits on SSH connection attempts. With a backoff of up to 5 s, `dialAttempts` covers an outage of about half a
 * minute, and `bootAttempts` covers a ten-minute reboot.
 */
const dialAttempts = 8;
const bootAttempts = 120;
