import { recoveredOperation } from "../../src/agent/operations";
import type { AgentEffect } from "../../src/agent/model";
import { nextAgentDue } from "../../src/agent/machine";
import { readAgentMessage } from "../../src/master/agent-messages";
import type { Effect } from "../../src/master/step";
import type { Registry } from "../../src/master/registry-form";
import type { AgentInfo, HeldOperation, OperationStatus } from "../../src/protocol";
import type { Resources } from "../../src/resources/resources";
import type { JsonObject } from "../../src/wire/json";
import type { TaskStatus } from "../../src/wire/messages";
import { agentInfo, leadingMaster, masterInfo, NOW, type Master } from "../unit/fixtures";
import { TestAgent } from "../unit/test-agent";

/** A machine with an agent that runs or not, and what it keeps in its work_dir. */
export interface Host {
  readonly info: AgentInfo;
  agent: TestAgent | undefined;
  agentId: string | undefined;
  made: Resources;
  operations: readonly HeldOperation[];
}

/** A cluster of state machines that hear each other: a leader, agents, and one framework that acknowledges. */
export class World {
  now = NOW;
  readonly hosts: readonly Host[];
  master: Master;
  frameworkId: string | undefined;
  private registry: Registry = {};
  private leaders = 0;
  private streams = 0;
  private links = new Map<string, Host>();
  private readonly waiting: (() => void)[] = [];

  constructor(
    private readonly tag: string,
    resources: readonly string[],
    private readonly framework: JsonObject,
  ) {
    this.hosts = resources.map((text, i) => ({
      ...{ info: agentInfo(i + 1, text, tag), agent: undefined, agentId: undefined },
      ...{ made: [], operations: [] },
    }));
    this.master = this.lead();
    for (const host of this.hosts) this.start(host);
    this.settle();
  }

  /** Another master leads, with what the registry holds. */
  lead(): Master {
    this.leaders += 1;
    this.links = new Map();
    this.waiting.length = 0;
    const info = { ...masterInfo(this.tag), id: `M${this.leaders}` };
    this.master = leadingMaster(this.tag, {}, { info, maxCompletedFrameworks: 1 });
    this.master.now = this.now;
    this.do(this.master.happen({ kind: "recovered", registry: this.registry }));
    this.subscribe();
    for (const { agent } of this.hosts) {
      if (agent !== undefined) this.doAgent(agent, agent.happen({ kind: "detected", leader: info }));
    }
    this.settle();
    return this.master;
  }

  subscribe(): void {
    this.streams += 1;
    const id = this.frameworkId === undefined ? {} : { id: { value: this.frameworkId } };
    this.do(this.master.subscribe(`c${this.streams}`, { ...this.framework, ...id }));
    this.frameworkId = [...this.master.state.frameworks.values()].find(
      ({ connection }) => connection === `c${this.streams}`,
    )?.id;
  }

  /** Starts an agent where its last life ended. */
  start(host: Host): void {
    if (host.agent !== undefined) this.stop(host);
    const { info, agentId, made } = host;
    const agent = new TestAgent({ tag: this.tag, info, ...(agentId === undefined ? {} : { agentId }) });
    agent.now = this.now;
    agent.state.made = made;
    for (const held of agentId === undefined ? [] : host.operations) {
      agent.state.operations.set(held.uuid, recoveredOperation(held, this.now));
    }
    host.agent = agent;
    this.doAgent(agent, agent.happen({ kind: "detected", leader: this.master.state.config.info }));
  }

  stop(host: Host): void {
    host.agent = undefined;
    this.cut(host);
  }

  /** The connection between the leader and an agent breaks. */
  cut(host: Host): void {
    for (const [agentId, other] of this.links) {
      if (other !== host) continue;
      this.links.delete(agentId);
      this.do(this.master.happen({ kind: "exited", agentId }));
    }
    if (host.agent !== undefined) this.doAgent(host.agent, host.agent.happen({ kind: "link-broken" }));
  }

  pass(ms: number): void {
    const until = this.now + ms;
    while (this.now < until) {
      this.now = Math.min(until, this.now + 10_000);
      this.do(this.master.pass(this.now - this.master.now));
      this.settle();
      for (const { agent } of this.hosts) {
        if (agent === undefined) continue;
        agent.now = this.now;
        if ((nextAgentDue(agent.state) ?? Infinity) <= this.now) {
          this.doAgent(agent, agent.happen({ kind: "tick" }));
        }
      }
      this.settle();
    }
  }

  /** Lets everybody hear what was said. */
  settle(): void {
    for (let steps = 0; ; steps += 1) {
      const next = this.waiting.shift();
      if (next === undefined) return;
      if (steps > 5_000) throw new Error("They never stop talking");
      next();
    }
  }

  /** Carries out what the master wants done. */
  do(effects: readonly Effect[]): void {
    const { master } = this;
    for (const effect of effects) {
      if (effect.kind === "store") this.registry = copy(effect.registry);
      if (effect.kind === "event") this.waiting.push(() => this.acknowledge(effect.event));
      if (effect.kind === "link") {
        const host = this.hosts.find(({ info }) => info.ip === effect.ip);
        if (host?.agent !== undefined) this.links.set(effect.agentId, host);
      }
      if (effect.kind === "unlink") {
        const host = this.links.get(effect.agentId);
        this.links.delete(effect.agentId);
        if (host !== undefined) this.waiting.push(() => this.hear(host, { kind: "link-broken" }));
      }
      if (effect.kind === "agent") {
        const host = this.links.get(effect.agentId);
        const message = copy(effect.message);
        if (host !== undefined) {
          // What is on its way when the connection breaks is lost.
          this.waiting.push(() => {
            const isUp = master === this.master && this.links.get(effect.agentId) === host;
            if (isUp) this.hear(host, { kind: "message", message });
          });
        }
      }
    }
  }

  private hear(host: Host, event: Parameters<TestAgent["happen"]>[0]): void {
    if (host.agent !== undefined) this.doAgent(host.agent, host.agent.happen(event));
  }

  /** Carries out what an agent wants done; processes end when they are told to. */
  doAgent(agent: TestAgent, effects: readonly AgentEffect[]): void {
    const host = this.hosts.find((one) => one.agent === agent);
    const then = (event: Parameters<TestAgent["happen"]>[0]): void => {
      this.waiting.push(() => host?.agent === agent && this.hear(host, event));
    };
    for (const effect of effects) {
      if (host === undefined) return;
      if (effect.kind === "post") {
        const message = readAgentMessage(Buffer.from(JSON.stringify(effect.message)));
        const { master } = this;
        this.waiting.push(() => {
          if (master === this.master) this.do(master.happen({ kind: "agent", message }));
        });
      }
      if (effect.kind === "remember") host.agentId = effect.agentId;
      if (effect.kind === "keep-made") host.made = copy(effect.resources);
      if (effect.kind === "keep-operations") host.operations = copy(effect.operations);
      if (effect.kind === "launch") then({ kind: "started", key: effect.run.key, pid: 1 });
      if (effect.kind === "signal")
        then({ kind: "exited", key: effect.key, code: null, signal: effect.signal });
      if (effect.kind === "shut-down") {
        if (effect.forget) host.agentId = undefined;
        this.waiting.push(() => {
          if (host.agent === agent) this.stop(host);
        });
      }
    }
  }

  private acknowledge(event: JsonObject): void {
    if (this.frameworkId === undefined || !this.master.state.frameworks.has(this.frameworkId)) return;
    if (event.type === "UPDATE") {
      const { status } = event.update as unknown as { status: TaskStatus };
      const { task_id, agent_id, uuid } = status;
      if (uuid === undefined || agent_id === undefined) return;
      const acknowledge = { task_id: { ...task_id }, agent_id: { ...agent_id }, uuid };
      this.do(this.master.call(this.frameworkId, { type: "ACKNOWLEDGE", acknowledge }));
    }
    if (event.type === "UPDATE_OPERATION_STATUS") {
      const { status } = event.update_operation_status as unknown as { status: OperationStatus };
      if (status.uuid === undefined || status.operation_id === undefined) return;
      this.do(
        this.master.call(this.frameworkId, {
          type: "ACKNOWLEDGE_OPERATION_STATUS",
          acknowledge_operation_status: {
            ...(status.agent_id === undefined ? {} : { agent_id: { ...status.agent_id } }),
            uuid: status.uuid.value,
            operation_id: { ...status.operation_id },
          },
        }),
      );
    }
  }
}

function copy<T>(value: T): T {
  return JSON.parse(JSON.stringify(value)) as T;
}
