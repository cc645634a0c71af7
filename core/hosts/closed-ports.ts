import type { SshLink } from "../ssh/link";

/**
 * The connection timeout in seconds. A port that refuses the connection still counts as reachable, because its server
 * may not have started yet.
 */
const connectTimeout = 5;

/**
 * A script that takes addresses such as `10.0.0.2:5050`, and prints the open and the unreachable ones. Uses bash's /dev/tcp,
 * so it needs no network tools.
 */
const program = [
  "export LC_ALL=C; for at; do (",
  `said=$(timeout ${connectTimeout} bash -c 'exec 3<>"/dev/tcp/\${1%:*}/\${1#*:}"' bash "$at" 2>&1) && echo "open $at" && exit`,
  'case "$?$said" in 124*|*"No route"*|*unreachable*|*"timed out"*) echo "$at" ;; esac',
  ") & done; wait",
].join("\n");

/** Returns the addresses that the host cannot reach. Returns an empty list if bash is not installed on the host. */
export async function closedPorts(link: Pick<SshLink, "try">, places: readonly string[]): Promise<string[]> {
  const { stdout } = await link.try("bash", "-c", program, "bash", ...places);
  return places.filter((place) => stdout.split("\n").includes(place));
}

/** Returns the addresses that accept a connection from the host. Undefined if bash is not installed there. */
export async function reachablePorts(
  link: Pick<SshLink, "try">,
  places: readonly string[],
): Promise<string[] | undefined> {
  const { code, stdout } = await link.try("bash", "-c", program, "bash", ...places);
  return code === 0 ? places.filter((place) => stdout.split("\n").includes(`open ${place}`)) : undefined;
}
