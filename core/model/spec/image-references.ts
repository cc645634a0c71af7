import { isHosted, splitReference } from "../../validation/docker-names";

/** A registry with its password in clear text, which must never be printed. */
export interface Registry {
  readonly address: string;
  readonly login: { readonly username: string; readonly password: string } | undefined;
}

/** A registry that replaces Docker Hub, such as `mirror.example:5000`. */
interface Mirror {
  readonly address: string;
}

/** Lists the image references to try for a name such as `zookeeper:3.9`, using the mirror if one is configured. */
export function referencesFor(name: string, registry: Mirror | undefined): string[] {
  const { repository, tag } = splitReference(name);
  return repositoriesFor(repository, registry).map((one) => `${one}:${tag}`);
}

/** Lists the repository names to try for an image. The mirror is used unless the name includes a registry host. */
export function repositoriesFor(repository: string, registry: Mirror | undefined): string[] {
  if (registry === undefined || isHosted(repository)) return [repository];
  const { address } = registry;
  // Try both names for an official image, because Docker Hub mirrors add `library/` and other registries do not.
  const official = repository.includes("/") ? [] : [`${address}/library/${repository}`];
  return [...official, `${address}/${repository}`];
}

/** Writes a name as `docker image ls` does. */
export function listedName(name: string): string {
  const short = name.replace(/^(?:index\.)?docker\.io\//, "").replace(/^library\/(?=[^/]*$)/, "");
  return /[:@][^/]*$/.test(short) ? short : `${short}:latest`;
}
