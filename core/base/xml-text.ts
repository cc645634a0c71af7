import { SAXParser } from "sax";

/**
 * Decodes XML in the encoding that its first bytes or its declaration name.
 * @throws Error with a message that continues a sentence that begins with the file's name
 */
export function xmlText(bytes: Uint8Array): string {
  const { encoding } = new SAXParser().write(bytes.subarray(0, 200));
  const text = new TextDecoder(encoding ?? "utf-8").decode(bytes);
  // UTF-32 passes for UTF-16 with NULs, between which the filter would miss a secret.
  if (text.slice(0, 2).includes("\0"))
    throw new Error("is in an encoding that is not supported, such as UTF-32");
  return text;
}
