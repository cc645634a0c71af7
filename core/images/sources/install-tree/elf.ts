import { open } from "node:fs/promises";

/**
 * Maps e_machine values to the engine's architecture names. Source:
 * https://refspecs.linuxfoundation.org/elf/gabi4+/ch4.eheader.html
 */
const machines: Readonly<Record<number, string>> = {
  3: "386",
  20: "ppc",
  21: "ppc64le",
  22: "s390x",
  40: "arm",
  62: "amd64",
  183: "arm64",
  243: "riscv64",
};

/**
 * Returns the architecture of an ELF executable or library, as Docker names it. Undefined for any other file.
 */
export async function machineOf(file: string): Promise<string | undefined> {
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(20), 0, 20, 0);
    if (bytesRead < 20 || buffer.toString("latin1", 0, 4) !== "\x7fELF") return undefined;
    // Accept only executables and shared libraries. Object files (ET_REL) and core dumps are not needed at runtime.
    const little = buffer[5] === 1;
    const type = little ? buffer.readUInt16LE(16) : buffer.readUInt16BE(16);
    if (type !== 2 && type !== 3) return undefined;
    const machine = little ? buffer.readUInt16LE(18) : buffer.readUInt16BE(18);
    return machines[machine] ?? `machine ${machine}`;
  } finally {
    await handle.close();
  }
}
