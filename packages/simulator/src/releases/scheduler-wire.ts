import { change, changeTable } from "../../../../core/mesos/changes/change";

const MASTER = "apache/mesos src/master/master.cpp";
const VALIDATION = "apache/mesos src/master/validation.cpp";

/** What changed between versions in how a master treats frameworks. */
export const { has: schedulerHas, all: schedulerChanges } = changeTable({
  alwaysTakesOver: change(
    "0.28.0-rc1",
    "a scheduler that subscribes under the id of one that is subscribed takes over; before, only with force",
    "apache/mesos src/master/master.cpp",
  ),
  wordAgent: change("1.0.0-rc1", "what a master says of tasks speaks of agents, not of slaves", MASTER),
  saysUnreachable: change(
    "1.1.0-rc1",
    "tasks on an agent that does not answer are told to be unreachable, with the time",
    MASTER,
  ),
  wordAgentInStatus: change(
    "1.2.0-rc1",
    "a status of a lost task speaks of the agent, not of the slave",
    MASTER,
  ),
  starReserves: change(
    "1.2.0-rc1",
    "what role a framework may reserve for is the role that the resources were offered to; before, its own, and never *",
    VALIDATION,
  ),
  multiRole: change(
    "1.2.0-rc1",
    "frameworks with MULTI_ROLE subscribe with several roles, and offers of different roles are not accepted together",
    VALIDATION,
  ),
  changesRoles: change(
    "1.3.0-rc1",
    "a framework may come back with another role; before, it keeps the one it had",
    "apache/mesos src/master/master.hpp",
  ),
  onePerDriver: change(
    "1.3.0-rc1",
    "a driver that has a framework cannot register again as another one",
    "apache/mesos src/master/master.cpp",
  ),
  hierarchicalRoles: change(
    "1.4.0-rc1",
    "a role may have components: a/b is offered what is reserved for a",
    "apache/mesos src/common/roles.cpp",
  ),
  takesSuppressedRoles: change(
    "1.5.0-rc1",
    "SUBSCRIBE of the v1 API may suppress roles; 1.4 loses them on the way",
    "apache/mesos src/internal/devolve.cpp",
  ),
  tellsReturnedTasks: change(
    "1.5.0-rc1",
    "tasks on an agent that was removed and comes back are told with REASON_SLAVE_REREGISTERED",
    MASTER,
  ),
  tellsGoneTasks: change(
    "1.5.0-rc1",
    "a task that its agent does not know is TASK_GONE to frameworks with PARTITION_AWARE; before, TASK_UNKNOWN",
    MASTER,
  ),
  missesSubscribe: change(
    "1.6.0-rc1",
    "a SUBSCRIBE without its member is told that it is missing, as until 1.4; 1.5 misses the framework_info in it",
    "apache/mesos src/internal/devolve.cpp",
  ),
  resizesVolumes: change("1.6.0-rc1", "persistent volumes grow and shrink", VALIDATION),
  tellsOperations: change(
    "1.6.0-rc1",
    "an operation that carries an id is answered with UPDATE_OPERATION_STATUS",
    MASTER,
  ),
  tellsAgentOperations: change(
    "1.8.0-rc1",
    "operations on an agent's own resources may carry an id",
    "apache/mesos src/master/master.cpp, src/slave/constants.cpp",
  ),
  updatesFrameworks: change(
    "1.9.0-rc1",
    "a scheduler may change its FrameworkInfo by UPDATE_FRAMEWORK without subscribing again",
    "apache/mesos include/mesos/v1/scheduler/scheduler.proto",
  ),
  fixedPrincipal: change(
    "1.9.0-rc1",
    "a framework that subscribes again with another principal is refused",
    VALIDATION,
  ),
  listsSuppressedRoles: change(
    "master",
    "suppressed roles that a framework does not have are refused all together; before, the first of them",
    "apache/mesos src/master/validation.cpp, src/master/master.cpp",
  ),
  keepsForNegativeTimeout: change(
    "1.7.0-rc1",
    "a framework that is gone stays for ever where its failover_timeout is negative; before, it is removed at once",
    MASTER,
  ),
});
