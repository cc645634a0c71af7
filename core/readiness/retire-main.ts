import { text } from "node:stream/consumers";
import { errorMessage } from "../base/errors";
import type { HostPlan, RetirementPlan } from "../model/plan";
import { listNetworks } from "../engine/docker-queries";
import { retire } from "../connection/retire";
import { newClusterVariable } from "./variables";
import { waitFor } from "../base/wait";

/** The JSON that this program reads from stdin: the containers that should keep running, and their host. */
interface Input extends Omit<RetirementPlan, "host"> {
  readonly hosts: readonly [HostPlan];
}

/**
 * Entry point of the command that stops a host's surplus containers. Reads its input from stdin, and logs the names
 * of the stopped containers. The verb is `refuse` for a protected cluster, and `stop` otherwise.
 */
async function main(verb: string): Promise<void> {
  const { hosts, ...order } = JSON.parse(await text(process.stdin)) as Input;
  const [stopped] = await Promise.all([
    retire({ ...order, host: hosts[0] }, verb === "refuse"),
    waitForNetwork(process.env[newClusterVariable] ?? ""),
  ]);
  for (const name of stopped) process.stderr.write(`stopped ${name}, which the update removes or replaces\n`);
}

/**
 * How long to wait for the cluster's network to appear. Another resource creates the network in parallel, and that
 * resource reports the error if the creation fails. Both limits must be reached, so that an engine that answers slowly
 * also gets longer to create the network.
 */
const patience = { milliseconds: 20_000, answers: 100 };

async function waitForNetwork(name: string): Promise<void> {
  if (name === "") return;
  const deadline = performance.now() + patience.milliseconds;
  let answers = 0;
  const { ended } = await waitFor(
    async () => {
      const value = await listNetworks({ name: [`^${name}$`] });
      if (value.length > 0) return { state: "ready", value };
      const isLate = ++answers >= patience.answers && performance.now() > deadline;
      return { state: isLate ? "hopeless" : "waiting", value };
    },
    { timeoutSeconds: Infinity, pauseMilliseconds: 30 },
  );
  if (ended !== "ready") throw new Error(`the network ${name} was not created`);
}

main(process.argv[2] ?? "").catch((error: unknown) => {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exitCode = 1;
});
