// Image stores for the fake machine's engines. Uploads and pulls move whole images between them.
import type { DockerImage } from "../../../core/engine/docker-types";
import * as registry from "../../../core/images/registry/pull";
import * as uploads from "../../../core/images/upload/upload";
import { selectedMachine } from "../../../core/system/machine-selection";
import { replace } from "../../helpers/replace";
import { json, lines } from "./docker";
import type { FakeMachine } from "./machine";

/** Describes an image. Two with the same `content` are the same image, whatever their ids. */
export function imageOf(content: string, tags: string[] = [], more: Partial<DockerImage> = {}): DockerImage {
  const usual = { Os: "linux", Architecture: "amd64", RepoDigests: [], RootFS: {}, Config: {} };
  return { ...usual, Id: `sha256:${content}`, Created: content, RepoTags: tags, ...more };
}

export class ImageStores {
  /** By `local`, the key of a host, `far` for the selected machine, or `registry`. */
  images: Record<string, DockerImage[]> = {};
  /** Each upload and pull, such as `local > far: sha256:a`. */
  transfers: string[] = [];

  constructor(machine: FakeMachine) {
    const hosts = ["h1", "h2", "h3"].map((key) => [`${key}: `, key] as const);
    for (const [prefix, store] of [["", undefined], ["\\S+: ", "far"], ...hosts] as const)
      machine.on(new RegExp(`^${prefix}docker (?:image|tag) `), ({ args: [command, verb, ...rest], env }) => {
        const name = store ?? (env.DOCKER_HOST?.startsWith("unix:") ? "far" : "local");
        const all = (this.images[name] ??= []);
        if (command === "tag") {
          const tagged = this.find(name, verb!)!;
          all[all.indexOf(tagged)] = { ...tagged, RepoTags: [...tagged.RepoTags!, ...rest] };
          return {};
        }
        if (verb === "ls") return lines(all.flatMap(({ RepoTags }) => RepoTags?.[0] ?? "<none>:<none>"));
        return json(rest.flatMap((reference) => this.find(name, reference) ?? []));
      });
    replace(uploads, "upload", ({ id, name, engine }, host) => {
      this.copy(storeAt(engine), storeAt(host.engine), id, name === id ? [] : [name]);
      return [id];
    });
    replace(registry, "pull", (reference, _registry, _options, engine) => {
      if (this.find("registry", reference) === undefined) return { engineMessage: "not found" };
      this.copy("registry", storeAt(engine), reference, reference.includes("@") ? [] : [reference]);
      return undefined;
    });
  }

  find(store: string, reference: string): DockerImage | undefined {
    return this.images[store]?.findLast(({ Id, RepoTags, RepoDigests }) =>
      [Id, ...RepoTags!, ...RepoDigests!].includes(reference),
    );
  }

  private copy(from: string, to: string, reference: string, RepoTags: string[]): void {
    this.transfers.push(`${from} > ${to}: ${reference}`);
    (this.images[to] ??= []).push({ ...this.find(from, reference)!, RepoTags });
  }
}

function storeAt(engine: string | undefined): string {
  if (engine === undefined) return selectedMachine() === undefined ? "local" : "far";
  return /^tcp:\/\/(\w+)/.exec(engine)?.[1] ?? "far";
}
