/**
 * A small supervisor that serves as the entrypoint of a Mesos container. It allows Mesos to be restarted or upgraded
 * without replacing the container.
 */
export const keeperProgram = "mesos-keeper";

/** The placeholder command that the container's supervisor runs until Mesos is started. */
export const waiting = { program: "sleep", argv: ["infinity"] } as const;
