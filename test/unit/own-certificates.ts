import { execFileSync } from "node:child_process";
import * as path from "node:path";

/** Creates NAME.key and NAME.pem as a user would: self-signed, or issued by the pair called `issuer`. */
export function ownCertificate(folder: string, name: string, issuer?: string): void {
  const file = (base: string, ending: string): string => path.join(folder, `${base}.${ending}`);
  const signing = issuer === undefined ? [] : ["-CA", file(issuer, "pem"), "-CAkey", file(issuer, "key")];
  const request = ["req", "-x509", "-nodes", "-newkey", "rsa:2048", "-days", "2", "-subj", `/CN=${name}`];
  execFileSync("openssl", [...request, ...signing, "-keyout", file(name, "key"), "-out", file(name, "pem")], {
    stdio: "pipe",
  });
}
