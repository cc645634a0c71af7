// Reads the parts of a TLS handshake that are not encrypted. Source: RFC 8446, sections 4.1, 5.1 and 6.
import { headerSize } from "./ciphers";

export const recordTypes = { changeCipher: 20, alert: 21, handshake: 22, data: 23 } as const;
export const versions = { tls12: 0x0303, tls13: 0x0304 } as const;

export interface ServerHello {
  readonly random: Buffer;
  readonly version: number;
  readonly suite: number;
  readonly encryptsThenMacs: boolean;
}

const randomAt = headerSize + 6;
const sessionIdAt = headerSize + 38;
const extensions = { encryptThenMac: 22, supportedVersions: 43 };

const alerts: Readonly<Record<number, string>> = {
  40: "handshake_failure",
  42: "bad_certificate",
  43: "unsupported_certificate",
  45: "certificate_expired",
  46: "certificate_unknown",
  48: "unknown_ca",
  51: "decrypt_error",
  70: "protocol_version",
  71: "insufficient_security",
  80: "internal_error",
  116: "certificate_required",
};

/** Whether some bytes begin with the header of a record. */
export function isRecord([type = 0, major, minor = 9]: Buffer): boolean {
  return type >= recordTypes.changeCipher && type <= recordTypes.data && major === 3 && minor <= 4;
}

export function isClientHello(record: Buffer): boolean {
  return record[0] === recordTypes.handshake && record[1] === 3 && record[headerSize] === 1;
}

/** Returns the random bytes of either hello. */
export function randomOf(hello: Buffer): Buffer {
  return Buffer.from(hello.subarray(randomAt, sessionIdAt));
}

/** Tells current clients from libprocess, which leaves TLS 1.3 off. That version's cipher suites begin with 0x13. */
export function offersTls13(hello: Buffer): boolean {
  const list = sessionIdAt + 1 + (hello[sessionIdAt] ?? 0);
  const length = (hello[list] ?? 0) * 256 + (hello[list + 1] ?? 0);
  return hello.subarray(list + 2, list + 2 + length).some((byte, i) => i % 2 === 0 && byte === 0x13);
}

/** Returns undefined if the record begins with another message. */
export function serverHelloIn(record: Buffer): ServerHello | undefined {
  if (record[headerSize] !== 2) return undefined;
  const hello = record.subarray(0, headerSize + 4 + record.readUIntBE(headerSize + 1, 3));
  const suiteAt = sessionIdAt + 1 + hello.readUInt8(sessionIdAt);
  const found = new Map<number, Buffer>();
  for (let at = suiteAt + 5; at + 4 <= hello.length; at += 4 + hello.readUInt16BE(at + 2))
    found.set(hello.readUInt16BE(at), hello.subarray(at + 4));
  return {
    random: randomOf(hello),
    version: found.get(extensions.supportedVersions)?.readUInt16BE(0) ?? hello.readUInt16BE(headerSize + 4),
    suite: hello.readUInt16BE(suiteAt),
    encryptsThenMacs: found.has(extensions.encryptThenMac),
  };
}

/** Names an alert that ends its connection with an error. */
export function fatalAlert([level, code = 0]: Buffer): string | undefined {
  return level === 2 ? (alerts[code] ?? String(code)) : undefined;
}
