import * as path from "node:path";
import type { ReadEntry } from "tar";
import { archiveOfEntries, extractArchive } from "../../../core/engine/archives";
import {
  apiVariable,
  checkedApiVariable,
  docker,
  dockerArgs,
  dockerFailure,
  dockerStream,
} from "../../../core/engine/docker";
import { inspectContainers } from "../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../core/engine/docker-types";
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { graceSeconds } from "../../../core/system/child-process";
import type { CellJob } from "../../worker/protocol";
import { copyTimeout, forwardMarkerFiles } from "./test-files-copy";
import type { TestProcess } from "./test-process";
import { Readable } from "node:stream";
import { fixedPart } from "../../../core/base/paths";
import { serviceOut } from "../../../core/model/node-paths";
import { startProgram } from "../../../core/system/program";
import type { UnreadFile } from "../../report/run-report";

/** Prepares to run the container of `test.service`, which was created with its cluster but never started. */
export async function serviceProcess(
  { test, out }: CellJob,
  service: ServiceContainer,
  signal: AbortSignal,
): Promise<TestProcess> {
  const { container, engine } = service;
  const inspect = async (): Promise<DockerContainer> => {
    const [found] = await inspectContainers([container], { engine });
    if (found === undefined) throw new PreconditionError(`the test's container ${container} was removed`);
    return found;
  };
  await createOutFolder(service, signal);
  const env = await checkedApiVariable(engine);
  const stopForwarding = forwardMarkerFiles(container, out, signal, { root: serviceOut, engine });
  return {
    argv: ["docker", ...dockerArgs(["start", "--attach", container], { engine })],
    env,
    confirm: async (end) => {
      const { State } = await inspect();
      if (end.timedOut || signal.aborted) {
        // A client that had to be killed has passed SIGTERM on, and waited. With `tty`, it exits at once instead.
        await docker(["stop", "-t", String(end.signal === "SIGKILL" ? 0 : graceSeconds), container], {
          engine,
        });
        return end;
      }
      if (State.Status === "running" || (State.Status === "created" && State.Error === ""))
        throw new PreconditionError(
          `lost the connection to the test's container ${container}\nsee test.log, and run the cell again`,
        );
      return State.Status === "exited" ? { ...end, code: State.ExitCode } : end;
    },
    copyResults: async () => {
      const unread = await copyFromService(service, serviceOut, out, (file) =>
        path.posix.relative(serviceOut, file),
      );
      const pattern = test.service?.junit;
      if (pattern === undefined) return unread;
      // Older results came with the image, or from another run. An archive has only whole seconds.
      const started = Math.floor(Date.parse((await inspect()).State.StartedAt) / 1000) * 1000;
      const placeOf = (file: string, written: number): string | undefined =>
        written >= started && path.posix.matchesGlob(file, pattern) ? file.slice(1) : undefined;
      return [...unread, ...(await copyFromService(service, fixedPart(pattern), out, placeOf))];
    },
    collectFiles: () => Promise.resolve(stopForwarding()),
    remove: () => Promise.resolve(void stopForwarding()),
  };
}

// The files of `test.service` are copied rather than mounted, because its container may be on another machine, and a
// warm cluster's is created before its cell's folder is known.

interface ServiceContainer {
  readonly container: string;
  readonly engine: string | undefined;
}

/** Creates `MESOS_MATRIX_OUT`, writable for whichever user the service runs as. */
async function createOutFolder({ container, engine }: ServiceContainer, signal: AbortSignal): Promise<void> {
  const { dir, base } = path.posix.parse(serviceOut);
  const stdin = Readable.from([await archiveOfEntries([{ path: `${base}/`, mode: 0o777 }])]);
  await dockerStream(["cp", "-", `${container}:${dir}`], { timeout: copyTimeout, engine, signal, stdin });
}

/**
 * Copies the regular files at or below a path in the container, if it exists. No file of ours is overwritten.
 * @param placeOf returns a file's path below `out`, or undefined to leave it
 * @returns what could not be copied
 */
async function copyFromService(
  { container, engine }: ServiceContainer,
  source: string,
  out: string,
  placeOf: (file: string, written: number) => string | undefined,
): Promise<UnreadFile[]> {
  const unread: UnreadFile[] = [];
  const fail = (error: unknown): void =>
    void unread.push({ file: source, reason: `was not copied in full: ${errorMessage(error)}` });
  const place = (entry: ReadEntry): boolean => {
    const file = path.posix.join(path.posix.dirname(source), entry.path);
    const target = placeOf(file, entry.mtime?.getTime() ?? Infinity);
    if (target === undefined || entry.type === "Directory") return false;
    if (entry.type !== "File" && file.endsWith(".xml"))
      unread.push({ file, reason: "is not a regular file" });
    entry.path = target;
    entry.mode = 0o644;
    return entry.type === "File";
  };
  const args = ["cp", "--follow-link", `${container}:${source}`, "-"];
  const { child, ended } = startProgram("docker", dockerArgs(args, { engine }), {
    stdio: ["ignore", "pipe", "pipe"],
    env: apiVariable(engine),
    timeout: copyTimeout,
  });
  const extracted = extractArchive(child.stdout ?? Readable.from([]), {
    cwd: out,
    keep: true,
    filter: (_, entry) => place(entry),
    onwarn: (_, message) => fail(message),
  });
  const [result] = await Promise.allSettled([extracted]);
  const end = await ended;
  if (end.code === 0) {
    if (result.status === "rejected") fail(result.reason);
  } else if (!/could not (?:find|be found)|no such container:path/i.test(end.stderr))
    fail(dockerFailure(args, end, copyTimeout));
  return unread;
}
