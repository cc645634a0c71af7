import { randomUUID } from "node:crypto";
import * as path from "node:path";
import { PassThrough } from "node:stream";
import { apacheLibrary, apacheVersions, type ApacheLibrary } from "../../../mesos/images/apache";
import { docker, DockerError, dockerStream, NoEngineError } from "../../../engine/docker";
import { PreconditionError } from "../../../base/errors";
import { filesBelow } from "../../../system/files-below";
import { packageRoot } from "../../../system/paths";
import { commit } from "../../commit";
import { baseImage, packageFunctions } from "../../debian-base";
import { type BuildContext, buildOnce, buildReference, findOrBuild } from "../../build/build-once";
import { type BuiltImage, inspectBuiltImage } from "../../engine-images";
import { enginePlatform, requireRunnable, x86 } from "../../platform";
import { containerProxy, withoutClientProxies } from "../../proxy/container-proxy";
import { thisMachine } from "../../proxy/machine";
import { proxySettings, type ProxySettings } from "../../proxy/settings";
import { found, type FoundImage, type ImageOptions } from "../../registry/look-up";
import { pipSettingsWithProxy } from "./pip-settings";

/** The build timeout in seconds. */
const buildTimeout = 900;
const defaultCommand = ["mesos-master", "--work_dir=/var/lib/mesos"];
const folder = path.join(packageRoot, "images", "mesos");
/**
 * Matches the files that are excluded from the image: documentation, tests, and linter and type checker
 * settings.
 */
const excluded = /(?:^|\/)(?:tests|__pycache__|\.[^/]+|[^/]+\.(?:md|toml|txt)|tsconfig\.json)$/;

/**
 * Builds the image of a Mesos release from the library that the Apache Mesos project publishes. The image is
 * cached on the engine under a hash of its inputs. The images of different releases differ only in that
 * library.
 */
export async function apacheImage(version: string, options: ImageOptions): Promise<FoundImage> {
  const library = apacheLibrary(version);
  if (library === undefined) {
    throw new PreconditionError(
      `image: apache has no Mesos ${version}\nit has ${apacheVersions().join(", ")}`,
    );
  }
  const reference = await apacheReference(version, options);
  const image = await findOrBuild(reference, options, async () => {
    await requireEmulation(options);
    const { id } = await programsImage(options);
    return releaseImage(reference, library, id, options);
  });
  const twin = library.version === version ? {} : { sameCommitAs: library.version };
  return { ...found(reference, image, "build"), keeper: true, ...twin };
}

/** Returns the name of a Mesos release's image on this engine, even if the image has not been built yet. */
export async function apacheReference(version: string, options: ImageOptions): Promise<string> {
  const [, hash = ""] = buildReference(await programsContext(options)).split(":");
  return `mesos-matrix/apache:${apacheLibrary(version)?.version ?? version}-${hash}`;
}

/**
 * The build context of the image that all releases share: Debian, the library's dependencies, and our
 * programs.
 */
async function programsContext(options: ImageOptions, compileOn?: string): Promise<BuildContext> {
  const base = await baseImage(options, x86);
  const names = await filesBelow(folder, (relative) => !excluded.test(relative));
  const files = Object.fromEntries(names.map((name) => [name, path.join(folder, name)]));
  return {
    name: "apache-programs",
    files: { ...files, ...packageFunctions },
    args: { BASE: base, RELEASES: apacheVersions().join(" ") },
    generate: async (context) => {
      const platform = compileOn ?? (await enginePlatform());
      if (platform === x86) return;
      await requireEmulation(options);
      await crossCompile(files, platform, context, options);
    },
  };
}

/** Builds the input for library.py: which library to download, and this machine's pip settings. */
export function libraryOrder(
  { version, sha256 }: ApacheLibrary,
  proxy: ProxySettings = proxySettings(process.env),
): { readonly input: string; readonly loopback: boolean; readonly redact: (text: string) => string } {
  const { env, files, loopback, redact } = pipSettingsWithProxy(thisMachine(), proxy);
  const encoded = Object.entries(files).map(([name, content]) => ({
    name,
    base64: content.toString("base64"),
  }));
  return {
    input: JSON.stringify({ version, sha256, settings: env, files: encoded }),
    loopback,
    redact,
  };
}

/**
 * Returns the base image that all Mesos releases share, building it if necessary.
 * @param compileOn the platform on which the compiler runs; defaults to the engine's
 */
export async function programsImage(options: ImageOptions, compileOn?: string): Promise<BuiltImage> {
  return buildOnce(await programsContext(options, compileOn), options);
}

/** Checks that the engine can build and run Apache's releases. @throws NoEmulationError */
export async function requireEmulation(options: ImageOptions): Promise<void> {
  if ((await enginePlatform()) === x86) return;
  await requireRunnable(
    { id: await baseImage(options, x86), platform: x86 },
    "image: apache",
    options.signal,
  );
}

/**
 * Downloads the Mesos library with pip in a container, and commits that container as an image. Unlike a Dockerfile
 * build, this keeps pip's settings out of the image.
 * @param programs the id of the image that all releases share
 */
export async function releaseImage(
  reference: string,
  wanted: ApacheLibrary,
  programs: string,
  options: ImageOptions,
): Promise<BuiltImage> {
  const { version } = wanted;
  options.onProgress(`building Mesos ${version}: downloading its library with pip`);
  const { input, loopback, redact } = libraryOrder(wanted, await containerProxy());
  const emulated = (await enginePlatform()) !== x86;
  const container = `mesos-matrix-build-${randomUUID()}`;
  const stdin = new PassThrough();
  stdin.write(`${input}\n`);
  let committed: Promise<unknown> | undefined;
  const commitAndFinish = async (): Promise<void> => {
    try {
      await commit(container, reference, ["--change", `CMD ${JSON.stringify(defaultCommand)}`]);
    } finally {
      stdin.end();
    }
  };
  const { signal } = options;
  try {
    await withoutClientProxies((config) =>
      dockerStream(
        [
          ...["run", "--rm", "--interactive", "--name", container, "--log-driver", "none"],
          // Name the platform on other engines, because the client's warning would hide pip's errors.
          ...(emulated ? ["--platform", x86] : []),
          ...(loopback ? ["--network", "host"] : []),
          ...[programs, "python3", "/opt/mesos-matrix/release/library.py"],
        ],
        {
          ...{ timeout: buildTimeout, signal, stdin, config, both: true },
          onLine: (line) => {
            if (line === "ready") {
              committed = commitAndFinish();
              // Suppress an unhandled rejection: this promise is awaited only after the container has exited,
              // but may reject earlier.
              committed.catch(() => undefined);
            }
            if (/^\d+ MB$/.test(line))
              options.onProgress(`building Mesos ${version}: ${line} of its library downloaded`);
          },
        },
      ),
    );
    await committed;
  } catch (error) {
    if (!(error instanceof DockerError) || error instanceof NoEngineError) throw error;
    const why = pipFailure(redact(error.message));
    throw new PreconditionError(`image: apache: Mesos ${version} cannot be built: ${why}`);
  }
  return inspectBuiltImage(reference);
}

/** Maps output from pip or its container to an explanation and remedy. The first match wins. */
const known: readonly (readonly [RegExp, string])[] = [
  [/no space left on device/i, "the engine's disk is full\ndocker system df shows what uses it"],
  [
    /do not match the hashes/i,
    "its library is not the one that was published (the checksum differs)\ncheck whether a proxy or mirror alters downloads",
  ],
  [
    /CERTIFICATE_VERIFY_FAILED/,
    "the package index has a certificate that this machine does not trust\nset pip's cert option to the file of its certificate authority",
  ],
  [
    /ProxyError|407 Proxy Authentication/,
    "pip cannot get through the proxy\ncheck the address and login in https_proxy, or in pip's proxy option",
  ],
  [
    /no matching distribution found/i,
    "the package index does not answer, or does not have mesos.scheduler\npip config list shows which index is used",
  ],
];

/**
 * Explains why the library could not be fetched. For an unknown failure, returns the last lines of output.
 */
export function pipFailure(output: string): string {
  return (
    known.find(([pattern]) => pattern.test(output))?.[1] ?? output.trim().split("\n").slice(-3).join("\n")
  );
}

/** The files of images/mesos that do not affect the compiled programs. */
const notCompiled = /^(?:tasks|page|release)\//;

/**
 * Compiles our programs for x86-64 in a container of another platform, and copies them into a build context.
 * A multi-stage build cannot do this, because the legacy builder allows only one platform per build.
 * @param files the files of images/mesos, by name
 */
async function crossCompile(
  files: Readonly<Record<string, string>>,
  platform: string,
  context: string,
  options: ImageOptions,
): Promise<void> {
  const sources = Object.entries(files).filter(([name]) => !notCompiled.test(name));
  const { id } = await buildOnce(
    {
      name: "apache-compiler",
      files: { ...Object.fromEntries(sources), Dockerfile: files["Dockerfile.cross"] ?? "" },
      args: { BASE: await baseImage(options, platform) },
    },
    options,
  );
  const container = `mesos-matrix-copy-${randomUUID()}`;
  try {
    await docker(["create", "--name", container, "--network", "none", id, "true"], { timeout: 120 });
    const copy = ["cp", `${container}:/compiled.tar`, path.join(context, "compiled.tar")];
    await docker(copy, { timeout: 120, signal: options.signal });
  } finally {
    await docker(["rm", "--force", container]).catch(() => undefined);
  }
}
