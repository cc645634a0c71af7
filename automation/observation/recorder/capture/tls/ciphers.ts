// Opens the records of one direction of a TLS 1.2 or 1.3 connection. Sources: RFC 5246, 5288, 7366, 7905 and 8446.
import { type Cipheriv, createCipheriv, createDecipheriv, createHmac, type DecipherGCM } from "node:crypto";

type Hash = "sha1" | "sha256" | "sha384";

export interface Suite {
  readonly cipher: `aes-${128 | 256}-${"gcm" | "cbc"}` | "chacha20-poly1305";
  /** The hash from which the keys are derived. */
  readonly hash: Hash;
  /** The hash of a CBC cipher's MAC. */
  readonly mac?: Hash;
}

/** The parameters that a handshake has negotiated. */
export interface Negotiated {
  readonly suite: Suite;
  readonly clientRandom: Buffer;
  readonly serverRandom: Buffer;
  readonly encryptsThenMacs: boolean;
}

/** The client is 0, and the server 1. */
export type TlsSide = 0 | 1;

/** Decrypts the next record, given with its header. Returns undefined if it was not sealed with these keys. */
export type Opener = (record: Buffer) => Buffer | undefined;

export const headerSize = 5;
const tagSize = 16;
const blockSize = 16;
const digestSizes = { sha1: 20, sha256: 32, sha384: 48 };

/** Room for the counter blocks of the longest record that a header can announce. */
const counters = new DataView(new ArrayBuffer(2 ** 16));

/** The ids are from IANA's registry of TLS cipher suites. Those of one row differ only in their key exchange. */
const suites: readonly (readonly [Suite, ids: readonly number[]])[] = [
  [{ cipher: "aes-128-gcm", hash: "sha256" }, [0x1301, 0x009c, 0x009e, 0xc02b, 0xc02f]],
  [{ cipher: "aes-256-gcm", hash: "sha384" }, [0x1302, 0x009d, 0x009f, 0xc02c, 0xc030]],
  [{ cipher: "chacha20-poly1305", hash: "sha256" }, [0x1303, 0xcca8, 0xcca9, 0xccaa]],
  [{ cipher: "aes-128-cbc", hash: "sha256", mac: "sha1" }, [0x002f, 0x0032, 0x0033, 0xc009, 0xc013]],
  [{ cipher: "aes-256-cbc", hash: "sha256", mac: "sha1" }, [0x0035, 0x0038, 0x0039, 0xc00a, 0xc014]],
  [{ cipher: "aes-128-cbc", hash: "sha256", mac: "sha256" }, [0x003c, 0x0067, 0xc023, 0xc027]],
  [{ cipher: "aes-256-cbc", hash: "sha256", mac: "sha256" }, [0x003d, 0x006b]],
  [{ cipher: "aes-256-cbc", hash: "sha384", mac: "sha384" }, [0xc024, 0xc028]],
];

export function suiteOf(id: number): Suite | undefined {
  return suites.find(([, ids]) => ids.includes(id))?.[0];
}

/** Returns the openers of both sides of a TLS 1.2 connection. */
export function openers12(agreement: Negotiated, masterSecret: Buffer): readonly [Opener, Opener] {
  const { suite, clientRandom, serverRandom } = agreement;
  const ivSize = suite.mac !== undefined ? 0 : suite.cipher.endsWith("gcm") ? 4 : 12;
  const macSize = suite.mac === undefined ? 0 : digestSizes[suite.mac];
  const keySize = keySizeOf(suite);
  const seed = Buffer.concat([Buffer.from("key expansion"), serverRandom, clientRandom]);
  const block = expand(suite.hash, masterSecret, seed, 2 * (macSize + keySize + ivSize));
  const opener = (side: TlsSide): Opener => {
    const part = (start: number, size: number): Buffer =>
      block.subarray(2 * start + side * size, 2 * start + (side + 1) * size);
    const macKey = part(0, macSize);
    const key = part(macSize, keySize);
    const iv = part(macSize + keySize, ivSize);
    let sequence = 0;
    if (suite.mac !== undefined) return (record) => openCbc(agreement, key, macKey, sequence++, record);
    const verifying: Opener = (record) => openAead12(suite, key, iv, sequence++, record);
    return suite.cipher.endsWith("gcm") ? verifyingOnce(verifying, key, iv) : verifying;
  };
  return [opener(0), opener(1)];
}

/** The result of a TLS 1.3 opener ends with the record's real type, and any padding. */
export function opener13(suite: Suite, secret: Buffer): Opener {
  const key = derive(suite, secret, "key", keySizeOf(suite));
  const iv = derive(suite, secret, "iv", 12);
  let sequence = 0;
  return (record) =>
    openAead(
      suite,
      key,
      nonceOf(iv, sequence++),
      record.subarray(0, headerSize),
      record.subarray(headerSize),
    );
}

/** Returns the secret that follows a KeyUpdate message of TLS 1.3. */
export function nextSecret(suite: Suite, secret: Buffer): Buffer {
  return derive(suite, secret, "traffic upd", secret.length);
}

function openAead12(
  suite: Suite,
  key: Buffer,
  iv: Buffer,
  sequence: number,
  record: Buffer,
): Buffer | undefined {
  // GCM sends the last eight bytes of its nonce with each record.
  const start = headerSize + 12 - iv.length;
  const nonce =
    start === headerSize ? nonceOf(iv, sequence) : Buffer.concat([iv, record.subarray(headerSize, start)]);
  const sealed = record.subarray(start);
  return openAead(suite, key, nonce, signedHeader(sequence, record, sealed.length - tagSize), sealed);
}

/**
 * Once a record has shown that the key is right, decrypts GCM without checking its tags. One cipher then serves all
 * records, whereas setting one up for each would cost more than the rest of the recording.
 */
function verifyingOnce(verifying: Opener, key: Buffer, salt: Buffer): Opener {
  let blocks: Cipheriv | undefined;
  return (record) => {
    if (blocks !== undefined) return openCounted(blocks, salt, record);
    const plain = verifying(record);
    if (plain !== undefined) blocks = createCipheriv(`aes-${key.length * 8}-ecb`, key, null);
    return plain;
  };
}

/** GCM's key stream is the nonce with a counter from 2 on, encrypted. Source: NIST SP 800-38D, section 7.1. */
function openCounted(blocks: Cipheriv, salt: Buffer, record: Buffer): Buffer {
  const start = headerSize + 8;
  const size = Math.max(record.length - start - tagSize, 0);
  const fixed = salt.readInt32BE(0);
  const high = record.readInt32BE(headerSize);
  const low = record.readInt32BE(headerSize + 4);
  let end = 0;
  for (; end < size; end += blockSize) {
    counters.setInt32(end, fixed);
    counters.setInt32(end + 4, high);
    counters.setInt32(end + 8, low);
    counters.setInt32(end + 12, 2 + end / blockSize);
  }
  const plain = blocks.update(new Uint8Array(counters.buffer, 0, end));
  for (let i = 0; i < size; i++) plain[i] = (plain[i] ?? 0) ^ (record[start + i] ?? 0);
  return plain.subarray(0, size);
}

function openAead(
  { cipher }: Suite,
  key: Buffer,
  nonce: Buffer,
  header: Buffer,
  sealed: Buffer,
): Buffer | undefined {
  try {
    const decipher = createDecipheriv(cipher, key, nonce) as DecipherGCM;
    decipher.setAAD(header).setAuthTag(sealed.subarray(-tagSize));
    const plain = decipher.update(sealed.subarray(0, -tagSize));
    decipher.final();
    return plain;
  } catch {
    return undefined;
  }
}

function openCbc(
  { suite: { cipher, mac = "sha1" }, encryptsThenMacs }: Negotiated,
  key: Buffer,
  macKey: Buffer,
  sequence: number,
  record: Buffer,
): Buffer | undefined {
  const verified = (bytes: Buffer | undefined): Buffer | undefined => {
    const content = bytes?.subarray(0, -digestSizes[mac]);
    if (bytes === undefined || content === undefined) return undefined;
    const digest = hmac(mac, macKey, signedHeader(sequence, record, content.length), content);
    return digest.equals(bytes.subarray(content.length)) ? content : undefined;
  };
  const decrypted = (bytes: Buffer | undefined): Buffer | undefined => {
    if (bytes === undefined || bytes.length <= blockSize || bytes.length % blockSize !== 0) return undefined;
    const decipher = createDecipheriv(cipher, key, bytes.subarray(0, blockSize)).setAutoPadding(false);
    const padded = decipher.update(bytes.subarray(blockSize));
    return padded.subarray(0, -1 - (padded.at(-1) ?? 0));
  };
  const body = record.subarray(headerSize);
  return encryptsThenMacs ? decrypted(verified(body)) : verified(decrypted(body));
}

/** Returns what TLS 1.2 authenticates along with a record's content: its number, type, version and length. */
function signedHeader(sequence: number, record: Buffer, length: number): Buffer {
  const header = Buffer.allocUnsafe(13).fill(0);
  header.writeUIntBE(sequence, 2, 6);
  record.copy(header, 8, 0, 3);
  header.writeUInt16BE(Math.max(length, 0), 11);
  return header;
}

function nonceOf(iv: Buffer, sequence: number): Buffer {
  const nonce = Buffer.from(iv);
  nonce.writeBigUInt64BE(nonce.readBigUInt64BE(4) ^ BigInt(sequence), 4);
  return nonce;
}

function keySizeOf({ cipher }: Suite): number {
  return cipher.startsWith("aes-128") ? 16 : 32;
}

/** The pseudorandom function of TLS 1.2. */
function expand(hash: Hash, secret: Buffer, seed: Buffer, size: number): Buffer {
  const blocks: Buffer[] = [];
  for (let chain = seed; blocks.length * digestSizes[hash] < size;) {
    chain = hmac(hash, secret, chain);
    blocks.push(hmac(hash, secret, chain, seed));
  }
  return Buffer.concat(blocks);
}

/** HKDF-Expand-Label of TLS 1.3, without a context, for at most one digest's bytes. */
function derive({ hash }: Suite, secret: Buffer, label: string, size: number): Buffer {
  const name = Buffer.from(`tls13 ${label}`);
  return hmac(hash, secret, Buffer.from([0, size, name.length]), name, Buffer.from([0, 1])).subarray(0, size);
}

function hmac(hash: Hash, key: Buffer, ...parts: readonly Buffer[]): Buffer {
  return parts.reduce((mac, part) => mac.update(part), createHmac(hash, key)).digest();
}
