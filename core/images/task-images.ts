// A Docker task names its image by a tag, which another machine may have for another image. So we send that machine the
// images that tasks are likely to name, have the agents' Docker proxies run them by id, and check afterwards what ran.
import { inBatches } from "../base/collections";
import { PreconditionError } from "../base/errors";
import { docker, timedLines } from "../engine/docker";
import { createVolume } from "./copies/volumes";
import { inspectContainers, listVolumes } from "../engine/docker-queries";
import { taskContainers } from "../engine/task-containers";
import { copyRole, LABEL, type Labels } from "../model/labels";
import type { ClusterSpec, TestSpec } from "../model/spec/spec";
import { selectedMachine } from "../system/machine-selection";
import { type EngineImage, findImage, sentName } from "./engine-images";
import { localImage, onLocalEngine, sharedImage } from "./from-this-machine";
import type { PullOptions } from "./registry/pull";
import { spellingsOf, tagStamps, userTags } from "./tags";
import { testImageOf } from "../config/images/image-source";
import { listedName } from "../model/spec/image-references";

/** One of the user's images on this machine. */
export interface TaskImage extends Pick<EngineImage, "content" | "digests"> {
  readonly tag: string;
  /** Its id on the selected machine, if that has it. */
  readonly idThere?: string | undefined;
}

/** A name under which tasks did not run this machine's image, or may not have been meant to. */
export interface OtherImage {
  readonly name: string;
  /** `retagged`: they ran this machine's image, but the name was given to another one on their machine during the test. */
  readonly why: "other" | "missing" | "retagged";
}

/** An entry of the table that `images/docker-tasks/docker-proxy/task-images.ts` reads. */
interface PinnedImage {
  readonly names: readonly string[];
  readonly id: string;
  /** The name's entry in `tagStamps` on that machine, before the test. */
  readonly stamp: string;
}

const logLines = 10_000;
const tableLabel = "mesos-matrix.task-images";
/** The proxy puts the name that a task asked for into this label. */
const requestedLabel = "mesos-matrix.task-image";

/** Notes this machine's tags. The returned function lists those that have been set since. */
export async function watchLocalTags(): Promise<() => Promise<string[]>> {
  const stamps = (): Promise<Map<string, string> | undefined> =>
    onLocalEngine(async () => tagStamps(await userTags()));
  const before = await stamps();
  return async () =>
    [...((await stamps()) ?? [])].flatMap(([tag, stamp]) => (before?.get(tag) === stamp ? [] : tag));
}

/** Lists the texts in a matrix that could be the name of a task's image. */
export function mentionedNames(clusters: readonly ClusterSpec[], test: TestSpec): string[] {
  const containers = clusters.flatMap((cluster) => cluster.containers ?? []);
  const runsHere = test.image === undefined && test.service === undefined;
  const values = [test, ...containers]
    .flatMap(({ env }) => Object.values(env))
    .filter((one) => typeof one === "string");
  const texts = JSON.stringify([
    [test.command, test.build, values, runsHere ? Object.values(process.env) : []],
    containers.map(({ entrypoint, command, image }) => [
      entrypoint,
      command,
      image.kind === "custom" && `${image.repository}:${image.tag}`,
    ]),
    clusters.map(({ apps }) => apps),
  ]);
  // A word without a tag or a slash is more often a program, such as `node`.
  const words = texts.replaceAll(/\\./g, " ").match(/\w[\w./:-]*/g) ?? [];
  return [
    ...values,
    ...words.filter((word) => /[:/]/.test(word)),
    ...clusters.map((cluster) => testImageOf(test, cluster)).filter((image) => typeof image === "string"),
  ];
}

/**
 * Describes this machine's images, and sends some of them to the selected machine, if there is one.
 * @param needed the names that tasks certainly use
 * @param likely more names, of which most belong to no image
 * @throws PreconditionError if a needed image cannot run there
 */
export async function prepareTaskImages(
  { needed, likely }: { readonly needed: readonly string[]; readonly likely: readonly string[] },
  options: PullOptions & { readonly refresh?: boolean | undefined },
): Promise<TaskImage[]> {
  const tags = (await onLocalEngine(userTags)) ?? [];
  const isNeeded = new Set(needed.map(listedName));
  const isLikely = new Set(likely.map(listedName));
  const sent = new Map<string, string | undefined>();
  for (const tag of tags.filter((one) => isNeeded.has(one) || isLikely.has(one))) {
    const image = await sharedImage([tag], {
      ...options,
      refresh: isNeeded.has(tag) && options.refresh,
    }).catch((error: unknown) => {
      // `otherImages` reports it if a task does use the name.
      if (isNeeded.has(tag) || !(error instanceof PreconditionError)) throw error;
    });
    sent.set(tag, image?.id);
  }
  const describe = async (tag: string): Promise<TaskImage[]> => {
    const own = await localImage(tag);
    if (own === undefined) return [];
    return [
      { tag, content: own.content, digests: own.digests, idThere: sent.get(tag) ?? (await idThere(own)) },
    ];
  };
  return (await inBatches(tags, (some) => Promise.all(some.map(describe)))).flat();
}

/**
 * Tells a cluster's Docker proxies which id each name has. The table is a volume's label and not part of the plan, so that a
 * new build does not replace a warm cluster.
 * @param labels those of the cluster
 */
export async function pinTaskImages(
  { cluster, labels }: { readonly cluster: string; readonly labels: Labels },
  images: readonly TaskImage[],
): Promise<void> {
  const stamps = await tagStamps(images.flatMap(({ tag, idThere: id }) => (id === undefined ? [] : tag)));
  const table = images.flatMap(({ tag, idThere: id }): PinnedImage[] =>
    id === undefined ? [] : [{ names: spellingsOf(tag), id, stamp: stamps.get(tag) ?? "" }],
  );
  const volume = `${cluster}-task-images`;
  await docker(["volume", "rm", "--force", volume]);
  if (table.length > 0)
    await createVolume(volume, { ...labels, [LABEL.role]: copyRole, [tableLabel]: JSON.stringify(table) });
}

/**
 * Checks the images of a cluster's Docker tasks on one engine. Mesos keeps a finished task's container for hours.
 * @param agents the containers whose logs may name images that the engine lacked. Such a task never got a container.
 */
export async function otherImages(
  cluster: string,
  images: readonly TaskImage[],
  agents: readonly string[],
  engine: string | undefined,
): Promise<OtherImage[]> {
  const logs = await Promise.all(agents.map((agent) => timedLines(agent, logLines, engine).catch(() => [])));
  const unpulled = new Set(unpulledImages(logs.flat()));
  const tasks = await inBatches(await taskContainers(cluster, engine), (some) =>
    inspectContainers(some, { engine }),
  );
  const volumes = await listVolumes({ label: [tableLabel, `${LABEL.cluster}=${cluster}`] }, { engine });
  const table = volumes.flatMap(({ Labels }) => JSON.parse(Labels?.[tableLabel] ?? "[]") as PinnedImage[]);
  const byName = Map.groupBy(tasks, ({ Config }) =>
    listedName(Config.Labels?.[requestedLabel] ?? Config.Image ?? ""),
  );
  const found: OtherImage[] = [];
  for (const own of images) {
    const { tag: name } = own;
    const ids = [...new Set(byName.get(name)?.map(({ Image }) => Image))];
    if (ids.length === 0 && unpulled.has(name)) found.push({ name, why: "missing" });
    if (ids.length === 0) continue;
    const ran = await Promise.all(ids.map((id) => findImage(id, engine)));
    const before = table.find(({ names }) => names[0] === name)?.stamp;
    const isRetagged =
      before !== undefined &&
      (await tagStamps([name], engine)).get(name) !== before &&
      !isSame(own, (await findImage(name, engine)) ?? own);
    if (!ran.every((one) => one !== undefined && isSame(own, one))) found.push({ name, why: "other" });
    else if (isRetagged) found.push({ name, why: "retagged" });
  }
  return found;
}

/** Lists the images that an agent has failed to pull. Old releases omit the word "run". */
function unpulledImages(log: readonly string[]): string[] {
  return log
    .flatMap((line) => /Failed to (?:run )?'[^']* pull ([^\s']+)'/.exec(line)?.[1] ?? [])
    .map(listedName);
}

/** The variants of a published image for two processors share a digest. */
function isSame(own: TaskImage, other: Pick<EngineImage, "content" | "digests">): boolean {
  return own.content === other.content || own.digests.some((digest) => other.digests.includes(digest));
}

/** Finds an image that an earlier run has sent. */
async function idThere({ id }: EngineImage): Promise<string | undefined> {
  if (selectedMachine() === undefined) return undefined;
  return ((await findImage(id)) ?? (await findImage(sentName(id))))?.id;
}
