import { change, changeTable } from "../../../../core/mesos/changes/change";

/** What changed between versions in how the operator API answers, and in the messages that it writes. */
export const { has: operatorHas, all: operatorChanges } = changeTable({
  errsPlainly: change(
    "1.2.0-rc1",
    "agents refuse what is no call without naming the message that it should have been",
    "apache/mesos src/slave/http.cpp, src/common/http.hpp",
  ),
  looksForExecutor: change(
    "1.2.0-rc1",
    "a call about a container below an executor that the agent does not have ends with 404, also a launch",
    "apache/mesos src/slave/http.cpp",
  ),
  omitsOldDefaults: change(
    "1.4.0-rc1",
    "messages in JSON leave out a deprecated field that is not set, such as the role of FrameworkInfo; before, they hold its default",
    "apache/mesos 3rdparty/stout/include/stout/protobuf.hpp",
    ["1.3.2-rc1"],
  ),
  masterTimes: change(
    "1.5.0-rc1",
    "GET_MASTER tells when the master started and was elected",
    "apache/mesos include/mesos/v1/master/master.proto",
  ),
  standaloneContainers: change(
    "1.5.0-rc1",
    "containers need no executor; what is missing is then the parent",
    "apache/mesos src/slave/http.cpp",
  ),
  tellsCheckpoint: change(
    "1.10.0-rc1",
    "GET_AGENTS in JSON names the old member `checkpoint` of each agent",
    "apache/mesos src/master/readonly_handler.cpp",
  ),
});
