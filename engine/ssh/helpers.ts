import { shellQuoted } from "../../plan/hosts/shell";

/** The programs through which Pulumi's providers use ssh. Stacks store these names. */
type Helper = "bridge-main.js" | "script-main.js";

/**
 * Returns the command that starts a helper; the caller adds its one argument. Stacks store the command, and a destroy
 * runs the stored one, so `helperVariables` can override its paths after Node or this package has moved. A plain
 * `pulumi destroy` has no such variables, and takes the Node on PATH if the stored one is gone.
 */
export function helperCommand(helper: Helper): string[] {
  const start =
    'node=${MESOS_MATRIX_SSH_NODE:-$1}; test -x "$node" || node=node; exec "$node" "${MESOS_MATRIX_SSH_HELPERS:-$2}/$3" "$4"';
  return ["/bin/sh", "-c", start, "sh", process.execPath, __dirname, helper];
}

/** The environment in which a stack uses this installation's helpers, whichever installation created it. */
export function helperVariables(): Record<string, string> {
  return { MESOS_MATRIX_SSH_NODE: process.execPath, MESOS_MATRIX_SSH_HELPERS: __dirname };
}

/**
 * The options for an ssh that talks only to a bridge (bridge.ts), over a pipe, and so needs no configuration and no host
 * key.
 * @param bridge the command that starts the bridge
 */
export function bridgeOptions(bridge: readonly string[]): string[] {
  return [
    ...["-F", "/dev/null", "-oBatchMode=yes", "-oLogLevel=ERROR"],
    `-oProxyCommand=${bridge.map(shellQuoted).join(" ").replaceAll("%", "%%")}`,
    ...["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oGlobalKnownHostsFile=/dev/null"],
    // A control master ends a killed client's session only when it next wakes up, and the provider waits for that.
    ...["-oServerAliveInterval=1", "-oServerAliveCountMax=600"],
  ];
}
