import * as path from "node:path";
import { fixedPart, serviceOut } from "../../../core/config/test-service";
import { checkedApiVariable, docker, dockerArgs } from "../../../core/engine/docker";
import { inspectContainers } from "../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../core/engine/docker-types";
import { PreconditionError } from "../../../core/base/errors";
import { graceSeconds } from "../../../core/system/child-process";
import type { CellJob } from "../../worker/protocol";
import { copyFromService, createOutFolder, type ServiceContainer } from "./service-files";
import { forwardMarkerFiles } from "./test-files-copy";
import type { TestProcess } from "./test-process";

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
