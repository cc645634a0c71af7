import { isUtf8 } from "node:buffer";

/** Decodes UTF-8, without its byte order mark. An invalid byte becomes U+FFFD, so use this only to inspect a file. */
export function looseText(bytes: Uint8Array | undefined): string {
  return new TextDecoder().decode(bytes);
}

/**
 * Decodes a file whose every character matters. Returns undefined unless it is UTF-8 text. UTF-16 can be valid UTF-8,
 * but then has NULs.
 */
export function exactText(bytes: Uint8Array): string | undefined {
  return isUtf8(bytes) && !bytes.includes(0) ? looseText(bytes) : undefined;
}

export const saveAsUtf8 = "save it as UTF-8, not as UTF-16 or ANSI (in PowerShell: Out-File -Encoding utf8)";
