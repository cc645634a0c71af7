import { readFileSync } from "node:fs";
import * as os from "node:os";
import { orUndefined } from "../../base/errors";

/** The properties of a machine that determine how its package managers download. */
export interface DownloadEnvironment {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly home: string;
  /** Reads a file. Returns undefined if the file is missing or unreadable. */
  readonly read: (file: string) => Buffer | undefined;
}

/** The system CA bundles of Debian, Red Hat, Alpine and macOS. */
const systemBundles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/cert.pem",
];
const bundleVariables = ["REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS"];

export function thisMachine(): DownloadEnvironment {
  const read = (file: string): Buffer | undefined => orUndefined(() => readFileSync(file));
  return { env: process.env, home: os.homedir(), read };
}

/** Reads the CA bundles that a machine trusts. @param extra the path of one more bundle */
export function trustedBundles({ env, read }: DownloadEnvironment, extra?: string): Buffer[] {
  const bundles = [...systemBundles, ...bundleVariables.map((name) => env[name]), extra];
  return [...new Set(bundles)].flatMap((file) =>
    file === undefined || file === "" ? [] : (read(file) ?? []),
  );
}

/** Whether a setting names a server on loopback, which a container reaches only with host networking. */
export function namesLoopback(setting: string): boolean {
  return /(?:^|\/\/|@|\s)(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?:[:/]|$)/.test(setting);
}
