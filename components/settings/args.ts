import type * as pulumi from "@pulumi/pulumi";
import type { GcpHosts } from "../hosts/gcp-hosts";
import type {
  ClusterSettings,
  GcpTarget,
  Host,
  LocalTarget,
  Registry,
  SecretSource,
  SshTarget,
} from "./cluster.generated";
import type { Inputs } from "./inputs";

/**
 * The arguments of a `Cluster`: the keys of a cluster file, in which any value may be a Pulumi input. A Pulumi secret is
 * accepted in `flags`, in the `env` of masters and agents, in a container's `environment`, as a registry's `password` and
 * as a host's `privateKey`.
 */
export interface ClusterArgs extends Inputs<Omit<ClusterSettings, "name" | "target" | "registry">> {
  /**
   * The prefix of container, volume and network names. Changing it replaces the cluster.
   * @default the resource's name and a hash of project and stack, such as `ci-3f9a2c1`
   */
  readonly name?: pulumi.Input<string>;
  /**
   * Where the containers run: on this machine, on ssh hosts, or on new Google Cloud machines.
   * @default "local"
   */
  readonly target?:
    | "local"
    | LocalTargetArgs
    | SshTargetArgs
    | GcpTargetArgs
    | Promise<ClusterSettings["target"]>
    | pulumi.OutputInstance<ClusterSettings["target"]>;
  /**
   * A mirror of Docker Hub, as `host:port/path` or with a login.
   * @default Docker Hub
   */
  readonly registry?: pulumi.Input<string | RegistryArgs>;
}

/** This machine's Docker engine. */
export interface LocalTargetArgs extends Pick<LocalTarget, "kind">, Inputs<Omit<LocalTarget, "kind">> {}

/** Google Cloud machines that are created and deleted with the cluster. */
export interface GcpTargetArgs extends Pick<GcpTarget, "kind">, Inputs<Omit<GcpTarget, "kind">> {}

/** Machines that exist, or that other resources create. Give either `hosts` or `hostsFrom`. */
export interface SshTargetArgs extends Pick<SshTarget, "kind">, Inputs<Omit<SshTarget, "kind" | "hosts">> {
  /** A `GcpHosts`, or a list of hosts, each as `[user@]host[:port]` or with its settings. */
  readonly hosts?: GcpHosts | pulumi.Input<readonly pulumi.Input<string | HostArgs>[]>;
}

/** A machine that is reached by ssh. */
export interface HostArgs extends Inputs<Host> {
  /** The text of an OpenSSH private key, instead of `identity`. */
  readonly privateKey?: pulumi.Input<string>;
}

/** A mirror of Docker Hub. */
export interface RegistryArgs extends Inputs<Omit<Registry, "password">> {
  /** The user's password, which must be a secret. Required with `username`. */
  readonly password?: pulumi.Output<string> | Inputs<SecretSource>;
}
