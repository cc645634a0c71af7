import { listAt, textAt } from "../../exchange/json";
import { launchedIn, statusIn } from "../../claims/fields";
import type { Message } from "../../exchange/message";
import { oneLine } from "../../../report/text";
import type { AgentState, Evidence, FrameworkState } from "../evidence";
import { type Cause, completeExchange, firstMatch, messagesOf, nodesWithRole } from "./cause";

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
  const listed = frameworksOf(evidence);
  if (listed.some(hasTasks) || messagesOf(evidence).some((one) => launchedIn(one).length > 0))
    return undefined;
  const idle = idleFrameworks(completeExchange(evidence) ?? []);
  const [first] = listed;
  return (first && otherRole(evidence, first)) ?? tooSmall(evidence, idle) ?? unanswered(evidence, idle);
}

/** Returns no framework if any of them tried to use an offer. An ACCEPT without operations declines its offers. */
function idleFrameworks(messages: readonly Message[]): Conduct[] {
  const all = new Map<string | undefined, Conduct>();
  const names = new Map<string | number | undefined, string>();
  for (const { kind, type, id, pid, inReplyTo, framework, body } of messages) {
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

/** Returns the active and completed frameworks that any of the masters report. */
function frameworksOf(evidence: Evidence): FrameworkState[] {
  return nodesWithRole(evidence, "master").flatMap(({ state }) => [
    ...(state?.frameworks ?? []),
    ...(state?.completed_frameworks ?? []),
  ]);
}

function hasTasks({ tasks = [], completed_tasks: completed = [] }: FrameworkState): boolean {
  return tasks.length + completed.length > 0;
}

/** Detects the case in which all CPUs are reserved for roles other than the framework's. */
function otherRole(evidence: Evidence, framework: FrameworkState): string | undefined {
  const agents = nodesWithRole(evidence, "master").flatMap(({ state }) => state?.slaves ?? []);
  const own = framework.roles ?? [framework.role ?? "*"];
  const reserved = agents.flatMap(({ reserved_resources: all = {} }) =>
    Object.entries(all)
      .filter(([, resources]) => cpusOf(resources) > 0)
      .map(([role]) => role),
  );
  const others = [...new Set(reserved)].filter((role) => !own.includes(role));
  const open = agents.some(
    (agent) => unreservedCpus(agent) > 0 || own.some((role) => cpusOf(agent.reserved_resources?.[role]) > 0),
  );
  if (others.length === 0 || open) return undefined;
  return `the framework ${nameOf(framework)} has the role ${own.join(", ")}, but all CPUs are reserved for ${others.join(", ")}, so its offers contain none\n  give it that role, or give the agents unreserved resources`;
}

/**
 * Matches the output of a test that gave up waiting for a task. This output is needed as evidence, because declined
 * offers alone do not indicate a problem: an idle framework declines offers too.
 */
const gaveUpWaiting = /time[d -]?out|deadline|\bwait(?:ed|ing)\b|\bin \d+ ?m?s\b|\boffers?\b|\bresources?\b/i;

/** Detects a framework that declined every offer and launched nothing. */
function tooSmall(evidence: Evidence, idle: readonly Conduct[]): string | undefined {
  const { outcome, lines: testOutput = [] } = evidence.test ?? {};
  if (outcome?.timedOut !== true && firstMatch(testOutput, gaveUpWaiting) === undefined) return undefined;
  const [framework] = idle.toSorted((a, b) => b.declined - a.declined);
  if (framework === undefined || framework.declined === 0) return undefined;
  const { declined, offered } = framework;
  const agents = nodesWithRole(evidence, "master").flatMap(({ state }) => state?.slaves ?? []);
  const largest = ["cpus", "mem"].map(
    (name) => `${name}:${Math.max(0, ...agents.map((agent) => amountOf(agent.unreserved_resources, name)))}`,
  );
  return `the framework ${nameOf(framework)} declined ${offered === 1 ? "its only offer" : declined < offered ? `${declined} of ${offered} offers` : `all ${declined} offers`} and launched nothing\n  if it had a task to launch, the offers were too small (at most ${largest.join(";")} on an agent): give agents more (agents[].resources)${quotas(evidence)}`;
}

/** Detects a framework that receives no offers because of a quota, or that never responds to its offers. */
function unanswered(evidence: Evidence, idle: readonly Conduct[]): string | undefined {
  const framework = idle.find(({ offered }) => offered > 0) ?? idle[0];
  if (framework === undefined) return undefined;
  const quota = quotas(evidence);
  if (framework.offered === 0)
    return quota === "" ? undefined : `the framework ${nameOf(framework)} got no offer${quota}`;
  return idle.some(({ declined }) => declined > 0) || evidence.test?.outcome?.timedOut !== true
    ? undefined
    : `the framework ${nameOf(framework)} got offers but answered none\n  it must ACCEPT or DECLINE each`;
}

/**
 * Returns a hint that lists the roles with a quota, because a quota affects the offers to every role. Returns
 * an empty string if no role has a quota.
 */
function quotas(evidence: Evidence): string {
  const names = nodesWithRole(evidence, "master").flatMap(({ metrics }) =>
    Object.keys(metrics).flatMap(
      (key) => /^allocator\/mesos\/quota\/roles\/(.+?)\/resources\//.exec(key)?.[1] ?? [],
    ),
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
  return parts.reduce((sum, part) => sum + Number(/:([\d.]+)\s*$/.exec(part)?.[1] ?? 0), 0);
}

function nameOf({ name = "" }: Pick<FrameworkState, "name">): string {
  return name === "" ? "without a name" : oneLine(name, 80);
}

function unreservedCpus({ unreserved_resources: resources }: AgentState): number {
  return cpusOf(resources);
}

function cpusOf(resources: Readonly<Record<string, unknown>> | undefined): number {
  return amountOf(resources, "cpus");
}

function amountOf(resources: Readonly<Record<string, unknown>> | undefined, name: string): number {
  const amount = resources?.[name];
  return typeof amount === "number" ? amount : 0;
}
