import { createHash } from "node:crypto";
import type { TlsSite } from "./sites";

/** Describes a browser's window onto one cluster. */
export interface Visit {
  readonly pageUrl: string;
  readonly proxyScriptUrl: string;
  readonly trusted: readonly TlsSite[];
}

/** A browser's arguments, and the files to put into its empty profile folder. */
interface Profile {
  readonly args: readonly string[];
  readonly files: Readonly<Record<string, string>>;
}

export function chromiumProfile(folder: string, { pageUrl, proxyScriptUrl, trusted }: Visit): Profile {
  const keys = trusted.map(({ certificate: { publicKey } }) =>
    createHash("sha256")
      .update(publicKey.export({ type: "spki", format: "der" }))
      .digest("base64"),
  );
  const args = [
    ...[`--user-data-dir=${folder}`, "--no-first-run", "--no-default-browser-check"],
    `--proxy-pac-url=${proxyScriptUrl}`,
    ...(keys.length === 0 ? [] : [`--ignore-certificate-errors-spki-list=${[...new Set(keys)].join()}`]),
    pageUrl,
  ];
  return { args, files: {} };
}

export function firefoxProfile(folder: string, { pageUrl, proxyScriptUrl, trusted }: Visit): Profile {
  const automaticProxy = 2;
  const sha256 = "OID.2.16.840.1.101.3.4.2.1";
  const preferences = Object.entries({
    "network.proxy.type": automaticProxy,
    "network.proxy.autoconfig_url": proxyScriptUrl,
    "network.proxy.socks_remote_dns": true,
    "browser.shell.checkDefaultBrowser": false,
    "browser.aboutwelcome.enabled": false,
  }).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`);
  const exceptions = trusted.map(
    ({ address, certificate }) => `${address}:\t${sha256}\t${certificate.fingerprint256}\t\n`,
  );
  return {
    args: ["--no-remote", "--profile", folder, pageUrl],
    files: { "user.js": preferences.join(""), "cert_override.txt": exceptions.join("") },
  };
}
