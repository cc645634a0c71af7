import { connect } from "node:net";
import { HostError, type SshLink } from "./link";
import { defaultSocket } from "../engine/docker-address";
import { where } from "./login";

/** Tries to forward a connection to a port of the host. Nothing needs to listen there. */
export async function forwardingProblem(
  link: SshLink,
  address: string,
  port: number,
): Promise<HostError | undefined> {
  await firstAnswer(await link.forward(address, port), "", 3);
  if (!(await link.log()).includes("administratively prohibited")) return undefined;
  return new HostError(
    `${where(link.host)}: its sshd refuses to forward ports\n  set AllowTcpForwarding yes in its sshd_config; DisableForwarding, PermitOpen and restrict in authorized_keys also forbid it`,
  );
}

/** Tries to reach the host's Docker engine through the connection. */
export async function engineProblem(link: SshLink): Promise<HostError | undefined> {
  if (await firstAnswer(link.engineSocket, "GET /_ping HTTP/1.0\r\n\r\n", 30)) return undefined;
  return new HostError(`${where(link.host)}: ${await engineObstacle(link)}`);
}

async function engineObstacle(link: SshLink): Promise<string> {
  const { user } = link.host.login;
  const succeeds = async (...argv: string[]): Promise<boolean> => (await link.try(...argv)).code === 0;
  if (!(await succeeds("test", "-S", defaultSocket)))
    return `it has no ${defaultSocket}\n  run Docker's engine there as root, on its usual socket`;
  if (!(await succeeds("test", "-w", defaultSocket)))
    return `the user ${user} may not use ${defaultSocket}\n  run usermod -aG docker ${user} there`;
  if (!(await succeeds("timeout", "10", "docker", "--host", `unix://${defaultSocket}`, "version")))
    return "its Docker engine does not answer\n  start it";
  return `its sshd refuses to forward ${defaultSocket}\n  set AllowStreamLocalForwarding yes and AllowTcpForwarding yes in its sshd_config`;
}

/** Sends a request to a forwarded socket, and returns whether anything came back. */
function firstAnswer(socketPath: string, request: string, seconds: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path: socketPath, timeout: seconds * 1000 });
    const end = (answered: boolean) => (): void => {
      socket.destroy();
      resolve(answered);
    };
    socket
      .once("data", end(true))
      .once("close", end(false))
      .once("timeout", end(false))
      .on("error", end(false));
    socket.end(request);
  });
}
