import type { ClusterSpec, LoadBalancerSpec } from "../../model/spec/spec";
import { imageOf } from "../../model/inputs";
import { fixedPorts, nodeKey, type NodePlace } from "../../placement/addresses-and-ports";
import { common, type Planned, type ServiceContext } from "./container";
import type { ContainerPlan } from "../../model/plan";

/**
 * How often our HAProxy configurator does a full sync with Marathon, in seconds. Marathon events also trigger a sync.
 */
const resync = { default: 10, fast: 2 };

const settingsFile = "/etc/mesos-matrix/bridge.json";

type Program = Pick<ContainerPlan, "entrypoint" | "argv" | "env" | "uploads">;

/** Plans the load balancer's container: HAProxy with our own configurator, marathon-lb, or a custom image. */
export function planLoadBalancer(
  spec: ClusterSpec,
  balancer: LoadBalancerSpec,
  around: ServiceContext,
): Planned {
  const usual = around.places.loadBalancer();
  const { command } = balancer;
  const place: NodePlace = { ...usual, ports: fixedPorts(balancer) ?? usual.ports };
  const image = imageOf(around.images, "loadBalancer");
  const program =
    balancer.image.kind === "haproxy"
      ? bridge(spec, balancer, place, around)
      : command === undefined
        ? marathonLb(balancer, place, around)
        : other(command, around);
  return {
    volume: undefined,
    version: undefined,
    anyAnswer: command !== undefined,
    container: {
      ...common(spec, nodeKey.loadBalancer, "load-balancer", image, place, around.labels),
      ...program,
      env: { ...image.env, ...program.env },
      publish:
        place.network === "host" ? [] : place.ports.map((port) => ({ port, protocol: "tcp" as const })),
      mounts: [],
    },
  };
}

/** Configures our Marathon-to-HAProxy bridge. Its settings are read by `images/load-balancer/bridge/settings.ts`. */
function bridge(
  { timings }: ClusterSpec,
  { groups, mode }: LoadBalancerSpec,
  { ports: [pagePort, httpPort = 80, statsPort = 9090] }: NodePlace,
  { marathons }: ServiceContext,
): Program {
  const settings = {
    ...{ marathons, groups, mode, resyncSeconds: resync[timings] },
    ...{ httpPort, statsPort, pagePort },
  };
  return {
    entrypoint: [],
    argv: [],
    env: {},
    uploads: [{ path: settingsFile, content: `${JSON.stringify(settings, null, 2)}\n` }],
  };
}

/**
 * The arguments and environment for mesosphere/marathon-lb (README.md, marathon_lb.py). Its start script binds the
 * ports listed in PORTS.
 */
function marathonLb(
  { groups, mode }: LoadBalancerSpec,
  { ports }: NodePlace,
  { marathons }: ServiceContext,
): Program {
  return {
    entrypoint: [],
    argv: [
      mode === "events" ? "sse" : "poll",
      "--health-check",
      ...groups.flatMap((group) => ["--group", group]),
      // Pass all URLs to a single `--marathon` option, because marathon-lb ignores all but the last occurrence. The
      // option must come last, because it consumes all arguments up to the next option.
      "--marathon",
      ...marathons,
    ],
    env: { PORTS: String(ports[0]) },
    uploads: [],
  };
}

/** Configures a custom load balancer image with the user's own arguments, substituting the Marathon URLs. */
function other(command: readonly string[], { marathons }: ServiceContext): Program {
  const tokens: Readonly<Record<string, string>> = {
    MESOS_MATRIX_MARATHON: marathons[0] ?? "",
    MESOS_MATRIX_MARATHONS: marathons.join(),
  };
  const argv = command.map((word) =>
    word.replaceAll(/\$\{(MESOS_MATRIX_\w+)\}/g, (text, name: string) => tokens[name] ?? text),
  );
  return { entrypoint: [], argv, env: {}, uploads: [] };
}
