import { rightsOf } from "../../mesos/agent-features";
import { judgedGroups } from "./agent-groups";
import type { ClusterRule, Hit } from "./rule";
import { agentFlags, usesDocker } from "./settings";

/** Rules that refuse the settings that Podman does not support. */
export const podmanRules: readonly ClusterRule[] = [
  {
    id: "podman-agent-privileges",
    title: "on Podman, agents cannot run Docker tasks, or isolators that need privileges",
    verdict: "refuse",
    fact: "Podman reports a container's privileges in another form than it was given them, so every update would replace the agent and end its tasks",
    source: "https://github.com/containers/podman/blob/main/pkg/api/handlers/compat/containers.go",
    check: (spec, { podman }) =>
      judgedGroups(spec, (group) => {
        // The simulator gets privileges only for Docker tasks.
        if (podman === undefined || (group.image.kind === "simulator" && !usesDocker(spec, group)))
          return undefined;
        const [setting] = [...rightsOf(agentFlags(spec, group)).values()].flat();
        return setting === undefined
          ? undefined
          : [`${setting} needs privileges that agents cannot have on Podman`, "remove it, use Docker Engine"];
      }),
  },
  {
    id: "podman-health-checks",
    title: "Podman runs health checks only with systemd",
    verdict: "refuse",
    fact: "Podman has no daemon, and leaves health checks to systemd's timers; without them a container never becomes healthy",
    source: "https://github.com/containers/podman/blob/main/libpod/healthcheck_linux.go",
    check: ({ containers = [] }, { podman }) =>
      containers.flatMap(({ name, healthcheck }): Hit[] =>
        podman?.systemd !== false || healthcheck === undefined || healthcheck.test[0] === "NONE"
          ? []
          : [
              {
                path: ["containers", name, "healthcheck"],
                why: "this Podman does not use systemd, so it never runs a health check",
                cure: "start Podman's socket with systemctl, remove the health check",
              },
            ],
      ),
  },
];
