import type { Ended } from "./harness";

/** Finds the code with which Pulumi's output offers to delete stored data. */
export function consentIn(output: string): string | undefined {
  return /mesos-matrix:confirm=([\w.,-]+)/.exec(output)?.[1];
}

/** Returns the options that confirm the update which printed this output. */
export function confirming(output: string): string[] {
  return ["--config", `mesos-matrix:confirm=${consentIn(output) ?? ""}`];
}

/** Runs `pulumi up`, and again with the consent that its refusal asks for. */
export async function withConsent(up: (...args: string[]) => Promise<Ended>): Promise<Ended> {
  const first = await up();
  const consent = consentIn(first.stdout + first.stderr);
  return first.code === 0 || consent === undefined
    ? first
    : up("--config", `mesos-matrix:confirm=${consent}`);
}
