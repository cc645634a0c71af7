import type { Case } from "../../../../automation/observation/difference/cases";
import { explainFailure } from "../../../../automation/observation/difference/compare";
import type { RecordComparison } from "../../../../automation/observation/difference/result";
import type {
  Exchange,
  Gap,
  Json,
  JsonFields,
  Message,
} from "../../../../automation/observation/exchange/message";

/** Writes a record by hand. The suite `differences` checks the comparison on records of real clusters. */
export class Script {
  readonly messages: Message[] = [];
  readonly #gaps: Gap[] = [];
  #now = Date.UTC(2026, 0, 31, 12);
  #stream = 0;
  #frameworks = 0;

  constructor(
    readonly version = "1.11.0",
    readonly id = "6f1c2a34-0b1d-4e5f-8a9b-0c1d2e3f4a5b",
  ) {}

  wait(milliseconds: number): this {
    this.#now += milliseconds;
    return this;
  }

  gap(text = "the capture lost packets"): this {
    this.#gaps.push({ kind: "gap", reason: "dropped", text, after: this.messages.length });
    return this;
  }

  subscribe({
    name = "shop",
    sent = {},
    master = {},
  }: { name?: string; sent?: JsonFields; master?: JsonFields } = {}): this {
    this.#frameworks++;
    this.#stream = this.messages.length + 1;
    this.call("SUBSCRIBE", { framework_info: { name, user: "root" }, ...sent }, 200);
    const master_info = { id: this.id, ip: 1, port: 5050, version: this.version, ...master };
    return this.event("SUBSCRIBED", { framework_id: this.#frameworkId(), master_info });
  }

  offer(resources: Readonly<Record<string, number>> = { cpus: 1, mem: 512 }, count = 1): this {
    const offers = Array.from({ length: count }, (_, i) => ({
      id: { value: `${this.id}-O${this.messages.length}${i}` },
      agent_id: { value: `${this.id}-S${i}` },
      resources: Object.entries(resources).map(([name, value]) => ({
        name,
        type: "SCALAR",
        scalar: { value },
      })),
    }));
    return this.event("OFFERS", { offers });
  }

  launch(...tasks: (string | ({ name: string; id?: string; run?: string } & JsonFields))[]): this {
    const task_infos = tasks.map((task) => {
      const { name, id = name, run = "./serve", ...rest } = typeof task === "string" ? { name: task } : task;
      return { name, task_id: { value: id }, agent_id: { value: "S0" }, command: { value: run }, ...rest };
    });
    return this.call("ACCEPT", { operations: [{ type: "LAUNCH", launch: { task_infos } }] });
  }

  /** Sends an update that the framework does not acknowledge. */
  send(id: string, state: string, more: JsonFields = {}): this {
    const uuid = `${this.id}${this.messages.length}`;
    const status = { task_id: { value: id }, state: `TASK_${state}`, timestamp: this.#now, uuid, ...more };
    return this.event("UPDATE", { status });
  }

  update(id: string, state: string, more: JsonFields = {}): this {
    const uuid = `${this.id}${this.messages.length}`;
    return this.send(id, state, more).call("ACKNOWLEDGE", { task_id: { value: id }, uuid });
  }

  /** Launches a task, which goes through the states of this release up to TASK_RUNNING. */
  start(task: Parameters<Script["launch"]>[0]): this {
    const id = typeof task === "string" ? task : (task.id ?? task.name);
    this.offer().launch(task);
    if (!this.version.startsWith("1.4.")) this.update(id, "STARTING");
    return this.update(id, "RUNNING");
  }

  kill(id: string): this {
    return this.call("KILL", { task_id: { value: id } });
  }

  call(type: string, content?: Json, status = 202, answer?: string): this {
    const body = { type, framework_id: this.#frameworkId(), [type.toLowerCase()]: content };
    const inReplyTo = this.#add({ kind: "call", type, url: "/api/v1/scheduler", body });
    this.#add({
      kind: "response",
      type,
      inReplyTo,
      status,
      ...(answer === undefined ? {} : { body: answer }),
    });
    return this;
  }

  event(type: string, content?: Json): this {
    this.#add({
      kind: "event",
      type,
      framework: this.#frameworkId().value,
      inReplyTo: this.#stream,
      body: { type, [type.toLowerCase()]: content },
    });
    return this;
  }

  get(url: string, status = 200, body: Json = {}): this {
    const type = `GET ${url.split("?")[0] ?? ""}`;
    const inReplyTo = this.#add({ kind: "request", protocol: "http", type, url });
    this.#add({ kind: "response", protocol: "http", type, inReplyTo, status, body });
    return this;
  }

  post(url: string, body: Json, status = 200, answer: Json = ""): this {
    const type = `POST ${url}`;
    const inReplyTo = this.#add({ kind: "request", protocol: "http", type, url, body });
    this.#add({ kind: "response", protocol: "http", type, inReplyTo, status, body: answer });
    return this;
  }

  getFromAgent(url: string, status = 200, body: Json = {}): this {
    this.get(url, status, body);
    for (const message of this.messages.slice(-2)) Object.assign(message, { master: "", agent: "agent-1" });
    return this;
  }

  /** Plays a test case, and describes it as a JUnit file would. */
  testCase(name: string, steps: (script: this) => unknown, failure?: string): Case {
    const start = this.#now;
    steps(this);
    return { name, started: new Date(start).toISOString(), seconds: (this.#now - start) / 1000, failure };
  }

  teardown(): Exchange {
    return this.call("TEARDOWN").end();
  }

  end(): Exchange {
    const versions = { masters: this.version, agents: [this.version] };
    return { messages: this.messages, gaps: this.#gaps, versions, ended: new Date(this.#now).toISOString() };
  }

  #frameworkId(): { value: string } {
    return { value: `${this.id}-000${this.#frameworks}` };
  }

  #add(message: Pick<Message, "kind" | "type"> & Partial<Message>): number {
    const id = this.messages.length + 1;
    const at = new Date(this.#now++).toISOString();
    this.messages.push({ id, at, master: "master-1", connection: 1, protocol: "json", ...message });
    return id;
  }
}

/** Formats a record as the file that a cell writes. */
export function recordText({ messages, gaps, versions, ended }: Exchange): string {
  const lines = [{ kind: "header", format: 1, versions }, ...messages, ...gaps, { kind: "end", at: ended }];
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

export function compareExchanges(
  failed?: Exchange,
  passed?: Exchange,
  { failure = "" } = {},
): RecordComparison {
  return explainFailure({ exchange: failed, failure }, { exchange: passed });
}
