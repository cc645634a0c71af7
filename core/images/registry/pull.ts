import { DockerError, dockerStream, NoEngineError, type WorkOptions } from "../../engine/docker";
import { engineAddress } from "../../engine/docker-address";
import type { Registry } from "../../model/spec/image-references";
import { registryHost, withLogin } from "./login";
import { splitRepository } from "./tags";

/** The pull timeout in seconds. A Mesos image is a few hundred megabytes. */
const pullTimeout = 900;

/** Why a pull failed. `absent` means that the registry has no such tag or repository. */
export type PullFailureKind =
  | "absent"
  | "denied"
  | "schema-1"
  | "platform"
  | "limited"
  | "damaged"
  | "unreachable";

export interface PullOptions extends WorkOptions {
  /** The registry to use instead of Docker Hub. */
  readonly registry: Registry | undefined;
  /**
   * The platform that the image must have, such as that of the hosts. If undefined, the image is for the local engine:
   * native if there is a choice, and emulated otherwise.
   */
  readonly platform?: string | undefined;
}

export interface PullFailure {
  readonly reference: string;
  readonly why: PullFailureKind;
  /** The engine's error message, on one line. */
  readonly engineMessage: string;
}

/** Maps the pull error messages of all Docker versions to a reason. The first match wins. */
const texts: readonly (readonly [RegExp, PullFailureKind])[] = [
  [/schema 1|image format v1|unsupported media type|manifest\.v1\+(?:prettyjws|json)/i, "schema-1"],
  [
    /verification failed for digest|digest did not match|unexpected commit (?:digest|size)|short read|^unexpected EOF|blob.*unexpected EOF/i,
    "damaged",
  ],
  // containerd's image store reads less than the manifest promised, or asks for the rest and finds that there is none.
  [/failed to read expected number of bytes|\/blobs\/\S+ 416 /i, "damaged"],
  [/no matching manifest|no match for platform|the specified platform/i, "platform"],
  [/toomanyrequests|too many requests|rate limit/i, "limited"],
  [
    /unauthorized|no basic auth|authentication required|access denied|is denied|forbidden|incorrect username/i,
    "denied",
  ],
  [/manifest unknown|name unknown|not found|does not exist/i, "absent"],
];

/**
 * Whether the image probably exists but failed to download. In that case, the caller should report the failure
 * rather than hide it by trying other tags or sources.
 */
export function isFailedDownload({ why }: PullFailure): boolean {
  return why === "damaged" || why === "limited" || why === "schema-1";
}

/** Classifies the engine's error message. */
export function refusalOf(engineMessage: string): PullFailureKind {
  return texts.find(([pattern]) => pattern.test(engineMessage))?.[1] ?? "unreachable";
}

/**
 * Pulls an image. Returns the reason if that fails, and undefined on success.
 * @param engine the engine's address; defaults to the user's engine
 */
export async function pull(
  reference: string,
  registry: Registry | undefined,
  options: Omit<PullOptions, "registry">,
  engine?: string,
): Promise<PullFailure | undefined> {
  options.onProgress(`pulling ${reference}`);
  const platform = options.platform === undefined ? [] : ["--platform", options.platform];
  const own = registry !== undefined && splitRepository(reference).host === registryHost(registry.address);
  try {
    await withLogin(own ? registry : undefined, async (config) =>
      dockerStream(["pull", ...platform, reference], {
        timeout: pullTimeout,
        signal: options.signal,
        config,
        // Pass the engine's address explicitly when using a temporary config folder, because that folder
        // lacks the user's Docker context.
        engine: engine ?? (config === undefined ? undefined : await engineAddress()),
        onLine: layerProgress(reference, options.onProgress),
      }),
    );
    return undefined;
  } catch (error) {
    if (!(error instanceof DockerError) || error instanceof NoEngineError) throw error;
    const engineMessage = error.message
      .replace(/^docker pull: (?:Error response from daemon: )?/, "")
      .replace(/\s+/g, " ");
    return { reference, why: refusalOf(engineMessage), engineMessage };
  }
}

/** Reports a pull's progress by parsing the client's line for each layer, such as `f8243ef75d69: Pull complete`. */
function layerProgress(reference: string, onProgress: (line: string) => void): (line: string) => void {
  const layers = new Set<string>();
  const done = new Set<string>();
  return (line) => {
    const [, layer, state = ""] = /^([0-9a-f]{12}): (.*)$/.exec(line) ?? [];
    if (layer === undefined) return;
    layers.add(layer);
    if (!/^(?:Pull complete|Already exists)/.test(state) || done.has(layer)) return;
    done.add(layer);
    // Report each downloaded layer, but not those that already existed.
    if (state.startsWith("Pull")) onProgress(`pulling ${reference}: ${done.size} of ${layers.size} layers`);
  };
}
