// Tells a program that cannot run from one that exits because it waits for another. Apps and the user's containers share this.

/** Why a command cannot run. */
export type CommandFault = "missing" | "not-executable";

/**
 * How long a command must keep failing in this way before we give up. Meanwhile Marathon may try another agent, or another
 * container may write the program to a shared volume.
 */
export const commandFaultMilliseconds = 10_000;

/**
 * What Mesos (src/slave/containerizer/mesos/launch.cpp) and runc print if `exec` fails. No shell is involved, so the exit
 * code does not show it.
 */
const failedExec =
  /^(?:\[mesos-[\w-]+\] )?(?:Failed to execute (?:command|'.*')|exec \/.*|standard_init_linux\.go:\d+: exec user process caused):? "?(no such file or directory|permission denied|exec format error)"?$/i;

/**
 * Returns undefined if a program ended for any other reason.
 * @param exitCode 127 and 126 are what a shell, an init process and `docker run` use for these faults
 * @param lastLines the end of the program's output
 */
export function commandFault(
  exitCode: number | undefined,
  lastLines: readonly string[] = [],
): CommandFault | undefined {
  if (exitCode === 127) return "missing";
  if (exitCode === 126) return "not-executable";
  const reason = lastLines.map((line) => failedExec.exec(line.trim())?.[1]).findLast(Boolean);
  if (reason === undefined) return undefined;
  return /^no such/i.test(reason) ? "missing" : "not-executable";
}

/** Continues a sentence that begins with the name of an app or a container. */
export function commandFaultText(fault: CommandFault): string {
  return `keeps exiting, because a program in its command is ${fault === "missing" ? "missing" : "not executable"}`;
}

export const notExecutableRemedy =
  "make the file executable with chmod +x, or start it with its interpreter, such as sh";
