// The names that the user's images have on an engine.
import { inBatches } from "../base/collections";
import { docker } from "../engine/docker";
import { inspectImages } from "../engine/docker-queries";
import { listedName } from "../model/spec/image-references";
import { buildPrefix } from "./build/docker-build";

/** Lists the tags on the selected engine, without our own. */
export async function userTags(): Promise<string[]> {
  const listed = await docker(["image", "ls", "--format", "{{.Repository}}:{{.Tag}}"], { timeout: 120 });
  const tags = listed.split("\n").filter((tag) => tag !== "" && !tag.includes("<none>"));
  return [...new Set(tags.map(listedName))].filter((tag) => !isOwnName(tag));
}

/** Whether we named an image after its inputs, so that the name means the same on every machine. */
export function isOwnName(name: string): boolean {
  return name.startsWith(buildPrefix) && /[:-][0-9a-f]{12}$/.test(name);
}

/** Returns a text for each tag that changes when it is set again, even to the same image. It is empty for a missing tag. */
export async function tagStamps(tags: readonly string[], engine?: string): Promise<Map<string, string>> {
  const stampOf = async (tag: string): Promise<[string, string]> => {
    const [image] = await inspectImages([tag], { engine });
    return [tag, image === undefined ? "" : `${image.Id} ${image.Metadata?.LastTagTime ?? ""}`];
  };
  return new Map(await inBatches(tags, (some) => Promise.all(some.map(stampOf))));
}

/** Lists all the names whose `listedName` is this tag, starting with itself. */
export function spellingsOf(tag: string): string[] {
  const paths = [tag, `library/${tag}`].flatMap((one) => [one, `docker.io/${one}`, `index.docker.io/${one}`]);
  return paths
    .flatMap((one) => [one, one.replace(/:latest$/, "")])
    .filter((one, i, all) => all.indexOf(one) === i && listedName(one) === tag)
    .filter((one) => one === tag || !/^(?:localhost|[^/]*[.:][^/]*)\//.test(tag) || tag.startsWith(one));
}
