import { runProgram } from "../system/program";

/** Runs an OpenSSH tool and returns its output, or an empty string if the tool fails. */
export async function output(program: string, args: readonly string[], input = ""): Promise<string> {
  return (await runProgram(program, args, { timeout: 20, input })).stdout;
}

/** Whether the file is a private key that needs no passphrase. */
export async function needsNoPassphrase(file: string): Promise<boolean> {
  return (await output("ssh-keygen", ["-y", "-P", "", "-f", file])) !== "";
}
