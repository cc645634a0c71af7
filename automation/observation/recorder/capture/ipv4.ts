// Reads the header of an IPv4 packet. Source: RFC 791, section 3.1. Pure.

export const tcp = 6;
export const udp = 17;

export function headerLength(packet: Buffer): number {
  return (packet.readUInt8(0) & 15) * 4;
}

export function protocolOf(packet: Buffer): number {
  return packet.readUInt8(9);
}

interface Addresses {
  readonly from: string;
  readonly to: string;
}

export function addressesOf(packet: Buffer): Addresses {
  return { from: packet.subarray(12, 16).join("."), to: packet.subarray(16, 20).join(".") };
}

/** Returns the sender and the receiver as `address:port`. A TCP or UDP header begins with the two ports. */
export function socketsOf(
  packet: Buffer,
  { from, to }: Addresses = addressesOf(packet),
): readonly [string, string] {
  const start = headerLength(packet);
  return [`${from}:${packet.readUInt16BE(start)}`, `${to}:${packet.readUInt16BE(start + 2)}`];
}
