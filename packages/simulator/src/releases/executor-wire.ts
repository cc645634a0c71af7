import { change, changeTable } from "../../../../core/mesos/changes/change";

const AGENT = "apache/mesos src/slave/slave.cpp";
const CONTAINERIZER = "apache/mesos src/slave/containerizer/containerizer.cpp";

/** What changed between versions in how an agent treats executors. */
export const { has: executorHas, all: executorChanges } = changeTable({
  checksStaging: change(
    "0.23.0-rc1",
    "an executor that reports TASK_STAGING is shut down by its agent; before, the update is taken",
    AGENT,
  ),
  replacesEnvironment: change(
    "0.23.0-rc1",
    "executor_environment_variables takes the place of the agent's environment for executors",
    CONTAINERIZER,
  ),
  namesFrameworkOnce: change(
    "0.24.0-rc1",
    "RunTaskMessage names the framework's id in its FrameworkInfo only",
    AGENT,
  ),
  setsSandbox: change(
    "0.25.0-rc1",
    "executors find their sandbox in MESOS_SANDBOX; before, in MESOS_DIRECTORY only",
    "apache/mesos src/slave/containerizer/mesos/containerizer.cpp",
  ),
  passesAddress: change(
    "0.26.0-rc1",
    "executors get LIBPROCESS_IP of their agent whatever else they inherit",
    CONTAINERIZER,
  ),
  namesEndpoint: change(
    "0.27.0-rc1",
    "executors find the agent's HTTP API by MESOS_AGENT_ENDPOINT, and MESOS_SUBSCRIPTION_BACKOFF_MAX where they checkpoint",
    CONTAINERIZER,
  ),
  namesGracePeriod: change(
    "0.28.0-rc1",
    "executors are told MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD",
    CONTAINERIZER,
  ),
  shutsDownIdle: change(
    "0.28.2-rc1",
    "an executor whose tasks were all killed before it registered is shut down when it does; before, it is killed with the last of them",
    AGENT,
  ),
  namesHttpCommand: change("1.0.0-rc1", "executors are told MESOS_HTTP_COMMAND_EXECUTOR", CONTAINERIZER),
  wordAgent: change("1.0.0-rc1", "what an agent says of tasks speaks of agents, not of slaves", AGENT),
  checksAgentId: change("1.0.2-rc1", "an update that names another agent is ignored", AGENT),
  hidesToken: change(
    "1.6.0-rc1",
    "an executor on the v1 API takes its token out of its environment, so its tasks do not inherit it",
    "apache/mesos src/executor/executor.cpp",
  ),
});

/** Name of a change. */
export type ExecutorChange = Parameters<typeof executorHas>[0];
