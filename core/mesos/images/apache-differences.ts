import type { Fact } from "../fact";
import { libmesosLimits } from "./libmesos";

const fetcher = "apache/mesos src/launcher/fetcher.cpp";
const commandExecutor = "apache/mesos src/launcher/executor.cpp";

/**
 * The ways in which `image: apache` behaves differently from stock Mesos, each with what it means for a test. They arise
 * because the image uses our own fetcher, executors and JNI library. Each `source` points to the original code in
 * apache/mesos. The tests in test/release/behaviours cover the behaviour that is identical.
 */
export const apacheDifferences: readonly Fact[] = [
  {
    fact: "the fetcher and the executors write fewer and other lines to a sandbox's stderr, and mask passwords in URLs; do not assert on those lines",
    source: fetcher,
  },
  {
    fact: "a command task never sees MESOS_EXECUTOR_AUTHENTICATION_TOKEN; on Mesos it does unless --http_command_executor is set, so a test for leaked secrets cannot find that leak here",
    source: commandExecutor,
  },
  {
    fact: "the executors are Python programs with another start-up time and more private memory, which counts towards a task's limit; do not measure either here",
    source: commandExecutor,
  },
  {
    fact: "a command fails at about 128 KB of JSON, as on Mesos, but not at the same byte; do not test the exact limit",
    source: commandExecutor,
  },
  {
    fact: "a command health check of a task group with a timeout of a few milliseconds races with the agent, so its failures are counted at other times; allow it a second or more",
    source: "apache/mesos src/checks/checker_process.cpp",
  },
  {
    fact: 'if an executor ended while its agent was down, a race in the agent decides whether the update has a container_status and says "Executor terminated" or "Abnormal executor termination"; check only its state and reason',
    source: "apache/mesos src/slave/slave.cpp",
  },
  {
    fact: "if an executor has a bug, its tasks fail with a message that names mesos-matrix; that failure is not your framework's",
    source: commandExecutor,
  },
  {
    fact: "downloads and archives go through Debian 12's curl and libarchive; a Mesos with other versions may accept other URLs, redirects or archives",
    source: fetcher,
  },
  {
    fact: "there is no Mesos web UI: a master serves our page at /, and /app and /assets answer 404; a browser test of that UI cannot run",
    source: "apache/mesos src/webui",
  },
  {
    fact: "mesos-execute, mesos-local, mesos-log and the other tools are missing; a test that calls one needs its own copy",
    source: "apache/mesos src/Makefile.am",
  },
  {
    fact: "mesos-cni-port-mapper and the bundled modules, such as the logrotate logger, are missing; a test cannot map ports on a CNI network or rotate a task's logs",
    source: "apache/mesos src/Makefile.am",
  },
  ...libmesosLimits,
];
