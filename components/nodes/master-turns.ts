import * as pulumi from "@pulumi/pulumi";
import { PreconditionError } from "../../core/base/errors";
import { expectedFailure } from "../../core/connection/failure";
import { located } from "../../core/records/host-record";
import type { PreparedCluster } from "../../core/model/cluster-change";
import { refusal } from "../program/refusal";
import { list, plural } from "../../core/base/text";
import { waitFor } from "../../core/base/wait";
import { withHosts } from "../../core/connection/host-links";
import type { ReadinessPlan } from "../../core/model/plan";
import { logExcerpt, observe } from "../../core/observation/observe";
import { isVoting, judge } from "../../core/readiness/judge";
import type { NotReady } from "../../core/readiness/prove";
import { knownValue } from "../known-value";

const maxLogLines = 4;

/**
 * Returns a `dependsOn` that holds a master back until the one before it has been replaced, and votes again. Pulumi would
 * replace all at once. No dependency is stored, because the order depends on who leads.
 * @param idOf returns the id of a master's container, once all masters are declared
 */
export type MasterTurns = (
  key: string,
  idOf: (key: string) => pulumi.Output<string> | undefined,
) => Promise<pulumi.Resource[]>;

/** @param onNotReady gets the reason why the update stops, before Pulumi does */
export function masterTurns(
  { plan, mastersInTurn }: PreparedCluster,
  onNotReady?: (failure: NotReady) => void,
): MasterTurns | undefined {
  if (mastersInTurn === undefined || pulumi.runtime.isDryRun()) return undefined;
  const { readiness } = located(plan);
  let order: ReturnType<typeof turnsOf> | undefined;
  const turn: MasterTurns = async (key, idOf) => {
    const { down, voting } = await (order ??= turnsOf(readiness, mastersInTurn));
    if (!voting.includes(key)) return [];
    const earlier = [...down, ...voting.slice(0, voting.indexOf(key))];
    await Promise.all(earlier.flatMap((one) => idOf(one) ?? []).map(knownValue));
    const failure = await awaitOtherMasters(readiness, key);
    if (failure === undefined) return [];
    onNotReady?.(failure);
    throw new PreconditionError(failure.message);
  };
  return (key, idOf) =>
    turn(key, idOf).catch((error: unknown) => {
      const expected = expectedFailure(error);
      throw expected === undefined ? error : refusal(expected.message);
    });
}

/** Orders masters: those that are down, which the quorum does not count on, and then the others with the leader last. */
async function turnsOf(
  plan: ReadinessPlan,
  keys: readonly string[],
): Promise<{ readonly down: string[]; readonly voting: string[] }> {
  const masters = mastersOf(plan);
  const seen = await withHosts(masters.hosts, (links) => observe(masters, links));
  const leader = judge(seen).leader?.key;
  const voting = keys.filter((key) => seen.some((one) => one.node.key === key && isVoting(one)));
  return {
    down: keys.filter((key) => !voting.includes(key)),
    voting: voting.toSorted((a, b) => Number(a === leader) - Number(b === leader)),
  };
}

/**
 * Waits until the cluster can do without a master, because all others vote.
 * @returns the reason, if they do not in time
 */
function awaitOtherMasters(plan: ReadinessPlan, key: string): Promise<NotReady | undefined> {
  const masters = mastersOf(plan);
  const others = { ...masters, nodes: masters.nodes.filter((node) => node.key !== key) };
  return withHosts(others.hosts, async (links) => {
    const { value: missing } = await waitFor(
      async () => {
        const value = (await observe(others, links)).filter((one) => !isVoting(one)).map(({ node }) => node);
        return { state: value.length === 0 ? "ready" : "waiting", value };
      },
      { timeoutSeconds: plan.timeoutSeconds, pauseMilliseconds: 200 },
    );
    const [first] = missing;
    if (first === undefined) return undefined;
    const lines = await logExcerpt(first, maxLogLines, links.get(first.host)?.engine);
    const names = `${list(missing.map((node) => node.key))} ${plural(missing.length, "is", "are")}`;
    const message = [
      `update incomplete: ${names} not ready after ${plan.timeoutSeconds} s, so ${key} was not replaced`,
      `the last lines of ${first.container}:`,
      ...lines.map((line) => `  | ${line}`),
      "correct the masters' files or undo the edit, and update the cluster again",
    ].join("\n");
    return { kind: "not-ready", message, missing: [`${first.key} has recovered its log`], blame: undefined };
  });
}

function mastersOf(plan: ReadinessPlan): ReadinessPlan {
  const nodes = plan.nodes.filter(({ role }) => role === "master");
  return { ...plan, nodes, hosts: plan.hosts.filter(({ key }) => nodes.some(({ host }) => host === key)) };
}
