// Only a browser with a profile of its own accepts a proxy for one window, so we cannot use xdg-open.
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { advise } from "../../../core/base/advice";
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { runChild } from "../../../core/system/child-process";
import { guardedFolder } from "../../../core/system/temp-folders";
import { createHash } from "node:crypto";
import type { TlsSite } from "./sites";

const usualBrowsers = [
  ...["google-chrome", "google-chrome-stable", "chromium", "chromium-browser", "microsoft-edge"],
  ...["brave-browser", "firefox", "firefox-esr"],
  ...["Google Chrome", "Chromium", "Microsoft Edge", "Brave Browser", "Firefox"].flatMap((app) =>
    ["/", process.env.HOME ?? "/"].map((parent) =>
      path.join(parent, "Applications", `${app}.app/Contents/MacOS`, app.replace("Firefox", "firefox")),
    ),
  ),
];

/**
 * Returns the path of a browser whose proxy we can set. BROWSER counts only if it names such a browser, because editors
 * set it to helpers of their own.
 * @throws PreconditionError if there is none
 */
export function findBrowser(cluster: string, { BROWSER = "", PATH = "" }: NodeJS.ProcessEnv): string {
  const chosen = BROWSER.split(path.delimiter)
    .map((entry) => entry.replace(/ %s$/, ""))
    .filter((entry) => /chrom|edge|brave|firefox/i.test(path.basename(entry)));
  const folders = PATH.split(path.delimiter).filter(Boolean);
  const found = (chosen.length > 0 ? chosen : usualBrowsers)
    .flatMap((name) =>
      name.includes("/") ? path.resolve(name) : folders.map((one) => path.resolve(one, name)),
    )
    .find((file) => existsSync(file));
  if (found !== undefined) return found;
  const problem =
    chosen.length > 0
      ? `BROWSER is ${JSON.stringify(BROWSER)}, but there is no such program\ncorrect or unset it`
      : "--open found no browser on this machine\ninstall Chrome, Chromium, Edge, Brave or Firefox, or set BROWSER to its path";
  throw new PreconditionError(`${problem}\n${otherBrowser(cluster)}`);
}

/**
 * Runs a browser with a temporary profile, until the user closes it or `signal` aborts.
 * @throws PreconditionError if the browser fails
 */
export async function runBrowser(
  program: string,
  cluster: string,
  visit: Visit,
  signal: AbortSignal,
): Promise<void> {
  using folder = guardedFolder("browser", snapFolder(program));
  const profileOf = /firefox/i.test(path.basename(program)) ? firefoxProfile : chromiumProfile;
  const { args, files } = profileOf(folder.path, visit);
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder.path, name), text);
  let lastLine = "it printed no reason";
  const failure = await runChild({
    argv: [program, ...args],
    env: {},
    timeout: undefined,
    signal,
    log: path.join(folder.path, "output.log"),
    // Chromium starts its lines with a process id and a source file.
    onLine: (line) => (lastLine = line.replace(/^\[\S*\] /, "")),
  }).then(({ code }) => (code === 0 ? undefined : lastLine), errorMessage);
  if (failure === undefined || signal.aborted) return;
  const { DISPLAY = "", WAYLAND_DISPLAY = "" } = process.env;
  const hasDisplay = process.platform !== "linux" || DISPLAY + WAYLAND_DISPLAY !== "";
  const problem = hasDisplay ? `failed: ${failure}` : "cannot open a window, because DISPLAY is not set";
  throw new PreconditionError(`${program} ${problem}\n${otherBrowser(cluster)}`);
}

function otherBrowser(cluster: string): string {
  return `to use a browser elsewhere, follow the steps from: ${advise("connect", cluster)}`;
}

/** Ubuntu's browsers are snaps, which cannot see this machine's /tmp. Returns a folder that such a browser can use. */
function snapFolder(program: string): string | undefined {
  const name = path.basename(program).replace(/-browser$/, "");
  if (!existsSync(path.join("/snap/bin", name))) return undefined;
  const folder = path.join(os.homedir(), "snap", name, "common");
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** Describes a browser's window onto one cluster. */
interface Visit {
  readonly pageUrl: string;
  readonly proxyScriptUrl: string;
  readonly trusted: readonly TlsSite[];
}

/** A browser's arguments, and the files to put into its empty profile folder. */
interface Profile {
  readonly args: readonly string[];
  readonly files: Readonly<Record<string, string>>;
}

function chromiumProfile(folder: string, { pageUrl, proxyScriptUrl, trusted }: Visit): Profile {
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

function firefoxProfile(folder: string, { pageUrl, proxyScriptUrl, trusted }: Visit): Profile {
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
