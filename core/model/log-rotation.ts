import type { LogLimits } from "./spec/container-logging";
import type { ContainerPlan } from "./plan";

/** Even just after a rotation, 80 MB remain. That is 4 kB for each of the 20,000 lines that a cell's evidence takes. */
const usualLimits = { "max-size": "20m", "max-file": "5" };

export interface LogSettings {
  readonly logDriver?: string;
  readonly logOpts?: Readonly<Record<string, string>>;
}

/**
 * Chooses how a new container logs. Of Docker's drivers, only json-file grows without bound. If the engine has another
 * as its default, its administrator chose that, so it stays unless a service has limits of its own.
 */
export function logSettings(
  { logging, nextLogging }: ContainerPlan,
  engine: { readonly logDriver?: string | undefined; readonly onPodman?: boolean | undefined },
): LogSettings {
  const own = nextLogging ?? logging ?? {};
  const limits = { ...usualLimits, ...own };
  const hasOwn = Object.keys(own).length > 0;
  if (engine.onPodman === true) {
    // Podman has a single file, which it empties at the limit, so ours is far beyond what a cell writes. The limit has
    // no effect with journald, which rotates by itself.
    return hasOwn
      ? { logDriver: "json-file", logOpts: { "max-size": totalSize(limits) } }
      : { logOpts: { "max-size": "1g" } };
  }
  const { logDriver = "json-file" } = engine;
  // An engine may compress logs by default, and then refuses a container that has no second file to compress.
  const logOpts = limits["max-file"] === "1" ? { ...limits, compress: "false" } : limits;
  return hasOwn || logDriver === "json-file" ? { logDriver: "json-file", logOpts } : {};
}

function totalSize(limits: Required<LogLimits>): string {
  return limits["max-size"].replace(/^[\d.]+/, (size) => String(Number(size) * Number(limits["max-file"])));
}
