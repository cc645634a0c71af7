import { createHmac } from "node:crypto";
import { authenticationHas, shutsDownStrangers } from "../../releases/authentication";
import { schedulerHas } from "../../releases/scheduler-wire";
import type { AgentInfo } from "../../protocol";
import { agentPid } from "../../libprocess/pid";
import { CRAM_MD5, judgeAnswer } from "../../security/cram-md5";
import type { FrameworkInfo } from "../../wire/messages";
import type { JsonObject } from "../../wire/json";
import type { Step } from "../step";
import type { Session } from "./authentication-state";

/** Messages by which drivers and agents prove who they are. Source: src/messages/messages.proto. */
export type AuthenticationMessage =
  | { readonly kind: "authenticate"; readonly pid: string }
  | { readonly kind: "authentication-start"; readonly mechanism: string; readonly data: string }
  | { readonly kind: "authentication-step"; readonly data: string };

/**
 * One step of SASL with a process that speaks for a driver or an agent. Source: Master::authenticate in src/master/master.cpp,
 * CRAMMD5AuthenticatorSessionProcess in src/authentication/cram_md5/authenticator.cpp.
 */
export function authenticate(step: Step, from: string, message: AuthenticationMessage): void {
  const { sessions } = step.state.authentications;
  for (const [other, { until }] of sessions) if (until <= step.now) sessions.delete(other);
  if (message.kind === "authenticate") {
    begin(step, from, message.pid);
    return;
  }
  const session = sessions.get(from);
  if (session === undefined) return;
  if (message.kind === "authentication-start") challenge(step, from, session, message);
  else judge(step, from, session, message.data);
}

/** The driver or agent is gone, or registers anew: it has to prove again who it is. */
export function dropPrincipal({ state }: Step, pid: string): void {
  state.authentications.proven.delete(pid);
}

/** Why a driver may not register under this FrameworkInfo. Source: Master::validateFrameworkAuthentication in src/master/master.cpp. */
export function driverError({ state }: Step, pid: string, info: FrameworkInfo): string | undefined {
  const { authentication, tag } = state.config;
  const principal = state.authentications.proven.get(pid);
  if (principal === undefined) {
    return authentication.drivers ? `Framework at ${pid} is not authenticated` : undefined;
  }
  const compares = authentication.drivers || authenticationHas("comparesPrincipals", tag);
  return compares && info.principal !== undefined && info.principal !== principal
    ? `Framework principal '${info.principal}' does not match authenticated principal '${principal}'`
    : undefined;
}

/** A FrameworkInfo with the principal that its scheduler has proven, where it names none. */
export function withPrincipal(
  tag: string,
  info: FrameworkInfo,
  principal: string | undefined,
): FrameworkInfo {
  if (principal === undefined || info.principal !== undefined) return info;
  return authenticationHas("setsPrincipal", tag) ? { ...info, principal } : info;
}

/** Whether an agent may register as far as it had to prove who it is; one that may not is shut down by older masters. */
export function letsAgentIn(step: Step, { ip, port }: AgentInfo): boolean {
  const { authentication, tag } = step.state.config;
  const pid = agentPid({ ip, port });
  if (!authentication.agents || step.state.authentications.proven.has(pid)) return true;
  step.log(`Refusing registration of agent at ${pid} because it is not authenticated`);
  if (shutsDownStrangers(tag)) {
    const why = `${schedulerHas("wordAgent", tag) ? "Agent" : "Slave"} is not authenticated`;
    step.effects.push(
      { kind: "link", agentId: pid, ip, port },
      { kind: "agent", agentId: pid, message: { kind: "shutdown", why } },
    );
  }
  return false;
}

function begin(step: Step, from: string, pid: string): void {
  const { proven, sessions } = step.state.authentications;
  proven.delete(pid);
  for (const [other, session] of sessions) if (session.pid === pid) sessions.delete(other);
  step.log(`Authenticating ${pid}`);
  sessions.set(from, { pid, until: step.now + step.state.config.authentication.timeoutMs });
  send(step, from, "AuthenticationMechanismsMessage", { mechanisms: [CRAM_MD5] });
}

function challenge(
  step: Step,
  from: string,
  session: Session,
  { mechanism, data }: Extract<AuthenticationMessage, { kind: "authentication-start" }>,
): void {
  const wrong =
    session.challenge !== undefined
      ? "Unexpected authentication 'start' received"
      : mechanism !== CRAM_MD5
        ? `SASL(-4): no mechanism available: ${mechanism}`
        : data !== ""
          ? "SASL(-5): bad protocol / cancel: CRAM-MD5 takes no initial data"
          : undefined;
  if (wrong !== undefined) {
    fail(step, from, wrong);
    return;
  }
  const { authentications, config } = step.state;
  authentications.challenges += 1;
  const unforeseen = createHmac("sha256", config.authentication.key)
    .update(`${authentications.challenges} ${from}`)
    .digest("hex");
  session.challenge = `<${unforeseen}.${Math.floor(step.now / 1000)}@${config.info.hostname}>`;
  const encoded = Buffer.from(session.challenge).toString("base64");
  send(step, from, "AuthenticationStepMessage", { data: encoded });
}

function judge(step: Step, from: string, session: Session, data: string): void {
  if (session.challenge === undefined) {
    fail(step, from, "Unexpected authentication 'step' received");
    return;
  }
  const { authentications, config } = step.state;
  const answer = Buffer.from(data, "base64").toString();
  const result = judgeAnswer(config.authentication.secrets, session.challenge, answer);
  if (result.kind === "malformed") {
    fail(step, from, "SASL(-5): bad protocol / cancel: need authentication name");
    return;
  }
  authentications.sessions.delete(from);
  if (result.kind === "refused") {
    step.log(`Authentication of ${session.pid} was unsuccessful: Invalid credentials`);
    send(step, from, "AuthenticationFailedMessage", {});
    return;
  }
  authentications.proven.set(session.pid, result.principal);
  step.log(`Successfully authenticated principal '${result.principal}' at ${session.pid}`);
  send(step, from, "AuthenticationCompletedMessage", {});
}

function fail(step: Step, from: string, error: string): void {
  step.state.authentications.sessions.delete(from);
  send(step, from, "AuthenticationErrorMessage", { error });
}

function send(step: Step, pid: string, type: string, message: JsonObject): void {
  step.effects.push({ kind: "send", pid, type, message });
}
