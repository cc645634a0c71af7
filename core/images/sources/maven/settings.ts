import * as path from "node:path";
import { unescape } from "node:querystring";
import { xmlText } from "../../../base/xml-text";
import { redaction } from "../../../redaction/redact";
import type { DownloadSettings } from "../../build/download-job";
import { namesLoopback, type DownloadEnvironment } from "../../proxy/machine";
import { passwordRedaction, proxyAddress, type ProxySettings } from "../../proxy/settings";

/** These variables describe this machine, and would break Maven in a container. */
const localVariables = /^(?:HOME|PATH|PWD|TMPDIR|\w+_HOME)$/;

/** Collects the user's Maven settings, the variables that they refer to, and the proxy of the environment. */
export function mavenSettings(machine: DownloadEnvironment, proxy: ProxySettings): DownloadSettings {
  const files: Record<string, Buffer | string> = { "proxies.xml": proxiesXml(proxy) };
  for (const name of ["settings.xml", "settings-security.xml"]) {
    const content = machine.read(path.join(machine.home, ".m2", name));
    if (content !== undefined) files[name] = content;
  }
  const env: Record<string, string> = {};
  const text = xmlText(Buffer.from(files["settings.xml"] ?? ""))
    .replaceAll(/<!--[^]*?-->/g, "")
    .replaceAll(/\$\{env\.(\w+)\}/g, (reference, name: string) => {
      const value = machine.env[name];
      if (value !== undefined && !localVariables.test(name)) env[name] = value;
      return value ?? reference;
    });
  const values = (tags: string): string[] =>
    [...text.matchAll(new RegExp(`<(?:${tags})>([^<]*)`, "g"))].map(([, value = ""]) => value.trim());
  const redactions = [
    proxy.redact,
    passwordRedaction(values("url")),
    redaction(values("password|passphrase|value")),
  ];
  return {
    files,
    env,
    loopback: proxy.loopback || values("url|host").some(namesLoopback),
    redact: (output) => redactions.reduce((rest, redact) => redact(rest), output),
  };
}

/** Writes each field as an XML element. */
export function xmlFields(fields: Readonly<Record<string, string>>): string {
  const escaped = (text: string): string => text.replaceAll(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return Object.entries(fields)
    .map(([tag, value]) => `<${tag}>${escaped(value)}</${tag}>`)
    .join("");
}

/** Maven ignores the proxy variables, so they become its global settings, which the user's own settings override. */
function proxiesXml({ env }: ProxySettings): string {
  const nonProxyHosts = (env.no_proxy ?? "")
    .split(",")
    .map((host) => host.replace(/^\*?\./, ""))
    .flatMap((host) => [host, `*.${host}`])
    .join("|");
  const proxies = ["https", "http"].flatMap((protocol) => {
    const [, , login, host, rest = ""] = proxyAddress.exec(env[`${protocol}_proxy`] ?? "") ?? [];
    if (host === undefined) return [];
    const [, user, password = ""] = /^([^:]*):?(.*)@$/.exec(login ?? "") ?? [];
    const port = /^:(\d+)/.exec(rest)?.[1] ?? "80";
    const account = user === undefined ? {} : { username: unescape(user), password: unescape(password) };
    return `<proxy>${xmlFields({ id: `${protocol}_proxy`, protocol, host, port, ...account, nonProxyHosts })}</proxy>`;
  });
  return `<settings><proxies>${proxies.join("")}</proxies></settings>`;
}
