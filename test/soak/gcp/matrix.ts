// Starts matrix runs in the fake project, and holds them in their tests.
import assert from "node:assert/strict";
import { existsSync, rmSync } from "node:fs";
import * as path from "node:path";
import { waitUntil } from "../../../core/base/wait";
import type { Running } from "../../helpers/harness";
import type { Rig, User } from "./rig";

const reachMesos = 'curl --silent --fail --max-time 20 "http://$MESOS_MATRIX_MASTER/version"';

/** Writes a matrix whose test creates the file `begun`, waits while the file `hold` exists, and then queries Mesos. */
export function writeMatrix(user: User, where: object, mesos: string[]): string {
  const script = `touch ${user.folder}/begun; while [ -e ${user.folder}/hold ]; do sleep 1; done; ${reachMesos}`;
  const cluster = { mesos: { image: "apache" }, timings: "fast", agents: [{ count: 1 }] };
  rmSync(path.join(user.folder, "begun"), { force: true });
  return user.file("matrix.yaml", {
    ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", name: "pools", axes: { mesos } },
    ...("runOn" in where ? { cluster, ...where } : { cluster: { ...cluster, ...where } }),
    test: { command: ["sh", user.file("test.sh", script)], timeout: "10m", framework: false },
  });
}

export function start(
  user: User,
  command: string,
  where: object,
  mesos: string[],
  ...flags: string[]
): Running {
  return user.start(["bin/mesos-matrix", command, writeMatrix(user, where, mesos), ...flags], {
    cwd: user.folder,
  });
}

export async function until(running: Running, isReached: () => boolean): Promise<void> {
  const isOver = (): boolean => isReached() || running.child.exitCode !== null;
  await waitUntil(isOver, Boolean, { timeoutSeconds: 900, pauseMilliseconds: 200 });
  if (!isReached()) assert.fail(JSON.stringify(await running.ended));
}

export const testBegins = (user: User, running: Running): Promise<void> =>
  until(running, () => existsSync(path.join(user.folder, "begun")));

export const inserts = ({ api }: Rig): number =>
  api.writes.filter((write) => write.startsWith("compute.instances.insert")).length;
