import type { ResolvedImage } from "../inputs";

/**
 * A small supervisor that serves as the entrypoint of a Mesos container. It allows Mesos to be restarted or upgraded
 * without replacing the container.
 */
export const keeperProgram = "mesos-keeper";

/** The placeholder command that the container's supervisor runs until Mesos is started. */
export const waiting = { program: "sleep", argv: ["infinity"] } as const;

/** The link that the supervisor points to the current release's folder. Must match images/mesos/keeper.cpp. */
export const releaseLink = "/usr/lib/mesos/release";

/** Returns the command for one of Mesos' programs. A carried build is not on the PATH, because ours is. */
export function programIn({ carries }: Pick<ResolvedImage, "carries">, program: string): string {
  return carries === undefined ? program : `${releaseLink}/bin/${program}`;
}
