// A test command: `tasks.js IMAGE AGENTS`. It starts a Docker task in HOST and in BRIDGE mode on each agent, waits for
// the cell's drill if there is one, and kills the tasks. It fails unless all of them ran until then.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { TestScheduler } from "../../helpers/scheduler";
import { until } from "../../helpers/until";

const seconds = 300;

async function main([image = "", agents = ""]: readonly string[]): Promise<void> {
  const { MESOS_MATRIX_MASTER = "", MESOS_MATRIX_DRILL = "", MESOS_MATRIX_OUT = "" } = process.env;
  const [host = "", port] = MESOS_MATRIX_MASTER.split(":");
  using scheduler = await TestScheduler.subscribe({ host, port: Number(port) }, { checkpoint: true });
  await until("an offer of each agent", () => scheduler.offers.length >= Number(agents) || undefined);

  const ids: string[] = [];
  for (const [i, { id, agent_id }] of scheduler.offers.splice(0).entries()) {
    const task_infos = ["HOST", "BRIDGE"].map((network) => ({
      ...{ name: network, task_id: { value: `${network}-${i}` }, agent_id },
      resources: Object.entries({ cpus: 0.1, mem: 32 }).map(([name, value]) => ({
        ...{ name, type: "SCALAR", scalar: { value } },
      })),
      // Only the agent's image contains mesos-agent, so the task fails unless it has a container of its own.
      command: { value: "! command -v mesos-agent || exit 1; trap exit TERM; sleep 3600 & wait" },
      container: { type: "DOCKER", docker: { image, network } },
    }));
    ids.push(...task_infos.map(({ task_id }) => task_id.value));
    const operations = [{ type: "LAUNCH", launch: { task_infos } }];
    await scheduler.call({ type: "ACCEPT", accept: { offer_ids: [id], operations } });
  }

  const allReach = (wanted: string): Promise<true> =>
    until(
      `${wanted} of all tasks`,
      () => {
        for (const { task_id, state, message = "" } of scheduler.updates)
          assert.match(state, /STARTING|RUNNING|KILLED/, `${task_id.value} is in ${state}: ${message}`);
        const reached = scheduler.updates.filter(({ state }) => state === wanted);
        return ids.every((id) => reached.some(({ task_id }) => task_id.value === id)) || undefined;
      },
      seconds,
    );
  await allReach("TASK_RUNNING");
  const drilled = path.join(MESOS_MATRIX_OUT, "drilled");
  if (MESOS_MATRIX_DRILL !== "") await until("the drill", () => existsSync(drilled) || undefined, seconds);
  for (const value of ids) await scheduler.call({ type: "KILL", kill: { task_id: { value } } });
  await allReach("TASK_KILLED");
  await scheduler.call({ type: "TEARDOWN" });
  process.stdout.write(`${ids.length} Docker tasks ran\n`);
}

void main(process.argv.slice(2));
