import type { ClusterRule, Hit } from "../../model/spec/rule";

/** Rules that refuse the settings that Podman does not support. */
export const podmanRules: readonly ClusterRule[] = [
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
                remedy: "start Podman's socket with systemctl, remove the health check",
              },
            ],
      ),
  },
];
