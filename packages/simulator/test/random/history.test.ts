import assert from "node:assert/strict";
import fc from "fast-check";
import { amountsOf, writeAmounts } from "../../src/resources/amounts";
import { contains, sum } from "../../src/resources/resources";
import { maintenanceHas } from "../../src/releases/maintenance";
import { isActive } from "../../src/master/maintenance/drain-state";
import { nextDue, operate } from "../../src/master/machine";
import { offersOn, taskKey, totalOf, usedOn } from "../../src/master/model";
import type { JsonObject } from "../../src/wire/json";
import { task, type Master } from "../unit/fixtures";
import { ask } from "../unit/operator";
import { CREATE, DESTROY, RESERVE, reserved, UNRESERVE, volume } from "../unit/operation-scenes";
import { World } from "./world";

const RUNS = Number(process.env.HISTORY_RUNS ?? 100);
const shared = { ...volume("s", 50), shared: {} };
const cpus = reserved("cpus", 1);
const disk = reserved("disk", 50);
const changes: readonly (readonly (JsonObject & { readonly type: string })[])[] = [
  [RESERVE(cpus)],
  [UNRESERVE(cpus)],
  [RESERVE(disk), CREATE(volume("v", 50))],
  [DESTROY(volume("v", 50)), UNRESERVE(disk)],
  [RESERVE(disk), CREATE(shared)],
  [DESTROY(shared), UNRESERVE(disk)],
  [DESTROY(shared), CREATE(volume("w", 50))],
];
const uses = [[], [], [], [reserved("cpus", 0.5)], [volume("v", 50)], [shared]];

const host = fc.nat(1);
const step = fc.oneof(
  fc.record({
    do: fc.constant("accept" as const),
    host,
    changes: fc.array(fc.nat(changes.length - 1), { maxLength: 3 }),
    uses: fc.array(fc.nat(uses.length - 1), { maxLength: 2 }),
    told: fc.boolean(),
  }),
  fc.record({ do: fc.constant("operate" as const), host, change: fc.nat(changes.length - 1) }),
  fc.record({
    do: fc.constantFrom(
      ...(["end", "cut", "restart", "lead", "resubscribe", "tear down", "drain", "deactivate"] as const),
      ...(["reactivate", "schedule", "down", "up", "mark gone", "answer", "promise", "stop"] as const),
    ),
    host,
  }),
  fc.record({ do: fc.constant("pass" as const), ms: fc.constantFrom(100, 1_000, 20_000, 100_000) }),
);
const history = fc.tuple(step, fc.boolean()).map(([one, isHeard]) => ({ ...one, isHeard }));
type Done = typeof step extends fc.Arbitrary<infer T> ? T : never;

describe("a simulated cluster, whatever happens to it", function () {
  this.timeout(300_000);

  for (const tag of ["1.4.3", "1.8.0", "1.10.0", "1.11.0"]) {
    it(`loses no resources and gives none twice (${tag})`, async () => {
      await fc.assert(
        fc.property(fc.array(history, { minLength: 1, maxLength: 15 }), (steps) => {
          const world = new World(tag, ["cpus:4;mem:1024;disk:200", "cpus:4;mem:1024;disk:200"], {
            ...{ role: "r", principal: "p", checkpoint: true, failover_timeout: 1e6 },
            capabilities: [{ type: "SHARED_RESOURCES" }],
          });
          world.pass(5_000);
          for (const [i, { isHeard, ...one }] of steps.entries()) {
            happen(world, one, i);
            if (isHeard) world.settle();
            assertSound(world, isHeard);
          }
          assertRecovers(world);
        }),
        { numRuns: RUNS },
      );
    });
  }
});

function happen(world: World, one: Done, i: number): void {
  if (one.do === "pass") {
    world.pass(one.ms);
    return;
  }
  const host = world.hosts[one.host]!;
  const machine = { hostname: host.info.hostname, ip: host.info.ip };
  const agent_id = { value: host.agentId ?? "none" };
  const start = { nanoseconds: world.now * 1e6 };
  switch (one.do) {
    case "accept": {
      const offers = offersOn(world.master.state, agent_id.value).filter(
        ({ frameworkId }) => frameworkId === world.frameworkId,
      );
      if (offers.length === 0) return;
      const operations = [
        ...one.changes
          .flatMap((n) => changes[n]!)
          .map((change, j) => ({
            ...change,
            ...(one.told && world.master.state.config.tag >= "1.9" ? { id: { value: `o${i}-${j}` } } : {}),
          })),
        ...one.uses.map((n, j) => {
          const info = task(`t${i}-${j}`, agent_id.value);
          const resources = [...(info.resources as JsonObject[]), ...uses[n]!];
          return { type: "LAUNCH", launch: { task_infos: [{ ...info, resources }] } };
        }),
      ];
      world.do(
        world.master.call(world.frameworkId!, {
          type: "ACCEPT",
          accept: {
            offer_ids: offers.map(({ id }) => ({ value: id })),
            operations,
            filters: { refuse_seconds: 0 },
          },
        }),
      );
      return;
    }
    case "operate": {
      const calls: Readonly<Record<string, string>> = {
        RESERVE: "RESERVE_RESOURCES",
        UNRESERVE: "UNRESERVE_RESOURCES",
        CREATE: "CREATE_VOLUMES",
        DESTROY: "DESTROY_VOLUMES",
      };
      for (const { type, ...member } of changes[one.change]!) {
        const name = calls[type]!;
        const [inner] = Object.values(member) as JsonObject[];
        call(world, { type: name, [name.toLowerCase()]: { agent_id, ...inner } });
      }
      return;
    }
    case "end": {
      const [run] = host.agent?.state.runs.values() ?? [];
      if (run !== undefined)
        world.doAgent(
          host.agent!,
          host.agent!.happen({ kind: "exited", key: run.key, code: 0, signal: null }),
        );
      return;
    }
    case "cut":
      world.cut(host);
      return;
    case "stop":
      world.stop(host);
      return;
    case "restart":
      world.start(host);
      return;
    case "lead":
      world.lead();
      return;
    case "resubscribe":
      world.subscribe();
      return;
    case "tear down":
      if (world.frameworkId !== undefined) {
        world.do(world.master.call(world.frameworkId, { type: "TEARDOWN" }));
        world.frameworkId = undefined;
        world.subscribe();
      }
      return;
    case "drain":
      call(world, { type: "DRAIN_AGENT", drain_agent: { agent_id } });
      return;
    case "deactivate":
    case "reactivate": {
      const type = `${one.do.toUpperCase()}_AGENT`;
      call(world, { type, [type.toLowerCase()]: { agent_id } });
      return;
    }
    case "answer": {
      const { state } = world.master;
      const ids = [...state.operator.inverse.offers.keys()].map((value) => ({ value }));
      const own = maintenanceHas("ownInverseOffers", state.config.tag);
      world.do(
        world.master.call(
          world.frameworkId!,
          own
            ? { type: "DECLINE_INVERSE_OFFERS", decline_inverse_offers: { inverse_offer_ids: ids } }
            : { type: "DECLINE", decline: { offer_ids: ids } },
        ),
      );
      return;
    }
    case "promise": {
      const guarantee = [{ name: "cpus", type: "SCALAR", scalar: { value: 3 } }];
      const role = ["other", "r"][one.host]!;
      call(world, { type: "SET_QUOTA", set_quota: { quota_request: { role, guarantee, force: true } } });
      return;
    }
    case "mark gone":
      call(world, { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id } });
      return;
    case "schedule": {
      const windows = [{ machine_ids: [machine], unavailability: { start } }];
      call(world, {
        type: "UPDATE_MAINTENANCE_SCHEDULE",
        update_maintenance_schedule: { schedule: { windows } },
      });
      return;
    }
    case "down":
      happen(world, { do: "schedule", host: one.host }, i);
      call(world, { type: "START_MAINTENANCE", start_maintenance: { machines: [machine] } });
      return;
    case "up":
      call(world, { type: "STOP_MAINTENANCE", stop_maintenance: { machines: [machine] } });
      return;
  }
}

function call(world: World, body: JsonObject): void {
  const { status } = ask(world.master, "POST", "/api/v1", body, {
    operate: (change) => {
      const { said, effects } = operate(world.master.state, change, world.now);
      world.do(effects);
      return said;
    },
  });
  assert.notEqual(status, 500);
}

function assertSound({ master, hosts }: World, isHeard = true): void {
  const { state } = master;
  assertTidy(master);
  for (const agent of state.agents.values()) {
    const total = totalOf(agent);
    const offered = offersOn(state, agent.id).map(({ resources }) => resources);
    assert.ok(contains(total, sum([usedOn(agent), ...offered])), `${agent.id} gave more than it has`);
    const [own, now] = [agent.info.resources, total].map((some) => writeAmounts(amountsOf(some)));
    assert.deepEqual(now, own, `${agent.id} has as much as it was given`);
    const held = hosts.find(({ agentId }) => agentId === agent.id)?.agent?.state;
    if (isHeard && agent.connected && held?.registered === true) {
      assert.ok(
        contains(held.made, agent.made) && contains(agent.made, held.made),
        `${agent.id} knows what was made of its resources`,
      );
    }
  }
}

/** Nothing speaks of an agent or a framework that is not there any more. */
function assertTidy({ state, now }: Master): void {
  const { agents, completed, frameworks, offers, operations, operator, recovered, unreachable } = state;
  for (const { id, agentId, frameworkId } of offers.values()) {
    const agent = agents.get(agentId);
    assert.ok(agent !== undefined && isActive(state, agent), `${id} is of an agent that may be used`);
    assert.ok(frameworks.get(frameworkId)?.connection, `${id} is to somebody who hears of it`);
  }
  for (const { agentId } of operations.values()) assert.ok(agents.has(agentId), "operations are of agents");
  for (const { id, tasks } of frameworks.values()) {
    for (const [taskId, one] of tasks) {
      assert.equal(agents.get(one.agentId)?.tasks.get(taskKey(id, taskId)), one, "tasks are of agents");
    }
  }
  for (const id of [...operator.draining.keys(), ...operator.deactivated]) {
    assert.ok(agents.has(id) || recovered.has(id) || unreachable.has(id), `${id} is drained and known`);
  }
  const { inverse } = operator;
  const asked = [...inverse.offers.values(), ...inverse.filters];
  const known = new Set([...frameworks.keys(), ...completed.map(({ id }) => id)]);
  assert.ok(
    asked.every(({ frameworkId }) => frameworks.has(frameworkId)),
    "who is asked about maintenance is there",
  );
  for (const { agentId, frameworkId } of [...asked, ...inverse.answers]) {
    assert.ok(agents.has(agentId) && known.has(frameworkId), "answers are of those who are known");
  }
  assert.ok(nextDue(state) >= now, "nothing is overdue");
}

/** Once operators and frameworks are done everything is there for the next one. */
function assertRecovers(world: World): void {
  const { hosts } = world;
  world.pass(30_000);
  // Agents may have brought frameworks back whose end they did not hear of.
  for (const id of world.master.state.frameworks.keys()) {
    if (id !== world.frameworkId) world.do(world.master.call(id, { type: "TEARDOWN" }));
  }
  happen(world, { do: "tear down", host: 0 }, 0);
  world.pass(60_000);
  for (const role of ["other", "r"]) call(world, { type: "REMOVE_QUOTA", remove_quota: { role } });
  for (const [n, host] of hosts.entries()) {
    happen(world, { do: "up", host: n }, 0);
    // Its id is of no use any more: an operator removes what it keeps.
    if (world.master.state.gone.has(host.agentId ?? "")) host.agentId = undefined;
    world.start(host);
  }
  world.pass(60_000);
  // One that drains is drained only once something is acknowledged, or it comes back with nothing to do.
  for (const host of hosts) world.cut(host);
  world.pass(60_000);
  for (const n of hosts.keys()) happen(world, { do: "reactivate", host: n }, 0);
  // Until nobody waits for agents any more.
  world.pass(600_000);
  assertSound(world);
  const { state } = world.master;
  assert.equal(state.operations.size, 0, "operations are over");
  for (const { agent, agentId, info } of hosts) {
    assert.ok(agent?.state.registered, `${info.hostname} is registered`);
    assert.equal(agent.state.operations.size, 0, "agents know that operations are over");
    assert.equal(agent.state.runs.size, 0, "tasks are over");
    assert.equal(agent.state.drain, undefined, "draining is over");
    const offered = sum(offersOn(state, agentId!).map(({ resources }) => resources));
    assert.deepEqual(writeAmounts(amountsOf(offered)), writeAmounts(amountsOf(info.resources)));
  }
}
