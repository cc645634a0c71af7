import { advise } from "../../../core/base/advice";
import { PreconditionError } from "../../../core/base/errors";
import { withRemedy } from "../../../core/base/text";
import type { SshHostSpec } from "../../../core/model/spec/spec";
import type { HostedNode } from "../../../core/hosts/neighbours";
import type { PortsHeldError } from "../../../core/hosts/reserve-ports";
import { readRecord } from "../../../core/records/cluster-record";
import { chooseHosts } from "./cell-hosts";
import { type Clash, clashRemedy, clashText, type HeldPorts } from "../../../core/placement/port-claims";
import { livenessOf } from "../../../core/system/process-name";
import type { LeasePool } from "../machines/lease-pool";
import type { TargetHost } from "../machines/target-hosts";
import { type Attempt, reportProgress } from "./context";
import { taskBlocks } from "../../../core/placement/ports";

/** How many seconds a cell waits before it asks the hosts again. A cell of its own run that ends wakes it sooner. */
const recheckSeconds = 10;

/** The ports that a cell has found taken, and its wait for them. It waits only for clusters that are going to be removed. */
export class PortWait {
  /** By the name of their host. */
  readonly #held = new Map<string, readonly HeldPorts[]>();
  /** The holders that are going to stay, each with the sentence that says so. */
  readonly #staying = new Map<string | undefined, string>([
    [undefined, "stop the process that listens there"],
  ]);
  /** The temporary clusters that seemed abandoned at the last check. They may have been in the middle of their removal. */
  readonly #suspects = new Set<string>();
  readonly #firstSeen = new Map<string, number>();

  constructor(
    private readonly attempt: Attempt,
    private readonly pool: LeasePool<TargetHost>,
  ) {}

  heldOn({ name }: SshHostSpec): readonly HeldPorts[] {
    return this.#held.get(name) ?? [];
  }

  learn({ clashes, held, containers }: PortsHeldError): void {
    for (const [host, ports] of held) {
      // The host may still have a free block, but not one for each of the cell's agents.
      const last = clashes.find(({ node }) => node.host === host && node.role === "agent" && !node.claims);
      const blocks = last === undefined ? [] : taskBlocks.map((range) => ({ range, holder: last.holder }));
      this.#held.set(host, [...ports, ...blocks]);
    }
    for (const name of new Set([...held.values()].flat().flatMap(({ holder }) => holder ?? []))) {
      const node = containers.find(({ cluster }) => cluster === name);
      const why = this.#whyStaying(name, node);
      if (why === undefined) continue;
      if (this.#suspects.has(name) || (node !== undefined && node.owner === undefined))
        this.#staying.set(name, why);
      this.#suspects.add(name);
    }
  }

  /** @throws PreconditionError if the holders that stay leave the cell no choice of hosts */
  async wait(hosts: readonly SshHostSpec[], clashes: readonly Clash[]): Promise<void> {
    const { run, cell, signal } = this.attempt;
    for (const [host, ports] of this.#held)
      this.#held.set(
        host,
        ports.filter(({ holder }) => this.#staying.has(holder)),
      );
    const atBest = chooseHosts(
      cell.cluster,
      hosts.map((host) => ({ host, load: 0, held: this.heldOn(host) })),
    );
    if ("clashes" in atBest) throw new PreconditionError(this.#refusal(atBest.clashes));
    const passing = clashes.filter(({ holder }) => !this.#staying.has(holder));
    const text = (passing.length > 0 ? passing : clashes).map(clashText).join("; ");
    // A log without a terminal shows a phase's text only after half a minute.
    if (!this.attempt.timeline.has("turn")) run.note(`${cell.displayName} waits, because ${text}`);
    reportProgress(this.attempt, "turn", text);
    await this.pool.waitForChange(recheckSeconds, signal);
  }

  /** @param node one of the cluster's containers. Without any, it has only a reservation so far. */
  #whyStaying(name: string, node: HostedNode | undefined): string | undefined {
    const { run, cell } = this.attempt;
    if (this.pool.all.some(({ nodes }) => nodes.has(name))) return undefined;
    const remove = `remove it with: ${advise("down", { name, kind: "temporary" })}`;
    if (node !== undefined) {
      if (node.owner === undefined) return `${name} is a lasting cluster; add a host for the cells`;
      if (readRecord(name)?.kept === true) return `${name} was kept; ${remove}`;
      if (node.run === run.id || livenessOf(node.owner) === "dead")
        return `${name} was left behind; ${remove}`;
    }
    const since = this.#firstSeen.get(name) ?? performance.now();
    this.#firstSeen.set(name, since);
    // Another run's limits are unknown, so it gets as long as this cell could take.
    const limit = cell.cluster.readyTimeout + run.test.timeout;
    if (performance.now() - since < limit * 1000) return undefined;
    return `${name} did not end within ${limit} s; run again when it has`;
  }

  #refusal(clashes: readonly Clash[]): string {
    const remedies = [
      ...clashes.map(({ holder }) => this.#staying.get(holder) ?? ""),
      ...clashes.map((clash) => `or ${clashRemedy(clash)}`),
    ];
    return withRemedy(clashes.map(clashText).join("; "), ...new Set(remedies));
  }
}
