import { javaVersions } from "../../../../core/mesos/images/java";
import { advise } from "../../../../core/base/advice";
import { oneLine } from "../../../report/text";
import type { Evidence, TaskOutput } from "../evidence";
import { completeExchange, firstMatch, nodesWithRole, type Cause, libprocessRemedy } from "./cause";
import { taskLabel } from "../../../report/reason-labels";

export const notLoaded =
  /Failed to load native Mesos library|no mesos in java\.library\.path|Could not initialize class org\.apache\.mesos\.Mesos\w+Driver/;

/** The difference between a class file version and its Java release. For example, Java 17 writes version 61. */
const classFileOffset = 44;

/**
 * Failure causes that are specific to JVM frameworks. They are checked before the generic `failed-task` cause,
 * which would only quote the last line of the task's output.
 */
export const jvmCauses: readonly Cause[] = [
  {
    id: "no-libmesos",
    title: "a scheduler or an executor that cannot load libmesos",
    source: "apache/mesos src/java/generated/org/apache/mesos/MesosNativeLibrary.java.in",
    find: (evidence) => {
      const task = failedWith(evidence, notLoaded)?.task;
      if (task !== undefined)
        return `the executor of ${taskLabel(task.id)} on ${task.agent} cannot load libmesos\n  use image: apache for agents, or add the library to the image in which the executor runs`;
      if (firstMatch(evidence.test?.lines ?? [], notLoaded) === undefined) return undefined;
      return evidence.plan.libmesos === undefined
        ? "the test needs the native library libmesos\n  write libmesos: true under cluster:"
        : "the test's JVM does not load our libmesos\n  check that your shell, test.env or build tool neither sets nor removes MESOS_NATIVE_JAVA_LIBRARY";
    },
  },
  {
    id: "libmesos-lacks",
    title: "a call or a class that the test's libmesos does not have",
    source: "mesos-matrix images/mesos/jni/scheduler_driver.cpp, images/mesos/jni/java_release.cpp",
    find: ({ test }) => {
      const lines = test?.lines ?? [];
      const [, call, since] =
        firstMatch(lines, /The (scheduler driver of Mesos \S+ has no .+?, which was added in ([\d.]*\d))/) ??
        [];
      if (call !== undefined)
        return `the ${call}\n  to test older masters with a newer driver, write libmesos: "${since}"`;
      const missing = firstMatch(lines, /The (libmesos of mesos-matrix has no \w+(?: log)?)/)?.[1];
      return missing === undefined
        ? undefined
        : `the ${missing}\n  ${advise("explain", "apache")} lists its limits`;
    },
  },
  {
    id: "no-java",
    title: "agents without the Java that a task needs",
    source: "messages of dash, bash and the JVM, and of Spark's bin/spark-class",
    find: (evidence) => {
      const missing = failedWith(
        evidence,
        /(?<![\w/])java: (?:command )?not found|JAVA_HOME is not set/,
      )?.task;
      if (missing !== undefined)
        return `${taskLabel(missing.id)} needs Java, which ${missing.agent} does not have\n  write java: true in its group of agents`;
      const refused = failedWith(evidence, /^Unrecognized VM option '.*'/m);
      if (refused !== undefined)
        return `the JVM of ${taskLabel(refused.task.id)} on ${refused.task.agent} did not start: ${oneLine(refused.match[0], 120)}\n  remove that option, or give the agents a Java that has it, as in java: 8`;
      const newer = failedWith(evidence, /\(class file version (\d+)\.0\).* versions up to (\d+)\.0/);
      if (newer === undefined) return undefined;
      const [compiled, present] = newer.match.slice(1).map((format) => Number(format) - classFileOffset);
      const enough = javaVersions.find((version) => version >= (compiled ?? 0));
      const other =
        enough === undefined
          ? "add a newer Java with install:"
          : `write java: ${enough} in its group of agents`;
      return `${taskLabel(newer.task.id)} was compiled for Java ${compiled}, but ${newer.task.agent} has Java ${present}\n  compile with --release ${present}, or ${other}`;
    },
  },
];

/** Detects a scheduler that keeps resubscribing because the master's replies cannot reach it. */
export const unreachableScheduler: Cause = {
  id: "no-way-back",
  title: "a libmesos scheduler that the master cannot connect to",
  source: "apache/mesos src/sched/sched.cpp, src/master/master.cpp",
  find: (evidence) => {
    const messages = (completeExchange(evidence) ?? []).filter(({ protocol }) => protocol === "libmesos");
    // A master that does not lead drops every call.
    const leaders = nodesWithRole(evidence, "master").filter(
      ({ metrics }) => metrics["master/elected"] === 1,
    );
    const attempts = new Map<string | undefined, number>();
    for (const { type, pid, master } of messages)
      if (type === "SUBSCRIBE" && leaders.some(({ plan }) => plan.key === master))
        attempts.set(pid, (attempts.get(pid) ?? 0) + 1);
    for (const { kind, pid } of messages) if (kind === "event") attempts.delete(pid);
    // Require at least three subscription attempts, because a slow master can cause a single retry.
    const [pid] = [...attempts].find(([, count]) => count > 2) ?? [];
    if (pid === undefined) return undefined;
    const address = oneLine(pid.split("@")[1] ?? "", 80);
    const remedy = address.startsWith(`${evidence.plan.network?.gateway}:`)
      ? "allow connections from the cluster's network in this machine's firewall"
      : "set LIBPROCESS_IP to MESOS_MATRIX_HOST_IP";
    return `the master cannot connect back to the scheduler at ${address}\n  ${libprocessRemedy(evidence, address) ?? `${remedy}, or use test.image`}`;
  },
};

function failedWith(
  { tasks }: Evidence,
  pattern: RegExp,
): { readonly task: TaskOutput; readonly match: RegExpExecArray } | undefined {
  for (const task of tasks.filter(({ state }) => ["TASK_FAILED", "TASK_LOST"].includes(state))) {
    const match = pattern.exec(task.stderr);
    if (match !== null) return { task, match };
  }
  return undefined;
}
