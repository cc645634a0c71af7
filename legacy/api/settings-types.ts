// The released types of the settings. They take any string where their successors have unions, so they cannot be aliases.
/* eslint-disable @typescript-eslint/no-deprecated -- the deprecated forms refer to each other */
import type * as pulumi from "@pulumi/pulumi";
import type { GcpHosts } from "../../components/hosts/gcp-hosts";
import type { DeepInput } from "../../components/settings/inputs";
import type { GcpHostsSettings } from "./gcp-hosts-types";
import type { ClusterConfig } from "./config-types";

type Key<Name extends keyof ClusterConfig> = NonNullable<ClusterConfig[Name]>;
type Group = Key<"agents">[number];

/** @deprecated Use `ClusterArgs`. */
export interface MesosClusterSettings {
  readonly mesos?: DeepInput<Key<"mesos">>;
  readonly name?: pulumi.Input<string>;
  readonly masters?: pulumi.Input<MasterSettings>;
  readonly agents?: pulumi.Input<readonly pulumi.Input<AgentGroupSettings>[]>;
  readonly zookeeper?: DeepInput<Key<"zookeeper">>;
  readonly libmesos?: pulumi.Input<boolean | string>;
  readonly marathon?: DeepInput<Key<"marathon">>;
  readonly containers?: DeepInput<Key<"containers">>;
  readonly apps?: DeepInput<Key<"apps">>;
  readonly appsTimeout?: pulumi.Input<string>;
  readonly mesosDns?: DeepInput<Key<"mesosDns">>;
  readonly loadBalancer?: DeepInput<Key<"loadBalancer">>;
  readonly flags?: DeepInput<Key<"flags">>;
  readonly timings?: pulumi.Input<"default" | "fast">;
  readonly target?: pulumi.Input<"local" | LocalTargetSettings | GcpTargetSettings> | SshTargetSettings;
  readonly registry?: DeepInput<Key<"registry">> | RegistrySettings;
  readonly allow?: DeepInput<string[]>;
  readonly confirm?: DeepInput<string[]>;
  readonly readyTimeout?: pulumi.Input<string>;
  readonly tls?: pulumi.Input<boolean>;
  readonly leaderAddress?: pulumi.Input<boolean>;
  readonly authentication?: pulumi.Input<boolean>;
  readonly readyTask?: pulumi.Input<boolean>;
  readonly ttl?: pulumi.Input<string>;
}

/** @deprecated Use `Inputs<Masters>`. */
export interface MasterSettings {
  readonly count?: pulumi.Input<number>;
  readonly version?: pulumi.Input<string>;
  readonly image?: DeepInput<NonNullable<Group["image"]>>;
  readonly flags?: DeepInput<NonNullable<Group["flags"]>>;
  readonly env?: DeepInput<NonNullable<Group["env"]>>;
  readonly mounts?: DeepInput<NonNullable<Group["mounts"]>>;
}

/** @deprecated Use `Inputs<AgentGroup>`. */
export interface AgentGroupSettings extends MasterSettings {
  readonly resources?: DeepInput<NonNullable<Group["resources"]>>;
  readonly attributes?: DeepInput<NonNullable<Group["attributes"]>>;
  readonly containerizers?: pulumi.Input<string>;
  readonly java?: pulumi.Input<boolean>;
  readonly install?: pulumi.Input<string>;
}

/** @deprecated Use `LocalTargetArgs`. */
export interface LocalTargetSettings {
  readonly kind: "local";
  readonly subnet?: pulumi.Input<string>;
}

/** @deprecated Use `RegistryArgs`. */
export interface RegistrySettings {
  readonly address: pulumi.Input<string>;
  readonly username: pulumi.Input<string>;
  readonly password: pulumi.Output<string>;
}

/** @deprecated Use `Inputs<SshLogin>`. */
export interface SshLoginSettings {
  readonly user?: pulumi.Input<string>;
  readonly port?: pulumi.Input<number>;
  readonly identity?: pulumi.Input<string>;
  readonly knownHosts?: pulumi.Input<string>;
}

/** @deprecated Use `SshTargetArgs`. */
export interface SshTargetSettings extends SshLoginSettings {
  readonly kind: "ssh";
  readonly hosts?: GcpHosts | pulumi.Input<readonly pulumi.Input<string | SshHostSettings>[]>;
  readonly hostsFrom?: pulumi.Input<string>;
  readonly prepare?: pulumi.Input<boolean>;
  readonly firewall?: pulumi.Input<"managed" | "unmanaged">;
}

/** @deprecated Use `HostArgs`. */
export interface SshHostSettings extends SshLoginSettings {
  readonly address: pulumi.Input<string>;
  readonly name?: pulumi.Input<string>;
  readonly privateKey?: pulumi.Input<string>;
  readonly hostKey?: pulumi.Input<string>;
  readonly privateAddress?: pulumi.Input<string>;
  readonly roles?: DeepInput<string[]>;
}

/** @deprecated Use `GcpTargetArgs`. */
export interface GcpTargetSettings extends GcpHostsSettings, Pick<SshTargetSettings, "firewall"> {
  readonly kind: "gcp";
}
