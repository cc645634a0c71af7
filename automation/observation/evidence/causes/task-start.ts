import type { Evidence } from "../evidence";
import { firstMatch, nodesWithRole, type Cause } from "./cause";

interface Refusal {
  readonly pattern: RegExp;
  /**
   * Builds the explanation for the user.
   * @param what the first capture group of the error pattern
   */
  readonly explain: (what: string) => string;
}

/**
 * Patterns for the errors that an agent reports when it cannot start a task. The errors appear in the agent's log,
 * and also in the test's output if the test prints the task's final status.
 */
const refusals: readonly Refusal[] = [
  {
    pattern: /Failed to run '[^']* pull ([^\s']+)'/,
    explain: (image) =>
      `the image ${image} of a task could not be pulled\n  build it on this machine, or use one from a registry`,
  },
  {
    pattern: /None of the enabled containerizers \(([^)]+)\) could create a container/,
    explain: (containerizers) =>
      `a task needs a container that its agent cannot create: the agent has only the containerizer ${containerizers}\n  for Docker tasks, write containerizers: "docker,mesos" in its group`,
  },
  {
    pattern: /Failed to chown \S+ to '([^']+)': No such user/,
    explain: (user) =>
      `a task must run as the user ${user}, which the agent's image does not have\n  remove the flag switch_user, or have the framework use an existing user, such as root`,
  },
  {
    pattern: /Failed to bring up the loopback interface .*: exited with status (127)/,
    explain: () =>
      "a task on a CNI network needs the program ip, which the agent's image does not have\n  add the package iproute2 with install",
  },
];

/**
 * Detects a task that an agent could not start. This is easily mistaken for a bug in the test, because the
 * agent's message may quote any error, such as a failed DNS lookup for a registry.
 */
export const taskStart: Cause = {
  id: "task-start",
  title: "a task that its agent could not start",
  source: "apache/mesos src/docker/docker.cpp, src/slave/slave.cpp, src/slave/paths.cpp",
  find: (evidence: Evidence) => {
    const lines = [
      ...nodesWithRole(evidence, "agent").flatMap(({ log }) => log),
      ...(evidence.test?.lines ?? []),
    ];
    for (const { pattern, explain } of refusals) {
      const [, what] = firstMatch(lines, pattern) ?? [];
      if (what !== undefined) return explain(what);
    }
    return undefined;
  },
};
