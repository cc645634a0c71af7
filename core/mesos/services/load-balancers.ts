/** A program that turns Marathon's tasks into an HAProxy configuration. */
export interface LoadBalancer {
  readonly name: string;
  /** How the load balancer detects changes: from Marathon's event stream, or by polling. */
  readonly modes: readonly ("events" | "poll")[];
  /** The oldest Marathon release line (major.minor) that each mode supports, if there is a minimum. */
  readonly marathonSince: Readonly<Partial<Record<"events" | "poll", string>>>;
  /**
   * How many seconds the load balancer's configuration can lag behind Marathon, as determined from the load balancer's
   * source code. Undefined if Marathon notifies the load balancer of changes immediately.
   */
  readonly staleSeconds: number | undefined;
  readonly source: string;
}

export const loadBalancers: readonly LoadBalancer[] = [
  {
    name: "haproxy-marathon-bridge",
    modes: ["poll"],
    marathonSince: {},
    staleSeconds: 60,
    source: "mesosphere/marathon bin/haproxy-marathon-bridge, examples/haproxy-marathon-bridge",
  },
  {
    name: "marathon-haproxy-subdomain-bridge",
    modes: ["poll"],
    marathonSince: {},
    staleSeconds: 60,
    source: "ContainerSolutions/marathon-haproxy-subdomain-bridge README.md",
  },
  {
    name: "servicerouter",
    modes: ["poll"],
    marathonSince: {},
    staleSeconds: 60,
    source: "mesosphere/marathon bin/servicerouter.py",
  },
  {
    name: "marathon-lb",
    modes: ["events", "poll"],
    marathonSince: { events: "0.11" },
    staleSeconds: undefined,
    source: "mesosphere/marathon-lb README.md",
  },
];

/** The newest marathon-lb image that public deployments use. There is a v1.15.0 git tag, but no known image for it. */
const defaultMarathonLb = "1.14.1";

export function loadBalancer(name: string): LoadBalancer | undefined {
  return loadBalancers.find((row) => row.name === name);
}

/** Returns the image name for a marathon-lb release. An empty `version` selects the default release. */
export function marathonLbImage(version: string): string {
  return `mesosphere/marathon-lb:v${version === "" ? defaultMarathonLb : version.replace(/^v/, "")}`;
}
