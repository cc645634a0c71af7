import { ConfigError, optionError } from "../../../core/validation/problem";
import { realSources, sourceHas } from "../../../core/mesos/images/availability";
import type { ImageVendor } from "../../../core/mesos/images/images";
import {
  allVersions,
  atLeast,
  isVersion,
  nearestVersions,
  type MesosVersion,
} from "../../../core/mesos/versions";
import { answer } from "../messages";

export interface VersionsCommandOptions {
  readonly since?: string;
  readonly rc?: boolean;
  readonly vendor?: ImageVendor | "apache" | "clusterd";
  readonly json?: boolean;
}

/**
 * `mesos-matrix versions`: lists the known Mesos releases, oldest first, and where an image of each is
 * available. `--rc` adds release candidates.
 */
export function versionsCommand({ since, rc, vendor, json }: VersionsCommandOptions): number {
  if (since !== undefined && !isVersion(since)) throw unknown(since);
  const wanted = allVersions()
    .filter(({ kind }) => rc === true || kind !== "candidate")
    .filter(({ tag }) => since === undefined || atLeast(tag, since))
    .filter(({ tag }) => vendor === undefined || sourceHas(vendor, tag) === true)
    .map((version) => ({ ...version, images: realSources(version.tag) }));
  // Print the heading only on a terminal, because scripts that parse this output do not expect it.
  const heading = process.stdout.isTTY
    ? "version       date        commit        where a real one comes from\n"
    : "";
  answer({ json }, wanted, heading + wanted.map(line).join(""));
  return 0;
}

/**
 * Formats the line for one version. The commit hash is shortened to twelve digits to fit a narrow terminal,
 * which is still enough for git. `--json` prints the full hash.
 */
function line({ tag, date, commit, images }: MesosVersion & { readonly images: readonly string[] }): string {
  return `${tag.padEnd(14)}${date}  ${commit.slice(0, 12)}  ${images.join(", ")}`.trimEnd() + "\n";
}

function unknown(tag: string): ConfigError {
  const message = `${JSON.stringify(tag)} was never a release or a release candidate of Mesos`;
  return optionError("--since", message, `the nearest are ${nearestVersions(tag).join(", ")}`);
}
