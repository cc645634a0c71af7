// Networks, firewall rules and service accounts take no labels, so their descriptions say who owns them. Pure.
import { expiryIn } from "../model/identity";
import type { Ownership } from "../model/inputs";
import { groupBy } from "../base/collections";
import { count, list } from "../base/text";

/** The ownership that a description records. */
export interface Stamp extends Pick<Ownership, "run" | "expires" | "owner" | "creator"> {
  /** The name of the stack's network in Google Cloud, from which the names of its other resources derive. */
  readonly network: string;
  /** Whether the machines are meant to outlive their owner. */
  readonly kept?: boolean;
  /** Whether the stack is that of a user's Pulumi program. */
  readonly isOfProgram?: boolean;
}

export type CloudKind = "machine" | "firewall rule" | "subnetwork" | "service account" | "network";

/** A resource as Google lists it. */
export interface CloudResource {
  readonly kind: CloudKind;
  /** For a service account, the part of its email before the `@`. */
  readonly name: string;
  /** Its path in the API, below the project's. */
  readonly path: string;
  readonly description?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The names of the networks that a machine is attached to. */
  readonly networks?: readonly string[];
}

/** The resources that one stack has created. */
export interface CloudGroup {
  /** The name of the cluster or pool. */
  readonly name: string;
  readonly stamp: Stamp;
  readonly resources: readonly CloudResource[];
  /** The names of machines in the group's network that are not ours. */
  readonly strangers: readonly string[];
}

/** Google's limit for a service account's description. */
const maxBytes = 256;

export function stampOf(network: string, ownership: Ownership): Stamp {
  // A `GcpHosts` has no creator.
  const isOfProgram = ownership.creator?.includes(" with the stack ") ?? ownership.owner === undefined;
  return { ...ownership, expires: expiryIn(ownership), network, isOfProgram };
}

/** Formats a stamp. Later releases must be able to read this text. */
export function stampText(stamp: Stamp): string {
  const { network, run, expires = "never", owner, kept, isOfProgram, creator } = stamp;
  const fields = [
    `network=${network}`,
    `run=${run.replaceAll(/[^\w-]+/g, "-").slice(0, 50)}`,
    `expires=${expires}`,
    ...(owner === undefined ? [] : [`owner=${ascii(owner).replaceAll(" ", "?")}`]),
    ...(kept === true ? ["kept"] : []),
    ...(isOfProgram === true ? ["program"] : []),
    ...(creator === undefined ? [] : [`creator=${ascii(creator)}`]),
  ];
  return `mesos-matrix ${fields.join(" ")}`.slice(0, maxBytes);
}

const pattern =
  /(?:^|; )mesos-matrix network=(\S+) run=(\S*) expires=(\S+)(?: owner=(\S+))?( kept)?( program)?(?: creator=([ -~]*))?$/;

/** Reads the stamp at the end of a description, if there is one. */
export function parseStamp(description = ""): Stamp | undefined {
  const [, network, run = "", expires, owner, kept, program, creator] = pattern.exec(description) ?? [];
  if (network === undefined) return undefined;
  return {
    network,
    run,
    expires: expires === "never" ? undefined : expires,
    owner,
    kept: kept !== undefined,
    isOfProgram: program !== undefined,
    creator,
  };
}

/** Whether a stamp names this creator. */
export function isCreatedBy(stamp: Stamp, creator = ""): boolean {
  return stamp.creator === ascii(creator);
}

/** For example `2 machines, 1 network and 1 service account`. */
export function contentsOfGroup({ resources }: CloudGroup): string {
  return list([...groupBy(resources, ({ kind }) => kind)].map(([kind, all]) => count(all.length, kind)));
}

function ascii(text: string): string {
  return text.replaceAll(/[^ -~]/g, "?");
}
