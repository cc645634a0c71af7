import { shellQuoted } from "../base/shell";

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
