import { usesTls } from "../../../../core/model/scheme";
import { oneLine } from "../../../report/text";
import { type Message, textAt, tlsHandshake } from "../../exchange/message";
import type { Evidence } from "../evidence";
import { type Cause, completeExchange, firstLine, messagesOf, nodesWithRole } from "./cause";

/** The alerts with which OpenSSL, Go and Java reject a certificate. Node sends none. */
const distrust = /^(?:unknown_ca|bad_certificate|certificate_unknown)$/;

const trustRemedy = "give its client the file in MESOS_MATRIX_CA_FILE";

/** @param client who made the requests, as the subject of a sentence */
const causesFor = (client: string): Cause[] => [
  {
    id: "tls-untrusted",
    title: "a test that does not trust the cluster's certificate authority",
    source: "RFC 8446, section 6.2; apache/mesos 3rdparty/libprocess/src/process.cpp",
    find: (evidence) => {
      const { endedBy, alert, node } = lastHandshake(evidence) ?? {};
      const isRejected = endedBy === "client" && distrust.test(alert ?? "");
      const seen = isRejected
        ? `it sent ${node} the alert ${alert}`
        : unrecorded(evidence, /alert unknown ca/);
      if (seen !== undefined)
        return `${client} does not trust the cluster's certificate authority (${seen})\n  ${trustRemedy}`;
      const isSilent = completeExchange(evidence)?.every(({ type }) => type === tlsHandshake) === true;
      return endedBy === "client" && isSilent
        ? `${client} hung up on ${node} right after the TLS handshake, like a client that does not trust the cluster's certificate authority\n  ${trustRemedy}`
        : undefined;
    },
  },
  {
    id: "tls-refused",
    title: "a TLS handshake that Mesos refuses",
    source: "RFC 8446, section 6.2; apache/mesos docs/ssl.md",
    find: (evidence) => {
      const { endedBy, alert, node } = lastHandshake(evidence) ?? {};
      if (endedBy !== "server") return undefined;
      const asksClients = evidence.plan.readiness.nodes.some(({ key, tls }) => key === node && tls?.key);
      const remedy = asksClients
        ? "it requires a client certificate: present LIBPROCESS_SSL_CERT_FILE and LIBPROCESS_SSL_KEY_FILE"
        : "let the client use TLS 1.2, and a cipher of LIBPROCESS_SSL_CIPHERS that this release has";
      return `${node} refused ${client}'s TLS handshake with the alert ${alert}\n  ${remedy}`;
    },
  },
  {
    id: "tls-not-used",
    title: "a test that speaks plain HTTP to masters that speak only TLS",
    source: "apache/mesos docs/ssl.md",
    find: (evidence) => {
      const seen = usesTls(evidence.plan) ? logged(evidence, /http request/) : undefined;
      return (
        seen &&
        `${client} speaks plain HTTP, but the masters speak only TLS (${seen})\n  write "\${MESOS_MATRIX_SCHEME}://\${MESOS_MATRIX_MASTER}", and trust the file in MESOS_MATRIX_CA_FILE`
      );
    },
  },
  {
    id: "redirect-drops-login",
    title: "a client that drops its credentials at a redirect to the leader",
    source: "RFC 9110, section 15.4; apache/mesos docs/high-availability.md",
    find: (evidence) => {
      const attempts = attemptsIn(evidence);
      const refused = lastUnauthorized(attempts);
      if (refused === undefined || hasLogin(refused.request)) return undefined;
      const { id, master } = refused.request;
      const before = attempts.findLast(({ request }) => isSame(request, refused.request) && request.id < id);
      if (before?.response.status !== 307 || !hasLogin(before.request)) return undefined;
      return `${before.request.master} redirected ${oneLine(before.request.type, 60)} to ${master}, and the client dropped its credentials on the way (307, then 401)\n  send them again after a redirect, or set leaderAddress: true and give the client MESOS_MATRIX_LEADER`;
    },
  },
  {
    id: "not-authenticated",
    title: "a test that sends no credentials, or wrong ones",
    source: "apache/mesos docs/authentication.md, src/master/master.cpp",
    find: (evidence) => {
      const { request } = lastUnauthorized(attemptsIn(evidence)) ?? {};
      const refusal =
        /(?:Refusing subscription of framework .* is not authenticated|Failed to authenticate scheduler)/;
      // A master also forgets a driver's authentication when their connection breaks.
      const hadLogin = messagesOf(evidence).some(({ type }) => type === "AuthenticationCompletedMessage");
      const driver = hadLogin ? undefined : firstLine(nodesWithRole(evidence, "master"), refusal);
      const seen =
        request === undefined
          ? driver && `${driver.node.plan.key} refused its scheduler driver`
          : `${request.agent ?? request.master} answered 401 to ${oneLine(request.type, 60)}, which had ${hasLogin(request) ? "wrong" : "no"} credentials`;
      const isGenerated = evidence.plan.containers.some(({ uploads }) =>
        uploads.some((upload) => "generated" in upload && upload.generated.kind === "text"),
      );
      const remedy = isGenerated
        ? "give its client MESOS_MATRIX_PRINCIPAL and MESOS_MATRIX_SECRET"
        : "give its client a principal and a secret from the masters' credentials";
      return seen && `${client} did not authenticate (${seen})\n  ${remedy}`;
    },
  },
];

export const securedCauses: readonly Cause[] = causesFor("the test").map((cause) => ({
  ...cause,
  find: (evidence) => (evidence.test === undefined ? undefined : cause.find(evidence)),
}));

/** The same diagnosis for a scheduler in a container, which may exit before the test starts. */
export function securityProblem(evidence: Evidence): string | undefined {
  return causesFor("your framework").flatMap((cause) => cause.find(evidence) ?? [])[0];
}

interface Attempt {
  readonly request: Message;
  readonly response: Message;
}

function attemptsIn(evidence: Evidence): Attempt[] {
  const messages = messagesOf(evidence);
  const requests = new Map(messages.map((message) => [message.id, message]));
  return messages.flatMap((response) => {
    const request = response.status === undefined ? undefined : requests.get(response.inReplyTo ?? -1);
    return request === undefined ? [] : { request, response };
  });
}

/**
 * Many clients send their credentials only after a 401, and a test may check that it gets one. So a 401 counts only if
 * nothing got through afterwards, or if it kept a framework from ever subscribing.
 */
function lastUnauthorized(attempts: readonly Attempt[]): Attempt | undefined {
  const isAccepted = ({ response: { status = 0 } }: Attempt): boolean => status < 300;
  const among = (some: readonly Attempt[]): Attempt | undefined =>
    some.slice(some.findLastIndex(isAccepted) + 1).findLast(({ response }) => response.status === 401);
  const refused = among(attempts.filter(({ request }) => request.type === "SUBSCRIBE")) ?? among(attempts);
  if (refused === undefined) return undefined;
  const isRepeated = ({ request, response }: Attempt): boolean =>
    isSame(request, refused.request) && request.id > refused.request.id && response.status !== 307;
  return attempts.some(isRepeated) ? undefined : refused;
}

/** A redirect adds the master's own prefix to a path. */
function isSame(one: Message, other: Message): boolean {
  return one.type.replace(" /master/", " /") === other.type.replace(" /master/", " /");
}

function hasLogin({ headers = {} }: Message): boolean {
  return "authorization" in headers;
}

/** Returns the failed handshake after which nothing more got through to its node. */
function lastHandshake(
  evidence: Evidence,
): Readonly<Record<"endedBy" | "alert" | "node", string>> | undefined {
  const messages = messagesOf(evidence);
  const failed = messages.findLast(({ type }) => type === tlsHandshake);
  if (failed === undefined) return undefined;
  const { id, master, agent, body } = failed;
  const wentOn = messages.some((one) => one.id > id && one.master === master && one.agent === agent);
  if (wentOn) return undefined;
  return { endedBy: textAt(body, "endedBy"), alert: textAt(body, "alert"), node: agent ?? master };
}

function unrecorded(evidence: Evidence, reason: RegExp): string | undefined {
  return completeExchange(evidence) === undefined ? logged(evidence, reason) : undefined;
}

function logged(evidence: Evidence, reason: RegExp): string | undefined {
  const found = firstLine(
    nodesWithRole(evidence, "master"),
    new RegExp(`Failed to accept socket: .*(${reason.source})`),
  );
  return found && `${found.node.plan.key} logged "${found.match[1] ?? ""}"`;
}
