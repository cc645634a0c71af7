// The settings with which the user has pointed the docker client at an engine. They outlive the tool that made them, so an
// error must name them.
import { readFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { list, printable } from "../base/text";

/** Why the docker client does not use this machine's default engine. */
export interface EngineChoice {
  /** Such as `DOCKER_HOST is tcp://127.0.0.1:2376`. */
  readonly text: string;
  /** The command that goes back to the default engine. */
  readonly undo: string;
}

/** Returns undefined if nothing points the client away from the default engine. */
export function engineChoice(env = process.env, context = contextName()): EngineChoice | undefined {
  const isSet = (name: string): boolean => (env[name] ?? "") !== "";
  const variables = ["DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"].filter(isSet);
  const shown = (name: string): string => printable(env[name] ?? "").replace(/(\/\/[^/:@]*):.*@/, "$1:***@");
  const hasContext =
    !isSet("DOCKER_HOST") && !isSet("DOCKER_CONTEXT") && (context ?? "default") !== "default";
  if (hasContext)
    return {
      text: `the current Docker context is ${printable(context ?? "")}`,
      undo: "docker context use default",
    };
  if (variables.length === 0) return undefined;
  return {
    text: list(variables.map((name) => `${name} is ${shown(name)}`)),
    undo: `unset ${variables.join(" ")}`,
  };
}

/** The folder with the docker client's config.json. */
export function clientConfigFolder(): string {
  const { DOCKER_CONFIG = "" } = process.env;
  return DOCKER_CONFIG === "" ? path.join(os.homedir(), ".docker") : DOCKER_CONFIG;
}

/**
 * Reads the name of the current Docker context from the client's config file. Returns undefined if the file is
 * unreadable, so that the caller can run the docker client instead.
 */
export function contextName(): string | undefined {
  const { DOCKER_CONTEXT = "" } = process.env;
  if (DOCKER_CONTEXT !== "") return DOCKER_CONTEXT;
  try {
    const { currentContext: name = "" } = JSON.parse(
      readFileSync(path.join(clientConfigFolder(), "config.json"), "utf8"),
    ) as { readonly currentContext?: string };
    return name === "" ? "default" : name;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? "default" : undefined;
  }
}

/** Whether an engine's address is one that TLS applies to. The docker client takes one without a scheme for TCP. */
export function isTcp(address: string): boolean {
  return !/^(?:$|(?:unix|ssh|npipe|fd):\/\/)/.test(address);
}
