import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import { knownValue } from "../../components/known-value";
import { awaitNetwork } from "../../core/engine/networks";
import { clientEngine, providerSettings } from "../../core/engine/provider-settings";
import { PreconditionError } from "../../core/base/errors";
import { labelList } from "../../core/model/labels";
import { networkName } from "../../core/model/logical-names";
import { Addresses } from "../../core/model/subnet";
import { errorText, openStack, skipOutputs } from "../../core/pulumi/stack";

/**
 * The plan for the test deployment that `doctor` runs: one network and one container, set up as in a real
 * cluster.
 */
export interface TrialPlan {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly subnet: string;
  readonly image: string;
  readonly port: number;
}

/**
 * Creates the test network and container with Pulumi, using both plugins that a cluster needs.
 * @throws PreconditionError with Pulumi's errors
 */
export async function startTrial(
  { name, labels, subnet, image, port }: TrialPlan,
  signal: AbortSignal,
): Promise<void> {
  const settings = providerSettings(await clientEngine());
  const addresses = new Addresses(subnet);
  const program = (): Promise<void> => {
    const provider = new docker.Provider("docker", settings);
    const ipamConfigs = [{ subnet, gateway: addresses.gateway() }];
    const common = { labels: labelList(labels) };
    const network = new docker.Network(
      "network",
      { ...common, name: networkName(name), ipamConfigs },
      { provider },
    );
    const networksAdvanced = [
      { name: awaitNetwork(networkName(name), knownValue(network.id)), ipv4Address: addresses.master(1) },
    ];
    const ports = [{ internal: port, ip: "127.0.0.1" }];
    new docker.Container("container", { ...common, name, image, networksAdvanced, ports }, { provider });
    new local.Command("command", { create: "true" });
    return Promise.resolve();
  };
  const { stack } = await openStack(name, program);
  skipOutputs(stack);
  const errors = new Set<string>();
  try {
    await stack.up({ signal, onEvent: (event) => void errors.add(errorText(event) ?? "") });
  } catch (error) {
    errors.delete("");
    if (errors.size === 0) throw error;
    throw new PreconditionError([...errors].join("\n"), { cause: error });
  }
}
