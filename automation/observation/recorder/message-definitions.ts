import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { buffer } from "node:stream/consumers";
import { docker } from "../../../core/engine/docker";
import { dockerSource } from "../../../core/engine/docker-source";
import { apacheVersions } from "../../../core/mesos/images/apache";
import { atLeast, findVersion } from "../../../core/mesos/versions";
import { LABEL } from "../../../core/model/labels";
import type { ClusterPlan } from "../../../core/model/plan";
import { cacheDir } from "../../../core/system/paths";
import { replaceFile } from "../../../core/system/replace-file";
import { tryReadJson } from "../../../core/system/try-read";
import { mastersVersion } from "../../../core/model/node-settings";
import type { Definitions } from "./capture/protobuf";

/** Prints Mesos' library, or the master if it is linked statically. Debug sections come last, and are cut off. */
const printLibrary = `
master=$(PATH=$PATH:/usr/sbin:/usr/local/sbin command -v mesos-master)
for file in /usr/lib/mesos/original/libmesos.so $(ldd "$master" | grep -o '/[^ ]*libmesos[^ ]*') \\
  /usr/local/lib/libmesos.so /usr/lib/libmesos.so "$master"; do
  [ -f "$file" ] && exec head -c 268435456 "$file"
done`;

const readSeconds = 60;

/**
 * Returns Mesos' protobuf definitions from the newest library at hand: that of the masters, or of an `apache` image.
 * The newest is best, because it also names the fields that a framework sends and an older master ignores.
 * @throws Error if there is no library
 */
export async function messageDefinitions(plan: ClusterPlan): Promise<Definitions> {
  const version = mastersVersion(plan);
  const own = plan.images.masters?.id;
  const ofMasters = async (): Promise<Definitions | undefined> =>
    own === undefined ? undefined : (cached(own) ?? extract(own, own, plan.cluster));
  let tags: string[] | undefined;
  for (const release of apacheVersions().toReversed()) {
    const isNewer = findVersion(version) === undefined || !atLeast(release, version);
    const known = (isNewer ? await ofMasters() : undefined) ?? cached(release);
    if (known !== undefined) return known;
    tags ??= (await docker(["image", "ls", "--format", "{{.Tag}}", "mesos-matrix/apache"])).split("\n");
    const tag = tags.find((one) => one.startsWith(`${release}-`));
    const found =
      tag === undefined ? undefined : await extract(release, `mesos-matrix/apache:${tag}`, plan.cluster);
    if (found !== undefined) return found;
  }
  const last = await ofMasters();
  if (last !== undefined) return last;
  throw new Error("no image here has Mesos' library; one run with image: apache provides it");
}

/** The images that turned out to have no library. */
const without = new Set<string>();

async function extract(key: string, image: string, cluster: string): Promise<Definitions | undefined> {
  if (without.has(image)) return undefined;
  const source = dockerSource([
    ...["run", "--rm", "--pull", "never", "--network", "none", "--log-driver", "none"],
    ...["--label", `${LABEL.cluster}=${cluster}`, "--label", `${LABEL.role}=recorder`],
    ...["--entrypoint", "sh", image, "-c", printLibrary],
  ]);
  const timer = setTimeout(source.end, readSeconds * 1000);
  const library = await buffer(source.output).finally(() => clearTimeout(timer));
  const { definitionsIn } = await import("./capture/definitions.js");
  const definitions = (await source.failure()) === undefined ? definitionsIn(library) : undefined;
  if (definitions === undefined) return void without.add(image);
  try {
    mkdirSync(path.dirname(fileOf(key)), { recursive: true });
    replaceFile(fileOf(key), JSON.stringify(definitions));
  } catch {
    // Without the cache, the next cell reads the library again.
  }
  return definitions;
}

function cached(key: string): Definitions | undefined {
  return tryReadJson(fileOf(key)) as Definitions | undefined;
}

function fileOf(key: string): string {
  return path.join(cacheDir(), "messages-2", `${key.replace("sha256:", "")}.json`);
}
