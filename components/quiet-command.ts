/**
 * Keeps a command's stdout, which is JSON for our own use, out of Pulumi's progress. A command that an earlier release has
 * created does without, because a new input would make it run again.
 */
export const withoutStdout = { args: { logging: "stderr" }, ignoreChanges: ["logging"] } as const;
