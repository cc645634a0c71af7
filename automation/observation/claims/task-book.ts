import { listAt, textAt } from "../exchange/json";
import { withoutNumbers } from "../exchange/mask";
import type { Message } from "../exchange/message";
import { launchedIn, statusIn } from "./fields";
import { isActive } from "./history";
import { isOfTest } from "./steps";

/** Counts of tasks at the end of a test, by their name without its numbers and ids. */
export type TaskTally = Readonly<Record<string, Readonly<Record<"live" | "finished" | "killed", number>>>>;

/** A task, as far as its framework's messages show it. */
export interface KnownTask {
  readonly id: string;
  readonly framework: string;
  name: string;
  state: string;
  /** Whether an update has shown that Mesos has it. */
  started: boolean;
  /** When Mesos last accepted a KILL for it, in epoch milliseconds. */
  killed: number | undefined;
  /** Whether the framework has sent or received anything about it since its latest subscription. */
  mentioned: boolean;
  /** The uuids of its TASK_FINISHED updates. There are several if its id was used again. */
  readonly finishes: Set<string>;
  /** Whether it was reported lost after it had finished, as Mesos answers a question about a task that it has forgotten. */
  forgotten: boolean;
}

/** Follows the tasks of the test's frameworks, one message at a time. */
export class TaskBook {
  /** By framework id and task id. */
  readonly #frameworks = new Map<string, Map<string, KnownTask>>();
  /** The task in each KILL call that has no response yet, by the call's id. */
  readonly #kills = new Map<number, KnownTask>();

  add(message: Message): void {
    const { kind, type, body, framework, id, inReplyTo = 0 } = message;
    const killed = kind === "response" ? this.#kills.get(inReplyTo) : undefined;
    if (killed !== undefined && message.status === 202) killed.killed = Date.parse(message.at);
    if (framework === undefined || !isOfTest(message)) return;
    const tasks = this.#frameworks.get(framework) ?? new Map<string, KnownTask>();
    this.#frameworks.set(framework, tasks);
    const mention = (taskId: string): KnownTask => {
      const fresh = {
        name: "",
        state: "",
        started: false,
        killed: undefined,
        finishes: new Set<string>(),
        forgotten: false,
      };
      const task = tasks.get(taskId) ?? { id: taskId, framework, ...fresh, mentioned: true };
      tasks.set(taskId, task);
      task.mentioned = true;
      return task;
    };
    for (const { id: taskId, name } of launchedIn(message))
      Object.assign(mention(taskId), { name, state: "TASK_STAGING", killed: undefined });
    const status = statusIn(message);
    if (status !== undefined) {
      const task = mention(status.task);
      task.forgotten ||= task.state === "TASK_FINISHED" && /^TASK_(?:LOST|GONE|UNKNOWN)$/.test(status.state);
      if (status.state === "TASK_FINISHED" && status.uuid !== "") task.finishes.add(status.uuid);
      task.started ||= isActive(status.state) || status.state === "TASK_KILLED";
      task.state = status.state;
    } else if (type === "SUBSCRIBED") for (const task of tasks.values()) task.mentioned = false;
    else if (type === "KILL") {
      const task = mention(textAt(body, "kill", "task_id", "value"));
      if (message.protocol === "libmesos") task.killed = Date.parse(message.at);
      else this.#kills.set(id, task);
    }
    // Mesos answers a RECONCILE without tasks with an update for each one that it knows.
    else if (type === "RECONCILE")
      for (const one of listAt(body, "reconcile", "tasks")) mention(textAt(one, "task_id", "value"));
  }

  /** The ids of the frameworks, in the order in which they appeared. */
  frameworks(): string[] {
    return [...this.#frameworks.keys()];
  }

  get(framework: string, id: string): KnownTask | undefined {
    return this.#frameworks.get(framework)?.get(id);
  }

  all(): KnownTask[] {
    return [...this.#frameworks.values()].flatMap((tasks) => [...tasks.values()]);
  }

  /** Counts the tasks. Without a fault, the framework's view of them is also that of Mesos. */
  tally(): TaskTally {
    const launched = this.all().filter(({ name }) => name !== "");
    const kinds = [...new Set(launched.map(({ name }) => kindOf(name)))].sort();
    return Object.fromEntries(
      kinds.map((kind) => {
        const tasks = launched.filter(({ name }) => kindOf(name) === kind);
        const counts = {
          live: tasks.filter(({ state, killed }) => isActive(state) && killed === undefined).length,
          finished: tasks.reduce((sum, { finishes }) => sum + finishes.size, 0),
          killed: tasks.filter(
            ({ started, killed, finishes }) => started && killed !== undefined && finishes.size === 0,
          ).length,
        };
        return [kind, counts];
      }),
    );
  }
}

/** A replacement often gets the next number or a new id in its name, so tasks are compared without those. */
export function kindOf(name: string): string {
  return withoutNumbers(name);
}
