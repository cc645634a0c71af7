// How a program reports its clusters while evaluation-main.ts runs it.
import * as pulumi from "@pulumi/pulumi";
import type { EvaluatedCluster } from "../../core/config/stack/evaluation";

export interface Evaluator {
  /** Resolves when the program has nothing left to do. An input that is still pending then is unknown. */
  readonly idle: Promise<void>;
  readonly savesKeys: boolean;
  readonly declare: (cluster: Promise<EvaluatedCluster>) => void;
}

/** The program may have another release than the command, so another interface needs another name. */
export interface EvaluatingMocks {
  readonly mesosMatrix1: Evaluator;
}

/** Returns undefined unless the program is being evaluated. */
export function evaluator(): Evaluator | undefined {
  const monitor = pulumi.runtime.getMonitor() as { readonly mocks?: Partial<EvaluatingMocks> } | undefined;
  return monitor?.mocks?.mesosMatrix1;
}
