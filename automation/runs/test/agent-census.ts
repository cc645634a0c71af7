// Which agents took part in a test, and how many tasks ran on each. Anything can register with a master, so this
// relies on what the masters say, and not on the plan.
import { byNumbers } from "../../../core/base/text";
import type { ClusterPlan } from "../../../core/model/plan";
import { groupBy, sum } from "../../../core/base/collections";
import type { CellAgent } from "../../report/run-report";
import { type Json, jsonAt, listAt, type Message, textAt } from "../../observation/exchange/message";

interface AgentDetails {
  /** As `ip:port`. */
  readonly address?: string | undefined;
  readonly version?: string | undefined;
}

/** The states that only an agent gives a task that it has tried to run. */
const hasRun = /^TASK_(?:STARTING|RUNNING|KILLING|FINISHED|FAILED|KILLED)$/;

/** Collects the masters' `/state` and the frameworks' events. Each shows tasks that the other may lack. */
export class AgentCensus {
  readonly #plan: Pick<ClusterPlan, "readiness" | "network">;
  /** By agent id. */
  readonly #agents = new Map<string, AgentDetails>();
  /** The agent's id for each task, whose key has that id too, because a retry may reuse a task's id. */
  readonly #tasks = new Map<string, string>();
  /** The versions of the cluster's own agents, before and after any upgrade. */
  readonly #versions: Set<string>;
  /** The tasks that ended before the test, such as that of `readyTask`. */
  readonly #earlier = new Set<string>();

  constructor(plan: Pick<ClusterPlan, "readiness" | "network">) {
    this.#plan = plan;
    this.#versions = new Set(
      plan.readiness.nodes.flatMap(({ role, reports }) => (role === "agent" ? (reports ?? []) : [])),
    );
  }

  /** @param isBefore whether the test has yet to begin */
  addState(state: Json, isBefore = false): void {
    for (const agent of listAt(state, "slaves")) {
      // An agent chooses both texts, and they go into reports unfiltered.
      const address = /@([\d.]{7,15}:\d{1,5})$/.exec(textAt(agent, "pid"))?.[1];
      const version = /^[\w.+~-]{1,40}/.exec(textAt(agent, "version"))?.[0];
      this.#agents.set(textAt(agent, "id"), { address, version });
      if (version !== undefined && this.#ownKey(address) !== undefined) this.#versions.add(version);
    }
    const frameworks = ["frameworks", "completed_frameworks"].flatMap((key) => listAt(state, key));
    for (const list of ["tasks", "unreachable_tasks", "completed_tasks"])
      for (const task of frameworks.flatMap((one) => listAt(one, list))) {
        const states = [task, ...listAt(task, "statuses")].map((one) => textAt(one, "state"));
        if (!states.some((one) => hasRun.test(one))) continue;
        const key = this.#addTask(textAt(task, "framework_id"), textAt(task, "id"), textAt(task, "slave_id"));
        if (isBefore && list === "completed_tasks") this.#earlier.add(key);
      }
  }

  /** @returns whether the message shows a new agent, which the masters should be asked about before it can leave */
  addMessage({ kind, framework = "", body }: Message): boolean {
    if (kind !== "event") return false;
    const known = this.#agents.size;
    for (const offer of listAt(body, "offers", "offers")) {
      const at = jsonAt(offer, "url", "address");
      const address = `${textAt(at, "ip")}:${Number(jsonAt(at, "port"))}`;
      this.#addAgent(textAt(offer, "agent_id", "value"), /^[\d.]{7,15}:\d{1,5}$/.exec(address)?.[0]);
    }
    const status = (...path: string[]): string => textAt(body, "update", "status", ...path);
    if (hasRun.test(status("state")) && status("source") !== "SOURCE_MASTER")
      this.#addTask(framework, status("task_id", "value"), status("agent_id", "value"));
    return this.#agents.size > known;
  }

  /** Lists the agents by name. One that registered again under a new id is listed once. */
  agents(): CellAgent[] {
    const tasks = groupBy(
      [...this.#tasks].filter(([key]) => !this.#earlier.has(key)),
      ([, agent]) => agent,
    );
    const all = [...this.#agents].map(([id, { address, version }]) => {
      const own = this.#ownKey(address);
      const name = own ?? this.#containerAt(address) ?? address ?? "unknown";
      return { name, version, isOwn: own !== undefined, tasks: tasks.get(id)?.length ?? 0 };
    });
    const same = groupBy(all, ({ name, version, isOwn }) => (isOwn ? name : `${name} ${version ?? ""}`));
    return [...same.values()]
      .map((group): CellAgent => {
        const [{ name, isOwn }] = group;
        const version = group.findLast((one) => one.version !== undefined)?.version;
        return {
          name,
          ...(version === undefined ? {} : { version }),
          tasks: sum(group.map((one) => one.tasks)),
          ...(isOwn ? {} : { foreign: true }),
          ...(version === undefined || this.#versions.has(version) ? {} : { otherVersion: true }),
        };
      })
      .toSorted((a, b) => byNumbers(a.name, b.name));
  }

  #addAgent(id: string, address?: string): void {
    if (id !== "" && this.#agents.get(id)?.address === undefined)
      this.#agents.set(id, { ...this.#agents.get(id), address });
  }

  #addTask(framework: string, task: string, agent: string): string {
    const key = JSON.stringify([framework, task, agent]);
    this.#tasks.set(key, agent);
    this.#addAgent(agent);
    return key;
  }

  #ownKey(at: string | undefined): string | undefined {
    const { nodes } = this.#plan.readiness;
    return nodes.find(({ role, address, port }) => role === "agent" && `${address}:${port}` === at)?.key;
  }

  /** On hosts, all containers have their host's address. */
  #containerAt(at: string | undefined): string | undefined {
    const { network, readiness } = this.#plan;
    if (network === undefined) return undefined;
    return readiness.nodes.find(({ role, address }) => role === "user" && at?.startsWith(`${address}:`))?.key;
  }
}
