import assert from "node:assert/strict";
import fc from "fast-check";
import { agentView } from "../../src/master/views/agent-view";
import { operate as change } from "../../src/master/machine";
import { offersOn, totalOf, usedOn } from "../../src/master/model";
import { operateAsOperator } from "../../src/master/operations/operator-operations";
import { contains, sum } from "../../src/resources/resources";
import { SEES_ALL } from "../../src/security/sight";
import type { JsonObject } from "../../src/wire/json";
import { operation } from "../../src/wire/messages";
import { accept, agentInfo, leadingMaster, offered, status, task, told } from "./fixtures";
import {
  RESOURCES,
  reserved,
  volume,
  named,
  RESERVE,
  UNRESERVE,
  CREATE,
  DESTROY,
  scene,
  operate,
} from "./operation-scenes";

const shape = (resources: readonly JsonObject[]) =>
  resources.map(({ name, scalar, role, reservation, disk }) => [
    name,
    (scalar as { value: number }).value,
    role,
    reservation === undefined ? "" : "dynamic",
    disk === undefined ? "" : "volume",
  ]);

describe("operations on offers", () => {
  it("reserve, create, destroy and unreserve, visible in the next offers and in /state, and kept by the agent", () => {
    const { master, agentId } = scene();
    const made = operate(master, RESERVE(reserved("disk", 1024), reserved("cpus", 1)), CREATE(volume("v")));
    assert.deepEqual(made.refused, []);
    assert.deepEqual(shape(made.resources).sort(), [
      ["cpus", 1, "*", "", ""],
      ["cpus", 1, "r", "dynamic", ""],
      ["disk", 1024, "*", "", ""],
      ["disk", 512, "r", "dynamic", ""],
      ["disk", 512, "r", "dynamic", "volume"],
      ["mem", 1024, "*", "", ""],
    ]);
    const kept = told(made.effects).filter((message) => message.kind === "operation");
    assert.deepEqual(kept.at(-1)?.made, master.state.agents.get(agentId)?.made);
    const agent = agentView(master.state, master.state.agents.get(agentId)!, SEES_ALL);
    const byRole = agent.reserved_resources as unknown as Record<string, JsonObject>;
    assert.deepEqual([byRole.r?.cpus, byRole.r?.disk], [1, 1024]);
    const back = operate(
      master,
      DESTROY(volume("v")),
      UNRESERVE(reserved("disk", 1024), reserved("cpus", 1)),
    );
    assert.deepEqual(back.refused, []);
    assert.deepEqual(shape(back.resources).sort(), [
      ["cpus", 2, "*", "", ""],
      ["disk", 2048, "*", "", ""],
      ["mem", 1024, "*", "", ""],
    ]);
    assert.deepEqual(master.state.agents.get(agentId)?.made, []);
  });

  it("let a task run on what was just reserved, and on a volume", () => {
    const { master, agentId } = scene();
    const info = { ...task("t", agentId), resources: [reserved("cpus", 1), volume("v")] };
    const { effects } = operate(
      master,
      RESERVE(reserved("cpus", 1), reserved("disk", 512)),
      CREATE(volume("v")),
      {
        type: "LAUNCH",
        launch: { task_infos: [info] },
      },
    );
    assert.ok(told(effects).some((message) => message.kind === "run"));
    assert.ok(!shape(operate(master).resources).some(([, , , , kind]) => kind === "volume"), "it is in use");
  });

  for (const [what, tag, info, operations, expected] of [
    [
      "reserving for another role",
      "1.11.0",
      named,
      [RESERVE(reserved("cpus", 1, {}, "x"))],
      /for a resource with role 'x', but the resource was allocated to role 'r'/,
    ],
    [
      "reserving for another role before 1.2",
      "1.0.4",
      named,
      [RESERVE(reserved("cpus", 1, {}, "x"))],
      /role 'x', but the framework can only reserve resources with role 'r'/,
    ],
    [
      "reserving for *, before 1.2",
      "1.1.3",
      { ...named, role: "*" },
      [RESERVE(reserved("cpus", 1))],
      /frameworks with that role cannot reserve/,
    ],
    [
      "reserving without a principal in 0.24",
      "0.24.2",
      {},
      [RESERVE(reserved("cpus", 1))],
      /A framework without a principal cannot reserve resources/,
    ],
    [
      "another's principal",
      "1.11.0",
      named,
      [RESERVE(reserved("cpus", 1, { reservation: { principal: "q" } }))],
      /does not match a reserved resource/,
    ],
    [
      "no principal where the framework has one",
      "1.11.0",
      named,
      [RESERVE(reserved("cpus", 1, { reservation: {} }))],
      /with no principal set/,
    ],
    ["reserving more than there is", "1.11.0", named, [RESERVE(reserved("cpus", 3))], /does not contain/],
    [
      "unreserving what is not reserved",
      "1.11.0",
      named,
      [UNRESERVE({ name: "cpus", type: "SCALAR", scalar: { value: 1 } })],
      /cpus\(allocated: r\):1 is not dynamically reserved/,
    ],
    ["a volume on what is not reserved", "1.11.0", named, [CREATE(volume("v"))], /does not contain/],
    [
      "two volumes of one id",
      "1.11.0",
      named,
      [RESERVE(reserved("disk", 1024)), CREATE(volume("v"), volume("v"))],
      /Persistence ID 'v' is not unique/,
    ],
    [
      "unreserving a volume",
      "1.11.0",
      named,
      [RESERVE(reserved("disk", 512)), CREATE(volume("v")), UNRESERVE(volume("v"))],
      /Please destroy the persistent volume first/,
    ],
    [
      "destroying part of a volume",
      "1.11.0",
      named,
      [RESERVE(reserved("disk", 512)), CREATE(volume("v")), DESTROY(volume("v", 256))],
      /Persistent volumes not found/,
    ],
    ["destroying what is not there", "1.11.0", named, [DESTROY(volume("v"))], /Persistent volumes not found/],
    [
      "a disk of a resource provider",
      "1.11.0",
      named,
      [{ type: "CREATE_DISK" }],
      /'source' is not managed by a resource provider/,
    ],
  ] as const) {
    it(`refuse ${what}`, () => {
      const { master } = scene(tag, info);
      const { refused } = operate(master, ...operations);
      assert.equal(refused.length, 1);
      assert.match(refused[0]!, expected);
    });
  }

  it("resize volumes from 1.6 on", () => {
    const { master } = scene();
    operate(master, RESERVE(reserved("disk", 1024)), CREATE(volume("v")));
    const grown = operate(master, {
      type: "GROW_VOLUME",
      grow_volume: { volume: volume("v"), addition: reserved("disk", 256) },
    });
    assert.deepEqual(grown.refused, []);
    assert.ok(shape(grown.resources).some(([, value, , , kind]) => value === 768 && kind === "volume"));
    const shrunk = operate(master, {
      type: "SHRINK_VOLUME",
      shrink_volume: { volume: volume("v", 768), subtract: { value: 700 } },
    });
    assert.deepEqual(shrunk.refused, []);
    assert.ok(shape(shrunk.resources).some(([, value, , , kind]) => value === 68 && kind === "volume"));
  });

  it("offer reservations in the form that a framework understands", () => {
    const { master } = scene("1.11.0", { ...named, capabilities: [{ type: "RESERVATION_REFINEMENT" }] });
    const { resources } = operate(master, RESERVE(reserved("cpus", 1)));
    const mine = resources.find(({ reservations }) => reservations !== undefined);
    assert.deepEqual(mine?.reservations, [{ type: "DYNAMIC", role: "r", principal: "p" }]);
    assert.equal(mine.reservation, undefined);
  });

  it("stay with the agent when it comes to a new leader", () => {
    const { master, agentId } = scene();
    operate(master, RESERVE(reserved("cpus", 1)));
    const { made } = master.state.agents.get(agentId)!;
    const next = leadingMaster();
    next.happen({
      kind: "agent",
      message: {
        kind: "reregister",
        agentId,
        info: agentInfo(1, RESOURCES),
        frameworks: [],
        tasks: [],
        executors: [],
        made,
      },
    });
    assert.deepEqual(
      shape(
        offered(next.subscribe("d", { role: "other" })).flatMap(({ raw }) => raw.resources as JsonObject[]),
      )[0],
      ["cpus", 1, "*", "", ""],
    );
  });
});

describe("resources under random operations", () => {
  const moves = fc.array(
    fc.record({ kind: fc.nat(9), amount: fc.integer({ min: 1, max: 12 }), id: fc.nat(2) }),
    {
      maxLength: 40,
    },
  );

  /** One of three volumes can be shared. */
  const made = (id: number, size: number): JsonObject => ({
    ...volume(`v${id}`, size),
    ...(id === 0 ? { shared: {} } : {}),
  });
  const sharing = { ...named, capabilities: [{ type: "SHARED_RESOURCES" }] };

  it("are never oversold: what is used and offered is within the agent's total, and the total stays what it was", async () => {
    await fc.assert(
      fc.property(moves, (list) => {
        const { master, agentId } = scene("1.11.0", sharing);
        master.subscribe("d", { role: "r", checkpoint: true, ...sharing });
        list.forEach(({ kind, amount, id }, n) => {
          const framework = `M-000${n % 2}`;
          const own = [...master.state.offers.values()].filter((offer) => offer.frameworkId === framework);
          const ids = own.map((offer) => offer.id);
          const size = amount * 64;
          const operations = [
            [RESERVE(reserved("disk", size), reserved("cpus", amount / 10))],
            [UNRESERVE(reserved("disk", size))],
            [CREATE(made(id, size))],
            [DESTROY(made(id, size))],
            [UNRESERVE(reserved("cpus", amount / 10))],
          ][kind];
          if (operations !== undefined) {
            master.call(framework, {
              type: "ACCEPT",
              accept: {
                offer_ids: ids.map((value) => ({ value })),
                operations,
                filters: { refuse_seconds: 0 },
              },
            });
          } else if (kind === 5) {
            const resources = [reserved("cpus", amount / 10), made(id, size)].slice(0, 1 + (n % 2));
            master.call(
              framework,
              accept(ids, [{ ...task(`t${n}`, agentId), resources }, task(`u${n}`, agentId)], 0),
            );
          } else if (kind === 6) {
            const [running] = master.state.agents.get(agentId)!.tasks.values();
            if (running !== undefined) {
              master.update(
                agentId,
                running.frameworkId,
                status(running.info.task_id.value, "TASK_FINISHED"),
              );
            }
          } else if (kind === 7 || kind === 8) {
            const [first, second] = [
              [RESERVE(reserved("disk", size), reserved("cpus", amount / 6)), CREATE(made(id, size))],
              [UNRESERVE(reserved("cpus", amount / 6)), DESTROY(made(id, size))],
            ][kind - 7]!;
            const asked = operation(n % 2 === 0 ? first : second, "operation");
            const { said } = change(
              master.state,
              (step) => operateAsOperator(step, agentId, asked),
              master.now,
            );
            assert.ok([202, 400, 409].includes(said.status));
          } else {
            master.pass(1_000);
          }
          const agent = master.state.agents.get(agentId)!;
          const total = totalOf(agent);
          const out = offersOn(master.state, agentId).map((offer) => offer.resources);
          assert.ok(contains(total, sum([usedOn(agent), ...out])));
          for (const name of ["cpus", "mem", "disk"]) {
            const all = (resources: typeof total) =>
              resources.reduce((s, r) => s + (r.kind === "scalar" && r.name === name ? r.thousandths : 0), 0);
            assert.equal(all(total), all(agent.info.resources), name);
          }
        });
      }),
      { numRuns: 300 },
    );
  });
});
