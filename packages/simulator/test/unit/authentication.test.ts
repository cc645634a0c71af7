import assert from "node:assert/strict";
import type { Credential } from "../../../../core/mesos/flags/credentials";
import { advanceAgent, type AgentEvent } from "../../src/agent/machine";
import { newAgentState, type AgentEffect, type AgentState } from "../../src/agent/model";
import { FatalError } from "../../src/fatal";
import type { AuthenticationConfig } from "../../src/master/security/authentication-state";
import { readDriverMessage } from "../../src/master/drivers/driver-calls";
import { judgeCall } from "../../src/master/scheduler-api";
import type { Effect } from "../../src/master/step";
import { answerChallenge, judgeAnswer } from "../../src/security/cram-md5";
import { stringOf, type JsonObject } from "../../src/wire/json";
import { libprocessMessages } from "../../src/wire/libprocess-messages";
import { agentConfig, agentInfo, events, leadingMaster, masterInfo, NOW, type Master } from "./fixtures";

const OPS: Credential = { principal: "ops", secret: "s3cret" };
const PID = "scheduler(1)@10.0.0.9:4000";
const SPEAKER = "sasl_authenticatee(1)@10.0.0.9:4001";
const FRAMEWORK = { user: "root", name: "old" };

const strict = (tag = "1.11.0"): Master => {
  const authentication: AuthenticationConfig = {
    drivers: true,
    agents: true,
    secrets: new Map([[OPS.principal, OPS.secret]]),
    key: "unforeseen",
    timeoutMs: 5_000,
  };
  return leadingMaster(tag, {}, { authentication });
};

/** Has a process say something to a master; answers what the master says to it. */
function say(master: Master, type: string, message: JsonObject, from = SPEAKER): [string, JsonObject][] {
  const { tag } = master.state.config;
  const body = libprocessMessages(tag).toProtobuf(type, message);
  const read = readDriverMessage(tag, { from, name: `mesos.internal.${type}`, body });
  assert.ok(read);
  return sentTo(master.happen({ kind: "driver", from, message: read }), from);
}

function sentTo(effects: readonly Effect[], pid: string): [string, JsonObject][] {
  return effects.flatMap((effect): [string, JsonObject][] =>
    effect.kind === "send" && effect.pid === pid ? [[effect.type, effect.message]] : [],
  );
}

/** Has a driver authenticate; answers the last message that it gets. */
function login(master: Master, { principal, secret }: Credential, pid = PID): string | undefined {
  say(master, "AuthenticateMessage", { pid });
  const [step] = say(master, "AuthenticationStartMessage", { mechanism: "CRAM-MD5" });
  const challenge = Buffer.from(stringOf(step?.[1].data), "base64").toString();
  const data = Buffer.from(answerChallenge({ principal, secret }, challenge)).toString("base64");
  return say(master, "AuthenticationStepMessage", { data })[0]?.[0];
}

function register(master: Master, info: JsonObject = {}, pid = PID): string | undefined {
  const body = libprocessMessages("1.11.0").toProtobuf("RegisterFrameworkMessage", {
    framework: { ...FRAMEWORK, ...info },
  });
  const read = readDriverMessage("1.11.0", {
    from: pid,
    name: "mesos.internal.RegisterFrameworkMessage",
    body,
  });
  assert.ok(read);
  const effects = master.happen({ kind: "driver", from: pid, message: read });
  const [error] = events(effects, "ERROR");
  return (error?.error as { message: string } | undefined)?.message;
}

describe("a challenge of CRAM-MD5", () => {
  it("is answered as RFC 2195 shows, and by nobody without the secret", () => {
    const challenge = "<1896.697170952@postoffice.reston.mci.net>";
    const tim = { principal: "tim", secret: "tanstaaftanstaaf" };
    const answer = answerChallenge(tim, challenge);
    assert.equal(answer, "tim b913a602c7eda7a495b4e6e7334d3890");
    const secrets = new Map([[tim.principal, tim.secret]]);
    assert.deepEqual(judgeAnswer(secrets, challenge, answer), { kind: "proven", principal: "tim" });
    assert.equal(judgeAnswer(secrets, `${challenge} `, answer).kind, "refused");
    assert.equal(judgeAnswer(secrets, challenge, answer.slice(0, -1)).kind, "refused");
    assert.equal(
      judgeAnswer(new Map(), challenge, answerChallenge({ ...tim, secret: "" }, challenge)).kind,
      "refused",
    );
    assert.equal(judgeAnswer(secrets, challenge, "tim").kind, "malformed");
  });
});

describe("drivers of a simulated master that authenticates them", () => {
  it("register once they have proven who they are, under that principal", () => {
    const master = strict();
    assert.equal(register(master), `Framework at ${PID} is not authenticated`);
    assert.equal(login(master, OPS), "AuthenticationCompletedMessage");
    assert.equal(
      register(master, { principal: "other" }),
      "Framework principal 'other' does not match authenticated principal 'ops'",
    );
    assert.equal(register(master), undefined);
    assert.deepEqual(
      [...master.state.frameworks.values()].map(({ info }) => info.principal),
      ["ops"],
    );
    master.happen({ kind: "disconnected", connection: PID });
    assert.match(
      register(master) ?? "",
      /is not authenticated/,
      "after its link broke it has to prove it again",
    );
  });

  it("are refused with a wrong secret, an unknown name and answers to nothing", () => {
    const master = strict();
    assert.equal(login(master, { ...OPS, secret: "wrong" }), "AuthenticationFailedMessage");
    assert.equal(login(master, { principal: "nobody", secret: "" }), "AuthenticationFailedMessage");
    assert.deepEqual(say(master, "AuthenticationStepMessage", { data: "b3Bz" }), []);
    say(master, "AuthenticateMessage", { pid: PID });
    const [early] = say(master, "AuthenticationStepMessage", { data: "b3Bz" });
    assert.deepEqual(early, [
      "AuthenticationErrorMessage",
      { error: "Unexpected authentication 'step' received" },
    ]);
    say(master, "AuthenticateMessage", { pid: PID });
    assert.equal(
      say(master, "AuthenticationStartMessage", { mechanism: "PLAIN" })[0]?.[0],
      "AuthenticationErrorMessage",
    );
    assert.match(register(master) ?? "", /is not authenticated/);
  });

  it("cannot answer a challenge of another attempt, nor one that is too old", () => {
    const master = strict();
    say(master, "AuthenticateMessage", { pid: PID });
    const [first] = say(master, "AuthenticationStartMessage", { mechanism: "CRAM-MD5" });
    const challenge = Buffer.from(stringOf(first?.[1].data), "base64").toString();
    const data = Buffer.from(answerChallenge(OPS, challenge)).toString("base64");
    say(master, "AuthenticateMessage", { pid: PID });
    say(master, "AuthenticationStartMessage", { mechanism: "CRAM-MD5" });
    assert.equal(say(master, "AuthenticationStepMessage", { data })[0]?.[0], "AuthenticationFailedMessage");
    say(master, "AuthenticateMessage", { pid: PID });
    master.pass(6_000);
    assert.deepEqual(say(master, "AuthenticationStartMessage", { mechanism: "CRAM-MD5" }), []);
  });

  it("keep schedulers of the v1 API out before 1.0, which then authenticate by HTTP", () => {
    const call = (type: string, principal: string): string =>
      JSON.stringify({
        type,
        framework_id: { value: type === "SUBSCRIBE" ? "" : "M-0000" },
        subscribe: { framework_info: { ...FRAMEWORK, principal } },
      });
    const judge = (master: Master, type: string, principal: string): unknown => {
      const judged = judgeCall(master.state, {
        method: "POST",
        path: "/api/v1/scheduler",
        query: new URLSearchParams(),
        headers: { "content-type": "application/json" },
        body: Buffer.from(call(type, principal)),
        principal: "ops",
      });
      return judged.kind === "refused" ? [judged.reply.status, judged.reply.body] : judged.kind;
    };
    const why = "HTTP schedulers are not supported when authentication is required";
    assert.deepEqual(judge(strict("0.26.2"), "SUBSCRIBE", "ops"), [401, why]);
    assert.deepEqual(judge(strict("0.28.3"), "SUBSCRIBE", "ops"), [403, why]);
    const master = strict("1.4.3");
    assert.equal(judge(master, "SUBSCRIBE", "ops"), "subscribe");
    const mismatch = "Authenticated principal 'ops' does not match principal 'other' set in `FrameworkInfo`";
    assert.deepEqual(judge(master, "SUBSCRIBE", "other"), [
      400,
      `Failed to validate scheduler::Call: ${mismatch}`,
    ]);
    master.subscribe("stream", { principal: "other" });
    assert.deepEqual(judge(master, "REVIVE", "other"), [400, mismatch]);
  });
});

describe("agents of a simulated master that authenticates them", () => {
  const master = (tag: string): Master => strict(tag);

  /** Lets an agent and a master speak until neither has more to say; answers what the agent did beside. */
  function meet(
    leader: Master,
    credential: Credential | undefined,
  ): { agent: AgentState; done: AgentEffect[] } {
    const { tag } = leader.state.config;
    const agent = newAgentState(
      agentConfig(tag, {
        authentication: credential && { credential, minTimeoutMs: 5_000, maxTimeoutMs: 60_000 },
      }),
      undefined,
      NOW,
    );
    const done: AgentEffect[] = [];
    const chance = { random: () => 0, uuid: () => "u" };
    const todo: AgentEvent[] = [{ kind: "detected", leader: masterInfo(tag) }, { kind: "tick" }];
    for (let event = todo.shift(); event !== undefined && done.length < 50; event = todo.shift()) {
      for (const effect of advanceAgent(agent, event, NOW + 10, chance)) {
        done.push(effect);
        if (effect.kind === "prove") {
          for (const [type, message] of say(leader, effect.type, effect.message)) {
            todo.push({ kind: "authentication", said: { type, message } });
          }
        }
        if (effect.kind !== "post") continue;
        for (const told of leader.happen({ kind: "agent", message: effect.message })) {
          if (told.kind === "agent") todo.push({ kind: "message", message: told.message });
        }
      }
    }
    return { agent, done };
  }
  const ends = (done: readonly AgentEffect[]): AgentEffect[] =>
    done.filter(({ kind }) => kind === "exit" || kind === "shut-down");

  it("register with a credential that is listed, without ever sending its secret", () => {
    const leader = master("1.11.0");
    const { agent, done } = meet(leader, OPS);
    assert.equal(agent.registered, true);
    assert.equal(leader.state.agents.size, 1);
    const sent = done.filter(({ kind }) => kind === "prove" || kind === "post");
    assert.ok(sent.length > 3 && !JSON.stringify(sent).includes(OPS.secret));
  });

  it("try again where the master does not answer, with more patience each time", () => {
    const authentication = { credential: OPS, minTimeoutMs: 5_000, maxTimeoutMs: 12_000 };
    const agent = newAgentState(agentConfig("1.11.0", { authentication }), undefined, NOW);
    const chance = { random: () => 0, uuid: () => "u" };
    let now = NOW;
    advanceAgent(agent, { kind: "detected", leader: masterInfo("1.11.0") }, now, chance);
    const waits = [1, 2, 3].map(() => {
      const from = now;
      now = agent.registerAt ?? assert.fail("it does not try again");
      const tried = advanceAgent(agent, { kind: "tick" }, now, chance).map(({ kind }) => kind);
      assert.ok(tried.includes("prove"));
      return now - from;
    });
    assert.deepEqual(waits, [5_000, 10_000, 12_000]);
  });

  it("end where their credential is refused; from 0.23 on their executors go on", () => {
    const exit = {
      kind: "exit",
      error: new FatalError("Master master@10.0.0.1:5050 refused authentication"),
    } as const;
    for (const [tag, end] of [
      ["0.22.1", { kind: "shut-down", forget: true }],
      ["0.23.0", exit],
      ["1.11.0", exit],
    ] as const) {
      const leader = master(tag);
      const { done } = meet(leader, { ...OPS, secret: "wrong" });
      assert.deepEqual(ends(done), [end], tag);
      assert.equal(leader.state.agents.size, 0);
    }
  });

  it("are shut down without one by older masters, and never answered by newer ones", () => {
    for (const [tag, told] of [
      ["0.28.3", "Slave is not authenticated"],
      ["1.4.1", "Agent is not authenticated"],
      ["1.4.3", undefined],
      ["1.5.0", "Agent is not authenticated"],
      ["1.11.0", undefined],
    ] as const) {
      const leader = master(tag);
      const info = agentInfo(1, "cpus:1", tag);
      const effects = leader.happen({ kind: "agent", message: { kind: "register", info } });
      const shutdown = effects.flatMap((effect) =>
        effect.kind === "agent" && effect.message.kind === "shutdown" ? [effect.message.why] : [],
      );
      assert.deepEqual(shutdown, told === undefined ? [] : [told], tag);
      assert.equal(leader.state.agents.size, 0, tag);
    }
  });
});
