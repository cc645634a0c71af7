// A Docker engine in memory, as its command-line client shows it.
import { hash } from "node:crypto";
import * as path from "node:path";
import { Header } from "tar";
import type { DockerContainer, DockerImage, DockerNetwork } from "../../../core/engine/docker-types";
import type { ClusterObject } from "../../../core/inventory/engine-labels";
import type { Reply } from "./programs";

/** A container, network or volume. */
export interface FakeObject extends Pick<ClusterObject, "kind" | "id" | "name" | "labels"> {
  state?: string;
  exitCode?: number;
  restarts?: number;
  argv?: readonly string[];
  mounts?: DockerContainer["Mounts"];
  /** The ports on 127.0.0.1, by the container's own. */
  ports?: Readonly<Record<number, number>>;
  /** The ports that it was created with, by the container's own. */
  pins?: Readonly<Record<number, number>>;
  /** Why the engine could not start it. */
  error?: string;
  /** The contents of a container's files, by their paths. */
  files?: Readonly<Record<string, string>>;
  /** The lines of a container's log. */
  log?: readonly string[];
  subnet?: string;
  /** The folder with a volume's files. */
  mountpoint?: string;
  /** The names of the containers on a network. */
  attached?: readonly string[];
  /** The error with which the engine refuses to remove it. */
  stuck?: string;
}

/** The commands that only read. */
export const dockerQuery = /^(?:version|info|logs|diff|top|save|\w+ (?:ls|inspect))\b|^cp .* -$/;

const stateAfter: Readonly<Record<string, string>> = {
  start: "running",
  restart: "running",
  unpause: "running",
  pause: "paused",
  stop: "exited",
};

/** Carries out a command on an engine that has these objects. An unknown command succeeds and changes nothing. */
export function runDocker(objects: FakeObject[], args: readonly string[]): Reply {
  const [first = "", verb] = args;
  const values = (option: string): string[] =>
    args.flatMap((arg, i) => (args[i - 1] === option ? arg : arg.split(`${option}=`).slice(1)));
  const kind = ["network", "volume", "image"].includes(first) ? first : "container";
  const ofKind = objects.filter((one) => one.kind === kind);
  const named = ofKind.filter(({ id, name }) => args.includes(id) || args.includes(name));
  if (verb === "inspect") return json(named.map(inspected));
  if (verb === "ls")
    return lines(ofKind.filter((one) => matches(one, values("--filter"))).map(({ id }) => id));
  if (first === "logs") return lines(named[0]?.log?.map((line) => `2026-01-31T12:00:00.000000000Z ${line}`));
  if (first === "diff") return lines(Object.keys(named[0]?.files ?? {}).map((file) => `A ${file}`));
  if (first === "cp" && args.at(-1) === "-") return copyOut(ofKind, args.at(-2)!);
  if (first in stateAfter) for (const one of named) one.state = stateAfter[first]!;
  if (verb === "create" && named.length === 0) {
    const labels = values("--label").map((label) => label.split(/=(.*)/, 2) as [string, string]);
    objects.push({
      kind: "volume",
      id: args.at(-1)!,
      name: args.at(-1)!,
      labels: Object.fromEntries(labels),
    });
  }
  if (verb !== "rm") return {};
  for (const one of named) if (one.stuck === undefined) objects.splice(objects.indexOf(one), 1);
  const stuck = named.find((one) => one.stuck !== undefined)?.stuck;
  return stuck === undefined ? {} : { code: 1, stderr: stuck };
}

/** Carries out a command of `docker image` on an engine that has every image. */
export function runOnImages([, verb, ...names]: readonly string[]): Reply {
  if (verb !== "inspect") return lines(["relay"]);
  const common = {
    Os: "linux",
    Architecture: "amd64",
    RepoTags: [],
    RepoDigests: [],
    RootFS: {},
    Config: {},
  };
  const idOf = (name: string): string =>
    name.startsWith("sha256:") ? name : `sha256:${hash("sha256", name)}`;
  return json(names.map((name): DockerImage => ({ ...common, Id: idOf(name) })));
}

export function json(value: unknown): Reply {
  return { stdout: JSON.stringify(value) };
}

export function lines(all: readonly string[] = []): Reply {
  return { stdout: all.map((line) => `${line}\n`).join("") };
}

/** An object must have all of the labels, and any of the names and volumes. */
function matches({ name, labels, mounts = [] }: FakeObject, filters: readonly string[]): boolean {
  const by = (key: string): string[] => filters.flatMap((one) => one.split(new RegExp(`^${key}=`)).slice(1));
  const any = (key: string, test: (value: string) => boolean): boolean =>
    by(key).length === 0 || by(key).some(test);
  const own = Object.entries(labels).flatMap(([key, value]) => [key, `${key}=${value}`]);
  return (
    by("label").every((label) => own.includes(label)) &&
    any("name", (pattern) => new RegExp(pattern).test(name)) &&
    any("volume", (volume) => mounts.some(({ Name }) => Name === volume))
  );
}

function inspected(one: FakeObject): DockerContainer | DockerNetwork {
  const { id, name, labels, state = "running", exitCode = 0, argv = [], ports = {}, attached = [] } = one;
  const common = { Id: id, Created: "2026-01-31T12:00:00Z" };
  if (one.kind !== "container") {
    const IPAM = { Config: one.subnet === undefined ? [] : [{ Subnet: one.subnet }] };
    const Containers = Object.fromEntries(attached.map((Name) => [Name, { Name }]));
    return {
      ...common,
      Name: name,
      Labels: labels,
      IPAM,
      Containers,
      ...(one.mountpoint && { Mountpoint: one.mountpoint }),
    };
  }
  const bindings = (all: Readonly<Record<number, number>> = {}) =>
    Object.fromEntries(Object.entries(all).map(([own, at]) => [`${own}/tcp`, [{ HostPort: `${at}` }]]));
  return {
    ...common,
    Name: `/${name}`,
    Image: `image-of-${name}`,
    RestartCount: one.restarts ?? 0,
    Args: argv,
    State: {
      Status: state,
      ExitCode: exitCode,
      StartedAt: "",
      FinishedAt: "",
      OOMKilled: false,
      Error: one.error ?? "",
    },
    Config: { Labels: labels, Cmd: argv, Env: null },
    HostConfig: { NetworkMode: "", PortBindings: bindings(one.pins) },
    NetworkSettings: { Ports: bindings(ports), Networks: {} },
    Mounts: one.mounts ?? [],
  };
}

/** Prints a file or folder as a tar archive. @param source `CONTAINER:PATH` */
function copyOut(containers: readonly FakeObject[], source: string): Reply {
  const [name = "", wanted = ""] = source.split(":");
  const container = containers.find((one) => one.name === name);
  if (container === undefined) return { code: 1, stderr: `No such container: ${name}` };
  const found = Object.entries(container.files ?? {}).filter(([file]) => `${file}/`.startsWith(`${wanted}/`));
  if (found.length === 0)
    return { code: 1, stderr: `Could not find the file ${wanted} in container ${name}` };
  const entries = found.map(([file, text]) => {
    const header = new Header({
      path: path.relative(path.dirname(wanted), file),
      size: text.length,
      type: "File",
    });
    header.encode();
    return (
      Buffer.from(header.block!).toString("latin1") + text.padEnd(Math.ceil(text.length / 512) * 512, "\0")
    );
  });
  return { stdout: entries.join("") + "\0".repeat(1024) };
}
