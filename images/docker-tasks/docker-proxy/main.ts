import { readFileSync } from "node:fs";
import { DockerProxy, logError } from "./proxy";
import type { ProxySettings } from "./settings";

/**
 * Runs a proxy between an agent and the Docker engine, so that tasks see the agent's container as their host.
 * Usage: `docker-proxy FILE`, where FILE contains ProxySettings as JSON.
 */
function main([file = ""]: readonly string[]): void {
  // A failed connection must not crash the proxy, because the agent would lose its network.
  process.on("uncaughtException", logError);
  const proxy = new DockerProxy(JSON.parse(readFileSync(file, "utf8")) as ProxySettings);
  // PID 1 ignores signals unless it has a handler. Exit non-zero so that Docker restarts the proxy after an engine
  // restart. First finish killing a removed agent's tasks, which would keep the cluster's network from being replaced.
  // eslint-disable-next-line no-restricted-properties -- the connections that are open would hold it up
  process.once("SIGTERM", () => void proxy.settled().then(() => process.exit(143)));
  void proxy.run();
}

main(process.argv.slice(2));
