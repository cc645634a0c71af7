import { kinds, quotasIn } from "../../../../core/mesos/allocation";
import { hasArrived } from "../../exchange/delivery";
import { listAt, type Message, textAt } from "../../exchange/message";
import { launchedIn, statusIn } from "../../exchange/fields";
import { oneLine } from "../../../report/text";
import type { Evidence } from "../evidence";
import {
  type Cause,
  everythingSent,
  frameworkName,
  frameworksOf,
  wantedOffers,
  hadSameOffersWithoutFault,
  hasTasks,
  messagesOf,
  nodesWithRole,
} from "./cause";
import { sum } from "../../../../core/base/collections";

export const unfitOffers: Cause = {
  id: "offers",
  title: "offers that are too small, or of another role",
  source: "apache/mesos src/master/master.cpp, src/master/validation.cpp, docs/roles.md",
  find: (evidence) =>
    evidence.test === undefined ? undefined : (tooLarge(evidence) ?? nothingLaunched(evidence)),
};

/** The use of offers by a framework that subscribed during the test. */
interface Conduct {
  readonly name: string;
  offered: number;
  declined: number;
}

const notEnough =
  /Total resources (.+?) required by task.* more than available (.+)|Task uses more resources (.+?) than available (.*)/;

/** Detects a task that the master refused for its resources. */
function tooLarge(evidence: Evidence): string | undefined {
  const message = messagesOf(evidence)
    .map((one) => statusIn(one)?.message ?? "")
    .find((text) => notEnough.test(text));
  const refused = notEnough.exec(oneLine(message ?? "", 2000));
  if (refused === null) return undefined;
  const [, total = refused[3] ?? "", available = refused[4] ?? ""] = refused;
  const held = available.trim();
  const [wanted, offered] = [total, held].map((text) => /\ballocated: ([^)]+)\)/.exec(text)?.[1]);
  const remedy =
    wanted !== offered
      ? `the task's resources are allocated to the role ${wanted ?? "*"}, those of the offer to ${offered ?? "*"}: copy their allocation_info`
      : held.includes("reservations:") && cpusIn(total) <= cpusIn(held)
        ? "these resources are reserved, so copy the role and reservations of the offer's resources to the task"
        : `ask for less, or give agents more (agents[].resources)${quotas(evidence)}`;
  return (
    misspeltResource(total, held) ??
    `a task asks for more than its offers contain (asked: ${total} - offered: ${held})\n  ${remedy}`
  );
}

function nothingLaunched(evidence: Evidence): string | undefined {
  if (frameworksOf(evidence).some(hasTasks) || messagesOf(evidence).some((one) => launchedIn(one).length > 0))
    return undefined;
  const idle = idleFrameworks(everythingSent(evidence) ?? []);
  return tooSmall(evidence, idle) ?? unanswered(evidence, idle);
}

/** Returns no framework if any of them tried to use an offer. An ACCEPT without operations declines its offers. */
function idleFrameworks(messages: readonly Message[]): Conduct[] {
  const all = new Map<string | undefined, Conduct>();
  const names = new Map<string | number | undefined, string>();
  for (const { kind, type, id, pid, inReplyTo, framework, body } of messages.filter(
    (one) => one.kind !== "event" || hasArrived(one),
  )) {
    const conduct = all.get(framework);
    if (kind === "response" || kind === "request") continue;
    if (type === "SUBSCRIBE") names.set(pid ?? id, textAt(body, "subscribe", "framework_info", "name"));
    else if (type === "SUBSCRIBED" && conduct === undefined)
      all.set(framework, { name: names.get(pid ?? inReplyTo) ?? "", offered: 0, declined: 0 });
    else if (type === "ACCEPT" && listAt(body, "accept", "operations").length > 0) return [];
    else if (conduct !== undefined && type === "OFFERS")
      conduct.offered += listAt(body, "offers", "offers").length;
    else if (conduct !== undefined && (type === "DECLINE" || type === "ACCEPT"))
      conduct.declined += listAt(body, type.toLowerCase(), "offer_ids").length;
  }
  return [...all.values()];
}

/** Detects a framework that declined every offer and launched nothing. */
function tooSmall(evidence: Evidence, idle: readonly Conduct[]): string | undefined {
  if (!wantedOffers(evidence) || hadSameOffersWithoutFault(evidence)) return undefined;
  const [framework] = idle.toSorted((a, b) => b.declined - a.declined);
  if (framework === undefined || framework.declined === 0) return undefined;
  const { declined, offered } = framework;
  const agents = nodesWithRole(evidence, "master").flatMap(({ state }) => state?.slaves ?? []);
  const largest = kinds.map(
    (name) => `${name}:${Math.max(0, ...agents.map((agent) => agent.unreserved_resources?.[name] ?? 0))}`,
  );
  return `the framework ${frameworkName(framework)} declined ${offered === 1 ? "its only offer" : declined < offered ? `${declined} of ${offered} offers` : `all ${declined} offers`} and launched nothing\n  the offers may have been too small (at most ${largest.join(";")} on an agent): give agents more (agents[].resources)${quotas(evidence)}`;
}

/** Detects a framework that never responds to its offers. */
function unanswered(evidence: Evidence, idle: readonly Conduct[]): string | undefined {
  const framework = idle.find(({ offered }) => offered > 0);
  if (framework === undefined) return undefined;
  return idle.some(({ declined }) => declined > 0) || evidence.test?.outcome?.timedOut !== true
    ? undefined
    : `the framework ${frameworkName(framework)} got offers but answered none\n  it must ACCEPT or DECLINE each`;
}

/**
 * Returns a hint that lists the roles with a quota, because a quota affects the offers to every role. Returns
 * an empty string if no role has a quota.
 */
function quotas(evidence: Evidence): string {
  const names = nodesWithRole(evidence, "master").flatMap(({ metrics }) =>
    quotasIn(metrics).map(({ role }) => role),
  );
  const roles = [...new Set(names)];
  if (roles.length === 0) return "";
  return `\n  also check the quota of ${roles.join(", ")}: it limits what that role gets, and withholds resources from others`;
}

/** Common misspellings of the standard resource names (apache/mesos docs/attributes-resources.md). */
const resourceSpellings = {
  cpus: /^(?:cpus?|cores)$/i,
  mem: /^(?:mem|memory|ram)$/i,
  disk: /^disks?$/i,
  ports: /^ports?$/i,
  gpus: /^gpus?$/i,
};

/**
 * Detects a misspelled resource name. Mesos allows resources to have any name, so it reports such a typo as
 * insufficient resources rather than as an unknown name.
 */
function misspeltResource(asked: string, offered: string): string | undefined {
  const namesIn = (text: string): string[] => text.split(";").flatMap((part) => /\w+/.exec(part)?.[0] ?? []);
  for (const name of namesIn(asked).filter((one) => !namesIn(offered).includes(one))) {
    const [meant = name] = Object.entries(resourceSpellings).find(([, like]) => like.test(name)) ?? [];
    if (meant !== name)
      return `a task asks for the resource ${name}, which Mesos does not know\n  did you mean ${meant}?`;
  }
  return undefined;
}

/** Sums the CPUs of all roles in a resource string such as `cpus(allocated: dev):0.1; mem:32`. */
function cpusIn(text: string): number {
  const parts = text.split(";").filter((part) => part.trim().startsWith("cpus"));
  return sum(parts.map((part) => Number(/:([\d.]+)\s*$/.exec(part)?.[1] ?? 0)));
}
