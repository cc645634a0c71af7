import { type ChildProcess, execFile, spawn } from "node:child_process";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createConnection, createServer } from "node:net";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { type HaproxyConfig, idPrefix } from "./haproxy-config";

/** Timeouts, in seconds. */
const checkTimeout = 20;
const reloadTimeout = 15;

/** An error that `haproxy -c` found in a configuration. */
export interface ConfigError {
  /** The number of the invalid line (1-based), or undefined if HAProxy does not report a line. */
  readonly line: number | undefined;
  readonly why: string;
}

/** Runs HAProxy in master-worker mode, and manages its configuration file. */
export class Haproxy {
  readonly socket: string;
  readonly #active: string;
  readonly #candidate: string;
  #process: ChildProcess | undefined;

  /** @param folder where the configuration and the socket are stored; an existing configuration is reused */
  constructor(folder: string) {
    this.socket = path.join(folder, "admin.sock");
    this.#active = path.join(folder, "haproxy.cfg");
    this.#candidate = path.join(folder, "candidate.cfg");
  }

  /** The text of HAProxy's active configuration. Empty before `start` is called. */
  get text(): string {
    return existsSync(this.#active) ? readFileSync(this.#active, "utf8") : "";
  }

  /**
   * Starts HAProxy, with the last good configuration if there is one.
   * @param first the configuration for the very first start
   * @param onExit called if HAProxy exits unexpectedly
   */
  start(first: HaproxyConfig, onExit: (why: string) => void): void {
    if (!existsSync(this.#active)) writeFileSync(this.#active, first.text);
    const child = spawn("haproxy", ["-W", "-db", "-f", this.#active], {
      stdio: ["ignore", "inherit", "inherit"],
    });
    child.once("error", (error) => onExit(error.message));
    child.once("exit", (code, signal) => onExit(`exited with ${signal ?? `code ${code ?? 0}`}`));
    this.#process = child;
  }

  /** Stops HAProxy, closing its connections. */
  stop(): void {
    this.#process?.removeAllListeners("exit").kill("SIGTERM");
  }

  /** Validates a configuration with HAProxy. Returns the errors, or an empty list if the configuration is valid. */
  async validate(config: HaproxyConfig): Promise<ConfigError[]> {
    writeFileSync(this.#candidate, config.text);
    const output = await run("haproxy", ["-c", "-f", this.#candidate]);
    return output === undefined ? [] : parseConfigErrors(output, this.#candidate);
  }

  /**
   * Switches to a validated configuration. The old process keeps serving its open connections.
   * @throws Error if HAProxy does not load the new configuration; the previous file is then restored
   */
  async reload(config: HaproxyConfig): Promise<void> {
    const before = this.text;
    writeFileSync(this.#candidate, config.text);
    renameSync(this.#candidate, this.#active);
    this.#process?.kill("SIGUSR2");
    const deadline = performance.now() + reloadTimeout * 1000;
    while (performance.now() < deadline) {
      if ((await this.#runningId()) === config.id) return;
      await pause(50);
    }
    writeFileSync(this.#active, before);
    throw new Error(`HAProxy did not load the new configuration within ${reloadTimeout} s; see its log`);
  }

  /** The id of the configuration that HAProxy is running, or undefined if it does not respond. */
  #runningId(): Promise<string | undefined> {
    return new Promise((resolve) => {
      const socket = createConnection(this.socket);
      let text = "";
      socket.setEncoding("utf8").setTimeout(2000, () => socket.destroy());
      socket.once("connect", () => socket.write("show info\n"));
      socket.on("data", (part: string) => (text += part));
      socket.once("error", () => socket.destroy());
      socket.once("close", () => resolve(new RegExp(`^description: ${idPrefix}(\\w+)`, "m").exec(text)?.[1]));
    });
  }
}

/** Checks whether a local port is free, which `haproxy -c` does not do. */
export function portIsFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ port, host: "0.0.0.0", exclusive: true }, () => server.close(() => resolve(true)));
  });
}

/** Parses lines such as `[ALERT] (7) : config : parsing [/run/candidate.cfg:12] : unknown keyword ...`. */
export function parseConfigErrors(output: string, file: string): ConfigError[] {
  const lines = output.split("\n").filter((line) => line.startsWith("[ALERT]"));
  const found = lines.map((text): ConfigError => {
    const at = text.indexOf(`${file}:`);
    const line = at < 0 ? Number.NaN : Number.parseInt(text.slice(at + file.length + 1), 10);
    return {
      line: Number.isInteger(line) ? line : undefined,
      why: text.replace(/^\[ALERT\]\s+(?:\(\d+\) : )?/, ""),
    };
  });
  return found.length > 0 ? found : [{ line: undefined, why: output.trim() }];
}

/** Runs a program, and returns its output if it exits with a non-zero code. */
function run(program: string, args: readonly string[]): Promise<string | undefined> {
  const options = { timeout: checkTimeout * 1000, killSignal: "SIGKILL" as const };
  return new Promise((resolve) => {
    execFile(program, args, options, (error, stdout, stderr) =>
      resolve(error === null ? undefined : `${stdout}${stderr}` || error.message),
    );
  });
}
