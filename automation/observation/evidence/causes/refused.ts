import { advise } from "../../../../core/base/advice";
import { nearest } from "../../../../core/base/nearest";
import { everyCall, knowsCall } from "../../../../core/mesos/api/calls";
import { everyEndpoint, servesEndpoint } from "../../../../core/mesos/api/endpoints";
import { atLeast } from "../../../../core/mesos/versions";
import { type Message, textAt } from "../../exchange/message";
import { oneLine } from "../../../report/text";
import type { Evidence } from "../evidence";
import { type Cause, completeExchange, firstMatch, messagesOf, nodesWithRole } from "./cause";

export const unknownCall: Cause = {
  id: "unknown-call",
  title: "a call of a framework that this release does not know",
  source: "apache/mesos src/master/validation.cpp; an unknown type is read as none",
  find: (evidence) => {
    for (const { type, body, master, protocol } of refusals(evidence, 400)) {
      if (protocol === "http" || type.includes(" ")) continue;
      const answer = textAt(body);
      // Older Mesos releases reject an unknown call type during JSON parsing, so their error message is different.
      if (!answer.includes("Call: Expecting 'type' to be present") && !answer.includes(`enum for '${type}'`))
        continue;
      const version = versionOf(evidence, master) ?? "";
      const known = everyCall.find((call) => call.api === "scheduler" && call.type === type);
      if (known !== undefined && !knowsCall("scheduler", version, type))
        return `the test sends the call ${type}, which Mesos ${version} does not know: it was added in ${known.range[0]}`;
      const what = type === "UNKNOWN" ? "a call that has no type, or one" : `the call ${oneLine(type, 60)},`;
      return `the test sends ${what} which Mesos ${version} does not know\n  ${advise("explain", "CALL")} shows which releases support a call`;
    }
    return undefined;
  },
};

/** Detects a 404 for an endpoint that the release under test lacks. */
export const missingEndpoint: Cause = {
  id: "missing-endpoint",
  title: "an HTTP endpoint that this release does not serve",
  source: "apache/mesos docs/upgrades.md, src/master/master.cpp, src/slave/slave.cpp",
  find: (evidence) => {
    const [found] = refusals(evidence, 404).flatMap(({ type, master, agent }) => {
      const path = type.split(" ")[1]?.replace(/^\/(?:master|slave\(\d+\))(?=\/)/, "");
      const version = versionOf(evidence, agent ?? master);
      if (path === undefined || version === undefined) return [];
      return notServed(path, agent === undefined ? "master" : "agent", version) ?? [];
    });
    return found ?? printedEndpoint(evidence);
  },
};

export const unnamedPath: Cause = {
  id: "unnamed-path",
  title: "a 404 response to a test that does not say what it asked for",
  source: "urllib of Python, curl: their messages of a 404 have no address",
  find: (evidence) => {
    const lines = evidence.test?.lines ?? [];
    if (firstMatch(lines, /\b(?:HTTP|status|error|code)\W{1,2}404\b|\b404 Not Found\b/i) === undefined)
      return undefined;
    if (printedRequests(evidence).length > 0) return undefined;
    const [recorded] = refusals(evidence, 404);
    return recorded === undefined
      ? `the test got a 404 but did not print the path\n  make it print the URL, then see which versions serve it: ${advise("explain", "/PATH")}`
      : `${recorded.agent ?? recorded.master} answered ${oneLine(recorded.type, 120)} with 404`;
  },
};

/** The calls that a framework goes on making while it waits, or makes to clean up. */
const routine = /^(?:ACKNOWLEDGE|DECLINE|RECONCILE|REVIVE|KILL|TEARDOWN)$/;

/**
 * Returns the responses with this status that may have failed the test, the latest first. A test may probe for a
 * feature and go on without it, so it must have printed the status, or have done nothing of note afterwards.
 */
function refusals(evidence: Evidence, status: number): Message[] {
  const isPrinted = firstMatch(
    evidence.test?.lines ?? [],
    new RegExp(`\\b${status}\\b|Failed to (?:validate|convert)`),
  );
  const messages = isPrinted === undefined ? (completeExchange(evidence) ?? []) : messagesOf(evidence);
  const wentOn = messages.findLastIndex(
    (one) => one.status !== undefined && one.status < 300 && !routine.test(one.type),
  );
  return messages
    .filter((one, index) => one.status === status && (isPrinted !== undefined || index > wentOn))
    .reverse()
    .slice(0, 100);
}

/** The request may be missing from the record, so this looks for a known endpoint that the test printed next to a 404. */
function printedEndpoint(evidence: Evidence): string | undefined {
  const version = nodesWithRole(evidence, "agent")[0]?.version;
  const requests = printedRequests(evidence);
  if (version === undefined) return undefined;
  const row = everyEndpoint
    .filter(({ path }) => path !== "/" && !servesEndpoint("master", version, path))
    .find(
      ({ path }) =>
        !servesEndpoint("agent", version, path) && requests.some((text) => mentionsPath(text, path)),
    );
  return row && notServed(row.path, "agent", version);
}

function printedRequests({ test }: Evidence): string[] {
  return (test?.lines ?? [])
    .map(({ text }) => text)
    .filter((text) => /\b404\b/.test(text) && /\/\w/.test(text));
}

/** Explains why a release does not serve a path. Undefined if it does, because then something else was not found. */
function notServed(path: string, role: "master" | "agent", version: string): string | undefined {
  const serves = (one: string): boolean => servesEndpoint(role, version, one);
  if (serves(path)) return undefined;
  const row = everyEndpoint.find((one) => one.path === path);
  if (row === undefined) {
    const served = everyEndpoint.flatMap((one) => (serves(one.path) ? one.path : []));
    // Mesos also routes any longer path to an endpoint, as in /quota/ROLE.
    if (served.some((one) => one !== "/" && path.startsWith(`${one}/`) && !one.startsWith("/api")))
      return undefined;
    const near = nearest(path, served);
    return `the test asks for ${oneLine(path, 120)}, which no Mesos serves${near === undefined ? "" : `\n  did you mean ${near}?`}`;
  }
  if (role === "master" && servesEndpoint("agent", version, path))
    return `the test asks a master for ${path}, which only agents serve`;
  if (role === "agent" && servesEndpoint("master", version, path))
    return `the test asks an agent for ${path}, which only masters serve`;
  const [first, last] = row.range;
  const since = atLeast(version, first) ? `${last} was the last release with it` : `it was added in ${first}`;
  const next = path.replace(/\.json$/, "");
  const remedy = next !== path && serves(next) ? `\n  use ${next} instead` : "";
  return `the test asks for ${path}, which Mesos ${version} does not serve: ${since}${remedy}`;
}

/** Whether the text contains exactly this path, rather than a longer path that starts or ends with it. */
function mentionsPath(text: string, path: string): boolean {
  const end = text.indexOf(path) + path.length;
  return text.includes(path) && !/^[\w./-]*\w/.test(text.slice(end));
}

function versionOf({ nodes }: Evidence, key: string): string | undefined {
  return nodes.find(({ plan }) => plan.key === key)?.version;
}
