import { EventEmitter, once } from "node:events";
import { sum } from "../../../core/base/collections";
import { within } from "../../../core/base/wait";
import type { SshHostSpec } from "../../../core/model/spec/spec";
import type { HostLoad } from "../../../core/hosts/host-load";
import type { CandidateHost, CellHost } from "./cell-hosts";
import { type HeldPorts, portsTakenBy } from "../../../core/placement/port-claims";

export interface HostState {
  /** Resolves once `load` or `lost` is set. */
  measured?: Promise<void>;
  /** Its load before the run's first cell. */
  load?: HostLoad;
  /** Why it is left out. */
  lost?: string | undefined;
  /** Whether the user has been told that it is left out. */
  isNoted?: boolean;
  /** The clusters that have run on it. */
  readonly clusters: Set<string>;
  /** For a lost cloud machine: resolves to the reason if it cannot be replaced. */
  replacement?: Promise<string | undefined>;
}

/** The hosts of `cluster.target`, and the cells of a run that are spread over them. */
export class TargetHosts {
  /** The names of the cloud machines that were to be replaced, once for each time. */
  readonly replaced: string[] = [];
  readonly #states = new Map<string, HostState>();
  /** The hosts of the running cells, by the name of their cluster. */
  readonly #cells = new Map<string, readonly CellHost[]>();
  readonly #events = new EventEmitter().setMaxListeners(0);

  stateOf(host: SshHostSpec): HostState {
    const state = this.#states.get(idOf(host)) ?? { clusters: new Set() };
    this.#states.set(idOf(host), state);
    return state;
  }

  invalidate(host: SshHostSpec): void {
    this.#states.delete(idOf(host));
  }

  isLost(host: SshHostSpec): boolean {
    return this.stateOf(host).lost !== undefined;
  }

  /**
   * Describes a host for the cluster of a cell, with the run's other cells on it.
   * @param held the ports that the host has shown to be taken
   */
  candidate(host: SshHostSpec, cluster: string, held: readonly HeldPorts[]): CandidateHost {
    const { nodes: before = 0, processors = 1 } = this.stateOf(host).load ?? {};
    const cells = [...this.#cells].flatMap(([holder, hosts]) =>
      hosts.filter((one) => idOf(one.host) === idOf(host)).map(({ nodes }) => ({ holder, nodes })),
    );
    const ofCells = cells.flatMap(({ holder, nodes }) =>
      nodes.flatMap((node) => portsTakenBy(node)).map((range) => ({ range, holder })),
    );
    const load = (before + sum(cells.map(({ nodes }) => nodes.length))) / processors;
    return { host, load, wasTried: this.stateOf(host).clusters.has(cluster), held: [...ofCells, ...held] };
  }

  isRunning(cluster: string): boolean {
    return this.#cells.has(cluster);
  }

  /** Names the hosts of a running cell, in an order that is the same for all cells. */
  namesOf(cluster: string): string | undefined {
    const names = this.#cells.get(cluster)?.map(({ host }) => host.name);
    return names?.sort().join(", ");
  }

  occupy(cluster: string, hosts: readonly CellHost[]): void {
    this.#cells.set(cluster, hosts);
  }

  /** @param hasRun false for a cell that could not be planned. Two of those would otherwise keep waking each other. */
  vacate(cluster: string, hasRun: boolean): void {
    const hosts = this.#cells.get(cluster) ?? [];
    this.#cells.delete(cluster);
    if (!hasRun) return;
    for (const { host } of hosts) this.stateOf(host).clusters.add(cluster);
    this.#events.emit("vacancy");
  }

  /** Waits until a cell has ended or the signal aborts, but no longer than `seconds`. */
  async waitForVacancy(seconds: number, signal: AbortSignal): Promise<void> {
    const over = new AbortController();
    const vacancy = once(this.#events, "vacancy", { signal: over.signal }).catch(() => undefined);
    await within(vacancy, seconds, () => undefined, signal);
    over.abort();
  }
}

/** A cloud machine's successor has the same name, but another address or key. */
function idOf({ name, login: { address, port, hostKey } }: SshHostSpec): string {
  return JSON.stringify([name, address, port, hostKey]);
}
