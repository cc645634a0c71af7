import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { findEndpoints, testEnvironment } from "../../cluster/endpoints";
import { withProxyBypass } from "../../cluster/proxy-bypass";
import { shellAccess } from "../../cluster/test-access";
import { readRecord } from "../../inventory/cluster-record";
import { withoutLeader } from "../../cluster/stopped-nodes";
import { deployedPlan } from "../../inventory/deployed";
import { withVariables } from "../../matrix/cell/test-variables";
import { shellQuoted } from "../../../plan/hosts/shell";
import { PreconditionError } from "../../../engine/precondition";
import { workFolder } from "../../inventory/program-record";
import { libmesosOfRunning } from "./libmesos";

/** `mesos-matrix env NAME`: prints lines for a shell to eval, or JSON. */
export async function envCommand(name: string, options: { json?: boolean }): Promise<number> {
  const env = await clusterEnvironment(name);
  if (options.json === true) process.stdout.write(`${JSON.stringify(env, null, 2)}\n`);
  else {
    for (const [key, value] of Object.entries(env))
      process.stdout.write(`export ${key}=${shellQuoted(value)}\n`);
  }
  return 0;
}

/** Returns the environment variables that a test needs to reach a running cluster. */
export async function clusterEnvironment(name: string): Promise<Record<string, string>> {
  const plan = await deployedPlan(name);
  const endpoints = await findEndpoints(plan);
  if (endpoints === undefined) {
    throw await withoutLeader(plan);
  }
  if (endpoints.unrouted === true && endpoints.leader.published === undefined) {
    throw new PreconditionError(
      `${name} is on a network that this shell cannot reach\nrun your command through a relay: mesos-matrix connect ${name} -- CMD`,
    );
  }
  const out = path.join(workFolder(name), "out");
  mkdirSync(out, { recursive: true });
  const tag = plan.readiness.nodes.find((node) => node.role === "master")?.version ?? "";
  const record = readRecord(name);
  const libmesos = await libmesosOfRunning(plan, endpoints);
  const contract = {
    ...testEnvironment(endpoints, { cell: record?.ownership.cell ?? name, tag, out, libmesos }),
    ...(await shellAccess(plan, endpoints)),
  };
  const own = Object.entries(record?.testEnv ?? {}).map(([key, value]) => [
    key,
    withVariables(value, contract),
  ]);
  const variables = { ...contract, ...(Object.fromEntries(own) as Record<string, string>) };
  return withProxyBypass(variables, endpoints, process.env);
}
