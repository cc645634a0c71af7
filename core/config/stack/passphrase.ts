// Decrypts a stack's config as Pulumi's passphrase provider does. Asking Pulumi would need the stack itself, and so
// its backend. The key is derived with PBKDF2-SHA256, `encryptionsalt` is `v1:SALT:` and a check value, and values are
// encrypted with AES-256-GCM. Seen with Pulumi 3.259.0.
import { createDecipheriv, pbkdf2Sync } from "node:crypto";
import { advise } from "../../base/advice";
import { orUndefined } from "../../base/errors";
import { valueAt } from "../../base/json";
import type { Finding } from "../../validation/fault";

/** Deriving a key is slow on purpose, and watch mode and bisect read the same file many times. */
const keys = new Map<string, Buffer>();

const otherSource = "write { secret: { env: NAME } } instead, and set that variable";

/**
 * Returns the text of a `secure:` value, or why it cannot be decrypted.
 * @param stack the whole `Pulumi.<stack>.yaml`
 */
export function decrypt(
  ciphertext: string,
  stack: unknown,
  passphrase: string | undefined,
  subject = "this value",
): string | Finding {
  const [, salt, check] = /^v1:([^:]+):(.+)$/.exec(String(valueAt(stack, ["encryptionsalt"]))) ?? [];
  const provider = valueAt(stack, ["secretsprovider"]) ?? "passphrase";
  if (salt === undefined || check === undefined || provider !== "passphrase")
    return {
      message: `${subject} is not encrypted with a passphrase, so only its stack can decrypt it`,
      remedy: otherSource,
    };
  const key = passphrase === undefined ? undefined : keyOf(passphrase, salt);
  if (key === undefined || opened(check, key) === undefined)
    return {
      message: `${subject} is encrypted, and the stack's passphrase is ${key === undefined ? "missing" : "not the one that was found"}`,
      remedy: "set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE to the stack's passphrase",
    };
  return (
    opened(ciphertext, key) ?? {
      message: `${subject} is damaged, or was encrypted for another stack`,
      remedy: `set it again with ${advise("pulumi", "config", "set", "--secret", "--path")}`,
    }
  );
}

function keyOf(passphrase: string, salt: string): Buffer {
  const id = `${salt}:${passphrase}`;
  const key = keys.get(id) ?? pbkdf2Sync(passphrase, Buffer.from(salt, "base64"), 1_000_000, 32, "sha256");
  keys.set(id, key);
  return key;
}

/** Opens `v1:NONCE:DATA`, whose data ends with the 16 bytes of its authentication tag. */
function opened(ciphertext: string, key: Buffer): string | undefined {
  const [, nonce = "", encoded = ""] = /^v1:([^:]+):([^:]+)$/.exec(ciphertext) ?? [];
  const data = Buffer.from(encoded, "base64");
  return orUndefined(() => {
    const decipher = createDecipheriv("aes-256-gcm", key, Buffer.from(nonce, "base64"), {
      authTagLength: 16,
    });
    decipher.setAuthTag(data.subarray(-16));
    return Buffer.concat([decipher.update(data.subarray(0, -16)), decipher.final()]).toString();
  });
}
