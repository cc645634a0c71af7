// Networks, firewall rules and service accounts take no labels, so their descriptions say who owns them. Pure.
import { expiryIn } from "../model/identity";
import type { Ownership } from "../model/inputs";

/** The ownership that a description records. */
export interface Stamp extends Pick<Ownership, "run" | "expires" | "owner" | "creator"> {
  /** The name of the stack's network in Google Cloud, from which the names of its other resources derive. */
  readonly network: string;
  /** Whether the machines are meant to outlive their owner. */
  readonly kept?: boolean;
  /** Whether the stack is that of a user's Pulumi program. */
  readonly isOfProgram?: boolean;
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

function ascii(text: string): string {
  return text.replaceAll(/[^ -~]/g, "?");
}
