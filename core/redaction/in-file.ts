// Hides declared secrets in a file of unknown format, such as one that a test has written.
import { constants, inflateRawSync, zstdDecompressSync } from "node:zlib";
import type { SecretFilter } from "./filter";

/** How many bytes one file may unpack to. An archive that contains itself ends here too. */
const mostUnpacked = 512 * 1024 * 1024;

interface Format {
  readonly name: string;
  readonly signature: Buffer;
  /** Unpacks the data that begins at the signature. Returns undefined if the method is not one that Node has. */
  readonly unpack: (bytes: Buffer, maxOutputLength: number) => Buffer | undefined;
}

/** A test may have been killed while it wrote the file. */
const lenient = { finishFlush: constants.Z_SYNC_FLUSH };

const formats: readonly Format[] = [
  format("gzip", "1f8b08", gzipMember),
  format("zip", "504b0304", zipEntry),
  format("zstd", "28b52ffd", (bytes, maxOutputLength) => zstdDecompressSync(bytes, { maxOutputLength })),
  format("xz", "fd377a585a00"),
  format("bzip2", "314159265359"),
  format("7z", "377abcaf271c"),
  format("rar", "526172211a07"),
  format("lz4", "04224d18"),
];

/** Whether a file that begins with these bytes is text. */
export function isText(start: Buffer): boolean {
  // eslint-disable-next-line no-control-regex -- no text has these characters
  return !/[\0-\x06\x0e-\x19\x1c-\x1f]/.test(start.toString("latin1"));
}

/** Latin-1 keeps every byte as it is, whichever superset of ASCII the text is in. */
export function inTextFile(bytes: Buffer, filter: SecretFilter): Buffer {
  return Buffer.from(filter.onlyDeclared(bytes.toString("latin1")), "latin1");
}

/**
 * Overwrites each secret with asterisks, so that the file's offsets stay valid.
 * @param isPartial whether the file goes on after these bytes
 * @throws Error if compressed data in the file has a secret, or cannot be searched
 */
export function inBinaryFile(
  bytes: Buffer,
  filter: SecretFilter,
  isPartial = false,
  room = { left: mostUnpacked },
): Buffer {
  let isZip = false;
  for (const { name, content } of compressedParts(bytes, room)) {
    if (isPartial) throw new Error(`it is too large to search its ${name} data`);
    if (inBinaryFile(content, filter, false, room) !== content)
      throw new Error(`its ${name} data has a secret`);
    isZip ||= name === "zip";
  }
  const spans = [...filter.declaredIn(bytes.toString("latin1"))];
  let clean = bytes;
  const overwrite = (start: number, end: number, star: Buffer | string): void => {
    if (clean === bytes) clean = Buffer.from(bytes);
    clean.fill(star, start, end);
  };
  for (const { start, end } of spans) overwrite(start, end, "*");
  for (const secret of filter.declared)
    for (const encode of [utf16, (text: string) => utf16(text).swap16()]) {
      const wide = encode(secret);
      for (let at = clean.indexOf(wide); at >= 0; at = clean.indexOf(wide, at + wide.length))
        overwrite(at, at + wide.length, encode("*"));
    }
  // Overwriting a stored entry would break its checksum.
  if (isZip && clean !== bytes) throw new Error("its zip data has a secret");
  return clean;
}

/** Finds compressed data anywhere in a file, so that the formats which contain it, such as tar, need no parser. */
function* compressedParts(
  bytes: Buffer,
  room: { left: number },
): Generator<{ readonly name: string; readonly content: Buffer }> {
  for (const { name, signature, unpack } of formats)
    for (let at = bytes.indexOf(signature); at >= 0; at = bytes.indexOf(signature, at + 1)) {
      let content: Buffer | undefined;
      try {
        content = unpack(bytes.subarray(at), Math.max(1, room.left));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
          throw new Error(`it unpacks to more than ${mostUnpacked / 2 ** 20} MiB`, { cause: error });
        // A signature is short enough to occur in other data by chance.
        if (at > 0) continue;
      }
      if (content === undefined) throw new Error(`its ${name} data cannot be searched`);
      room.left -= content.length;
      yield { name, content };
    }
}

/** Skips the header (RFC 1952, 2.3), because gunzip would reject whatever follows the member in a larger file. */
function gzipMember(bytes: Buffer, maxOutputLength: number): Buffer {
  const flags = bytes.readUInt8(3);
  if (flags > 31) throw new Error("not a header");
  let at = 10;
  if (flags & 4) at += 2 + bytes.readUInt16LE(at);
  // A name and a comment each end with a zero.
  for (const flag of [8, 16]) if (flags & flag) at = bytes.indexOf(0, at) + 1;
  if (flags & 2) at += 2;
  return inflateRawSync(bytes.subarray(at), { ...lenient, maxOutputLength });
}

/** Reads the entry behind a local file header: https://pkware.cachefly.net/webdocs/casestudies/APPNOTE.TXT, 4.3.7 */
function zipEntry(bytes: Buffer, maxOutputLength: number): Buffer | undefined {
  const isEncrypted = (bytes.readUInt16LE(6) & 1) === 1;
  const method = bytes.readUInt16LE(8);
  if (bytes.readUInt8(4) > 63 || method > 99) throw new Error("not a header");
  if (isEncrypted || (method !== 0 && method !== 8)) return undefined;
  // A stored entry is searched with the rest of the file.
  if (method === 0) return Buffer.alloc(0);
  const data = bytes.subarray(30 + bytes.readUInt16LE(26) + bytes.readUInt16LE(28));
  return inflateRawSync(data, { ...lenient, maxOutputLength });
}

function format(name: string, hex: string, unpack: Format["unpack"] = () => undefined): Format {
  return { name, signature: Buffer.from(hex, "hex"), unpack };
}

function utf16(text: string): Buffer {
  return Buffer.from(text, "utf16le");
}
