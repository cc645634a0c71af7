// Pulumi's Docker provider takes each setting that it is not given from a variable, and several of them override `host`.
// A stack stores its providers' settings, so giving them all also protects `pulumi destroy`, which runs none of our code.
// Source: kreuzwerker/terraform-provider-docker internal/provider/provider.go and config.go.
import { clientAddress, engineAddress } from "./docker-address";
import { clientConfigFolder, isTcp } from "./engine-choice";

/** Those settings, with their variables. */
export const overridingVariables = {
  context: "DOCKER_CONTEXT",
  certPath: "DOCKER_CERT_PATH",
  caMaterial: "DOCKER_CA_MATERIAL",
  certMaterial: "DOCKER_CERT_MATERIAL",
  keyMaterial: "DOCKER_KEY_MATERIAL",
} as const;

/** The settings with which a provider goes to its `host`, whatever the variables say. */
export const noOverrides: Readonly<Record<keyof typeof overridingVariables, string>> = {
  context: "",
  certPath: "",
  caMaterial: "",
  certMaterial: "",
  keyMaterial: "",
};

/** How a provider reaches the docker client's own engine. */
export interface ClientEngine {
  /** The engine's address, or undefined to use the provider's default. */
  readonly engine: string | undefined;
  /** Set if the client speaks TLS. Without a folder, the provider takes DOCKER_CERT_PATH, which the next job may change. */
  readonly tls?: { readonly certPath: string | undefined } | undefined;
}

export async function clientEngine(): Promise<ClientEngine> {
  const { DOCKER_HOST, DOCKER_TLS = "", DOCKER_TLS_VERIFY = "", DOCKER_CERT_PATH = "" } = process.env;
  const address = await clientAddress();
  const usesTls = address === DOCKER_HOST && isTcp(address) && DOCKER_TLS + DOCKER_TLS_VERIFY !== "";
  const certPath = DOCKER_CERT_PATH === "" ? clientConfigFolder() : undefined;
  return { engine: await engineAddress(), ...(usesTls && { tls: { certPath } }) };
}

/** The arguments of a provider that goes to this engine and to no other. */
export function providerSettings({
  engine,
  tls,
}: { readonly engine: unknown } & Pick<ClientEngine, "tls">): object {
  return { ...noOverrides, ...tls, ...(engine !== undefined && { host: engine }) };
}
