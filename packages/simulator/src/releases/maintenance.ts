import { change, changeTable } from "../../../../core/mesos/changes/change";

const MASTER = "apache/mesos src/master/master.cpp";
const HTTP = "apache/mesos src/master/http.cpp";
const AGENT = "apache/mesos src/slave/slave.cpp";

/** What changed between versions in the maintenance of machines and the removal of agents by operators. */
export const { has: maintenanceHas, all: maintenanceChanges } = changeTable({
  keepsMachinesDown: change(
    "0.28.0-rc2",
    "a machine that is down stays down when a new schedule names it; before, it is drained again",
    HTTP,
  ),
  ownInverseOffers: change(
    "1.0.0-rc1",
    "inverse offers come in INVERSE_OFFERS and are answered by calls of their own; before, in OFFERS, answered by ACCEPT and DECLINE",
    "apache/mesos include/mesos/v1/scheduler/scheduler.proto, src/master/master.cpp",
  ),
  namesAddress: change(
    "1.4.0-rc1",
    "a machine whose ip is no address is refused with it; before, without",
    "apache/mesos 3rdparty/stout/include/stout/ip.hpp",
  ),
  keepsIdWhenShutDown: change(
    "1.5.0-rc1",
    "an agent that its master ended comes back under its id; before, as a new agent",
    AGENT,
  ),
  listsLostTasks: change(
    "1.5.0-rc1",
    "tasks that were lost with an agent that is unreachable or gone stand among the unreachable ones; before, among the completed ones",
    "apache/mesos src/master/master.hpp",
  ),
  tellsLostOperations: change(
    "1.8.0-rc1",
    "a framework is told when the agent of an operation with an id is unreachable or gone",
    MASTER,
  ),
  waitsForDrain: change(
    "1.10.0-rc1",
    "an agent is reactivated only once it is drained, and one that is not registered with the answer 409; before, any with 200",
    HTTP,
  ),
  idleAgentsAreDrained: change(
    "1.10.0-rc1",
    "an agent without tasks is drained at once; before, it refuses the next task, even after it was reactivated",
    AGENT,
  ),
  // Master::markGone at 1.7.2, 1.7.3, 1.8.1, 1.9.0.
  marksAbsentAgentsGone: change(
    "1.9.0-rc1",
    "an agent that is marked gone while it is not registered is gone for this leader, too; otherwise its removal never ends before the next leader",
    MASTER,
    ["1.7.3-rc1"],
  ),
  tellsGoneToAware: change(
    "1.10.0-rc1",
    "tasks that are killed because their agent will be gone end in TASK_GONE_BY_OPERATOR for frameworks with PARTITION_AWARE; before, for all",
    AGENT,
  ),
});
