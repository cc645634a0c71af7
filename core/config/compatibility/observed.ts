import type { RuleInfo } from "../../model/spec/rule";

/** No file shows which agents will register, so this rule is checked after each test. */
export const otherAgentRule: RuleInfo = {
  id: "task-on-other-version",
  title: "a task ran on an agent of another version than the cluster's",
  verdict: "warn",
  fact: "a master accepts any agent that registers, such as one of your containers; a cell whose tasks ran there says little about the version that it names",
  source: "mesos-matrix docs/matrix.md",
};
