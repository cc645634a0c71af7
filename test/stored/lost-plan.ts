// Two states of one stack at commit 8f4ca927, whose program passed these settings to `new MesosCluster("ci", ...)`.
// The second was exported after an update that was refused for `agents: [{ count: -1 }]`.
import { clusterSpec } from "../../automation/library/specs";
import type { StoredStack } from "./stacks";

export const forgottenSettings = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" } as const;

export const withPlan: StoredStack = {
  release: "8f4ca927",
  madeBy: "a user's own program",
  file: "settings-state.json",
  component: "ci",
  spec: () => clusterSpec(forgottenSettings, "forgot"),
};

export const forgotten: StoredStack = { ...withPlan, file: "lost-plan-state.json" };
