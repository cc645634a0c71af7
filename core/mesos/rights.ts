/** A privilege that Docker denies containers by default, and how to grant it to an agent's container. */
export interface RightRow {
  /** What the privilege allows the agent to do. */
  readonly to: string;
  readonly capability?: string;
  readonly securityOption?: string;
}

/**
 * The privileges that an agent may need. Docker's defaults are documented at
 * https://docs.docker.com/engine/containers/run/#runtime-privilege-and-linux-capabilities
 */
export const rights = {
  engine: { to: "use the Docker engine's socket and see the host's processes" },
  cgroups: { to: "change the host's cgroups" },
  // Creating mounts requires disabling AppArmor, because Docker's profile denies `mount` even with CAP_SYS_ADMIN.
  namespaces: {
    to: "mount and create namespaces",
    capability: "CAP_SYS_ADMIN",
    securityOption: "apparmor=unconfined",
  },
  inspect: { to: "enter the namespaces of its tasks", capability: "CAP_SYS_PTRACE" },
  "shared-mounts": { to: "share the mounts below its work_dir with the host" },
  // Disable seccomp, because Docker's profile denies pivot_root whatever capabilities the container has.
  "pivot-root": { to: "change a task's root file system", securityOption: "seccomp=unconfined" },
  network: { to: "create network devices", capability: "CAP_NET_ADMIN" },
  limits: { to: "raise hard resource limits", capability: "CAP_SYS_RESOURCE" },
  capabilities: { to: "pass any capability on to a task", capability: "ALL" },
} as const satisfies Record<string, RightRow>;

export type Right = keyof typeof rights;
