// The checks between the replacements of masters that go one at a time.
import { list, plural } from "../../base/text";
import { waitFor } from "../../base/wait";
import { withHosts } from "../../connection/host-links";
import type { ReadinessPlan } from "../../model/plan";
import { isVoting, judge } from "../judge";
import { logExcerpt, observe } from "../../observation/observe";
import type { NotReady } from "../prove";

const maxLogLines = 4;

/** Orders masters: those that are down, which the quorum does not count on, and then the others with the leader last. */
export async function turnsOf(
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
export function awaitOtherMasters(plan: ReadinessPlan, key: string): Promise<NotReady | undefined> {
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
