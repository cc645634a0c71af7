import type { Fact } from "../../mesos/fact";
import type { Path } from "../../validation/fault";
import type { ClusterSpec, RuleNote } from "./spec";
import { indented, printable, withRemedy } from "../../base/text";
import { explainHint } from "../../validation/problem";

/**
 * A rule's verdict on a configuration. `refuse` means that the configuration is known not to work. `warn` means that it
 * works poorly or unexpectedly. `unknown` means that we do not know whether it works.
 */
export type Verdict = "refuse" | "warn" | "unknown";

/** Whether breaking a rule keeps a cluster from starting. Any other finding is a warning. */
export function isBinding(verdict: Verdict, isAllowed: boolean): boolean {
  return verdict === "refuse" && !isAllowed;
}

/**
 * The description of a compatibility rule, which the `explain` command prints. The id must never change, because users
 * list it under `allow`.
 */
export interface RuleInfo extends Fact {
  readonly id: string;
  readonly title: string;
  readonly verdict: Verdict;
  /** Set if the rule no longer applies. Its id is still accepted under `allow`. */
  readonly retired?: true;
}

/** One violation of a rule. */
export interface Hit {
  /** The location of the offending value in the cluster spec. */
  readonly path: Path;
  /** Whether the error message points at the YAML key or at its value. Default: the value. */
  readonly at?: "key" | "value";
  /** A one-sentence description of the problem, without a full stop. Put any background in the rule's `fact`. */
  readonly why: string;
  /** The suggested fix, which is the closest configuration that works. */
  readonly remedy: string;
}

/** A rule that checks a whole cluster. */
export interface ClusterRule extends RuleInfo {
  check(spec: ClusterSpec, host: HostFacts): readonly Hit[];
}

/** Information about the machine that will run the cluster. A rule is skipped if a field that it needs is undefined. */
export interface HostFacts {
  /** The cgroup version of the Docker host. */
  readonly cgroup?: "v1" | "v2" | undefined;
  /** Whether the host mounts cgroup v2 below its v1 hierarchies. Known only for an engine on this machine. */
  readonly hybridCgroups?: boolean | undefined;
  /** The version of the Docker engine, such as `28.2.1`. */
  readonly engine?: string | undefined;
  /** The engine's default log driver. */
  readonly logDriver?: string | undefined;
  /** The folder in which the engine keeps its volumes and images. */
  readonly dataFolder?: string | undefined;
  /** The oldest API version that the engine supports, such as `1.24`. */
  readonly oldestApi?: string | undefined;
  /** The CPU architecture, as the engine reports it: `x86_64`, `aarch64`. */
  readonly architecture?: string | undefined;
  /** The kernel version of the Docker host, such as `6.1.0-18-amd64`. */
  readonly kernel?: string | undefined;
  readonly cpus?: number | undefined;
  /** The machine's memory in megabytes. */
  readonly memory?: number | undefined;
  readonly rootless?: boolean | undefined;
  /** Whether the engine is rootless and has no cgroups to put containers in. */
  readonly withoutCgroups?: boolean | undefined;
  /** Set if the engine is Podman. */
  readonly podman?: { readonly systemd: boolean } | undefined;
  /**
   * A description of the existing route that overlaps the cluster's subnet, such as `the route 10.0.0.0/8`. It is set
   * only if no private address range was free of routes.
   */
  readonly coveringRoute?: string | undefined;
}

/** The result of checking a cluster against the compatibility rules. */
export interface Review {
  /** The findings that prevent the cluster from starting. */
  readonly refused: readonly RuleNote[];
  /**
   * The findings that still let the cluster start: warnings, untested combinations, and errors that the user has waived
   * under `allow`.
   */
  readonly warnings: readonly RuleNote[];
}

/**
 * Formats a finding: the problem, its remedy and where to read more. A finding waived by `allow` is printed on a single
 * line.
 */
export function noteLine({ rule, path, message, cure, allowed }: RuleNote): string {
  const problem = printable(`${path}: ${message}`);
  return allowed
    ? `allowed: ${problem} (rule ${rule})`
    : withRemedy(problem, printable(cure), explainHint(rule));
}

/** Formats the lines that explain why a matrix cell is not started, one line per reason. */
export function refusedCell(name: string, refusals: readonly string[]): string {
  return indented(refusals.map((text) => `${name}  refused: ${text}`).join("\n"));
}
