// The files of `test.service` are copied rather than mounted, because its container may be on another machine, and a
// warm cluster's is created before its cell's folder is known.
import * as path from "node:path";
import { Readable } from "node:stream";
import { serviceOut } from "../../../core/config/test-service";
import { apiVariable, dockerArgs, dockerFailure } from "../../../core/engine/docker";
import { dockerStream } from "../../../core/engine/docker-stream";
import { errorMessage } from "../../../core/base/errors";
import { startProgram } from "../../../core/engine/program";
import type { UnreadFile } from "../../report/run-report";
import { copyTimeout } from "./test-files-copy";

export interface ServiceContainer {
  readonly container: string;
  readonly engine: string | undefined;
}

/** Creates `MESOS_MATRIX_OUT`, writable for whichever user the service runs as. */
export async function createOutFolder(
  { container, engine }: ServiceContainer,
  signal: AbortSignal,
): Promise<void> {
  const { Header } = await import("tar");
  const { dir, base } = path.posix.parse(serviceOut);
  // One header, and the two empty blocks that end an archive.
  const archive = Buffer.alloc(3 * 512);
  new Header({ path: `${base}/`, type: "Directory", mode: 0o777, size: 0, mtime: new Date() }).encode(
    archive,
  );
  const stdin = Readable.from([archive]);
  await dockerStream(["cp", "-", `${container}:${dir}`], { timeout: copyTimeout, engine, signal, stdin });
}

/**
 * Copies the regular files at or below a path in the container, if it exists. No file of ours is overwritten.
 * @param placeOf returns a file's path below `out`, or undefined to leave it
 * @returns what could not be copied
 */
export async function copyFromService(
  { container, engine }: ServiceContainer,
  source: string,
  out: string,
  placeOf: (file: string, written: number) => string | undefined,
): Promise<UnreadFile[]> {
  const { ReadEntry, UnpackSync } = await import("tar");
  const unread: UnreadFile[] = [];
  const fail = (error: unknown): void =>
    void unread.push({ file: source, reason: `was not copied in full: ${errorMessage(error)}` });
  const place = (entry: InstanceType<typeof ReadEntry>): boolean => {
    const file = path.posix.join(path.posix.dirname(source), entry.path);
    const target = placeOf(file, entry.mtime?.getTime() ?? Infinity);
    if (target === undefined || entry.type === "Directory") return false;
    if (entry.type !== "File" && file.endsWith(".xml"))
      unread.push({ file, reason: "is not a regular file" });
    [entry.path, entry.mode] = [target, 0o644];
    return entry.type === "File";
  };
  const archive = new UnpackSync({
    ...{ cwd: out, keep: true, preserveOwner: false, strict: true },
    filter: (_, entry) => entry instanceof ReadEntry && place(entry),
  }).on("error", fail);
  const args = ["cp", "--follow-link", `${container}:${source}`, "-"];
  const { child, ended } = startProgram("docker", dockerArgs(args, { engine }), {
    stdio: ["ignore", "pipe", "pipe"],
    env: apiVariable(engine),
    timeout: copyTimeout,
  });
  for await (const chunk of child.stdout ?? []) archive.write(chunk as Buffer);
  const end = await ended;
  if (end.code === 0) archive.end();
  else if (!/could not (?:find|be found)|no such container:path/i.test(end.stderr))
    fail(dockerFailure(args, end, copyTimeout));
  return unread;
}
