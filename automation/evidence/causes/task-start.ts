import type { Evidence } from "../evidence";
import { firstMatch, ofRole, type Cause } from "./cause";

interface Refusal {
  readonly said: RegExp;
  /** @param what the first part of the line that is in parentheses */
  readonly told: (what: string) => string;
}

/** Why an agent did not start a task, in its own words: in its log, and in the task's last status, which tests print. */
const refusals: readonly Refusal[] = [
  {
    said: /Failed to run '[^']* pull ([^\s']+)'/,
    told: (image) =>
      `the image ${image} of a task could not be pulled; build it on this machine, or name one that a registry has`,
  },
  {
    said: /None of the enabled containerizers \(([^)]+)\) could create a container/,
    told: (containerizers) =>
      `a task needs a container that its agent cannot create: the agent has the containerizer ${containerizers} alone; for tasks in Docker write containerizers: "docker,mesos" in its group`,
  },
  {
    said: /Failed to chown \S+ to '([^']+)': No such user/,
    told: (user) =>
      `a task must run as the user ${user}, which the agent's image does not have; leave out the flag switch_user, or let the framework name an existing user, such as root`,
  },
];

/** It looks like a test's own trouble: what the agent says may hold any error, even that of a registry's name. */
export const taskStart: Cause = {
  id: "task-start",
  title: "a task that its agent could not start",
  source: "apache/mesos src/docker/docker.cpp, src/slave/slave.cpp, src/slave/paths.cpp",
  find: (evidence: Evidence) => {
    const lines = [...ofRole(evidence, "agent").flatMap(({ log }) => log), ...(evidence.test?.lines ?? [])];
    for (const { said, told } of refusals) {
      const [, what] = firstMatch(lines, said) ?? [];
      if (what !== undefined) return told(what);
    }
    return undefined;
  },
};
