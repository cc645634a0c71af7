import assert from "node:assert/strict";
import { eventually, type Framework, type Json, type Offer, type Status } from "../../helpers/framework";

interface Executor {
  readonly id: string;
  readonly directory: string;
}

type AgentState = Record<
  "frameworks" | "completed_frameworks",
  readonly { readonly id: string; readonly executors: Executor[]; readonly completed_executors: Executor[] }[]
>;

const terminal = /FINISHED|FAILED|KILLED|LOST|ERROR|DROPPED|GONE/;

/** Tracks a launched task through its status updates and the agent's HTTP endpoints. */
export class Task {
  readonly #agent: string;
  #sandbox: string | undefined;

  constructor(
    private readonly framework: Framework,
    readonly offer: Offer,
    readonly id: string,
    readonly executor: string,
  ) {
    this.#agent = `http://${offer.url.address.ip}:${offer.url.address.port}`;
  }

  /**
   * Returns the task's status updates without duplicates. The agent resends an update if its acknowledgement
   * is late.
   */
  updates(): Status[] {
    const own = this.framework.updates.filter(({ task_id }) => task_id.value === this.id);
    return own.filter(
      ({ uuid }, index) => uuid === undefined || own.findIndex((one) => one.uuid === uuid) === index,
    );
  }

  /** Returns the task's states so far. TASK_STARTING is omitted, because only some releases send it. */
  states(): string[] {
    return this.updates()
      .map(({ state }) => state)
      .filter((state) => state !== "TASK_STARTING");
  }

  /** Returns the health check results received so far. */
  health(): (boolean | undefined)[] {
    return this.updates()
      .filter(({ reason }) => reason === "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED")
      .map(({ healthy }) => healthy);
  }

  running(fits?: (status: Status) => boolean): Promise<Status> {
    return this.framework.reached(this.id, "TASK_RUNNING", fits);
  }

  healthy(): Promise<Status> {
    return this.running(({ healthy }) => healthy === true);
  }

  /**
   * Waits for at least `count` results from the task's general check (CheckInfo), as opposed to its health
   * check.
   */
  async checked(count = 1): Promise<(Json | undefined)[]> {
    const results = (): Status[] =>
      this.updates().filter(({ reason }) => reason === "REASON_TASK_CHECK_STATUS_UPDATED");
    await this.running(() => results().length >= count);
    return results().map(({ check_status }) => check_status);
  }

  /** Waits for the terminal update. */
  lastUpdate(): Promise<Status> {
    return eventually(`end of ${this.id}`, () =>
      Promise.resolve(this.updates().find((status) => terminal.test(status.state))),
    );
  }

  /** Waits for the terminal update, and asserts its state. */
  async ends(state: string): Promise<Status> {
    const last = await this.lastUpdate();
    if (last.state !== state) {
      const stderr = await this.file("stderr").catch(() => "");
      assert.fail(`expected ${state}, got ${last.state}: ${last.message ?? ""}\n${stderr.slice(-600)}`);
    }
    return last;
  }

  /** Waits until the agent fails the task because its executor has ended. */
  async losesExecutor(): Promise<void> {
    const { source, reason } = await this.ends("TASK_FAILED");
    assert.deepEqual([source, reason], ["SOURCE_AGENT", "REASON_EXECUTOR_TERMINATED"]);
  }

  /** Waits until the task has finished, and returns its stdout without the trailing newline. */
  async output(): Promise<string> {
    await this.ends("TASK_FINISHED");
    return (await this.file("stdout")).replace(/\n$/, "");
  }

  /** Waits until a sandbox file contains the text. */
  async wrote(text: string, name = "stdout"): Promise<void> {
    await this.running();
    await eventually(`"${text}" in ${name}`, async () => (await this.file(name)).includes(text));
  }

  /** @param fields extra fields for the KILL call */
  kill(fields: Json = {}): Promise<void> {
    const kill = { task_id: { value: this.id }, agent_id: this.offer.agent_id, ...fields };
    return this.framework.call({ type: "KILL", kill });
  }

  shutDownExecutor(): Promise<void> {
    const shutdown = { executor_id: { value: this.executor }, agent_id: this.offer.agent_id };
    return this.framework.call({ type: "SHUTDOWN", shutdown });
  }

  /**
   * Returns the number of seconds between TASK_KILLING and the last update, based on the executor's
   * timestamps.
   */
  secondsToDie(): number {
    const killing = this.updates().find(({ state }) => state === "TASK_KILLING");
    return (this.updates().at(-1)?.timestamp ?? NaN) - (killing?.timestamp ?? NaN);
  }

  async executorExits(): Promise<void> {
    await eventually("exit of the executor", async () => (await this.#executors()).completed.length > 0);
  }

  /** Reads a file in the task's sandbox. */
  async file(name: string): Promise<string> {
    if (this.#sandbox === undefined) {
      const { running, completed } = await this.#executors();
      this.#sandbox = [...running, ...completed][0]?.directory;
    }
    const folder = this.#sandbox ?? "";
    const file = this.executor === this.id ? `${folder}/${name}` : `${folder}/tasks/${this.id}/${name}`;
    const answer = await fetch(`${this.#agent}/files/download?path=${encodeURIComponent(file)}`);
    assert.equal(answer.status, 200, `cannot read ${file}`);
    return answer.text();
  }

  async #executors(): Promise<{ running: Executor[]; completed: Executor[] }> {
    const state = (await (await fetch(`${this.#agent}/state`)).json()) as AgentState;
    const own = [...state.frameworks, ...state.completed_frameworks].filter(
      ({ id }) => id === this.framework.id.value,
    );
    const isOurs = ({ id }: Executor): boolean => id === this.executor;
    return {
      running: own.flatMap(({ executors }) => executors).filter(isOurs),
      completed: own.flatMap(({ completed_executors }) => completed_executors).filter(isOurs),
    };
  }
}
