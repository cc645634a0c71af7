import { testNodeIn } from "../../../../plan/user-dependencies";
import type { Contact } from "../../../report/run-report";
import type { Cause } from "./cause";

/** A failure on another Mesos says as little about the cell's version as a pass does. */
export const otherMaster: Cause = {
  id: "other-master",
  title: "one of your own containers is a Mesos master",
  source: "the container's processes and log",
  find: ({ plan, test }) => {
    const { otherMasters: { keys = [] } = {}, contact } = test?.outcome ?? {};
    if (keys.length === 0 || contact !== "none" || test?.outcome?.code === 0) return undefined;
    return otherMasterLines(keys, contact, testNodeIn(plan.readiness.nodes)?.key).join("\n  ");
  },
};

export function ranOwnMaster(keys: readonly string[]): string {
  return `your ${keys.length === 1 ? "container" : "containers"} ${keys.join(", ")} ran another Mesos master`;
}

/** @param service the key of `test.service`, which the cell's master cannot replace */
export function otherMasterLines(
  keys: readonly string[],
  contact: Contact | undefined,
  service: string | undefined,
): [problem: string, remedy: string] {
  const ours =
    contact === "none" ? "no framework registered with the cell's" : "no framework was seen on the cell's";
  const address = "give your framework the address in MESOS_MATRIX_MASTER";
  return [
    `${ranOwnMaster(keys)}, and ${ours}`,
    keys.includes(service ?? "")
      ? address
      : `${address}; for a Compose file, masters: [${keys.join(", ")}] under containers is enough`,
  ];
}
