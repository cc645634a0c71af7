import * as path from "node:path";
import { looseText } from "../../../base/decode";
import { namesLoopback, trustedBundles, type DownloadEnvironment } from "../../proxy/machine";
import { passwordRedaction, type ProxySettings } from "../../proxy/settings";

/** The settings that let pip in a container reach the same package index as this machine's pip. */
export interface PipSettings {
  /** Environment variables. `{files}` in a value is a placeholder for the folder that holds `files`. */
  readonly env: Readonly<Record<string, string>>;
  readonly files: Readonly<Record<string, Buffer>>;
  /** Whether a package index or proxy is on this machine's loopback address. */
  readonly loopback: boolean;
}

/** The pip options that affect how packages are downloaded. All others only affect the local installation. */
const options = [
  "index-url",
  "extra-index-url",
  "no-index",
  "find-links",
  "trusted-host",
  "proxy",
  "cert",
  "client-cert",
  "timeout",
  "default-timeout",
  "retries",
];

const proxies = ["http_proxy", "https_proxy", "all_proxy", "no_proxy"].flatMap((name) => [
  name,
  name.toUpperCase(),
]);

/**
 * Reads pip's config files and environment variables in the same way as pip. Also collects the certificates
 * that this machine trusts.
 */
function pipSettings(machine: DownloadEnvironment): PipSettings {
  const { env, read } = machine;
  const values = new Map<string, string>();
  for (const file of configFiles(machine)) {
    for (const [name, value] of configValues(looseText(read(file)))) values.set(name, value);
  }
  for (const name of options) {
    const value = env[`PIP_${variable(name)}`];
    if (value !== undefined && value !== "") values.set(name, value);
  }
  const files: Record<string, Buffer> = {};
  const trusted = trustedBundles(machine, values.get("cert"));
  put(
    "cert",
    trusted.length === 0 ? undefined : Buffer.concat(trusted.flatMap((one) => [one, Buffer.from("\n")])),
  );
  const client = values.get("client-cert");
  put("client-cert", client === undefined ? undefined : read(client));
  function put(name: string, content: Buffer | undefined): void {
    values.delete(name);
    if (content === undefined) return;
    files[name] = content;
    values.set(name, `{files}/${name}`);
  }
  const settings = [...values].map(([name, value]) => [`PIP_${variable(name)}`, value]);
  const passed = proxies.flatMap((name) => (env[name] === undefined ? [] : [[name, env[name]]]));
  const all = Object.fromEntries([...settings, ...passed]) as Record<string, string>;
  const loopback = Object.entries(all).some(
    ([name, value]) => !/no_proxy/i.test(name) && namesLoopback(value),
  );
  return { env: all, files, loopback };
}

/** Returns pip's settings with the containers' proxy in place of this machine's, and a filter for their passwords. */
export function pipSettingsWithProxy(
  machine: DownloadEnvironment,
  proxy: ProxySettings,
): PipSettings & Pick<ProxySettings, "redact"> {
  const others = Object.entries(machine.env).filter(([name]) => !/^(?:https?|all|no)_proxy$/i.test(name));
  const { env, files, loopback } = pipSettings({
    ...machine,
    env: { ...Object.fromEntries(others), ...proxy.env },
  });
  return {
    env,
    files,
    loopback: loopback || proxy.loopback,
    // Also redact passwords in pip's settings, such as the credentials in an index URL.
    redact: passwordRedaction(Object.values(env).flatMap((value) => value.split(/\s+/))),
  };
}

function variable(option: string): string {
  return option.toUpperCase().replaceAll("-", "_");
}

/** Lists pip's config files. Later files override earlier ones: https://pip.pypa.io/en/stable/topics/configuration/. */
function configFiles({ env, home }: DownloadEnvironment): string[] {
  const config = env.XDG_CONFIG_HOME ?? path.join(home, ".config");
  const { VIRTUAL_ENV, PIP_CONFIG_FILE } = env;
  return [
    "/Library/Application Support/pip/pip.conf",
    "/etc/xdg/pip/pip.conf",
    "/etc/pip.conf",
    path.join(home, ".pip", "pip.conf"),
    path.join(config, "pip", "pip.conf"),
    path.join(home, "Library", "Application Support", "pip", "pip.conf"),
    ...(VIRTUAL_ENV === undefined ? [] : [path.join(VIRTUAL_ENV, "pip.conf")]),
    ...(PIP_CONFIG_FILE === undefined ? [] : [PIP_CONFIG_FILE]),
  ];
}

/** Parses a pip config file. Options from `[download]` come last, because they override those from `[global]`. */
function configValues(text: string): (readonly [string, string])[] {
  const sections: Record<string, [string, string][]> = { global: [], download: [] };
  let section: [string, string][] | undefined;
  for (const line of text.split(/\r?\n/)) {
    if (/^\s*(?:[#;]|$)/.test(line)) continue;
    const [, heading] = /^\[(.+)\]\s*$/.exec(line) ?? [];
    if (heading !== undefined) {
      section = sections[heading];
      continue;
    }
    const [, name, value = ""] = /^([^\s=:][^=:]*?)\s*[=:]\s*(.*?)\s*$/.exec(line) ?? [];
    const last = section?.at(-1);
    if (/^\s/.test(line)) {
      // An indented line continues the previous value.
      if (last !== undefined) last[1] = `${last[1]} ${line.trim()}`.trim();
    } else if (name !== undefined) {
      section?.push([name.toLowerCase().replaceAll("_", "-"), value]);
    }
  }
  return [...(sections.global ?? []), ...(sections.download ?? [])].filter(([name]) =>
    options.includes(name),
  );
}
