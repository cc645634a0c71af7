import { readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";
import type { LabHost } from "./host";

/** The addresses of the two Podman services on the lab's machine. Root's is also linked to Docker's default socket. */
export const podmanHosts = {
  root: "unix:///run/podman/podman.sock",
  rootless: "unix:///run/user/1000/podman/podman.sock",
};

/** Starts Podman's Docker socket twice: as root, and as the user. The user may use both. */
export async function startPodman(host: LabHost, user: string): Promise<void> {
  const script = readFileSync(path.join(packageRoot, "test", "lab", "podman.sh"), "utf8");
  await host.must("bash", "-c", script, "podman.sh", user);
}
