import { change, changeTable } from "../../../../core/mesos/changes/change";

const EXECUTORS = "apache/mesos src/launcher/executor.cpp, src/launcher/default_executor.cpp";
const EXECUTOR = "apache/mesos src/launcher/executor.cpp";
const DEFAULT_EXECUTOR = "apache/mesos src/launcher/default_executor.cpp";
const VALIDATION = "apache/mesos src/master/validation.cpp";
const COMMON = "apache/mesos src/common/validation.cpp";
const MASTER = "apache/mesos src/master/master.cpp";
const AGENT = "apache/mesos src/slave/slave.cpp";

/** What changed between versions in how tasks are judged by a master, run, end and are told of. */
export const { has: taskHas, all: taskChanges } = changeTable({
  killPolicy: change(
    "1.0.0-rc1",
    "kill policies are followed, and a second kill may shorten the grace period; before, it is always 3 s",
    EXECUTOR,
  ),
  judgesHealthChecks: change(
    "1.1.0-rc1",
    "a health check has to have the member of its type, a path that begins with a slash, http or https for its scheme",
    VALIDATION,
  ),
  judgesExecutorType: change(
    "1.1.0-rc1",
    "the executor that a task of LAUNCH brings may be CUSTOM only",
    VALIDATION,
  ),
  judgesRevocable: change(
    "1.1.0-rc1",
    "a task and its executor do not use both revocable and other resources of a name",
    VALIDATION,
  ),
  judgesDefaultContainer: change(
    "1.2.0-rc1",
    "the container of a DEFAULT executor is of type MESOS, without an image",
    VALIDATION,
  ),
  judgesChecks: change(
    "1.2.0-rc1",
    "a check has to have the member of its type, and no time of a check or health check may be negative",
    VALIDATION,
  ),
  endlessChecks: change(
    "1.2.0-rc1",
    "a health check with timeout_seconds 0 may take for ever; before, it has failed at once",
    "apache/mesos src/checks/health_checker.cpp",
  ),
  judgesVariables: change("1.2.0-rc1", "variables of a command's environment have to have a value", COMMON),
  judgesIds: change(
    "1.2.0-rc1",
    "ids may not be empty, and those of executors are looked at, too; before, only the characters of a task's",
    COMMON,
  ),
  keepsUnreachableIds: change("1.2.0-rc1", "the id of an unreachable task may not be used again", VALIDATION),
  endsIdleExecutors: change(
    "1.2.0-rc1",
    "an agent that comes back after it was removed has to end executors without tasks of frameworks that have ended; before, they go on",
    MASTER,
  ),
  limitsIds: change("1.2.1-rc1", "ids may not have more than 255 characters", COMMON),
  refusesDots: change("1.3.0-rc1", "`.` and `..` are no ids", COMMON),
  judgesSecrets: change(
    "1.3.0-rc1",
    "a variable has either a value or a secret, as its type says, and a secret what its type says",
    COMMON,
  ),
  oneAllocationRole: change("1.3.0-rc1", "all resources of a task are allocated to one role", VALIDATION),
  tellsKillDuringLaunch: change(
    "1.4.0-rc2",
    "a task that is killed before its executor has it ends with REASON_TASK_KILLED_DURING_LAUNCH; before, as one of an `Unregistered executor`",
    AGENT,
    ["1.1.3-rc2", "1.2.3-rc1", "1.3.2-rc1"],
  ),
  groupKillPolicy: change(
    "1.4.0-rc1",
    "tasks of a group have a grace period; before, they are killed with SIGKILL at once",
    DEFAULT_EXECUTOR,
  ),
  tellsHealthReason: change(
    "1.4.0-rc1",
    "a status that a health check caused says so in its reason",
    EXECUTOR,
  ),
  tellsContainerIp: change("1.4.0-rc1", "tasks of a group are given MESOS_CONTAINER_IP", DEFAULT_EXECUTOR),
  killedWins: change(
    "1.5.0-rc1",
    "a task that was killed ends in TASK_KILLED whatever its exit status; before, with status 0 in TASK_FINISHED",
    EXECUTORS,
    ["1.2.3-rc1", "1.3.2-rc1", "1.4.2-rc1"],
  ),
  keepsReturnedTasks: change(
    "1.5.0-rc1",
    "tasks without PARTITION_AWARE go on when their agent comes back after the master gave it up; before, the agent has to end them",
    MASTER,
  ),
  tellsCauseAlone: change(
    "1.5.0-rc1",
    "a task on an agent that cannot be reached is told the cause alone, `health check timed out`; before, after the agent's name",
    MASTER,
  ),
  namesMemoryUnit: change(
    "1.5.0-rc1",
    "what an executor of a group has too little of is told as `1MB`; before, as `1`",
    VALIDATION,
  ),
  judgesVolumes: change(
    "1.5.0-rc1",
    "a container's volume has to have one of host_path, image and source, and a source the member of its type",
    "apache/mesos src/common/validation.cpp, src/master/validation.cpp",
  ),
  judgesDocker: change(
    "1.6.0-rc1",
    "a container of type DOCKER has to have the member docker, without a parameter `name`",
    COMMON,
  ),
  nestedNetworks: change(
    "1.6.0-rc1",
    "tasks of a group may join networks, then without HTTP and TCP health checks",
    VALIDATION,
  ),
  maxCompletionTime: change(
    "1.6.0-rc1",
    "a task that takes longer than its max_completion_time is ended in TASK_FAILED",
    EXECUTORS,
  ),
  areForgottenOnReturn: change(
    "1.6.0-rc1",
    "no task of an agent that is back stands among the unreachable ones; before, those stay that the agent does not have any more",
    MASTER,
  ),
  areForgottenWithAgent: change(
    "1.8.0-rc1",
    "tasks of an unreachable agent are forgotten when the registry forgets the agent; before, they stay among the unreachable ones",
    MASTER,
    ["1.5.3-rc1", "1.6.2-rc1", "1.7.2-rc1"],
  ),
  refusesOverlap: change(
    "1.8.0-rc3",
    "the ports, and the items of sets, that tasks and their executor ask for are not the same ones",
    VALIDATION,
    ["1.7.3-rc1"],
  ),
  tellsRole: change("1.9.0-rc1", "tasks are given MESOS_ALLOCATION_ROLE", EXECUTORS),
  judgesLimits: change(
    "1.10.0-rc1",
    "limits are for cpus and mem, not below the request; share_cgroups is set for tasks of a group only",
    VALIDATION,
  ),
});
