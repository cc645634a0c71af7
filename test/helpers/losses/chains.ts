import type { Chain } from "./chain";
import { agentEdits } from "./edits/agents";
import { containerEdits } from "./edits/containers";
import { hostEdits } from "./edits/hosts";
import { marathonEdits } from "./edits/marathon";
import { masterEdits } from "./edits/masters";
import { oldReleaseEdits } from "./edits/old-release";
import { wholeClusterEdits } from "./edits/whole-cluster";

/** All chains of the suite `previews`. */
export const chains: readonly Chain[] = [
  agentEdits,
  containerEdits,
  hostEdits,
  marathonEdits,
  masterEdits,
  oldReleaseEdits,
  wholeClusterEdits,
];
