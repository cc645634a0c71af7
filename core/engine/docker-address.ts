import { docker } from "./docker";
import { clientConfigFolder, contextName } from "./engine-choice";
import { PreconditionError } from "../base/errors";
import { forwardedAddress, selectedMachine } from "../system/machine-selection";

/** The Docker engine's default socket. */
export const defaultSocket = "/var/run/docker.sock";

export interface DockerContext {
  readonly Name: string;
  readonly Endpoints: { readonly docker?: { readonly Host?: string } };
  readonly TLSMaterial?: { readonly docker?: readonly string[] };
  readonly Storage: { readonly TLSPath: string };
}

/** Cached Docker contexts, keyed by the client's config directory and the context name. */
const contexts = new Map<string, Promise<DockerContext | undefined>>();

/**
 * Returns the docker client's current context, which is cached for the life of the process. Returns undefined if the
 * client uses DOCKER_HOST or the default context.
 */
export async function currentContext(): Promise<DockerContext | undefined> {
  if (hostVariable() !== undefined) return undefined;
  const name = contextName();
  if (name === "default") return undefined;
  const key = JSON.stringify([clientConfigFolder(), name]);
  const context =
    contexts.get(key) ??
    docker(["context", "inspect"]).then((text) => (JSON.parse(text) as DockerContext[])[0]);
  contexts.set(key, context);
  return context;
}

/** The address that the docker client connects to. */
export async function clientAddress(): Promise<string> {
  return hostVariable() ?? (await currentContext())?.Endpoints.docker?.Host ?? `unix://${defaultSocket}`;
}

/** The DOCKER_HOST that the docker client gets, if any. */
export function hostVariable(): string | undefined {
  const machine = selectedMachine();
  const { DOCKER_HOST = "" } = process.env;
  if (machine !== undefined) return forwardedAddress(machine);
  return DOCKER_HOST === "" ? undefined : DOCKER_HOST;
}

/**
 * Returns the path of an engine's socket, or undefined if the engine is reached by TCP or ssh. Defaults to the docker
 * client's engine.
 */
export async function clientSocket(engine?: string): Promise<string | undefined> {
  return /^unix:\/\/(\/.+)$/.exec(engine ?? (await clientAddress()))?.[1];
}

/**
 * Returns the engine address from the current Docker context, or undefined if Pulumi's Docker provider can find the
 * engine without one. The provider reads DOCKER_HOST and knows the default socket, but we disable its context support.
 * @throws PreconditionError if the context needs certificates, because the provider would not find them
 */
export async function engineAddress(): Promise<string | undefined> {
  const context = await currentContext();
  const address = context?.Endpoints.docker?.Host ?? "";
  if (context?.TLSMaterial?.docker !== undefined) {
    throw new PreconditionError(
      `the Docker context ${context.Name} uses TLS certificates, which Pulumi cannot read from a context\n` +
        `export DOCKER_HOST=${address} DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=${context.Storage.TLSPath}/docker`,
    );
  }
  return address === `unix://${defaultSocket}` || address === "" ? undefined : address;
}
