import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../../core/system/helper-command";
import { type ScriptOrder, sshHostType } from "../../core/ssh/stored-login";
import { aliasesFromParent } from "../child-names";
import { disposable } from "../protection";
import type { OnMachine, RemoteShell } from "./connection";
import {
  asRoot,
  asUser,
  checkVariables,
  firewallVariables,
  prepareVariables,
  script,
  type ScriptName,
  sshPort,
} from "../../core/hosts/script";
import type { FirewallPlan, HostNeeds } from "../../core/model/plan";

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
  /**
   * Whether the stack may have the remote commands with which earlier releases ran these scripts. Default: true. If it
   * has them and this is false, their deletion removes the host's firewall rules.
   */
  readonly adoptRemoteCommands?: boolean | undefined;
}

/** Checks or prepares a machine for a cluster. Resources on the machine depend on this component. */
export class SshHost extends pulumi.ComponentResource {
  readonly #args: SshHostArgs;
  /** The prefix of the child resources' names. */
  readonly #name: string;
  readonly #opts: pulumi.ComponentResourceOptions | undefined;
  #last: pulumi.Resource | undefined;

  constructor(name: string, args: SshHostArgs, opts?: pulumi.ComponentResourceOptions) {
    super(sshHostType, name, {}, opts);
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
    // Pulumi deletes this component after everything on the host, so every delete command can still read the key. A new
    // key is also no change to any resource, so each machine may have its own.
    const { files, ...outputs } = shell.outputs ?? {};
    this.registerOutputs({ ...outputs, ...(files === undefined ? {} : { files: pulumi.secret(files) }) });
  }

  /**
   * Declares a script that runs after the previously declared script, and reruns whenever its text or variables change.
   */
  #do(name: ScriptName, create: string, variables: Record<string, string>, undo?: string): void {
    const { onMachine, adoptRemoteCommands = true } = this.#args;
    this.#last = new command.local.Command(
      `${this.#name}-${name}`,
      {
        interpreter: helperCommand("engine/ssh/script-main"),
        create,
        stdin: orderFor(this.#args, script([name], variables), name === "rebooted"),
        ...(undo === undefined ? {} : { delete: undo }),
        // When the script reruns, do not pass its previous output in environment variables.
        addPreviousOutputInEnv: false,
      },
      {
        parent: this,
        ...(this.#last === undefined ? {} : { dependsOn: [this.#last] }),
        ...onMachine,
        ...(undo === undefined ? disposable : {}),
      },
    );
    if (undo === undefined || !adoptRemoteCommands) return;
    // Keep the remote command of an earlier release, but without any script. Dropping it would run its delete script, and
    // the provider cannot turn it into a local command. Updating or deleting a command without scripts connects to nothing.
    new command.remote.Command(
      `${this.#name}-${name}`,
      { connection: { host: "unused.invalid" } },
      {
        parent: this,
        aliases: aliasesFromParent(this.#opts, (former) => `${former}-${name}`),
        ...onMachine,
        dependsOn: [this.#last],
      },
    );
  }
}

/** Builds the helper's standard input, which is a secret if it contains a private key. */
function orderFor({ key, shell }: SshHostArgs, text: string, booting: boolean): pulumi.Output<string> {
  const { port, user, knownHosts, stored } = shell;
  const order = pulumi
    .all([shell.host, shell.hostKey, shell.privateKey, shell.identity])
    .apply(([address, hostKey, privateKey, identity]) => {
      const login = { address, port, user, identity, hostKey, knownHosts, stored };
      return JSON.stringify({ key, login, privateKey, script: text, booting } satisfies ScriptOrder);
    });
  return shell.privateKey === undefined ? order : pulumi.secret(order);
}
