// Node can create keys and read certificates, but it cannot sign one. That is left to the openssl program.
import { generateKeyPair, randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import * as path from "node:path";
import { promisify } from "node:util";
import type { ClusterSpec } from "../config/spec";
import { PreconditionError } from "../base/errors";
import { runProgram } from "../engine/program";
import { removeTempFolder, tempFolder } from "../system/temp-folders";

/** A certificate authority, in PEM format. */
export interface Authority {
  readonly certificate: string;
  readonly key: string;
}

const day = 86_400_000;

/** @throws PreconditionError if one of the clusters has `tls: true`, and this machine lacks the program openssl */
export async function requireOpenssl(specs: readonly ClusterSpec[]): Promise<void> {
  if (specs.some(({ tls }) => tls === true)) await openssl(["version"]);
}

/** Creates a private key. It is an RSA key, because all of Mesos' default ciphers need one. */
export async function newPrivateKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)("rsa", { modulusLength: 2048 });
  return privateKey.export({ type: "pkcs8", format: "pem" }).toString();
}

/** Returns the self-signed certificate of a new authority. */
export function authorityCertificate(cluster: string, key: string): Promise<string> {
  const extensions = ["basicConstraints = critical, CA:true, pathlen:0", "keyUsage = critical, keyCertSign"];
  return sign(`mesos-matrix ${cluster}`, key, extensions, undefined);
}

/** Returns a certificate for a server and client with these host names and addresses. The first is its subject. */
export function nodeCertificate(names: readonly string[], key: string, issuer: Authority): Promise<string> {
  const extensions = [
    "basicConstraints = critical, CA:false",
    "keyUsage = critical, digitalSignature, keyEncipherment",
    "extendedKeyUsage = serverAuth, clientAuth",
    `subjectAltName = ${names.map((name) => `${isIP(name) === 0 ? "DNS" : "IP"}:${name}`).join(", ")}`,
  ];
  return sign(names[0] ?? "", key, extensions, issuer);
}

/** Uses `openssl ca`, the only command that can backdate a certificate in every version of OpenSSL and LibreSSL. */
async function sign(
  subject: string,
  key: string,
  extensions: readonly string[],
  issuer: Authority | undefined,
): Promise<string> {
  const folder = tempFolder("tls");
  const file = (name: string, content = ""): string => {
    writeFileSync(path.join(folder, name), content, { mode: 0o600 });
    return path.join(folder, name);
  };
  try {
    const config = file(
      "config",
      [
        ...["[req]", "distinguished_name = subject", "prompt = no", "[subject]", `CN = ${subject}`],
        ...["[ca]", "default_ca = own", "[own]", "default_md = sha256", "policy = policy"],
        ...[`database = "${file("index")}"`, `new_certs_dir = "${folder}"`, "x509_extensions = extensions"],
        `serial = "${file("serial", `40${randomBytes(15).toString("hex")}\n`)}"`,
        ...["[policy]", "commonName = supplied"],
        ...[
          "[extensions]",
          "subjectKeyIdentifier = hash",
          "authorityKeyIdentifier = keyid",
          ...extensions,
          "",
        ],
      ].join("\n"),
    );
    const [own, request, result] = [file("key", key), file("request"), file("result")];
    await openssl(["req", "-new", "-config", config, "-key", own, "-out", request]);
    await openssl([
      ...["ca", "-batch", "-notext", "-config", config, "-in", request, "-out", result],
      ...(issuer === undefined
        ? ["-selfsign", "-keyfile", own]
        : ["-cert", file("issuer", issuer.certificate), "-keyfile", file("issuer-key", issuer.key)]),
      // A host's clock may be behind this machine's.
      ...["-startdate", asn1Time(Date.now() - day), "-enddate", asn1Time(Date.now() + 3650 * day)],
    ]);
    return readFileSync(result, "utf8");
  } finally {
    removeTempFolder(folder);
  }
}

async function openssl(args: readonly string[]): Promise<void> {
  const { code, startError, stderr } = await runProgram("openssl", args, { timeout: 60 });
  if (startError !== undefined)
    throw new PreconditionError(
      `tls: true needs the program openssl, which cannot be started (${startError.code ?? startError.message})\ninstall it, as with apt-get install openssl`,
    );
  if (code !== 0)
    throw new PreconditionError(`tls: true needs openssl ${args[0] ?? ""}, which failed: ${stderr.trim()}`);
}

/** Formats a time as YYMMDDHHMMSSZ. */
function asn1Time(milliseconds: number): string {
  return `${new Date(milliseconds).toISOString().replaceAll(/\D/g, "").slice(2, 14)}Z`;
}
