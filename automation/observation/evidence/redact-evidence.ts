import type { DockerContainer } from "../../../core/engine/docker-types";
import type { SecretFilter } from "../../../core/redaction/filter";
import { redactArgument } from "../../../core/redaction/in-cluster";
import { redactJson } from "../../../core/redaction/in-json";
import { isDistinctive, jsonIn } from "../../../core/redaction/values";
import type { ContainerPlan } from "../../../core/model/plan";
import type { LogLine } from "./evidence";
import type { Gathered } from "./gather";

/** The znodes of ZooKeeper itself and of Mesos' masters, which hold only their addresses. */
const ofCluster = /^\/zookeeper\/|\/(?:(?:json\.)?info_|log_replicas\/)\d+$/;

/** Filters what was gathered. The state comes first, because it shows which values and which ids the logs may have. */
export function redactEvidence(gathered: Gathered, filter: SecretFilter): Gathered {
  const { evidence } = gathered;
  const { plan, nodes, tasks, test, testLogs = [], testExceptions = [] } = evidence;
  const answers = new Map([...gathered.answers].map(([file, body]) => [file, inAnswer(body, filter)]));
  const inspected = gathered.inspected.map((one) =>
    withoutSecretValues(one, filter, plan.containers.find(({ name }) => `/${name}` === one.Name)?.env),
  );
  const inLines = (lines: readonly LogLine[]): LogLine[] =>
    lines.map(({ at, text }) => ({ at, text: filter.text(text) }));
  return {
    ...gathered,
    answers,
    inspected,
    zookeeper: gathered.zookeeper.map((line) => inZnode(line, filter)),
    evidence: {
      ...evidence,
      nodes: nodes.map((node) => ({ ...node, log: inLines(node.log) })),
      tasks: tasks.map((task) => ({
        ...task,
        shownId: filter.known(task.id),
        stdout: filter.text(task.stdout),
        stderr: filter.text(task.stderr),
      })),
      testLogs: testLogs.map(({ file, lines }) => ({ file, lines: lines.map((line) => filter.quote(line)) })),
      testExceptions: testExceptions.map(({ file, exception }) => ({
        file,
        exception: { ...exception, text: filter.quote(exception.text) },
      })),
      test: test && { ...test, lines: inLines(test.lines) },
    },
  };
}

/**
 * Hides the values of a container's variables, and those in its arguments.
 * @param planned the variables in its plan. Most are our own settings, so the filter does not learn them here.
 */
function withoutSecretValues(
  container: DockerContainer,
  filter: SecretFilter,
  planned: ContainerPlan["env"] = {},
): DockerContainer {
  const Env = (container.Config.Env ?? []).map((variable) => {
    const [, name = "", value] = /^([^=]*)=([^]*)$/.exec(variable) ?? [];
    if (value === undefined || filter.shows(name, value)) return variable;
    return `${name}=${planned[name] === value ? filter.mark(value) : filter.hide(value)}`;
  });
  // Docker repeats the arguments in several fields.
  const text = JSON.stringify({ ...container, Config: { ...container.Config, Env } }, (_, value: unknown) =>
    typeof value === "string" ? redactArgument(value, filter) : value,
  );
  return JSON.parse(text) as DockerContainer;
}

function inAnswer(body: string, filter: SecretFilter): string {
  const value = jsonIn(body);
  return value === undefined ? filter.text(body) : JSON.stringify(redactJson(value, filter));
}

/** A framework's data is opaque. Marathon's znodes, for one, hold its apps with their variables. */
function inZnode(line: string, filter: SecretFilter): string {
  const [, znode, data = ""] = /^(\/.*?) {2}(.*)$/.exec(line) ?? [];
  return znode === undefined || ofCluster.test(znode) || !isDistinctive(data)
    ? line
    : `${znode}  ${filter.mark(data)}`;
}
