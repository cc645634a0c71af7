import { spawn } from "node:child_process";
import { once } from "node:events";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { Scene, type Stage } from "./scene";

/** An observable behaviour of the Mesos fetcher, checks or executors, and its test. */
export interface Behaviour {
  readonly title: string;
  /**
   * Where the expected behaviour comes from: a file in apache/mesos and, optionally, the name of a test in
   * that file.
   */
  readonly source: string;
  /**
   * "recorded": Mesos' own programs of 1.4.3 and 1.11.0 were seen to behave like this. "read": the behaviour
   * was only read in `source`. "ours": Mesos behaves differently, and `explain apache` says so.
   */
  readonly evidence: "recorded" | "read" | "ours";
  /**
   * Whether this test case is part of `npm test`, which runs it on a single agent that has only the Mesos
   * containerizer.
   */
  readonly sample?: true;
  /** Whether the framework has the capability TASK_KILLING_STATE. */
  readonly killingState?: true;
  readonly test: (scene: Scene) => Promise<unknown>;
}

/** Runs a behaviour's test in a new framework, and removes the framework and its tasks afterwards. */
export async function observe(behaviour: Behaviour, stage: Stage): Promise<void> {
  await using scene = await Scene.open(stage, behaviour.killingState ?? false);
  await behaviour.test(scene);
}

export interface FileServer extends Disposable {
  readonly url: string;
}

/** Starts the test file server (server.py) on an address of this machine that the cluster can reach. */
export async function fileServer(host: string, protocol: "http" | "ftp"): Promise<FileServer> {
  const program = path.join(packageRoot, "test/release/behaviours/server.py");
  const child = spawn("python3", [program, host, "0", protocol], { stdio: ["ignore", "pipe", "inherit"] });
  const [port] = (await once(child.stdout, "data", { signal: AbortSignal.timeout(30_000) })) as [Buffer];
  return { url: `${protocol}://${host}:${String(port).trim()}`, [Symbol.dispose]: () => void child.kill() };
}
