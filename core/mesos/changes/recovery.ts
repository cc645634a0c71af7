import type { Fact } from "../fact";
import { change, changeTable } from "./change";

/** Differences between Mesos versions in how a master recovers from failures and reports them. */
export const recoveryChanges = changeTable({
  reportsRecovery: change(
    "1.2.0-rc1",
    "GET_STATE lists unreachable tasks, and frameworks that the master only knows of from its agents",
    "apache/mesos include/mesos/v1/master/master.proto",
  ),
  keepsReturningTasks: change(
    "1.5.0-rc1",
    "when an unreachable agent returns, the master no longer kills the tasks of frameworks without PARTITION_AWARE",
    "apache/mesos include/mesos/v1/mesos.proto, src/master/master.cpp",
  ),
});

/**
 * The scheduler heartbeat timeout, which is the same in every release that has the scheduler HTTP API. The scheduler
 * driver gets no heartbeats.
 */
export const heartbeats: Fact & { readonly timeoutSeconds: number } = {
  timeoutSeconds: 75,
  fact: "the master sends a heartbeat every 15 s, and a scheduler that misses five should subscribe again",
  source: "apache/mesos docs/scheduler-http-api.md, src/master/constants.hpp",
};
