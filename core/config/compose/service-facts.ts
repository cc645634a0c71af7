// Reads from a resolved Compose project what each service runs, and how the others reach it.
import { resolve } from "node:path";
import { stringsOf, valueAt } from "../../base/json";
import { splitCommand, hostEntries } from "../../model/spec/compose-syntax";
import { unescaped } from "../../model/spec/container-variables";
import { mappingAt } from "./file-text";

export interface ServiceFacts {
  readonly service: string;
  /** Its keys, as Compose has resolved them. */
  readonly keys: Readonly<Record<string, unknown>>;
  /** Its host names, beginning with the service's own. */
  readonly names: readonly string[];
  readonly fixedIps: readonly string[];
  readonly ports: readonly { readonly target: number; readonly published: number | undefined }[];
  readonly usesHostNetwork: boolean;
  readonly replicas: number;
  /** The image that it runs, and the one that its Dockerfile starts from. */
  readonly images: readonly string[];
  /** The folder from which it, or another service, builds its image. */
  readonly buildFolder: string | undefined;
  /** The commands in its entrypoint and command, including those of a shell script, each as its arguments. */
  readonly commands: readonly (readonly string[])[];
  /** The flags that Mesos would read from its variables and arguments. */
  readonly flags: Readonly<Record<string, string>>;
}

export const mesosProgram = /(?:^|\/)mesos-(master|local|agent|slave)(?:\.sh)?$/;

/** @param read returns a file's text. Without it, Dockerfiles are not considered. */
export function serviceFacts(model: unknown, read: (path: string) => string = () => ""): ServiceFacts[] {
  const services = mappingAt(model, "services");
  const links = Object.values(services)
    .flatMap((one) => stringsOf(valueAt(one, ["links"])))
    .map((link) => link.split(":"));
  const hosts = Object.values(services).flatMap((one) =>
    hostEntries(stringsOf(valueAt(one, ["extra_hosts"]))),
  );
  return Object.keys(services).map((service) => {
    const keys = mappingAt(services, service);
    const onNetworks = (key: string): string[] =>
      Object.values(mappingAt(keys, "networks")).flatMap((one) => stringsOf(valueAt(one, [key])));
    const linked = links.flatMap(([target, alias]) => (target === service ? alias : undefined));
    const byIp = hosts.map(({ host, ip }) => onNetworks("ipv4_address").includes(ip) && host);
    const names = stringsOf([
      service,
      keys.container_name,
      keys.hostname,
      onNetworks("aliases"),
      linked,
      byIp,
    ]);
    const path = stringsOf(["context", "dockerfile"].map((key) => valueAt(keys, ["build", key])));
    const stage = lastStage(path.length === 2 ? read(resolve(...path)) : "");
    const words = keys.entrypoint
      ? [keys.entrypoint, keys.command]
      : [stage("ENTRYPOINT"), keys.command ?? stage("CMD")];
    const commands = commandsIn(stringsOf(words).map(unescaped));
    const ports = [keys.ports ?? [], keys.expose ?? []].flat().map((port) => ({
      target: Number(valueAt(port, ["target"]) ?? port),
      published: Number(valueAt(port, ["published"])) || undefined,
    }));
    const twins = Object.values(services).filter(
      (one) => keys.image !== undefined && valueAt(one, ["image"]) === keys.image,
    );
    return {
      buildFolder: stringsOf([keys, ...twins].map((one) => valueAt(one, ["build", "context"])))[0],
      ...{ service, keys, commands, ports },
      names: [...new Set(names)].filter(
        (name) => /^\w[\w.-]*$/.test(name) && !isMachine(name) && !isIp(name),
      ),
      images: stringsOf([keys.image, stage("FROM").find((word) => !word.startsWith("--"))]),
      fixedIps: onNetworks("ipv4_address"),
      usesHostNetwork: keys.network_mode === "host",
      replicas: Number(keys.scale ?? valueAt(keys, ["deploy", "replicas"]) ?? 1),
      flags: flagsOf(mappingAt(keys, "environment"), commands),
    };
  });
}

export function isIp(host: string): boolean {
  return /^\d+(?:\.\d+){3}$/.test(host);
}

/** Whether a host stands for the machine that runs Compose. An unset `${DOCKER_IP}` leaves an empty one. */
export function isMachine(host: string): boolean {
  return /^(?:|localhost|127(?:\.\d+){3}|\[::1\]|host\.docker\.internal)$/.test(host);
}

export function serviceAt<T extends ServiceFacts>(host: string, all: readonly T[]): T | undefined {
  return all.find(({ names, fixedIps }) => names.includes(host) || fixedIps.includes(host));
}

/** Lists the host names, numbers and other words in a value. */
export function wordsIn(value: unknown): string[] {
  return stringsOf(value).flatMap((text) => text.match(/[\w.-]+/g) ?? []);
}

/** Returns a look-up of the arguments of an instruction in a Dockerfile's last stage. */
function lastStage(dockerfile: string): (instruction: string) => string[] {
  const lines =
    dockerfile
      .replaceAll(/\\\r?\n/g, " ")
      .split(/^(?=FROM\s)/im)
      .at(-1)
      ?.split("\n") ?? [];
  return (instruction) => {
    const line = lines.findLast((one) => one.toUpperCase().startsWith(`${instruction} `)) ?? "";
    return splitCommand(line.slice(instruction.length).replaceAll(/^\s*\[|\]\s*$|(?<=")\s*,/g, " ")) ?? [];
  };
}

function commandsIn(words: readonly string[]): string[][] {
  const option = words.findIndex(
    (word, i) => /^-[a-z]*c[a-z]*$/.test(word) && /sh\b/.test(words.slice(0, i).join()),
  );
  const script = option < 0 ? undefined : words[option + 1]?.replaceAll("\\\n", " ");
  const lines = script?.match(/(?:[^;&|\n"'\\]|\\.|"[^"]*"|'[^']*')+/g);
  return (lines?.map((line) => splitCommand(line) ?? []) ?? [words])
    .map((command) => command.slice(command.indexOf("--") + 1))
    .map((command) => {
      const start = command.findIndex(
        (word) => !/^\w+=|(?:^|\/)(?:exec|env|sudo|tini|dumb-init)$/.test(word),
      );
      return command.slice(Math.max(start, 0));
    })
    .filter((command) => command.length > 0);
}

function flagsOf(
  environment: Readonly<Record<string, unknown>>,
  commands: ServiceFacts["commands"],
): Record<string, string> {
  const flags = new Map<string, string>();
  for (const [name, value] of Object.entries(environment))
    if (name.startsWith("MESOS_") && typeof value === "string")
      flags.set(name.slice("MESOS_".length).toLowerCase(), unescaped(value));
  const command =
    commands.findLast((words) => words.some((word) => mesosProgram.test(word))) ?? commands.at(-1);
  for (const word of command ?? []) {
    const [, negated, name, value] = /^--(no-)?([\w-]+)(?:=([^]*))?$/.exec(word) ?? [];
    if (name !== undefined) flags.set(name.replaceAll("-", "_"), value ?? String(negated === undefined));
  }
  return Object.fromEntries(flags);
}
