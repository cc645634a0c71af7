import type { Duration } from "./values";

/** This machine's Docker engine. */
export interface LocalTarget {
  /** Runs the containers on this machine. */
  readonly kind: "local";
  /**
   * The IPv4 range (/20 or larger) from which the cluster's network is allocated.
   * @default any free private range
   */
  readonly subnet?: string;
}

/** How to log in. On the target these keys apply to all hosts, and a host's own override them. */
export interface SshLogin {
  /**
   * The user to log in as.
   * @default the `User` in your ssh configuration, root or your local name
   */
  readonly user?: string;
  /**
   * The port of sshd.
   * @default the `Port` in your ssh configuration, else 22
   */
  readonly port?: number;
  /**
   * The path of a private key.
   * @default the ssh agent and the usual key files
   */
  readonly identity?: string;
  /**
   * The path of the file with the hosts' public keys.
   * @default "~/.ssh/known_hosts"
   */
  readonly knownHosts?: string;
}

/** Existing machines (docs/hosts.md). Give either `hosts` or `hostsFrom`. */
export interface SshTarget extends SshLogin {
  /** Runs the containers on hosts that are reached by ssh. */
  readonly kind: "ssh";
  /** The hosts, each as `[user@]host[:port]` or with its settings. */
  readonly hosts?: readonly (string | Host)[];
  /** The name of a stack whose output `hosts` lists the hosts. */
  readonly hostsFrom?: string;
  /**
   * Whether to install missing software, such as Docker, on the hosts.
   * @default false
   */
  readonly prepare?: boolean;
  /**
   * `managed` blocks access to the cluster's ports from anywhere except its own hosts. `strict` also blocks the
   * service ports on which the load balancer serves apps.
   * @default "managed"
   */
  readonly firewall?: "managed" | "strict" | "unmanaged";
}

/** A machine that is reached by ssh. */
export interface Host extends SshLogin {
  /** The host's name, alias or IPv4 address, for ssh. It may also be written as `user@host:port`. */
  readonly address: string;
  /**
   * The host's name in the cluster.
   * @default "h1", "h2", ...
   */
  readonly name?: string;
  /**
   * The host's public key: `ssh-ed25519 AAAA...`.
   * @default its entry in `knownHosts`
   */
  readonly hostKey?: string;
  /**
   * The IPv4 address at which the other hosts reach this one.
   * @default the one behind `address`
   */
  readonly privateAddress?: string;
  /**
   * What may run on the host.
   * @default everything
   */
  readonly roles?: readonly ("zookeeper" | "master" | "agent" | "marathon" | "mesos-dns" | "load-balancer")[];
}

/** Google Cloud machines (docs/hosts.md). */
export interface GcpMachines {
  /** The region, such as `europe-west1`. */
  readonly region: string;
  /**
   * The project's id.
   * @default the project of the gcp provider
   */
  readonly project?: string;
  /**
   * The zones over which the machines are spread.
   * @default the region's first three zones
   */
  readonly zones?: readonly string[];
  /**
   * The number of machines.
   * @default as many as the cluster needs
   */
  readonly count?: number;
  /**
   * The machines' type.
   * @default "e2-standard-2"
   */
  readonly machineType?: string;
  /**
   * A project and its family of Debian images.
   * @default "debian-cloud/debian-12"
   */
  readonly machineImage?: string;
  /**
   * Each machine's disk.
   * @default 30 GB
   */
  readonly disk?: {
    /**
     * The size in gigabytes.
     * @default 30
     */
    readonly size?: number;
    /**
     * The disk's type.
     * @default "pd-balanced", or "hyperdisk-balanced" if the machine type takes nothing else
     */
    readonly type?: "pd-balanced" | "pd-ssd" | "pd-standard" | "hyperdisk-balanced";
  };
  /**
   * Whether to use spot machines, which cost less but which Google may delete at any time.
   * @default false
   */
  readonly spot?: boolean;
  /**
   * Labels of the machines and their disks.
   * @default none
   */
  readonly labels?: Readonly<Record<string, string>>;
  /**
   * The IPv4 ranges that may connect over ssh.
   * @default this machine's public address
   */
  readonly sshFrom?: readonly string[];
  /**
   * The time after which Google deletes the machines.
   * @default "8h"
   */
  readonly ttl?: Duration;
}

/** Google Cloud machines that are created and deleted with the cluster. */
export interface GcpTarget extends GcpMachines, Pick<SshTarget, "firewall"> {
  /** Runs the containers on new Google Cloud machines. */
  readonly kind: "gcp";
}
