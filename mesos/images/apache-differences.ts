import type { Fact } from "../fact";
import { libmesosLimits } from "./libmesos";

const fetcher = "apache/mesos src/launcher/fetcher.cpp";
const archiver = "apache/mesos 3rdparty/stout/include/stout/archiver.hpp";
const checker = "apache/mesos src/checks/checker_process.cpp";
const commandExecutor = "apache/mesos src/launcher/executor.cpp";
const defaultExecutor = "apache/mesos src/launcher/default_executor.cpp";
const dockerExecutor = "apache/mesos src/docker/executor.cpp";

/**
 * The ways in which `image: apache` behaves differently from stock Mesos, as seen by a framework. They arise because
 * the image uses our own fetcher, executors and JNI library. Each `source` points to the original code in apache/mesos.
 * The tests in test/behaviours cover the behaviour that is identical.
 */
export const apacheDifferences: readonly Fact[] = [
  {
    fact: "the fetcher and the executors write other log lines to the sandbox than Mesos' own, and mask passwords in URLs",
    source: fetcher,
  },
  {
    fact: "if an executor meets an unexpected error, such as a NUL byte in a command, all its tasks fail with a message that names mesos-matrix",
    source: commandExecutor,
  },
  {
    fact: "an output_file that leaves the sandbox through .. fails the task; Mesos writes the file",
    source: "apache/mesos src/slave/containerizer/fetcher.cpp",
  },
  {
    fact: "a download fails after 50 redirects; Mesos leaves the limit to its libcurl",
    source: "apache/mesos 3rdparty/stout/include/stout/net.hpp",
  },
  {
    fact: "an archive entry below a symbolic link fails the task; Mesos follows the link from 1.7.0 on",
    source: archiver,
  },
  {
    fact: "an archive entry with .. in its name also fails the task on 1.7.0 to 1.7.2, which accept it",
    source: archiver,
  },
  {
    fact: "names in archives are always unpacked as UTF-8; Mesos calls libarchive without a locale, which may reject names outside ASCII",
    source: archiver,
  },
  {
    fact: "a command check that dies from a signal counts as failed; Mesos' executors abort on that",
    source: checker,
  },
  {
    fact: "HTTP and TCP checks of a task group continue while the agent restarts; Mesos pauses them",
    source: defaultExecutor,
  },
  {
    fact: "each task of a group is reported as running once it has started; Mesos waits for the whole group",
    source: defaultExecutor,
  },
  {
    fact: "a task group that arrives just as the agent restarts fails; Mesos may report it as dropped or lost",
    source: defaultExecutor,
  },
  {
    fact: "the command executor always uses the HTTP API, as it does in Mesos with --http_command_executor",
    source: commandExecutor,
  },
  {
    fact: 'the reason after "Failed to create docker run options" is in our own words',
    source: "apache/mesos src/docker/docker.cpp",
  },
  {
    fact: "if docker stop fails or hangs, the container is killed after its grace period; Mesos retries only for unhealthy tasks",
    source: dockerExecutor,
  },
  {
    fact: "if Docker misses the exit of a container, its task stays running; Mesos fails it shortly afterwards",
    source: dockerExecutor,
  },
  ...libmesosLimits,
];
