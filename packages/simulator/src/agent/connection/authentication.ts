import { authenticationHas } from "../../releases/authentication";
import { maintenanceHas } from "../../releases/maintenance";
import { FatalError } from "../../fatal";
import { agentPid } from "../../libprocess/pid";
import { answerChallenge, CRAM_MD5 } from "../../security/cram-md5";
import { stringOf, type JsonObject } from "../../wire/json";
import { masterPid } from "../../zk/master-info";
import type { AgentState, AgentStep } from "../model";

/** What a master says while the agent proves who it is, by the name of the libprocess message. */
export interface FromAuthenticator {
  readonly type: string;
  readonly message: JsonObject;
}

/** Whether the agent has to prove who it is before it registers. */
export function mustAuthenticate({ config, proof }: AgentState): boolean {
  return config.authentication !== undefined && proof !== "accepted";
}

/**
 * Begins to prove it; begins again where nothing comes of it, with more patience each time, lest a busy master never gets
 * to the end. Source: Slave::authenticate in src/slave/slave.cpp.
 */
export function beginAuthentication(step: AgentStep): void {
  const { state } = step;
  const { authentication } = state.config;
  if (state.leader === undefined || authentication === undefined) return;
  step.log(`Authenticating with master ${masterPid(state.leader)}`);
  state.proof = "begun";
  state.proofMs = Math.min(
    Math.max(state.proofMs * 2, authentication.minTimeoutMs),
    authentication.maxTimeoutMs,
  );
  state.registerAt = step.now + state.proofMs;
  send(step, "AuthenticateMessage", { pid: agentPid(state.config.info) });
}

/** Source: CRAMMD5AuthenticateeProcess in src/authentication/cram_md5/authenticatee.cpp. */
export function fromAuthenticator(step: AgentStep, { type, message }: FromAuthenticator): void {
  const { state } = step;
  const { config, leader } = state;
  if (config.authentication === undefined || leader === undefined || state.proof !== "begun") return;
  switch (type) {
    case "AuthenticationMechanismsMessage": {
      const { mechanisms } = message;
      if (Array.isArray(mechanisms) && mechanisms.includes(CRAM_MD5)) {
        send(step, "AuthenticationStartMessage", { mechanism: CRAM_MD5 });
      }
      return;
    }
    case "AuthenticationStepMessage": {
      const challenge = Buffer.from(stringOf(message.data), "base64").toString();
      const answer = Buffer.from(answerChallenge(config.authentication.credential, challenge)).toString(
        "base64",
      );
      send(step, "AuthenticationStepMessage", { data: answer });
      return;
    }
    case "AuthenticationCompletedMessage":
      step.log(`Successfully authenticated with master ${masterPid(leader)}`);
      state.proof = "accepted";
      state.proofMs = 0;
      state.registerAt = step.now;
      return;
    case "AuthenticationFailedMessage": {
      const why = `Master ${masterPid(leader)} refused authentication`;
      if (authenticationHas("exitsWhenRefused", config.tag)) {
        step.effects.push({ kind: "exit", error: new FatalError(why) });
        return;
      }
      step.log(why);
      step.effects.push({ kind: "shut-down", forget: !maintenanceHas("keepsIdWhenShutDown", config.tag) });
      return;
    }
    case "AuthenticationErrorMessage":
      step.log(`Failed to authenticate with master ${masterPid(leader)}: ${stringOf(message.error)}`);
      return;
  }
}

function send(step: AgentStep, type: string, message: JsonObject): void {
  step.effects.push({ kind: "prove", type, message });
}
