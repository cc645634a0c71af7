import type * as pulumi from "@pulumi/pulumi";
import type { ClusterSpec } from "../../core/model/spec/spec";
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
import type { Inputs, Widened } from "./inputs";

// Keep this before `ClusterArgs`, here and in a union. If an argument fits neither type, the compiler explains the later one.
/**
 * The result of `readClusterFile` or `clusterSpec`, as an argument. It is not validated again. This type omits the keys that
 * only a spec has, so that an editor does not offer them as settings.
 */
export type ValidatedCluster = {
  readonly [Key in keyof ClusterSpec as Key & keyof ClusterSettings]: Section<
    ClusterSpec[Key],
    KeysIn<ClusterSettings[Key & keyof ClusterSettings]>
  >;
};

/** A section of a spec, reduced to `Keys` and without the contents of its objects. */
type Section<Spec, Keys> = Spec extends readonly (infer Item)[]
  ? readonly Section<Item, Keys>[]
  : Spec extends object
    ? { readonly [Key in keyof Spec as Key & Keys]: Spec[Key] extends object ? object : Spec[Key] }
    : Spec;

/** The keys of a section of the settings, or of its items. */
type KeysIn<T> = T extends readonly (infer Item)[] ? KeysIn<Item> : T extends object ? keyof T : never;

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
    | Widened<"local">
    | LocalTargetArgs
    | SshTargetArgs
    | GcpTargetArgs
    | Promise<Widened<ClusterSettings["target"]>>
    | pulumi.OutputInstance<Widened<ClusterSettings["target"]>>;
  /**
   * A mirror of Docker Hub, as `host:port/path` or with a login.
   * @default Docker Hub
   */
  readonly registry?: pulumi.Input<string | RegistryArgs>;
}

/** This machine's Docker engine. */
export interface LocalTargetArgs
  extends Widened<Pick<LocalTarget, "kind">>, Inputs<Omit<LocalTarget, "kind">> {}

/** Google Cloud machines that are created and deleted with the cluster. */
export interface GcpTargetArgs extends Widened<Pick<GcpTarget, "kind">>, Inputs<Omit<GcpTarget, "kind">> {}

/** Machines that exist, or that other resources create. Give either `hosts` or `hostsFrom`. */
export interface SshTargetArgs
  extends Widened<Pick<SshTarget, "kind">>, Inputs<Omit<SshTarget, "kind" | "hosts">> {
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
