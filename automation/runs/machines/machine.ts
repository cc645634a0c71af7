import type { MachineSize } from "./machine-types";
import type { ListedMachine } from "../../../core/hosts/machines/connect";
import type { SshLink } from "../../../core/ssh/link";
import { EngineWatch } from "./engine-watch";

/** A machine's size and identity, which are known even before it has Docker. */
export interface MachineFacts extends MachineSize {
  /** The same for every address and user that leads to its engine. Undefined if it is not Linux. */
  readonly identity: string | undefined;
}

/** Docker's own id would not do, because the clones of a virtual machine share it. */
const surveyScript = `echo "processors $(nproc)"; grep MemTotal /proc/meminfo
boot=$(cat /proc/sys/kernel/random/boot_id) &&
  socket=$(stat -Lc %d:%i /var/run/docker.sock || stat -Lc %d:%i /var/run) && echo "engine $boot $socket"`;

/** @throws HostError */
export async function surveyMachine(link: SshLink): Promise<MachineFacts> {
  const { stdout } = await link.try("sh", "-c", surveyScript);
  return {
    cpus: Number(/^processors (\d+)/m.exec(stdout)?.[1] ?? 1),
    memory: Math.floor(Number(/^MemTotal:\s*(\d+)/m.exec(stdout)?.[1] ?? 0) / 1024),
    identity: /^engine (.+)/m.exec(stdout)?.[1],
  };
}

export function sameEngineNote(name: string, first: string): string {
  return `${name} has the same Docker engine as ${first}, so they count as one machine`;
}

/** Another machine that a run uses. If it is lost and comes back, it is a new `PoolMachine`. */
export class PoolMachine {
  readonly name: string;
  /** The clusters that may still be there after its loss, each with its `hostTag`. */
  readonly abandoned = new Map<string, string>();
  /** The names of the cells that have run on it. */
  readonly tried = new Set<string>();
  /** Why it takes no more cells. */
  problem: string | undefined;
  readonly #lost = new AbortController();
  #watched: { readonly link: SshLink; readonly watch: EngineWatch } | undefined;
  #closing: Promise<void> | undefined;

  /** @param onProblem called once, when it is lost or left out */
  constructor(
    public listed: ListedMachine,
    readonly facts: MachineFacts,
    private readonly interrupted: AbortSignal,
    private readonly onProblem: (why: string) => void,
  ) {
    this.name = listed.name;
  }

  /** Aborts when its login ends, or its engine is silent for long. The reason is a phrase that says which. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** The address of its engine. Undefined until `watch` is called. */
  get engine(): string | undefined {
    return this.#watched?.link.engine;
  }

  /** How often its engine has been silent for a short time. */
  get outages(): number {
    return this.#watched?.watch.outages ?? 0;
  }

  /** A cloud machine's successor has another address, but the same place in its pool. */
  is({ pool, host }: ListedMachine): boolean {
    return this.listed.pool === pool && this.listed.host.name === host.name;
  }

  /** Takes over a login, and watches the engine through it. */
  watch(link: SshLink): void {
    if (this.#watched !== undefined || this.#closing !== undefined) return void link.close();
    const watch = new EngineWatch(link.engineSocket, this.interrupted, (seconds) =>
      this.lose(`its Docker engine did not answer for ${seconds} s`),
    );
    this.#watched = { link, watch };
    void link.ended.then(() => this.lose("the ssh connection ended"));
  }

  /** Waits until its engine answers, and returns false if it is lost first. */
  async answers(): Promise<boolean> {
    await this.#watched?.watch.settled();
    return !this.lost.aborted;
  }

  /** Gives it no more cells. Those that run there can finish. */
  leaveOut(why: string): void {
    if (this.problem !== undefined || this.#closing !== undefined) return;
    this.problem = why;
    this.onProblem(why);
  }

  /** Ends its login, so that whatever still waits for it fails at once. */
  lose(why: string): void {
    if (this.#closing !== undefined) return;
    this.#lost.abort(why);
    this.leaveOut(why);
    void this.close();
  }

  close(): Promise<void> {
    this.#watched?.watch[Symbol.dispose]();
    this.#closing ??= this.#watched?.link.close() ?? Promise.resolve();
    return this.#closing;
  }
}
