import { testNodeIn } from "../../../../core/model/user-dependencies";
import type { Contact } from "../../../report/run-report";
import type { Cause } from "./cause";
import { plural } from "../../../../core/base/text";
import { usableName } from "../../../../core/validation/container-names";

/** A failure on another Mesos says as little about the cell's version as a pass does. */
export const otherMaster: Cause = {
  id: "other-master",
  title: "one of your own containers is a Mesos master",
  source: "the container's processes and log",
  find: ({ plan, test }) => {
    const { otherMasters: { names = [] } = {}, contact } = test?.outcome ?? {};
    if (names.length === 0 || contact !== "none" || test?.outcome?.code === 0) return undefined;
    return otherMasterLines(names, contact, testNodeIn(plan.readiness.nodes)?.key).join("\n  ");
  },
};

export function ranOwnMaster(names: readonly string[]): string {
  return `your ${plural(names.length, "container")} ${names.join(", ")} ran another Mesos master`;
}

/** @param service the key of `test.service`, which the cell's master cannot replace */
export function otherMasterLines(
  names: readonly string[],
  contact: Contact | undefined,
  service: string | undefined,
): [problem: string, remedy: string] {
  if (contact === undefined)
    return [
      `${ranOwnMaster(names)}, so a pass needs a framework on the cell's`,
      "remove that master, or remove framework: false so that we look for one",
    ];
  const ours =
    contact === "none" ? "no framework registered with the cell's" : "no framework was seen on the cell's";
  const address = "give your framework the address in MESOS_MATRIX_MASTER";
  return [
    `${ranOwnMaster(names)}, and ${ours}`,
    names.some((name) => usableName(name) === service)
      ? address
      : `${address}, or, for a Compose service that is only a master, write masters: [${names.join(", ")}] under containers and omit it from services`,
  ];
}
