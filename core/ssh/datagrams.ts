import type { SshLink } from "./link";

const answerSeconds = 2;

/**
 * A script that exchanges one datagram through bash's /dev/udp, because sshd does not forward UDP. The output of
 * printf is buffered with `dd`, because each write becomes a separate datagram and printf flushes at every newline.
 * The arguments are the address, the port, the datagram as a printf format, and the datagram's length.
 */
const program = [
  'exec 3<>"/dev/udp/$1/$2"',
  '&& printf "$3" | dd bs="$4" count=1 iflag=fullblock status=none >&3',
  `&& timeout ${answerSeconds} dd bs=4096 count=1 status=none <&3 | od -An -v -tx1`,
].join(" ");

/**
 * Returns a function that sends datagrams from the host to this address. Undefined if the host has no bash.
 */
export async function datagrams(
  link: Pick<SshLink, "try">,
  { address, port }: { readonly address: string; readonly port: number },
): Promise<SendDatagram | undefined> {
  const { code } = await link.try("bash", "-c", ":");
  if (code !== 0) return undefined;
  return async (datagram) => {
    const text = [...datagram].map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("");
    const args = [address, String(port), text, String(datagram.length)];
    const result = await link.try("bash", "-c", program, "bash", ...args);
    const bytes = result.stdout.trim().split(/\s+/).filter(Boolean);
    if (bytes.length === 0) throw new Error("no answer over UDP");
    return Buffer.from(bytes.map((byte) => Number.parseInt(byte, 16)));
  };
}

/** Sends a datagram and resolves with the reply. */
export type SendDatagram = (datagram: Buffer) => Promise<Buffer>;
