import { PreconditionError } from "../base/errors";
import { restoreObjection } from "../pulumi/state-recovery";
import { shellWord } from "../base/shell";
import { pulumiCommandLine } from "../pulumi/stack-folder";
import { dockerIdsIn } from "../pulumi/state";
import { onHosts } from "./all-engines";
import { listObjects } from "./engine-labels";
import { hasMachines, type StackOfCluster } from "./find-stack";
import { recordedHosts } from "../records/host-record";
import { withoutStateCommand } from "./namesakes";

type Found = Omit<StackOfCluster, "kind">;

/** Returns why the copy of a damaged state must not replace it. Undefined if it may, or the state is intact. */
export async function restoreRefusal(
  stack: Found,
  forget: readonly string[] = [],
): Promise<string | undefined> {
  const { cluster, state, copy, record, stored } = stack;
  if (copy === undefined) return undefined;
  const hosts = recordedHosts(cluster).filter(({ key }) => !forget.includes(key));
  const { found, unreachable } = await onHosts(hosts, ({ engine }) => listObjects(cluster, engine), true);
  const hasPlan = stored.applied !== undefined;
  const objection = restoreObjection({
    copy: { ids: dockerIdsIn(state), hasPlan },
    seen: found.flat(),
    unseen: [
      ...unreachable.map(({ host }) => host.key),
      ...(record === undefined && !hasPlan ? ["its hosts, which this machine does not know"] : []),
      ...(hasMachines(cluster, stack) ? ["its machines on Google Cloud"] : []),
    ],
  });
  if (objection === undefined) return undefined;
  const { file } = copy;
  const print = `${file?.includes(".json.gz") === true ? "gunzip <" : "cat"} ${shellWord(file ?? "")}`;
  return [
    `the state of ${cluster} is damaged, and ${file === undefined ? "has no intact copy" : `its newest copy ${objection}`}`,
    ...(file === undefined
      ? []
      : [
          "to restore that copy all the same, so that the next update may replace what it lacks, run:",
          `  ${print} | jq '{version, deployment: .checkpoint.latest}' | ${pulumiCommandLine(cluster, "stack import")}`,
        ]),
    `to remove the cluster with its data: ${withoutStateCommand(cluster, false)}`,
  ].join("\n");
}

/** @throws PreconditionError with `restoreRefusal` */
export async function requireRestorable(stack: Found): Promise<void> {
  const refusal = await restoreRefusal(stack);
  if (refusal !== undefined) throw new PreconditionError(`nothing changed: ${refusal}`);
}
