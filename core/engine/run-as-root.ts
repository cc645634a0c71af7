import { docker } from "./docker";

/**
 * Runs a command as root in a temporary container without a network, and returns its output.
 * @param options further options of `docker run`, such as the volumes that the command works on
 */
export function runAsRoot(
  image: string,
  [program, ...args]: readonly [string, ...string[]],
  options: readonly string[],
  engine: string | undefined,
): Promise<string> {
  const isolated = ["--rm", "--user", "0", "--network", "none"];
  return docker(["run", ...isolated, ...options, "--entrypoint", program, image, ...args], { engine });
}
