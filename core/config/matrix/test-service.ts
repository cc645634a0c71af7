// `test.service`: one of the user's containers is the test, as with `docker compose up --exit-code-from`.
import { posix } from "node:path";
import { serviceOut } from "../../model/node-paths";
import { schedulerContainer } from "../../model/spec/drill-spec";
import { type Fault } from "../../validation/fault";
import type { CellSpec, ContainerSpec, TestSpec } from "../../model/spec/spec";
import { usableName } from "../../validation/container-names";
import { oneOfRule } from "../../validation/mistake";

/** Files that are copied from the container keep their paths, below the cell's folder. */
export function serviceSettings(
  name: string,
  junit: string | undefined,
): Pick<TestSpec, "service" | "junit"> {
  if (junit?.startsWith("/") !== true) return { service: { name: usableName(name) }, junit };
  const pattern = posix.normalize(junit);
  return { service: { name: usableName(name), junit: pattern }, junit: pattern.slice(1) };
}

/** Checks that a cell has the service, and can run it as its test. */
export function testServiceFaults(
  written: string,
  { cluster: { containers = [] }, drill }: CellSpec,
): Fault[] {
  const fault = (message: string, remedy: string): Fault[] => [
    { path: ["test", "service"], at: "value", message, remedy },
  ];
  const name = usableName(written);
  const names = containers.map((one) => one.name);
  const unknown = oneOfRule(names, "one of the services under cluster.containers")(name);
  if (unknown !== undefined) return [{ ...unknown, path: ["test", "service"], at: "value" }];
  const dependant = containers.find(({ dependsOn }) => Object.hasOwn(dependsOn, name));
  if (dependant !== undefined)
    return fault(
      `${dependant.name} depends on ${name}, but the test starts after all other containers`,
      `leave ${dependant.name} out, or remove that dependency`,
    );
  if (drill?.name !== "scheduler-dies") return [];
  const victim = drill.container ?? schedulerContainer;
  return victim !== name && (names.includes(victim) || drill.container !== undefined)
    ? []
    : fault(
        `scheduler-dies cannot kill a scheduler in ${name}, because that container is the test`,
        "run the scheduler in a container of its own, and name it in test.drill.container",
      );
}

/** Gives the test's command and variables to its container. */
export function withTestService(cell: CellSpec, { service, command, env }: TestSpec): CellSpec {
  if (service === undefined) return cell;
  const values = Object.entries(env).map(
    ([name, value]) => [name, typeof value === "string" ? escaped(value) : value] as const,
  );
  const asTest = ({ privateEnv, ...own }: ContainerSpec): ContainerSpec => ({
    ...own,
    ...(command.length > 0 && programOf(command)),
    ...(privateEnv && {
      privateEnv: Object.fromEntries(
        Object.entries(privateEnv).filter(([name]) => !Object.hasOwn(env, name)),
      ),
    }),
    env: { ...own.env, ...Object.fromEntries(values) },
    volumes: [...own.volumes, { name: undefined, target: posix.dirname(serviceOut), readOnly: false }],
    isJob: true,
    restart: "no",
    testVariables: {
      // A value that changed with `test.upgrade` would replace the running test.
      MESOS_MATRIX_MESOS_VERSION: cell.cluster.masters.version,
      MESOS_MATRIX_OUT: serviceOut,
      MESOS_MATRIX_CELL: cell.displayName,
      MESOS_MATRIX_DRILL: cell.drill?.name ?? "",
    },
  });
  const containers = (cell.cluster.containers ?? []).map((one) =>
    one.name === service.name ? asTest(one) : one,
  );
  return { ...cell, cluster: { ...cell.cluster, containers } };
}

/** As with `test.image`, the command replaces the entrypoint too, and the password is left to a shell. */
function programOf(
  command: readonly string[],
): Pick<ContainerSpec, "entrypoint" | "command" | "extendsEntrypoint"> {
  const entrypoint = command.map((word) => escaped(word).replaceAll("${MESOS_MATRIX_SECRET}", "$$$&"));
  return { entrypoint, command: [], extendsEntrypoint: undefined };
}

/** Under `test`, a dollar sign is plain text unless it begins one of our variables. */
function escaped(text: string): string {
  return text.replaceAll(/\$(?!\{MESOS_MATRIX_\w+\})/g, () => "$$");
}
