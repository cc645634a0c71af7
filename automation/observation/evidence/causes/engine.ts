import type { Cause } from "./cause";

/** Comes before all other causes, because an engine that stops takes every node of the cluster with it. */
export const engineStopped: Cause = {
  id: "engine-stopped",
  title: "a Docker engine that stopped, restarted or became unreachable",
  source: "the engine's response after the failure, and the age of its default network",
  find: ({ engineStop }) => {
    switch (engineStop?.kind) {
      case undefined:
        return undefined;
      case "stopped":
        return "Docker was shut down, or has crashed\n  start it and run again; journalctl -u docker shows why it stopped";
      case "restarted":
        return "a restart of Docker, for example in an update, stopped the cluster\n  run again";
      case "host":
        return `${engineStop.why}\n  run again when the host is back`;
    }
  },
};
