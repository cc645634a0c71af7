// Runs the Pulumi program of the working directory under mocks, for core/config/stack/evaluation.ts. It loads only the
// program's own packages, which may be of other releases than ours.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import type * as sdk from "@pulumi/pulumi";
import { errorMessage } from "../../core/base/errors";
import type { EvaluatedCluster, Evaluation, EvaluationReply } from "../../core/config/stack/evaluation";
import { clusterType } from "../../core/model/logical-names";
import type { EvaluatingMocks } from "./evaluation";

function end(reply: EvaluationReply): never {
  writeFileSync(3, JSON.stringify(reply));
  // eslint-disable-next-line no-restricted-properties -- a failed program may still have work pending
  process.exit();
}

function fail(error: unknown): never {
  end({ failure: errorMessage(error).replace(/\nRequire stack:.*/s, "") });
}

process.on("uncaughtException", fail).on("unhandledRejection", fail);

const load = createRequire(resolve("index.js"));
const pulumi = load("@pulumi/pulumi") as typeof sdk;
const clusters: Promise<EvaluatedCluster>[] = [];
const resources: Evaluation["resources"][number][] = [];
const queries = new Set<string>();
let components = 0;

/** An invented answer could become a wrong setting. Without any, whatever depends on it stays unknown. */
function leaveUnanswered(query: string): Promise<never> {
  queries.add(query);
  return new Promise(() => undefined);
}

const idle = new Promise<void>((done) => process.once("beforeExit", () => done()));
const mocks: sdk.runtime.Mocks & EvaluatingMocks = {
  call: ({ token }) => leaveUnanswered(token),
  newResource: ({ type, name, inputs }) => {
    if (type === "pulumi:pulumi:StackReference") return leaveUnanswered(`the stack ${name}`);
    const plain = (_: string, value: unknown): unknown => (pulumi.Resource.isInstance(value) ? {} : value);
    if (type === clusterType) components++;
    else if (type !== "pulumi:pulumi:Stack")
      resources.push({ type, name, inputs: JSON.stringify(inputs, plain) });
    return { id: undefined, state: inputs as object };
  },
  mesosMatrix1: {
    idle,
    savesKeys: process.env.MESOS_MATRIX_EVALUATION === "keys",
    declare: (cluster) => void clusters.push(cluster),
  },
};

void idle.then(async () => {
  const declared = await Promise.all(clusters);
  if (pulumi.log.hasErrors()) fail("it logged an error");
  if (components > declared.length) fail("its mesos-matrix is older than 0.11.0");
  end({ clusters: declared, resources, queries: [...queries].sort() });
});

// The entry point of Pulumi's language host loads TypeScript and ES modules, and reads our arguments.
void pulumi.runtime
  .setMocks(mocks, pulumi.getProject(), pulumi.getStack(), true, "organization")
  .then(() => load("@pulumi/pulumi/cmd/run") as unknown);
