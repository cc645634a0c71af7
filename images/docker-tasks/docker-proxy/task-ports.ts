import { setTimeout as pause } from "node:timers/promises";
import type { Container, PortName } from "./engine-types";
import { forward, type Forward } from "./forward";
import { portsOf, type TaskPort } from "./tasks";

/** How many times to try opening a port, and how long to wait between attempts. */
const retry = { tries: 10, milliseconds: 100 };

type OpenPorts = readonly { readonly containerPort: PortName; readonly forward: Forward }[];

/** Manages the agent ports that forward to tasks. A port stays open while its task's container is running. */
export class TaskPorts {
  /** The open ports, keyed by the task's container id. */
  readonly #open = new Map<string, OpenPorts>();

  /** @param gateway the address at which the engine publishes the tasks' ports */
  constructor(private readonly gateway: string) {}

  /**
   * Opens the ports of a task that is about to start.
   * @throws Error if a port is in use, with the same message that Docker would give
   */
  async open(task: Container): Promise<void> {
    const ports = portsOf(task);
    if (ports.length === 0 || this.#open.has(task.Id)) return;
    // Retry, because a framework may reuse a port before the engine has told us that the previous task ended.
    for (let tries = 1; ; tries++) {
      try {
        this.#open.set(task.Id, await openAll(ports));
        return;
      } catch (error) {
        if (tries < retry.tries) await pause(retry.milliseconds);
        else throw new Error(bindErrorMessage(task, error), { cause: error });
      }
    }
  }

  /** Starts forwarding the open ports to the task. Call this once the task is running. */
  setTarget(task: Container): void {
    for (const { containerPort, forward } of this.#open.get(task.Id) ?? []) {
      const port = task.NetworkSettings.Ports?.[containerPort]?.[0]?.HostPort;
      if (port !== undefined) forward.setTarget({ host: this.gateway, port: Number(port) });
    }
  }

  close(id: string): void {
    for (const { forward } of this.#open.get(id) ?? []) forward.close();
    this.#open.delete(id);
  }
}

/** Opens all the ports. If any port fails to open, closes the others again. */
async function openAll(ports: readonly TaskPort[]): Promise<OpenPorts> {
  const open: { containerPort: PortName; forward: Forward }[] = [];
  try {
    for (const port of ports) open.push({ containerPort: port.containerPort, forward: await forward(port) });
    return open;
  } catch (error) {
    for (const entry of open) entry.forward.close();
    throw error;
  }
}

function bindErrorMessage({ Name }: Container, error: unknown): string {
  const { code, message, address, port } = error as NodeJS.ErrnoException & TaskPort;
  const reason = code === "EADDRINUSE" ? "port is already allocated" : message;
  const detail = `Bind for ${address}:${port} failed: ${reason}`;
  return `driver failed programming external connectivity on endpoint ${Name.slice(1)}: ${detail}`;
}
