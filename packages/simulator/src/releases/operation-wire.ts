import { change, changeTable } from "../../../../core/mesos/changes/change";

const HTTP = "apache/mesos src/master/http.cpp";
const VALIDATION = "apache/mesos src/master/validation.cpp";
const RESOURCES = "apache/mesos src/common/resources.cpp";

/** What changed between versions in how reservations and persistent volumes are made, refused and shown. */
export const { has: operationHas, all: operationChanges } = changeTable({
  operatorsNeedPrincipal: change(
    "0.25.0-rc1",
    "a request without a principal reserves nothing, whoever sends it; before, it speaks of frameworks",
    VALIDATION,
  ),
  promisesToDropPrincipal: change(
    "0.27.0-rc1",
    "whoever has no principal is told that reserving will do without one in a future version",
    VALIDATION,
  ),
  reservesWithoutPrincipal: change(
    "0.28.0-rc1",
    "who has no principal reserves and unreserves, but reserves in nobody's name",
    VALIDATION,
  ),
  reservesForOthers: change(
    "1.0.0-rc1",
    "who has no principal may name any in a reservation; who has one names it in the volumes that it creates, too",
    VALIDATION,
  ),
  accepts: change("1.0.0-rc1", "an operator's change of resources is answered with 202; before, 200", HTTP),
  looksForAgentLast: change(
    "1.0.0-rc2",
    "an unknown agent is refused after wrong resources; before, first",
    HTTP,
  ),
  checksEachResource: change(
    "1.0.0-rc2",
    "the endpoints refuse a resource that makes no sense; before, it counts as not named",
    HTTP,
  ),
  sharesVolumes: change(
    "1.1.0-rc1",
    "persistent volumes can be shared; one that is in use cannot be destroyed, and is told to be",
    VALIDATION,
  ),
  printsNothing: change("1.1.0-rc1", "no resources are printed as {}; before, as nothing", RESOURCES),
  printsAllocation: change("1.2.0-rc1", "a resource is printed with the role it is allocated to", RESOURCES),
  needsSharedCapability: change(
    "1.2.0-rc1",
    "a framework without SHARED_RESOURCES cannot create a shared volume",
    VALIDATION,
  ),
  refusesAllocated: change(
    "1.3.0-rc1",
    "operators reserve no resource that carries an allocation_info; who is not the principal is called authenticated",
    VALIDATION,
  ),
  refinesReservations: change(
    "1.4.0-rc1",
    "a reservation can be refined: resources carry a list of reservations, and endpoints write it beside role and reservation",
    "apache/mesos src/common/resources_utils.cpp",
  ),
  namesAgent: change(
    "1.4.0-rc1",
    "a refused reservation or volume names the agent; every resource of a call is checked by itself",
    HTTP,
  ),
  countsProviders: change(
    "1.5.0-rc1",
    "an operation without resources is refused; one on resources that are not there is told what lacks, without its type",
    `${VALIDATION}, src/common/resources.cpp`,
  ),
  tellsAgents: change(
    "1.5.0-rc1",
    "agents are sent operations, not what operations made of their resources, and say when they are done",
    "apache/mesos src/master/master.cpp, src/slave/slave.cpp",
  ),
  // Resources::validate at every tag.
  refusesTooLittle: change(
    "1.6.1-rc1",
    "a scalar that is no whole thousandth of its unit counts as none, and is refused like one below zero",
    RESOURCES,
    ["1.4.2-rc1", "1.5.2-rc1"],
  ),
  needsProvider: change(
    "1.7.0-rc1",
    "CREATE_DISK and DESTROY_DISK of what no resource provider manages are refused in these words",
    VALIDATION,
  ),
  namesAgentAlways: change(
    "1.10.0-rc1",
    "whatever operation of a framework is refused, the answer names the agent; before, of RESERVE and CREATE",
    "apache/mesos src/master/master.cpp",
  ),
  reservesVolumes: change("1.10.0-rc1", "a persistent volume can be reserved further", VALIDATION),
});
