import * as pulumi from "@pulumi/pulumi";
import { changeInProgram } from "./automation/clusters/change/change-in-program";
import { declareCluster } from "./automation/clusters/change/program";
import { plannedExpiry } from "./automation/clusters/inventory/planned-expiry";
import { silenceDebugLog } from "./automation/clusters/pulumi/debug-log";
import { clusterOfStack } from "./automation/clusters/pulumi/stack-config";
import { expectedFailure } from "./engine/failure";

/**
 * The Pulumi program: plans the cluster from the stack's config, declares it, and returns the stack's
 * outputs.
 */
export = async (): Promise<object> => {
  silenceDebugLog();
  const config = new pulumi.Config("mesos-matrix");
  const stack = pulumi.getStack();
  try {
    const spec = clusterOfStack();
    const { after } = await changeInProgram(spec, {
      run: config.get("run") ?? `stack-${stack}`,
      cell: stack,
      expires: config.get("expires") ?? (await plannedExpiry(spec)),
    });
    return await declareCluster(after, false, {});
  } catch (error) {
    // Report expected failures without a stack trace, which would only obscure the message for the user.
    const expected = expectedFailure(error);
    throw expected === undefined ? error : new pulumi.RunError(expected.message);
  }
};
