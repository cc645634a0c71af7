// @ts-check
// Keeps a fixed number of tasks running. It replaces lost tasks, and kills a replaced task if that task comes back.
"use strict";
const { EventEmitter } = require("node:events");

const resources = { cpus: 0.1, mem: 32 };
const reconcileSeconds = 5;
const active = /^TASK_(STAGING|STARTING|RUNNING)$/;
const lost = /^TASK_(LOST|DROPPED|UNREACHABLE|GONE|GONE_BY_OPERATOR|UNKNOWN)$/;

/** @typedef {{value: string}} Id */
/** @typedef {{id: Id, agent_id: Id, resources: {name: string, scalar?: {value: number}}[]}} Offer */
/** @typedef {{task_id: Id, agent_id?: Id, state: string, uuid?: string, message?: string}} Status */
/** @typedef {{name: string, launches: number, task?: {id: string, state: string, offer: Id, launched: number} | undefined}} Slot */

/** Emits `lost` and `failed` with a description of the task, and `change` after every update. */
class Scheduler extends EventEmitter {
  /**
   * @param {InstanceType<typeof import("./connection").Connection>} connection
   * @param {{tasks: number, command: string, mistake: string | undefined}} options
   */
  constructor(connection, { tasks, command, mistake }) {
    super();
    this.connection = connection;
    this.command = command;
    this.mistake = mistake;
    /** @type {Slot[]} */
    this.slots = Array.from({ length: tasks }, (_, i) => ({ name: `hello-${i + 1}`, launches: 0 }));
    connection.on("OFFERS", ({ offers = [] }) => this.#place(offers));
    connection.on("UPDATE", ({ status }) => void this.#update(status));
    connection.on("SUBSCRIBED", () => this.#reconcile());
    setInterval(() => this.#reconcile(), reconcileSeconds * 1000);
  }

  /** @param {string} state */
  count(state) {
    return this.slots.filter(({ task }) => task?.state === state).length;
  }

  /** Launches the missing tasks, spread evenly over the offers. @param {Offer[]} offers */
  #place(offers) {
    const empty = this.slots.filter(({ task }) => task === undefined);
    for (const [i, offer] of offers.entries()) {
      const share = Math.min(room(offer), Math.ceil(empty.length / (offers.length - i)));
      const task_infos = empty.splice(0, share).map((slot) => this.#launch(slot, offer));
      if (task_infos.length === 0) void this.#answer(offer, "DECLINE");
      else void this.#answer(offer, "ACCEPT", [{ type: "LAUNCH", launch: { task_infos } }]);
    }
  }

  /** @param {Offer} offer @param {string} type @param {object[]} [operations] */
  #answer(offer, type, operations) {
    const answer = { offer_ids: [offer.id], filters: { refuse_seconds: 1 }, operations };
    return this.connection.call(type, answer, () => setTimeout(() => void this.#giveUp(offer), 1000));
  }

  /**
   * If the answer to an offer is lost, the master never offers these resources again, so decline them. That does no harm
   * if the answer did arrive. It cannot arrive afterwards, so the master can now say what became of the tasks.
   * @param {Offer} offer
   */
  async #giveUp(offer) {
    await this.#answer(offer, "DECLINE");
    for (const { task } of this.slots) if (task?.offer === offer.id) task.launched = 0;
    this.#reconcile();
  }

  /** @param {Slot} slot @param {Offer} offer */
  #launch(slot, { id: offer, agent_id }) {
    const id = `${slot.name}.${++slot.launches}`;
    slot.task = { id, state: "TASK_STAGING", offer, launched: Date.now() };
    return {
      name: slot.name,
      task_id: { value: id },
      agent_id,
      command: { value: this.command },
      resources: Object.entries(resources).map(([name, value]) => ({
        name,
        type: "SCALAR",
        scalar: { value },
      })),
    };
  }

  /** @param {Status} status */
  async #update({ task_id, agent_id, state, uuid, message }) {
    const slot = this.slots.find(({ task }) => task?.id === task_id.value);
    const description = `${task_id.value}: ${state}${message ? ` (${message})` : ""}`;
    if (slot?.task === undefined) {
      // A lost task may reappear when its agent reconnects. The task has already been replaced, so kill it.
      if (active.test(state) && this.mistake !== "no-kill")
        void this.connection.call("KILL", { task_id, agent_id });
      if (this.mistake === "no-acknowledgement") return;
    } else if (slot.task.state !== state && slot.task.state !== "TASK_FINISHED") {
      console.log(description);
      slot.task.state = state;
      if (lost.test(state)) slot.task = undefined;
      if (!active.test(state) && state !== "TASK_FINISHED")
        this.emit(lost.test(state) ? "lost" : "failed", description);
    }
    if (uuid) await this.connection.call("ACKNOWLEDGE", { task_id, agent_id, uuid });
    this.emit("change");
  }

  /**
   * Requests the state of every task that the master knows about. Then asks for this scheduler's tasks by id, because
   * the master may not know about all of them.
   */
  #reconcile() {
    // Skip recently launched tasks, because their launch requests may not have reached the master yet.
    const settled = Date.now() - 2 * reconcileSeconds * 1000;
    const tasks = this.slots.flatMap(({ task }) =>
      task && active.test(task.state) && task.launched < settled ? [{ task_id: { value: task.id } }] : [],
    );
    void this.connection.call("RECONCILE", { tasks: [] });
    if (tasks.length > 0) void this.connection.call("RECONCILE", { tasks });
  }
}

/** Returns how many tasks fit into an offer. @param {Offer} offer */
function room(offer) {
  const offered = (/** @type {string} */ name) =>
    offer.resources.find((one) => one.name === name)?.scalar?.value ?? 0;
  // Calculate in thousandths, as Mesos does, to avoid rounding errors.
  const fitting = Object.entries(resources).map(
    ([name, value]) => Math.round(offered(name) * 1000) / (value * 1000),
  );
  return Math.floor(Math.min(...fitting));
}

module.exports = { Scheduler };
