import { LABEL } from "../../../core/model/labels";
import { loadAnyFile } from "../../../core/config/files/load";
import type { CellSpec, ClusterSpec, MatrixSpec } from "../../../core/model/spec/spec";
import { printable } from "../../../core/base/text";
import { type RightRow, rights } from "../../../core/mesos/rights";
import { nodeKey } from "../../../core/placement/addresses-and-ports";
import { neededRights } from "../../../core/plan/containers/agent-rights";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan, NetworkPlan } from "../../../core/model/plan";
import { clusterNotes, matrixNotes } from "../../../core/change/notes";
import { warn } from "../messages";
import { noteLine, refusedCell } from "../../../core/model/spec/rule";
import { keeperProgram } from "../../../core/model/node-paths";

/**
 * `mesos-matrix plan FILE`: lists the containers that a config file would create. It starts nothing and
 * contacts neither Docker nor a registry, so it shows the requested images without resolving them.
 */
export function planCommand(file: string, { json }: { readonly json?: boolean }): number {
  const found = loadAnyFile(file);
  const notes = found.kind === "Cluster" ? clusterNotes(found.cluster) : matrixNotes(found.matrix);
  for (const note of notes) warn(note);
  if (json === true) {
    const value = found.kind === "Cluster" ? planned(found.cluster) : matrixJson(found.matrix);
    process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
    return 0;
  }
  const lines = found.kind === "Cluster" ? clusterLines(found.cluster) : matrixLines(found.matrix);
  for (const line of lines) process.stdout.write(`${printable(line)}\n`);
  return 0;
}

/** Plans a cluster offline, without contacting Docker or a registry. */
export function planned(spec: ClusterSpec): ClusterPlan {
  return planCluster(spec, unresolvedInputs(spec));
}

function clusterLines(spec: ClusterSpec): string[] {
  const plan = planned(spec);
  const where = spec.target.kind === "local" ? "this machine's Docker" : `target ${spec.target.kind}`;
  return [
    `cluster ${spec.name}: ${plan.containers.length} containers and ${plan.volumes.length} volumes on ${where}`,
    ...(plan.network === undefined ? [] : [networkLine(plan.network, spec)]),
    ...plan.containers.flatMap((container) => [...containerLines(container), ...rightLines(spec, container)]),
    "",
    `ready when all of them are, at most ${plan.readiness.timeoutSeconds} s`,
  ];
}

function networkLine({ name, subnet }: NetworkPlan, { target }: ClusterSpec): string {
  const range = target.kind === "local" ? target.subnet : undefined;
  if (range === subnet) return `network ${name}: ${subnet}`;
  const within = range === undefined ? "" : ` of ${range}`;
  return `network ${name}: a free /20${within} is chosen when it is created; ${subnet} is a placeholder`;
}

function containerLines(container: ContainerPlan): string[] {
  const { key, address, listen, labels, host, network, entrypoint, argv, env, uploads, publish } = container;
  const image = labels[LABEL.image] ?? "";
  // Omit mesos-keeper, the wrapper program that starts the container's real command.
  const words = [...entrypoint, ...argv].filter((word) => word !== keeperProgram);
  return [
    "",
    `${key}  ${image}  ${network === "cluster" ? "" : `${host} `}${address}${listen.length === 0 ? "" : ":"}${listen.join(",")}`,
    ...(words.length === 0 ? [] : [`  ${words.join(" ")}`]),
    ...Object.entries(env).map(([name, value]) => `  ${name}=${value}`),
    ...uploads.map((upload) => `  file ${upload.path}${"secret" in upload ? " (secret)" : ""}`),
    ...publish.map(
      ({ port, protocol, on, at }) =>
        `  ${port}/${protocol} is published at ${on === undefined ? "127.0.0.1" : `${on}:${at ?? port}`}`,
    ),
  ];
}

/** Lists an agent's extra privileges, and the settings that need them. */
function rightLines(spec: ClusterSpec, { key }: ContainerPlan): string[] {
  const group = spec.agents.find(({ count }, g) =>
    Array.from({ length: count }, (_, n) => nodeKey.agent(g + 1, n + 1)).includes(key),
  );
  if (group === undefined) return [];
  return [...neededRights(spec, group)].map(([right, settings]) => {
    const { to, capability, securityOption }: RightRow = rights[right];
    const how = [capability, securityOption].filter((word) => word !== undefined).join(", ");
    return `  may ${to}${how === "" ? "" : ` (${how})`}, for ${settings.join(", ")}`;
  });
}

function matrixLines({ name, cells, test }: MatrixSpec): string[] {
  const starting = cells.filter(({ refused }) => refused.length === 0);
  return [
    `matrix ${name}: ${starting.length} of ${cells.length} cells would run ${test.service === undefined ? JSON.stringify(test.command) : `the service ${test.service.name}`}`,
    ...cells.flatMap((cell) => cellLine(cell).split("\n")),
  ];
}

function cellLine({ displayName, cluster, refused }: CellSpec): string {
  if (refused.length > 0) return refusedCell(displayName, refused.map(noteLine));
  const { containers } = planned(cluster);
  const images = new Set(containers.map(({ labels }) => labels[LABEL.image] ?? ""));
  return `  ${displayName}  ${containers.length} containers of ${[...images].join(", ")}`;
}

function matrixJson({ name, cells, test }: MatrixSpec): object {
  return {
    matrix: name,
    test: { command: test.command, service: test.service?.name, timeout: test.timeout },
    cells: cells.map(({ displayName, coordinates, cluster, refused }) => ({
      cell: displayName,
      coordinates,
      refused,
      plan: refused.length === 0 ? planned(cluster) : null,
    })),
  };
}
