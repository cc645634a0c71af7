import type { ReadinessNode } from "../../model/plan";
import { docker, dockerStream } from "../../engine/docker";
import { dockerSource } from "../../engine/docker-source";
import { type HostLinks, linkOf } from "../../connection/host-links";

/** The folder in work_dir where a master stores agents, quotas and weights. */
const log = "replicated_log";
/** The timeout for copying the registry, in seconds. The registry is only a few megabytes in size. */
const timeout = 300;

/** Copies the registry to a master that has not started yet. The source master must be stopped during the copy. */
export async function copyRegistry(
  from: ReadinessNode & { readonly program: { readonly folder: string } },
  to: ReadinessNode & { readonly program: { readonly folder: string } },
  links: HostLinks,
): Promise<void> {
  const { engine } = linkOf(links, to.host);
  // Remove any partial registry that an interrupted copy left behind.
  await docker(["exec", to.container, "rm", "-rf", `${to.program.folder}/${log}`], { engine });
  const source = dockerSource(["cp", `${from.container}:${from.program.folder}/${log}`, "-"], {
    engine: linkOf(links, from.host).engine,
  });
  try {
    await dockerStream(["cp", "-", `${to.container}:${to.program.folder}`], {
      engine,
      timeout,
      stdin: source.output,
    });
  } catch (error) {
    const failure = await source.failure();
    throw failure === undefined
      ? error
      : new Error(`the registry of ${from.key} cannot be read: ${failure.stderr}`);
  } finally {
    source.end();
  }
}
