import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { alternativeNames, newPrivateKey, sign } from "../../core/security/authority";

/**
 * Creates NAME.key and NAME.pem as a user would: self-signed, or issued by the pair called `issuer`. The certificate can
 * serve as a CA, and as a server or client with that host name or address.
 * @returns the paths of the two files
 */
export async function ownCertificate(
  folder: string,
  name: string,
  issuer?: string,
): Promise<{ readonly key: string; readonly cert: string }> {
  const file = (base: string, ending: string): string => path.join(folder, `${base}.${ending}`);
  const signer =
    issuer === undefined
      ? undefined
      : {
          key: readFileSync(file(issuer, "key"), "utf8"),
          certificate: readFileSync(file(issuer, "pem"), "utf8"),
        };
  const key = await newPrivateKey();
  const extensions = [{ name: "basicConstraints", critical: true, cA: true }, alternativeNames([name])];
  writeFileSync(file(name, "key"), key, { mode: 0o600 });
  writeFileSync(file(name, "pem"), await sign(name, key, extensions, signer));
  return { key: file(name, "key"), cert: file(name, "pem") };
}
