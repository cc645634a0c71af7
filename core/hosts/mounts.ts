import { containerMountFinding, mountFinding, type MountedPath } from "../config/files/mounted-paths";
import type { ClusterSpec, SshHostSpec } from "../model/spec/spec";
import { HostError, type SshLink } from "../ssh/link";
import { where } from "../ssh/login";

/**
 * A shell script that prints the file type and resolved path of each argument. The path is empty if the
 * argument does not exist.
 */
const inspectScript = `for path; do
  real=$(readlink -f "$path") && [ -e "$real" ] || real=
  kind=other
  if [ -d "$real" ]; then kind=folder; elif [ -f "$real" ]; then kind=file; fi
  printf '%s %s\\0' "$kind" "$real"
done`;

/** Checks that a host has the paths that its masters, its agents and the user's containers mount. */
export async function mountProblems(
  link: SshLink,
  { masters, agents, containers = [] }: ClusterSpec,
  { roles, runsContainers }: Pick<SshHostSpec, "roles"> & { readonly runsContainers: boolean },
): Promise<HostError[]> {
  const nodes = [...(roles.includes("master") ? [masters] : []), ...(roles.includes("agent") ? agents : [])];
  const ofNodes = sourcesOf(nodes);
  const sources = [...new Set([...ofNodes, ...sourcesOf(runsContainers ? containers : [])])];
  if (sources.length === 0) return [];
  const answers = (await link.run("sh", "-c", inspectScript, "sh", ...sources)).split("\0");
  return sources.flatMap((source, i) => {
    const judge = ofNodes.includes(source) ? mountFinding : containerMountFinding;
    const finding = judge(source, readAnswer(answers[i] ?? ""));
    return finding === undefined
      ? []
      : [new HostError(`${where(link.host)}: mounts: ${finding.message}\n  ${finding.remedy}`)];
  });
}

function sourcesOf(parts: readonly Pick<ClusterSpec["masters"], "mounts">[]): string[] {
  return parts.flatMap(({ mounts = [] }) => mounts.map(({ source }) => source));
}

function readAnswer(answer: string): MountedPath | undefined {
  const [, kind, real = ""] = /^(folder|file|other) (.*)$/s.exec(answer) ?? [];
  return real === "" ? undefined : { kind: kind as MountedPath["kind"], real };
}
