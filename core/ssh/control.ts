// Requests to a running ssh, through its control socket. Any process of the user can make them.
import * as path from "node:path";
import { HostError } from "../base/errors";
import { type ProgramResult, runProgram } from "../system/program";
import { tryReadFolder } from "../system/try-read";
import { pathOption } from "./login";

export interface LoginSockets {
  /** The login's private folder, in which its forwards listen. */
  readonly folder: string;
  readonly control: string;
}

/** The user's configuration is not read, because its forwards would be sent along. */
export function control(socket: string, request: readonly string[]): Promise<ProgramResult> {
  const args = ["-F", "/dev/null", pathOption("ControlPath", socket), "-O", ...request, "host"];
  return runProgram("ssh", args, { timeout: 60 });
}

/** ssh accepts a forward that it already has. @param host the host's name in messages */
export async function addForward(socket: string, host: string, args: readonly string[]): Promise<void> {
  const { code, stderr } = await control(socket, ["forward", ...args]);
  if (code === undefined) throw new HostError(`${host}: ssh did not answer in time`);
  if (code !== 0) throw new HostError(`${host}: ssh cannot forward ${args.join(" ")}: ${stderr.trim()}`);
}

/** Forwards a Unix socket to an address that the host can reach, and returns the socket's path. */
export async function forwardThrough(
  login: LoginSockets,
  host: string,
  address: string,
  port: number,
): Promise<string> {
  const socket = path.join(login.folder, `${address}-${port}`);
  await addForward(login.control, host, ["-L", `${socket}:${address}:${port}`]);
  return socket;
}

/** Lists the arguments of the forwards that `forwardThrough` has added, in whichever process. */
export function forwardsIn(folder: string): string[] {
  return tryReadFolder(folder).flatMap(({ name }) => {
    const [, address, port] = /^(.+)-(\d+)$/.exec(name) ?? [];
    return address === undefined ? [] : ["-L", `${path.join(folder, name)}:${address}:${port ?? ""}`];
  });
}
