// A test command whose framework makes the mistake that its argument names.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { TestScheduler } from "../integration/scheduler";
import { until } from "../integration/until";

const { MESOS_MATRIX_MASTER = "", MESOS_MATRIX_OUT = "", MESOS_MATRIX_CLUSTER = "" } = process.env;
const [address = "", port = ""] = MESOS_MATRIX_MASTER.split(":");
const master = { host: address, port: Number(port) };

/** Relaunches a failing task until the file exists, and prints nothing about it. */
async function crashLoop(stopFile: string): Promise<void> {
  using scheduler = await TestScheduler.subscribe(master);
  for (let n = 0; !existsSync(stopFile); n++) {
    await scheduler.launch(`worker-${n}`, `echo no main class in ${process.env.JAR ?? ""} >&2; exit 1`);
    await scheduler.reached(`worker-${n}`, "TASK_FAILED");
  }
  process.stderr.write("gave up waiting for a worker\n");
  process.exitCode = 1;
}

/** Leaves one TASK_RUNNING unacknowledged during the cell's drill, and then during one of the drill command. */
async function noAcknowledgement(): Promise<void> {
  using scheduler = await TestScheduler.subscribe(master, { checkpoint: true }, { acknowledges: false });
  await scheduler.launch("lone", "exec sleep 600");
  await until("the cell's drill", () => existsSync(path.join(MESOS_MATRIX_OUT, "drilled")) || undefined, 300);
  const drill = ["drill", MESOS_MATRIX_CLUSTER, "agent-restarts", "--when", "now", "--waive", "updates"];
  await once(spawn("mesos-matrix", drill, { stdio: "inherit" }), "close");
}

void (process.argv[2] === "crash-loop" ? crashLoop(process.argv[3] ?? "") : noAcknowledgement());
