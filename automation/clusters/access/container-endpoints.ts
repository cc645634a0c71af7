import { addressVariables } from "../../../core/model/spec/container-variables";
import type { NodeObservation } from "../../../core/observation/observation";
import { localHost } from "../../../core/model/logical-names";

/** The addresses of one of the user's containers. */
export interface ContainerEndpoints {
  readonly key: string;
  /** Its address inside the cluster. */
  readonly host: string;
  readonly ports: readonly ContainerPort[];
}

interface ContainerPort {
  /** The port in the container. */
  readonly port: number;
  /** The `host:port` inside the cluster. */
  readonly address: string;
  /** The `host:port` on this machine's loopback interface, if there is one. */
  readonly published: string | undefined;
}

export function containerEndpoints(seen: readonly NodeObservation[]): { containers?: ContainerEndpoints[] } {
  const containers = seen.flatMap(({ node: { key, host, address, user }, container }) => {
    const ports = user?.ports.map(([port, at]): ContainerPort => {
      // On an ssh host, the port is published there and not here.
      const near = host === localHost ? container?.published[port] : undefined;
      return {
        port,
        address: `${address}:${at}`,
        published: near === undefined ? undefined : `127.0.0.1:${near}`,
      };
    });
    return ports === undefined ? [] : [{ key, host: address, ports }];
  });
  return containers.length === 0 ? {} : { containers };
}

/**
 * Builds a test's variables for the user's containers.
 * @param reach returns the `host:port` that works from where the test is
 */
export function containerVariables(
  containers: readonly ContainerEndpoints[] = [],
  reach: (port: ContainerPort) => string,
): Record<string, string> {
  return Object.fromEntries(
    containers.flatMap(({ key, host, ports }) => {
      const reached = ports.map((one) => reach(one).split(":"));
      const pairs = ports.map(({ port }, i) => [port, Number(reached[i]?.[1])] as const);
      return Object.entries(addressVariables(key, reached[0]?.[0] ?? host, pairs));
    }),
  );
}

/** Lists each port of the user's containers as a label and an address, for output. */
export function containerRows(containers: readonly ContainerEndpoints[] = []): [key: string, text: string][] {
  return containers.flatMap(({ key, ports }) =>
    ports.map(({ port, address, published }): [string, string] => [
      key,
      `${published ?? address} (its port ${port})`,
    ]),
  );
}
