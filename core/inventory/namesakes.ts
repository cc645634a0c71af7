// What to tell the user about another stack's cluster of the same name. Pure.
import { advise } from "../base/advice";
import { listFirst, printable } from "../base/text";
import type { Namesake } from "./labelled-clusters";

/** Says where another stack has a cluster of this name, and whose it is. */
export function namesakeText(name: string, others: readonly Namesake[]): string {
  const keys = [...new Set(others.flatMap(({ host }) => host?.key ?? []))];
  const where = keys.length === 0 ? "this Docker engine" : listFirst(keys, 3);
  const { creator, run = "", created = "" } = others[0] ?? {};
  const by = creator ?? (run === "" ? "an unknown program" : `the run ${run}`);
  const when = created === "" ? "" : ` on ${created.slice(0, 10)}`;
  return `${name} on ${where} belongs to another stack\nit was created by ${printable(by)}${when}`;
}

/** The command that removes a cluster whose state is lost. */
export function withoutStateCommand(name: string, needsHosts: boolean): string {
  return advise("down", name, "--without-state", ...(needsHosts ? ["--file", "FILE"] : []));
}
