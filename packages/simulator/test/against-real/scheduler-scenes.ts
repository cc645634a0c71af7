import { schedulerHas } from "../../src/releases/scheduler-wire";
import { codecOf } from "../../src/wire/codec";
import type { Json, JsonObject } from "../../src/wire/json";
import { v1Messages } from "../../src/wire/message-set";
import { RecordDecoder } from "../../src/wire/recordio";
import { Conversation, general, type Offer } from "./conversation";
import { until } from "../../../../test/helpers/until";
import { postCall } from "../../../../test/helpers/scheduler";
import { CAPABILITIES } from "./capability-scenes";
import { accept, good, launch, NOW, type Scene } from "./scheduler-calls";
import { REFUSALS } from "./refusal-scenes";
import { scalar } from "./wrong-tasks";

const LONG = { refuse_seconds: 600 };
const capabilities = (...types: string[]): JsonObject => ({ capabilities: types.map((type) => ({ type })) });

export const SCENES: Readonly<Record<string, Scene>> = {
  "subscribes, is offered both agents, and ends": async (talk) => {
    await talk.subscribe();
    await talk.offers(2);
    await talk.end();
    await talk.call("REVIVE after the end", { type: "REVIVE" });
    await talk.call(
      "SUBSCRIBE after the end",
      {
        type: "SUBSCRIBE",
        subscribe: { framework_info: { user: "root", name: "one", id: { value: talk.id } } },
      },
      { "Mesos-Stream-Id": undefined },
    );
  },

  "subscribes in protobuf": async (talk, tag) => {
    const codec = codecOf("application/x-protobuf");
    const set = v1Messages(tag);
    if (codec === undefined) return;
    const call = { type: "SUBSCRIBE", subscribe: { framework_info: { user: "root", name: "one" } } };
    const headers = { "Content-Type": codec.contentType, Accept: codec.contentType };
    const response = await postCall(talk.master, codec.encode(set, "scheduler.Call", call), headers);
    const events: JsonObject[] = [];
    const decoder = new RecordDecoder();
    response.on("data", (chunk: Buffer) => {
      for (const record of decoder.push(chunk)) events.push(codec.decode(set, "scheduler.Event", record));
    });
    response.on("error", () => undefined);
    talk.lines.push({ "content-type": response.headers["content-type"] });
    // Offers come before the first HEARTBEAT or after it.
    for (const type of ["SUBSCRIBED", "HEARTBEAT", "OFFERS"]) {
      const event = await until(type, () => events.find((one) => one.type === type));
      talk.lines.push(type === "OFFERS" ? { type } : general(event));
    }
    response.destroy();
  },

  "is refused calls that are wrong": async (talk) => {
    await talk.subscribe({ ...capabilities("MULTI_ROLE"), roles: ["a", "b"] });
    const revive = { type: "REVIVE" };
    await talk.call("no stream id", revive, { "Mesos-Stream-Id": undefined });
    await talk.call("another stream id", revive, { "Mesos-Stream-Id": "nonsense" });
    await talk.call("another framework", { ...revive, framework_id: { value: "nonsense" } });
    await talk.call("no framework", { ...revive, framework_id: undefined });
    await talk.call("no type", {});
    await talk.call("unknown type", { type: "NONSENSE" });
    await talk.call("no JSON", "{");
    await talk.call("text", revive, { "Content-Type": "text/plain" });
    await talk.call("no content type", revive, { "Content-Type": undefined });
    await talk.call("JSON called protobuf", revive, { "Content-Type": "application/x-protobuf" });
    await talk.call("text asked for", revive, { Accept: "text/plain" });
    const framework_info = { user: "root", name: "one", id: { value: talk.id } };
    await talk.call("SUBSCRIBE with a stream id", { type: "SUBSCRIBE", subscribe: { framework_info } });
    for (const type of WITH_MEMBER) await talk.call(`${type} without its member`, { type });
    await talk.call("a role that is not its own", { type: "SUPPRESS", suppress: { roles: ["c"] } });
    await talk.call("a role that is none", { type: "REVIVE", revive: { roles: ["a/../b"] } });
    await talk.call("a short uuid", {
      type: "ACKNOWLEDGE",
      acknowledge: { agent_id: { value: "x" }, task_id: { value: "x" }, uuid: "AAAA" },
    });
    await talk.call("a uuid without a version", {
      type: "ACKNOWLEDGE",
      acknowledge: { agent_id: { value: "x" }, task_id: { value: "x" }, uuid: "AAAAAAAAAAAAAAAAAAAAAA==" },
    });
    await talk.call("an unknown agent", {
      type: "ACKNOWLEDGE",
      acknowledge: { agent_id: { value: "x" }, task_id: { value: "x" }, uuid: "AAAAAAAAQACAAAAAAAAAAA==" },
    });
    await talk.fence();
    await talk.end();
  },

  "declines, and is offered again what it does not refuse for long": async (talk) => {
    await talk.subscribe();
    const [first, second] = await talk.offers(2);
    await talk.call("DECLINE", decline([first!], NOW));
    await talk.offers(1);
    await talk.call("DECLINE for long", decline([second!], LONG));
    await talk.call("DECLINE of no offers", decline([], NOW));
    await talk.call("DECLINE of an offer that is gone", decline([first!], NOW));
    await talk.call("DECLINE for a negative time", decline([second!], { refuse_seconds: -1 }));
    await talk.call("SUPPRESS", { type: "SUPPRESS" });
    await talk.call("REVIVE", { type: "REVIVE" });
    await talk.offers(1);
    await talk.fence();
    await talk.end();
  },

  "accepts what it cannot have": async (talk) => {
    await talk.subscribe();
    const [first, second] = await talk.offers(2);
    const tasks = (offer: Offer): JsonObject => launch([good("t1", offer), good("t2", offer)]);
    await talk.call("no offers", accept([], [tasks(first!)]));
    await talk.fence();
    await talk.call("an unknown offer", accept([{ ...first!, id: { value: "nonsense" } }], [tasks(first!)]));
    await talk.fence();
    await talk.call("offers of two agents", accept([first!, second!], [tasks(first!)]));
    await talk.fence();
    await talk.end();
  },

  "accepts an offer twice": async (talk) => {
    await talk.subscribe();
    const [first] = await talk.offers(2);
    await talk.call("twice", accept([first!, first!], [launch([good("t1", first!)])]));
    await talk.fence();
    await talk.end();
  },

  "asks for tasks that nobody knows": async (talk) => {
    for (const types of [[], ["PARTITION_AWARE"]]) {
      await talk.subscribe({ ...capabilities(...types), failover_timeout: 0 });
      const [{ agent_id } = { agent_id: { value: "" } }] = await talk.offers(2);
      const task_id = { value: "t1" };
      const ask = (tasks: Json): JsonObject => ({ type: "RECONCILE", reconcile: { tasks } });
      await talk.call("RECONCILE of all", ask([]));
      await talk.fence();
      await talk.call("RECONCILE", ask([{ task_id }]));
      await talk.fence();
      await talk.call("RECONCILE on an agent", ask([{ task_id, agent_id }]));
      await talk.fence();
      await talk.call("RECONCILE on an unknown agent", ask([{ task_id, agent_id: { value: "nonsense" } }]));
      await talk.fence();
      await talk.call("KILL", { type: "KILL", kill: { task_id } });
      await talk.fence();
      await talk.call("KILL on an agent", { type: "KILL", kill: { task_id, agent_id } });
      await talk.fence();
      await talk.call("KILL on an unknown agent", {
        type: "KILL",
        kill: { task_id, agent_id: { value: "nonsense" } },
      });
      await talk.fence();
      const executor = { executor_id: { value: "e" }, agent_id };
      await talk.call("SHUTDOWN", { type: "SHUTDOWN", shutdown: executor });
      await talk.call("MESSAGE", { type: "MESSAGE", message: { ...executor, data: "aGk=" } });
      await talk.call("REQUEST", { type: "REQUEST", request: { requests: [{ agent_id }] } });
      await talk.fence();
      await talk.end();
    }
  },

  "loses an offer to an operator's reservation": async (talk) => {
    await talk.subscribe({ role: "dev" });
    const offers = await talk.offers(2);
    const [{ agent_id } = { agent_id: { value: "" } }] = offers;
    const resources = [{ name: "cpus", type: "SCALAR", scalar: { value: 2 }, role: "dev", reservation: {} }];
    const form = new URLSearchParams({ slaveId: agent_id.value, resources: JSON.stringify(resources) });
    const operate = async (name: string): Promise<void> => {
      const answer = await fetch(`http://127.0.0.1:${talk.master.port}/master/${name}`, {
        method: "POST",
        body: form,
      });
      talk.lines.push({ operator: name, status: answer.status, body: general(await answer.text()) });
    };
    await operate("reserve");
    await talk.next("RESCIND");
    // What is taken back is not offered again for five seconds, but to who asks for it.
    await talk.call("REVIVE", { type: "REVIVE" });
    await talk.offers(1);
    await operate("unreserve");
    await talk.next("RESCIND");
    await talk.call("REVIVE", { type: "REVIVE" });
    await talk.offers(1);
    await talk.end();
  },

  "comes back under its id": async (talk) => {
    await talk.subscribe();
    const { id } = talk;
    await talk.offers(2);
    using again = new Conversation(talk.master);
    await again.subscribe({ id: { value: id }, name: "two" });
    talk.lines.push(...again.lines.splice(0));
    await talk.next("ERROR");
    await again.offers(2);
    talk.lines.push(...again.lines.splice(0));
    await again.end();
  },

  "reserves and creates volumes": async (talk) => {
    await talk.subscribe({ role: "dev", principal: "p" });
    const [offer] = await talk.offers(2);
    const reserved = { ...scalar("cpus", 1), role: "dev", reservation: { principal: "p" } };
    const disk = { ...scalar("disk", 100), role: "dev", reservation: { principal: "p" } };
    const volume = {
      ...disk,
      disk: {
        persistence: { id: "v1", principal: "p" },
        volume: { container_path: "data", mode: "RW" },
      },
    };
    await talk.call(
      "RESERVE, CREATE",
      accept(
        [offer!],
        [
          { type: "RESERVE", reserve: { resources: [reserved, disk] } },
          { type: "CREATE", create: { volumes: [volume] } },
        ],
      ),
    );
    const [made] = await talk.offers(1);
    await talk.call(
      "DESTROY, UNRESERVE",
      accept(
        [made!],
        [
          { type: "DESTROY", destroy: { volumes: [volume] } },
          { type: "UNRESERVE", unreserve: { resources: [reserved, disk] } },
        ],
      ),
    );
    await talk.offers(1);
    await talk.end();
  },

  "is told of operations that carry an id": async (talk, tag) => {
    await talk.subscribe({ role: "dev", principal: "p" });
    const [offer] = await talk.offers(2);
    const reserved = { ...scalar("cpus", 1), role: "dev", reservation: { principal: "p" } };
    const id = { value: "o1" };
    await talk.call(
      "RESERVE",
      accept([offer!], [{ type: "RESERVE", id, reserve: { resources: [reserved] } }]),
    );
    if (schedulerHas("tellsAgentOperations", tag)) {
      const { update_operation_status: told } = await talk.next("UPDATE_OPERATION_STATUS");
      const { status } = told as { status: { uuid: JsonObject } };
      const { agent_id } = offer!;
      const ask = (operations: Json): JsonObject => ({
        type: "RECONCILE_OPERATIONS",
        reconcile_operations: { operations },
      });
      await talk.call("RECONCILE_OPERATIONS", ask([{ operation_id: id, agent_id }]));
      await talk.fence();
      await talk.call("ACKNOWLEDGE_OPERATION_STATUS", {
        type: "ACKNOWLEDGE_OPERATION_STATUS",
        acknowledge_operation_status: { agent_id, operation_id: id, uuid: status.uuid.value },
      });
      await talk.call("RECONCILE_OPERATIONS of an unknown one", ask([{ operation_id: { value: "o9" } }]));
      await talk.call(
        "RECONCILE_OPERATIONS of an unknown agent",
        ask([{ operation_id: id, agent_id: { value: "x" } }]),
      );
      await talk.fence();
    }
    const [left] = await talk.offers(1);
    await talk.call(
      "UNRESERVE",
      accept([left!], [{ type: "UNRESERVE", unreserve: { resources: [reserved] } }]),
    );
    await talk.offers(1);
    await talk.end();
  },

  ...CAPABILITIES,
  ...REFUSALS,
};

const WITH_MEMBER = [
  ...["ACCEPT", "DECLINE", "KILL", "SHUTDOWN", "ACKNOWLEDGE", "RECONCILE", "MESSAGE", "REQUEST"],
  ...["ACCEPT_INVERSE_OFFERS", "DECLINE_INVERSE_OFFERS", "ACKNOWLEDGE_OPERATION_STATUS"],
  ...["RECONCILE_OPERATIONS", "UPDATE_FRAMEWORK"],
];

function decline(offers: readonly Offer[], filters: JsonObject): JsonObject {
  return { type: "DECLINE", decline: { offer_ids: offers.map(({ id }) => id), filters } };
}
