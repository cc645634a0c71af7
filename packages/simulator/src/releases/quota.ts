import { change, changeTable } from "../../../../core/mesos/changes/change";
import { atLeast } from "../../../../core/mesos/versions";

const HANDLER = "apache/mesos src/master/quota_handler.cpp";
const CHECKS = "apache/mesos src/master/quota.cpp";
const ALLOCATOR = "apache/mesos src/master/allocator/mesos/hierarchical.cpp";
const VIEWS = "apache/mesos src/master/http.cpp, src/master/readonly_handler.cpp";

/** What changed between versions in quotas and weights, what is said of them and how the allocator goes by them. */
export const { has: quotaHas, all: quotaChanges } = changeTable({
  namesRolesFlag: change(
    "0.24.0-rc1",
    "a framework whose role is not known is told of the master's --roles; before, that its role is invalid",
    "apache/mesos src/master/master.cpp",
  ),
  anyRole: change(
    "0.27.0-rc1",
    "without --roles a framework may have any role; before, only *",
    "apache/mesos src/master/master.cpp",
  ),
  quotas: change("0.27.0-rc1", "a role may have a quota: what it is promised is held back for it", HANDLER),
  storesWeights: change(
    "1.0.0-rc1",
    "weights are kept in the registry, and --weights counts only where it holds none",
    "apache/mesos src/master/master.cpp",
  ),
  quotesNoBody: change("1.0.0-rc2", "a quota that is refused is refused without the request's body", HANDLER),
  saysCannot: change("1.1.0-rc1", "a second quota `Cannot` be set; before, `Can not`", HANDLER),
  stopsAtFirst: change(
    "1.2.0-rc1",
    "a role gets no more for its quota once one of its resources is there; before, once all are",
    ALLOCATOR,
  ),
  hidesDefaultRole: change("1.2.0-rc1", "/roles lists * only where somebody uses it", VIEWS),
  checksTree: change(
    "1.3.0-rc1",
    "a quota below another role's is refused, and DELETE takes a role with slashes",
    HANDLER,
  ),
  saysMustNot: change(
    "1.3.0-rc1",
    "a guarantee `must not` be reserved, revocable or of a disk; before, `may not`",
    CHECKS,
  ),
  refinesGuarantees: change(
    "1.4.0-rc1",
    "guarantees are kept in the form for refined reservations: without a role",
    "apache/mesos src/master/quota_handler.cpp, src/master/quota.cpp",
  ),
  refusesTwice: change("1.5.0-rc1", "a quota that names a resource twice is refused", CHECKS),
  newAttributesEndFilters: change(
    "1.5.0-rc1",
    "offers of an agent that comes back with other attributes are held back no more, whoever declined them",
    ALLOCATOR,
  ),
  sharesOfCluster: change(
    "1.7.1-rc1",
    "frameworks of a role are ordered by their share of the cluster; before, of what their role holds",
    ALLOCATOR,
  ),
  ownMinimum: change(
    "1.8.0-rc1",
    "a framework says by role what is too little for an offer, in offer_filters",
    "apache/mesos include/mesos/mesos.proto",
  ),
  countsAll: change(
    "1.8.0-rc1",
    "guarantees are held against all that registered agents have; before, against what is unreserved on connected ones",
    HANDLER,
  ),
  // removeSlave at 1.7.2, 1.7.3, 1.8.0, 1.8.1.
  agentsTakeFilters: change(
    "1.8.1-rc1",
    "offers of an agent that was removed and is back are held back no more, whoever declined them",
    ALLOCATOR,
    ["1.7.3-rc1"],
  ),
  limits: change(
    "1.9.0-rc1",
    "a quota has limits beside guarantees, and UPDATE_QUOTA changes them; before, a guarantee is the limit too",
    HANDLER,
  ),
  countsConsumed: change(
    "1.10.0-rc1",
    "metrics say what each role consumes, with a quota or without",
    "apache/mesos src/master/allocator/mesos/metrics.cpp",
  ),
  defaultRole: change("1.10.0-rc1", "the default role may have a quota", CHECKS),
  boundsAmounts: change(
    "1.10.0-rc1",
    "guarantees and limits are refused above a trillion or an exabyte",
    CHECKS,
  ),
});

/**
 * How the allocator serves a role that is below its guarantee: not at all, with whole agents until it has enough, with
 * exactly what it is promised, or with that and what its limits let it have. Source: hierarchical.cpp at 0.26.2, 0.27.0,
 * 1.4.1, 1.4.2, 1.5.0, 1.8.1, 1.9.0.
 */
export type QuotaRule = "none" | "whole agents" | "guarantees" | "limits";

export function quotaRule(version: string): QuotaRule {
  if (!quotaHas("quotas", version)) return "none";
  if (quotaHas("limits", version)) return "limits";
  return atLeast(version, "1.4.2-rc1") ? "guarantees" : "whole agents";
}
