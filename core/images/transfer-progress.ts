import { Transform } from "node:stream";

/** Milliseconds between progress reports. */
const pause = 3000;

/**
 * Creates a pass-through stream that periodically reports the number of bytes transferred, and the total if it
 * is known.
 */
export function measured(
  what: string,
  total: number | undefined,
  onProgress: (line: string) => void,
): Transform {
  let bytes = 0;
  let last = performance.now();
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length;
      if (performance.now() - last > pause) {
        last = performance.now();
        onProgress(`${what}: ${megabytes(bytes)}${total === undefined ? "" : ` of ${megabytes(total)}`} MB`);
      }
      done(null, chunk);
    },
  });
}

/** Rounds to whole megabytes. */
export function megabytes(bytes: number): string {
  return String(Math.round(bytes / 1e6));
}
