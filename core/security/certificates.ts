import { createPrivateKey, X509Certificate, type KeyObject } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { AgentGroupSpec, ClusterSpec, MastersSpec } from "../model/spec/spec";
import { errorMessage, PreconditionError } from "../base/errors";
import { sslSetting, sslVariable, tlsMode, verifiesServers, type sslFiles } from "../mesos/flags/ssl";

type Part = MastersSpec | AgentGroupSpec;
type Setting = (typeof sslFiles)[number];

/** A TLS file of the user's, with the place in the config that names it. */
interface OwnFile {
  readonly where: string;
  readonly file: string;
}

interface ReadFile extends OwnFile {
  readonly text: string;
}

/**
 * Checks the certificates and keys that the user mounts into masters and agents. Files in an image or on another host
 * cannot be read from here, and are left to the readiness check.
 * @param mayBeUnbuilt whether a missing file may still be created by the test's build
 * @returns a warning for each file that this user may not read. Mesos runs as root, so it may still work.
 * @throws PreconditionError with a line for each problem
 */
export function checkCertificates(specs: readonly ClusterSpec[], mayBeUnbuilt = false): string[] {
  const { problems, warnings } = inspectCertificates(specs, mayBeUnbuilt);
  if (problems.length > 0) throw new PreconditionError(problems.join("\n"));
  return warnings;
}

/** Like `checkCertificates`, but returns the problems too. */
export function inspectCertificates(
  specs: readonly ClusterSpec[],
  mayBeUnbuilt = false,
): Record<"problems" | "warnings", string[]> {
  const warnings = new Set<string>();
  const problems = specs.flatMap(({ masters, agents, target, tls }) =>
    [masters, ...agents].flatMap((part, i) => {
      if (tls === true || part.image.kind === "simulator" || tlsMode(part.env) === "off") return [];
      const owner = i === 0 ? "masters" : `agents[${i - 1}]`;
      const find = (setting: Setting): ReadFile | undefined => {
        const found = locate(part, owner, setting);
        return found === undefined || target.kind !== "local"
          ? undefined
          : read(found, mayBeUnbuilt, warnings);
      };
      try {
        checkFiles(part, find);
        return [];
      } catch (error) {
        if (!(error instanceof PreconditionError)) throw error;
        return [error.message];
      }
    }),
  );
  return { problems: [...new Set(problems)], warnings: [...warnings] };
}

function checkFiles({ env }: Part, find: (setting: Setting) => ReadFile | undefined): void {
  const own = find("CERT_FILE");
  const key = find("KEY_FILE");
  const authority = find("CA_FILE");
  const chain = own && parsed(own, "TLS certificate", certificatesIn);
  const privateKey =
    key && parsed(key, "TLS key without a passphrase", (text): KeyObject => createPrivateKey(text));
  const issuers = authority && parsed(authority, "TLS certificate", certificatesIn);
  const [leaf] = chain ?? [];
  if (own === undefined || chain === undefined || leaf === undefined) return;
  if (privateKey !== undefined && !leaf.checkPrivateKey(privateKey))
    refuse(own, `does not belong to the key ${key?.file ?? ""}`, "name the key that it was issued for");
  // A node that also speaks plain HTTP works with any certificate.
  if (tlsMode(env) !== "only") return;
  for (const certificate of chain) checkDates(own, certificate);
  if (authority === undefined || issuers === undefined || !verifiesServers(env)) return;
  const issuer = issuers.find((one) =>
    chain.some((link) => link.checkIssued(one) && link.verify(one.publicKey)),
  );
  if (issuer !== undefined) checkDates(authority, issuer);
  else if (sslSetting(env, "CA_DIR") === undefined && !issuers.some(({ raw }) => raw.equals(leaf.raw)))
    refuse(
      own,
      `was not issued by an authority in ${authority.file}`,
      "name its own authority as the CA_FILE",
    );
}

function checkDates(file: OwnFile, { validFromDate: from, validToDate: to }: X509Certificate): void {
  const remedy = "renew it, or replace these variables with tls: true";
  if (to.getTime() < Date.now()) refuse(file, `expired on ${to.toISOString().slice(0, 10)}`, remedy);
  if (from.getTime() > Date.now()) refuse(file, `is not valid before ${from.toISOString()}`, remedy);
}

function refuse({ where, file }: OwnFile, why: string, remedy: string): never {
  throw new PreconditionError(`${where}: the TLS certificate ${file} ${why}\n  ${remedy}`);
}

/** Finds the mounted file that a setting names. Returns undefined if the file may be in the image. */
function locate(part: Part, owner: string, setting: Setting): OwnFile | undefined {
  const inside = sslSetting(part.env, setting);
  const where = `${owner}.env.${sslVariable(part.env, setting) ?? `LIBPROCESS_SSL_${setting}`}`;
  if (inside === undefined) {
    // The user's image may set the variable itself. That is enough if we can reach the node over plain HTTP.
    const isOwnImage = part.image.kind !== "apache";
    if (setting === "CA_FILE" || (isOwnImage && tlsMode(part.env) !== "only")) return undefined;
    const remedy = `set it${isOwnImage ? " here, even if the image does" : ""}, or use tls: true instead`;
    throw new PreconditionError(`${where} is not set, and TLS needs it\n  ${remedy}`);
  }
  const [mount] = (part.mounts ?? [])
    .map(({ source, target }) => ({
      source,
      rest: path.posix.relative(target, path.posix.resolve("/", inside)),
    }))
    .filter(({ rest }) => rest !== ".." && !rest.startsWith("../"))
    .toSorted((a, b) => a.rest.length - b.rest.length);
  if (mount !== undefined) return { where, file: path.join(mount.source, mount.rest) };
  // The image has only the system's authorities.
  if (part.image.kind !== "apache" || "install" in part || inside.startsWith("/etc/ssl/certs/"))
    return undefined;
  throw new PreconditionError(
    `${where}: the TLS file ${inside} is in none of the mounts\n  add it under ${owner}.mounts, with that path as its target`,
  );
}

function read({ where, file }: OwnFile, mayBeUnbuilt: boolean, warnings: Set<string>): ReadFile | undefined {
  try {
    return { where, file, text: readFileSync(file, "utf8") };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" && mayBeUnbuilt) return undefined;
    if (code === "EACCES" || code === "EPERM") {
      warnings.add(
        `warning: ${where}: the TLS file ${file} is not checked, because you may not read it\n  make it readable, unless both Docker and Mesos run as root`,
      );
      return undefined;
    }
    throw new PreconditionError(
      `${where}: the TLS file ${file} cannot be read (${errorMessage(error)})\n  correct its path or its permissions`,
      { cause: error },
    );
  }
}

function parsed<T>({ where, file, text }: ReadFile, what: string, parse: (text: string) => T): T {
  try {
    return parse(text);
  } catch (error) {
    const remedy = "give it a file in PEM format, or replace these variables with tls: true";
    throw new PreconditionError(`${where}: ${file} is not a ${what}\n  ${remedy}`, { cause: error });
  }
}

function certificatesIn(text: string): X509Certificate[] {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [text];
  return blocks.map((block) => new X509Certificate(block));
}
