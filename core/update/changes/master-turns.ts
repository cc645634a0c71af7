import { majorityOf } from "../../mesos/majority";
import type { ContainerPlan, Role } from "../../model/plan";
import { differences } from "../../model/differences";

/** The containers of one config section, and the keys of those that an update replaces or empties. */
interface Section {
  readonly role: Role;
  readonly before: readonly ContainerPlan[];
  readonly after: readonly ContainerPlan[];
  readonly replaced: readonly string[];
  readonly emptied: readonly string[];
}

/** Masters that differ in these would not form one cluster. */
const commonFlags: readonly string[] = ["zk", "quorum"];

/**
 * Whether masters are replaced one at a time. They are if only their files keep them from changing in place, as they would
 * for a flag.
 */
export function takesTurns({ role, before, after, replaced, emptied }: Section): boolean {
  if (role !== "master" || replaced.length === 0 || emptied.length > 0) return false;
  if (before.length !== after.length || after.length === majorityOf(after.length)) return false;
  return replaced.every((key) => {
    const [old, now] = [before, after].map((masters) => masters.find((one) => one.key === key));
    if (old === undefined || now === undefined) return false;
    const found = differences(old, now);
    return (
      found.some(({ aspect }) => aspect === "file") &&
      found.every(({ aspect, name }) => {
        if (aspect === "file") return !isGenerated(old, name) && !isGenerated(now, name);
        return aspect === "flag" ? !commonFlags.includes(name) : aspect === "image" || aspect === "program";
      })
    );
  });
}

/** A master that gets TLS or authentication may not understand those that have yet to change. */
function isGenerated({ uploads }: ContainerPlan, file: string): boolean {
  return uploads.some((upload) => upload.path === file && "generated" in upload);
}
