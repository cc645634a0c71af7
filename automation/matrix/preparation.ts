import type { ClusterSpec, TestSpec } from "../../config/spec";
import { upgradedCluster } from "../../config/test-upgrade";
import { needsNetworkTools } from "../../plan/drills/faults";
import type { PlanInputs } from "../../plan/inputs";
import type { TestLibmesos } from "../../plan/test-libmesos";
import type { WorkOptions } from "../../engine/docker-stream";
import { impliedEnvironment } from "../../engine/container-environment";
import { HostError } from "../../engine/ssh/link";
import { LibmesosError, prepareLibmesos } from "../cluster/libmesos";
import type { Recorder } from "../exchange/recording";
import { type Answer, registryOf } from "../images/registry/look-up";
import { drillToolsImage } from "../images/sources/drill-tools";
import { prepareRecorder } from "../images/sources/recorder";
import { targetPlatform } from "../hosts/platform";
import { enginePlatform, x86 } from "../images/platform";
import { checkPlatform, resolveImages, type ResolveOptions } from "../images/resolve";
import { PreconditionError } from "../../engine/precondition";
import { readContents } from "../system/secrets";
import type { ChosenCell } from "./selection";
import { prepareTest } from "./test-program";
import { contentsOf, secretVariables } from "../../plan/contents";

/**
 * How many cells resolve their images at once. More would not be faster, because the downloads share the same
 * network connection.
 */
const maxConcurrency = 3;

/** A cell's images, or a message saying why they are unavailable. */
export type Prepared = PlanInputs["images"] | string;

/** The images and libraries that are prepared for all cells before any of them starts. */
export interface Preparation {
  /** Each cell's images, keyed by cell index. */
  readonly images: ReadonlyMap<number, Prepared>;
  /** The id of the image that the test runs in. Undefined if it runs directly on this machine. */
  readonly testImage: string | undefined;
  /** Each cell's libmesos, keyed by cell index. */
  readonly libmesos: ReadonlyMap<number, TestLibmesos | undefined>;
  /** Undefined if `test.record` is false. */
  readonly recorder?: Recorder | undefined;
}

/**
 * Prepares the secrets, the test's program and the images, before any cell's timer starts. Skips refused
 * cells, and stops if the run is interrupted. A cell whose images are unavailable does not block the others.
 * @throws PreconditionError if a secret, the test's program or its image is missing, or if the test cannot
 * use libmesos
 */
export async function prepareCells(
  { run, test, cells }: { run: string; test: TestSpec; cells: readonly ChosenCell[] },
  options: WorkOptions & Pick<ResolveOptions, "refresh">,
): Promise<Preparation> {
  const images = new Map<number, Prepared>();
  const libmesos = new Map<number, TestLibmesos | undefined>();
  const wanted = cells.filter(({ cell }) => cell.refused.length === 0);
  const secrets = wanted.flatMap(({ cell }) => contentsOf(cell.cluster)).filter(({ secret }) => secret);
  readContents([...secretVariables(test.env, "test"), ...secrets]);
  if (wanted.length === 0) return { images, testImage: undefined, libmesos };
  const clusters = wanted.map(({ cell }) => cell.cluster);
  const platform = await platformOf(clusters, options);
  const resolving = { ...options, platform, known: new Map<string, Promise<Answer>>() };
  const refusals = await Promise.allSettled(clusters.map((cluster) => checkPlatform(cluster, resolving)));
  const mayStart = refusals.some(({ status }) => status === "fulfilled");
  const emulated =
    clusters.some(({ libmesos: version }) => version !== undefined) && (await enginePlatform()) !== x86;
  const testImage = await prepareTest(test, run, { ...options, platform: emulated ? x86 : undefined });
  // Build this alongside the cells' images, which take much longer on a first run.
  const recorder =
    test.record === false || !mayStart ? undefined : prepareRecorder(clusters[0]?.registry, resolving);
  const libmesosOf = libmesosOnce(test, testImage, options);
  const stopped = (): boolean => options.signal?.aborted === true;
  const prepare = async ({ cell, index }: ChosenCell): Promise<void> => {
    if (stopped()) return;
    try {
      libmesos.set(index, await libmesosOf(cell.cluster));
      images.set(index, await resolveImages(cell.cluster, resolving));
      // Fetch the upgrade's images now, so that they do not count toward the cell's time.
      if (test.upgrade !== undefined)
        await resolveImages(upgradedCluster(cell.cluster, test.upgrade.to), resolving);
      if (
        cell.drill !== undefined &&
        needsNetworkTools(cell.drill.name, cell.cluster.target.kind === "local")
      )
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
    for (const cell of queue) await prepare(cell);
  };
  const ends = await Promise.allSettled(Array.from({ length: maxConcurrency }, drain));
  const prepared = { images, testImage, libmesos, recorder: await recorder };
  for (const end of ends) if (end.status === "rejected") throw end.reason;
  return prepared;
}

/** Returns the platform of the cells' hosts. All cells have the same target. */
async function platformOf(
  [first]: readonly ClusterSpec[],
  { signal }: WorkOptions,
): Promise<string | undefined> {
  if (first === undefined) return undefined;
  return targetPlatform(first, signal).catch((error: unknown) => {
    // Each cell reports an unreachable host when it starts, and an interrupted run starts none.
    if (error instanceof HostError || signal?.aborted === true) return undefined;
    throw error;
  });
}

/** Prepares each release of libmesos once, however many cells use it. */
function libmesosOnce(
  test: TestSpec,
  image: string | undefined,
  work: WorkOptions,
): (cluster: ClusterSpec) => Promise<TestLibmesos | undefined> {
  const known = new Map<string, Promise<TestLibmesos | undefined>>();
  const prepare = async (cluster: ClusterSpec): Promise<TestLibmesos | undefined> => {
    const inherited = image === undefined ? process.env : await impliedEnvironment(image);
    return prepareLibmesos(cluster, { image, env: { ...inherited, ...test.env } }, work);
  };
  return async (cluster) => {
    if (cluster.libmesos === undefined) return undefined;
    const prepared = known.get(cluster.libmesos) ?? prepare(cluster);
    known.set(cluster.libmesos, prepared);
    return prepared;
  };
}
