import type { ClusterSpec, TestSpec } from "../../../core/model/spec/spec";
import { needsNetworkTools } from "../../../core/drills/faults";
import type { PlanInputs } from "../../../core/model/inputs";
import type { TestLibmesos } from "../../../core/model/test-libmesos";
import type { WorkOptions } from "../../../core/engine/docker";
import { impliedEnvironment } from "../../../core/engine/container-environment";
import { LibmesosError, prepareLibmesos, type TestPlace } from "../../../core/checks/libmesos";
import { keyLogs, type Preloads } from "../../../core/checks/preloads";
import type { Recorder } from "../../observation/exchange/recording";
import { type ImageAnswer, registryOf } from "../../../core/images/registry/look-up";
import { drillToolsImage } from "../../../core/images/sources/helper-images";
import { prepareRecorder } from "../../observation/recorder/image";
import { cellPlatform } from "../../../core/hosts/platform";
import { enginePlatform, x86 } from "../../../core/images/platform";
import { checkPlatform, resolveImages, type ResolveOptions } from "../../../core/images/resolve";
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { isPrecondition } from "../../../core/connection/failure";
import { readContents } from "../../../core/system/secrets";
import { maxPreparations } from "../scheduling/next-step";
import type { RunSources } from "./run-sources";
import type { ChosenCell } from "../selection/selection";
import { prepareTest } from "../test/test-program";
import { contentsOf, secretVariables } from "../../../core/plan/contents";
import { onMachine, selectedMachine } from "../../../core/system/machine-selection";
import type { SentFolder } from "../../../core/images/copies/send";
import type { VolumeOwner } from "../../../core/images/copies/volumes";
import { startSharing } from "../../../core/images/from-this-machine";
import type { TaskImage } from "../../../core/images/task-images";
import { hasDockerTasks } from "../../../core/model/spec/nodes";
import { testImageOf } from "../../../core/config/images/image-source";
import { upgradedCluster } from "../../../core/config/matrix/upgrade";
import { listedName } from "../../../core/model/spec/image-references";

/** A cell's images, or a message saying why they are unavailable. */
export type Prepared = PlanInputs["images"] | string;

/** The images and libraries of the cells of a run. */
export interface Preparation {
  /** The images of the cells that have been prepared, keyed by cell index. */
  readonly images: ReadonlyMap<number, Prepared>;
  /** The id of the image that each cell's test runs in, keyed by cell index. Undefined for a test on this machine. */
  readonly testImages: ReadonlyMap<number, string | undefined>;
  /** Set on another machine: the folders that were sent to it, keyed by cell index. */
  readonly sent?: ReadonlyMap<number, readonly SentFolder[]> | undefined;
  /** This machine's images. Set if Docker tasks can run on another machine. */
  readonly taskImages?: readonly TaskImage[] | undefined;
  /** Each cell's libmesos, keyed by cell index. */
  readonly libmesos: ReadonlyMap<number, TestLibmesos | undefined>;
  /** The libraries with which each cell's nodes log their TLS keys, keyed by cell index. Empty without a recorder. */
  readonly keyLogs: ReadonlyMap<number, Preloads>;
  /** Undefined if `test.record` is false. */
  readonly recorder?: Recorder | undefined;
  /** Prepares a cell that `onlyFirst` left out. Returns undefined if that was interrupted. */
  readonly prepare: (cell: ChosenCell) => Promise<Prepared | undefined>;
  /**
   * Interrupts the calls of `prepare`, waits for them, and removes what was sent to another machine.
   * @returns a note if that is still there
   */
  readonly close: () => Promise<string | undefined>;
}

interface Request {
  readonly run: string;
  readonly test: TestSpec;
  /** In the order of need. */
  readonly cells: readonly ChosenCell[];
  /** Whether to leave the images of all cells but the first to `prepare`. */
  readonly onlyFirst?: boolean;
  readonly sources: RunSources;
  /** Reports what is left on another machine. By default, that counts as progress. */
  readonly note?: (text: string) => void;
}

type Options = WorkOptions & Pick<ResolveOptions, "refresh">;

/**
 * Prepares the secrets, the test's program and the images, before any cell's timer starts. Skips refused
 * cells, and stops if the run is interrupted. A cell whose images are unavailable does not block the others.
 * @throws PreconditionError if a secret, the test's program or its image is missing, or if the test cannot
 * use libmesos
 */
export async function prepareCells(request: Request, options: Options): Promise<Preparation> {
  const machine = selectedMachine();
  if (machine === undefined) return prepareOnEngine(request, undefined, options);
  const { removeSent, senderFor } = await import("../../../core/images/copies/send.js");
  const { noteLeftovers, unremoved } = await import("./left-on-machine.js");
  const { run, note = options.onProgress } = request;
  startSharing(request.sources.images);
  await noteLeftovers(machine, note);
  const remove = (): Promise<void> => onMachine(machine, () => removeSent(run));
  try {
    const prepared = await prepareOnEngine(request, senderFor(run), options);
    const close = async (): Promise<string | undefined> => {
      await prepared.close();
      if (prepared.sent?.values().some((folders) => folders.length > 0) !== true) return undefined;
      return remove().then(
        () => undefined,
        (error: unknown) => unremoved(machine, error),
      );
    };
    return { ...prepared, close };
  } catch (error) {
    // The first error says more, and the next run on that machine removes what is left.
    await remove().catch(() => undefined);
    throw error;
  }
}

/** @param owner set on another machine, for the volumes that the run needs there */
async function prepareOnEngine(
  { run, test, cells, onlyFirst = false, sources }: Request,
  owner: VolumeOwner | undefined,
  given: Options,
): Promise<Preparation> {
  const closed = new AbortController();
  const signal = AbortSignal.any([closed.signal, ...(given.signal === undefined ? [] : [given.signal])]);
  const options = { ...given, signal };
  const later: Promise<unknown>[] = [];
  const close = async (): Promise<undefined> => {
    closed.abort();
    await Promise.allSettled(later);
  };
  const images = new Map<number, Prepared>();
  const libmesos = new Map<number, TestLibmesos | undefined>();
  const testImages = new Map<number, string | undefined>();
  const found = { images, testImages, libmesos, keyLogs: new Map<number, Preloads>() };
  const wanted = cells.filter(({ cell }) => cell.refused.length === 0);
  const secrets = wanted.flatMap(({ cell }) => contentsOf(cell.cluster)).filter(({ secret }) => secret);
  readContents([...secretVariables(test.env, "test"), ...secrets]);
  if (wanted.length === 0) return { ...found, prepare: () => Promise.resolve(undefined), close };
  const clusters = wanted.map(({ cell }) => cell.cluster);
  const platform = await platformOf(clusters, options);
  const resolving = { ...options, platform, known: new Map<string, Promise<ImageAnswer>>() };
  const refusals = await Promise.allSettled(clusters.map((cluster) => checkPlatform(cluster, resolving)));
  const mayStart = refusals.some(({ status }) => status === "fulfilled");
  const emulated =
    clusters.some(({ libmesos: version }) => version !== undefined) && (await enginePlatform()) !== x86;
  for (const [image, users] of Map.groupBy(wanted, ({ cell }) => testImageOf(test, cell.cluster))) {
    const id = await prepareTest({ ...test, image }, run, {
      ...options,
      platform: emulated ? x86 : undefined,
    });
    for (const { index } of users) testImages.set(index, id);
  }
  // Build this alongside the cells' images, which take much longer on a first run.
  const recorder =
    test.record === false || !mayStart ? undefined : prepareRecorder(clusters[0]?.registry, resolving);
  const taskImages = await imagesOfTasks(clusters, test, sources, options);
  const sent =
    owner &&
    (await (await import("../test/test-copies.js")).sendFiles(wanted, test, { owner, sources }, options));
  const libmesosOf = libmesosOnce(test, owner, options);
  const stopped = (): boolean => signal.aborted;
  const prepare = async ({ cell, index }: ChosenCell, withImages: boolean): Promise<void> => {
    if (stopped()) return;
    try {
      libmesos.set(index, await libmesosOf(cell.cluster, testImages.get(index)));
      if (!withImages) return;
      const kept = await resolveImages(cell.cluster, resolving);
      if (recorder !== undefined)
        found.keyLogs.set(index, await keyLogs(cell.cluster, kept, undefined, options));
      // Fetch the upgrade's images now, so that they do not count toward the cell's time.
      if (test.upgrade !== undefined)
        await resolveImages(upgradedCluster(cell.cluster, test.upgrade), { ...resolving, kept });
      images.set(index, kept);
      if (cell.drill !== undefined && needsNetworkTools(cell.drill, cell.cluster.target.kind === "local"))
        await drillToolsImage({
          ...options,
          platform,
          refresh: false,
          registry: registryOf(cell.cluster.registry),
        });
    } catch (error) {
      if (stopped()) return;
      if (!(error instanceof PreconditionError) || error instanceof LibmesosError) throw error;
      images.set(index, error.message);
    }
  };
  const queue = wanted.values();
  const drain = async (): Promise<void> => {
    // Check every cell's libmesos now, because one that the test cannot load ends the run.
    for (const cell of queue) await prepare(cell, !onlyFirst || cell === wanted[0]);
  };
  const ends = await Promise.allSettled(Array.from({ length: maxPreparations }, drain));
  const prepareLater = async (cell: ChosenCell): Promise<Prepared | undefined> => {
    const preparing = prepare(cell, true);
    later.push(preparing);
    await preparing.catch((error: unknown) => {
      // Other cells are running by now, so a missing engine does not end the run.
      if (!isPrecondition(error)) throw error;
      images.set(cell.index, errorMessage(error));
    });
    return images.get(cell.index);
  };
  const prepared = {
    ...found,
    sent,
    taskImages,
    recorder: await recorder,
    prepare: prepareLater,
    close,
  };
  for (const end of ends) if (end.status === "rejected") throw end.reason;
  return prepared;
}

/** Mesos pulls the images of Docker tasks itself, unless the engine has one under that name. */
async function imagesOfTasks(
  clusters: readonly ClusterSpec[],
  test: TestSpec,
  { builtImages }: RunSources,
  options: Options,
): Promise<TaskImage[] | undefined> {
  const [first] = clusters;
  if (first === undefined || !clusters.some(hasDockerTasks)) return undefined;
  const isHere = first.target.kind === "local" && selectedMachine() === undefined;
  if (isHere && options.refresh !== true) return undefined;
  const { appImages, pullAgain } = await import("../../../core/change/app-images.js");
  const { mentionedNames, prepareTaskImages } = await import("../../../core/images/task-images.js");
  const needed = [...new Set(clusters.flatMap(appImages))];
  const likely = [...((await builtImages?.()) ?? []), ...mentionedNames(clusters, test)];
  const images = isHere
    ? undefined
    : await prepareTaskImages({ needed, likely }, { ...options, registry: registryOf(first.registry) });
  if (options.refresh === true && first.target.kind === "local") {
    const isSent = (name: string): boolean => images?.some(({ tag }) => tag === listedName(name)) === true;
    await pullAgain(
      first,
      needed.filter((name) => !isSent(name)),
      options,
    );
  }
  return images;
}

/** Returns the platform of the cells' hosts. All cells have the same target. */
async function platformOf(
  [first]: readonly ClusterSpec[],
  { signal }: WorkOptions,
): Promise<string | undefined> {
  if (first === undefined) return undefined;
  return cellPlatform(first, signal).catch((error: unknown) => {
    // An interrupted run starts no cell.
    if (signal?.aborted === true) return undefined;
    throw error;
  });
}

/** Prepares each release of libmesos once, however many cells use it. */
function libmesosOnce(
  test: TestSpec,
  owner: TestPlace["owner"],
  work: WorkOptions,
): (cluster: ClusterSpec, image: string | undefined) => Promise<TestLibmesos | undefined> {
  const known = new Map<string, Promise<TestLibmesos | undefined>>();
  const prepare = async (
    cluster: ClusterSpec,
    image: string | undefined,
  ): Promise<TestLibmesos | undefined> => {
    const inherited = image === undefined ? process.env : await impliedEnvironment(image);
    return prepareLibmesos(cluster, { image, owner, env: { ...inherited, ...test.env } }, work);
  };
  return async (cluster, image) => {
    // A service gets the library as every container does.
    if (cluster.libmesos === undefined || test.service !== undefined) return undefined;
    // The library is then meant for the user's containers, since no master could call back a test on this machine.
    if (selectedMachine() !== undefined && image === undefined && !("LIBPROCESS_IP" in test.env))
      return undefined;
    const key = `${cluster.libmesos} ${image ?? ""}`;
    return known.getOrInsertComputed(key, () => prepare(cluster, image));
  };
}
