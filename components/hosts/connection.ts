import type * as docker from "@pulumi/docker";
import type { StoredHost } from "../../core/ssh/stored-login";
import type { EngineTraits } from "../../core/model/cluster-change";
import type { HostLogin, HostPlan, StoredIn } from "../../core/model/plan";
import * as pulumi from "@pulumi/pulumi";

/**
 * Pulumi options that tie a resource to its machine. The resource is deleted with the machine, and recreated if the
 * machine is replaced.
 */
export type OnMachine = Pick<pulumi.CustomResourceOptions, "deletedWith" | "replaceWith">;

/** How Pulumi reaches one host's Docker engine. */
export interface HostConnection extends EngineTraits {
  /** The engine's address, or undefined to use the provider's default. */
  readonly engine: pulumi.Input<string> | undefined;
  /** Set if the engine needs TLS certificates. */
  readonly tls?: { readonly certPath: string | undefined } | undefined;
  /** An existing provider for this engine, used instead of creating a new one. */
  readonly provider?: docker.Provider;
  /** Extra arguments for every `ssh` process that the Docker provider starts. */
  readonly sshOptions?: pulumi.Input<string[]>;
  /** Overrides the SSH login in the plan. Used when the login is not known until the host has been created. */
  readonly login?: pulumi.Input<HostLogin>;
  /** The SSH connection for running setup scripts on the host. If undefined, no scripts are run. */
  readonly shell?: RemoteShell;
  /** See `SshHostArgs.adoptRemoteCommands`. */
  readonly adoptRemoteCommands?: boolean;
  /** The dependencies shared by all resources on the host. */
  readonly dependsOn?: readonly pulumi.Resource[];
  /**
   * The Pulumi options that tie the host's resources to its machine. Set only if this stack also creates the machine.
   */
  readonly onMachine?: OnMachine;
}

/** The SSH connection settings for running commands on a machine. */
export interface RemoteShell {
  readonly host: pulumi.Input<string>;
  readonly port: number;
  readonly user: string;
  /** An OpenSSH private key. If undefined, `identity` is used, or else the keys that ssh finds by itself. */
  readonly privateKey: pulumi.Input<string> | undefined;
  /** The pinned host key (`ssh-ed25519 AAAA...`). No other key is accepted. If undefined, known_hosts decides. */
  readonly hostKey: pulumi.Input<string> | undefined;
  /** The absolute path of a private key. */
  readonly identity?: pulumi.Input<string | undefined>;
  /** The absolute path of a known_hosts file to use instead of the user's own. */
  readonly knownHosts?: string | undefined;
  /** The stack that has the key and the known hosts, in place of `identity` and `knownHosts`. */
  readonly stored?: StoredIn | undefined;
  /** The login with which another machine reaches the host. `SshHost` outputs it, and `files` as a secret. */
  readonly outputs?: {
    readonly host: pulumi.Input<StoredHost["host"]>;
    readonly files: pulumi.Input<string> | undefined;
  };
}

/**
 * Serialises a plan for a helper program's stdin. Fills in any SSH logins that are not known until the hosts have been
 * created.
 */
export function withLogins(
  plan: { readonly hosts: readonly HostPlan[] },
  hosts: Readonly<Record<string, HostConnection>>,
): pulumi.Input<string> {
  const late = Object.entries(hosts).flatMap(([key, { login }]) =>
    login === undefined ? [] : [{ key, login }],
  );
  if (late.length === 0) return JSON.stringify(plan);
  return pulumi.all(late.map(({ login }) => login)).apply((logins) => {
    const known = new Map(late.map(({ key }, i) => [key, logins[i]]));
    const merged = plan.hosts.map((host) =>
      known.has(host.key) ? { ...host, login: known.get(host.key) } : host,
    );
    return JSON.stringify({ ...plan, hosts: merged });
  });
}
