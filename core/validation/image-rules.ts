import { oneOf } from "../base/text";
import { mesosDnsBuilt, mesosDnsImageVersions } from "../mesos/services/mesos-dns";
import { type Finding, type Rule, show } from "./fault";
import { filePathRule, processTextRule } from "./field-rules";

/** Replaces the `{version}` placeholder in `text`. */
export function filled(text: string, version: string): string {
  return text.replaceAll("{version}", version);
}

/** Rejects placeholders other than `{version}`. */
export const placeholderRule: Rule<string> = (text) => {
  const unknown = /\$?\{\w*\}/.exec(text.replaceAll(/(?<!\$)\{version\}/g, ""))?.[0];
  if (unknown === undefined) return processTextRule(text);
  return {
    message: `${show(text)} contains ${show(unknown)}, and only {version} is filled in`,
    remedy: "write {version} where the version belongs",
  };
};

/** Checks the path of a local file or folder. The path may contain `{version}`. */
export const sourcePathRule: Rule<string> = (path) => filePathRule(path) ?? placeholderRule(path);

/** Checks that an apt source has the form `URL SUITE COMPONENT`. */
export const packagesRule: Rule<string> = (text) => {
  const [url = "", suite, ...components] = text.split(" ");
  const words = [suite ?? "", ...components];
  const address = URL.canParse(url) ? new URL(url) : undefined;
  if (address !== undefined && (address.username !== "" || address.password !== "")) {
    return {
      message: "the address of the packages contains a login, visible to anyone who can read this file",
      remedy: "name a mirror that needs none",
    };
  }
  const named = address !== undefined && /^https?:$/.test(address.protocol) && /^[!-~]+$/.test(url);
  if (named && words.every((word) => /^[\w./+-]+$/.test(word))) return undefined;
  return {
    message: `${show(text)} does not say where packages are: an http address, a suite and its components`,
    remedy: 'write it like "http://mirror.example.com/Ubuntu/noble noble main"',
  };
};

/** Checks that a signing key comes from an HTTPS URL or from this machine, so that it cannot be altered in transit. */
export const keyRule: Rule<string> = (key) => {
  if (!key.includes("://")) return filePathRule(key);
  const address = URL.canParse(key) && /^[!-~]+$/.test(key) ? new URL(key) : undefined;
  if (address?.protocol === "https:" || (address?.protocol === "http:" && isLoopback(address.hostname)))
    return undefined;
  return {
    message: `${show(key)} is not an https address, and the key could be changed in transit`,
    remedy: "write its https address, or the path of a file that holds it",
  };
};

/** Whether a hostname is a loopback address. A container can reach such an address only with host networking. */
export function isLoopback(hostname: string): boolean {
  return /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(hostname);
}

/** Checks the name of a Dockerfile build argument (ARG). */
export const buildArgNameRule: Rule<string> = (name) => {
  if (/^[A-Za-z_]\w*$/.test(name)) return undefined;
  return {
    message: `${show(name)} is not a valid ARG name: letters, digits and _, no digit first`,
    remedy: "write it like MESOS_VERSION",
  };
};

export const customImageExample = 'image: "my/mesos-dns:{version}"';

/** Reports a version that its source is known to have no image of. */
export function missingImageFinding(version: string, source: string | undefined): Finding | undefined {
  const versions = mesosDnsImageVersions(source);
  if (versions === undefined || versions.includes(version)) return undefined;
  const has = source === "go" ? "can be built from its Go module" : "has a published image";
  return {
    message: `there is no image of Mesos-DNS ${version}: only ${oneOf(versions)} ${has}`,
    remedy: `write "${mesosDnsBuilt}", which works with every Mesos, or add ${customImageExample}`,
  };
}
