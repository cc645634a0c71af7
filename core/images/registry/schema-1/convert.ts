import { randomUUID } from "node:crypto";
import * as path from "node:path";
import { PassThrough } from "node:stream";
import { docker, DockerError, dockerStream, NoEngineError, type WorkOptions } from "../../../engine/docker";
import { dockerSource } from "../../../engine/docker-source";
import { packageRoot } from "../../../system/paths";
import { withEllipsis } from "../../build/build-error";
import { baseImage } from "../../debian-base";
import { buildOnce } from "../../build/build-once";
import { loadedImages, withLoadRetry, type BuiltImage } from "../../engine-images";
import { enginePlatform } from "../../platform";
import { containerProxy, withoutClientProxies } from "../../proxy/container-proxy";
import { measured } from "../../transfer-progress";
import { refusalOf, type PullFailure, type PullOptions } from "../pull";
import { splitRepository, repositoryOf } from "../tags";
import { convertedRepository } from "./converted-name";
import { authFile, certificateFiles } from "./credentials";
import { mirrorsOf, proxyFor, registriesConf, type EngineRoutes } from "./skopeo-settings";

/** The timeout in seconds for downloading and loading an image. */
const convertTimeout = 1800;
const folder = path.join(packageRoot, "images", "skopeo");

/** Returns the image that contains skopeo. It is built the first time an engine rejects a manifest. */
export async function skopeoImage(options: PullOptions): Promise<BuiltImage> {
  const files = Object.fromEntries(
    ["Dockerfile", "convert.sh"].map((name) => [name, path.join(folder, name)]),
  );
  return buildOnce(
    { name: "skopeo", files, args: { BASE: await baseImage(options, await enginePlatform()) } },
    options,
  );
}

/**
 * Converts an image with a schema 1 manifest and loads it under its original name. skopeo runs in a container on the
 * engine's network, so it can reach the same registries as the engine. Nothing is loaded until every layer is verified.
 * @param reference an image reference with a tag or a digest
 * @returns the failure, or undefined on success
 */
export async function convert(
  reference: string,
  engine: EngineRoutes,
  options: PullOptions,
): Promise<PullFailure | undefined> {
  options.onProgress(`converting ${reference}: this Docker engine refuses its schema 1 manifest`);
  const { id } = await skopeoImage(options);
  const repository = repositoryOf(reference);
  const { host, name } = splitRepository(repository);
  const proxy = proxyFor(engine, await containerProxy());
  const hosts = [host, ...mirrorsOf(host, engine).map((mirror) => mirror.host)];
  const files = {
    environment: Object.entries(proxy.env)
      .map(([key, value]) => `${key}=${value}\0`)
      .join(""),
    "registries.conf": registriesConf(host, engine),
    "auth.json": await authFile(hosts, options.registry, options.signal),
    ...(await certificateFiles(hosts)),
  };
  const qualified = `${host}/${name}`;
  const args = [
    id,
    qualified + reference.slice(repository.length),
    qualified,
    convertedRepository(repository),
  ];
  try {
    const loaded = await runSkopeo(args, files, reference, options);
    if (!reference.includes("@")) await docker(["image", "tag", loaded, reference]);
    return undefined;
  } catch (error) {
    if (!(error instanceof DockerError) || error instanceof NoEngineError) throw error;
    return conversionFailure(reference, proxy.redact(error.message));
  }
}

/** Classifies skopeo's output, whose last line has the form `time="..." level=fatal msg="..."`. */
function conversionFailure(reference: string, output: string): PullFailure {
  const fatal = /level=fatal msg="(.*)"$/m.exec(output)?.[1]?.replaceAll(/\\(.)/g, "$1");
  const engineMessage = (fatal ?? output).replace(/\s+/g, " ");
  const why = refusalOf(engineMessage);
  // Report all other errors as conversion failures. The engine has just found this image in the registry, so
  // "absent" or "unreachable" would be misleading and would trigger a fallback to another image source.
  if (why === "denied" || why === "limited" || why === "damaged") return { reference, why, engineMessage };
  return {
    reference,
    why: "schema-1",
    engineMessage: withEllipsis(engineMessage.split(": ").slice(-3).join(": "), 120),
  };
}

/** Runs images/skopeo/convert.sh and loads its archive. @returns the name of the loaded image */
async function runSkopeo(
  args: readonly string[],
  files: Readonly<Record<string, string>>,
  reference: string,
  options: WorkOptions,
): Promise<string> {
  // Avoid a name that starts with "mesos-", because agents that run Docker tasks inspect every container with
  // that prefix.
  const container = `schema-1-convert-${randomUUID()}`;
  const stdin = new PassThrough();
  for (const [file, content] of Object.entries(files))
    stdin.write(`${file} ${Buffer.from(content).toString("base64")}\n`);
  stdin.write("\n");
  let loading: Promise<string> | undefined;
  const onLine = (line: string): void => {
    if (loading !== undefined) return;
    if (/^\d+ MB$/.test(line)) options.onProgress(`converting ${reference}: ${line} unpacked`);
    if (line !== "ready") return;
    loading = withLoadRetry(() => load(container, reference, options)).finally(() => stdin.end());
    // Suppress an unhandled rejection: this promise may reject early, but is awaited only after the container exits.
    loading.catch(() => undefined);
  };
  const flags = [
    "--rm",
    "--interactive",
    "--log-driver",
    "none",
    "--network",
    "host",
    "--tmpfs",
    "/run/skopeo",
  ];
  await withoutClientProxies((config) =>
    dockerStream(["run", ...flags, "--name", container, ...args], {
      timeout: convertTimeout,
      signal: options.signal,
      stdin,
      config,
      onLine,
    }),
  );
  if (loading === undefined) throw new DockerError("skopeo was stopped before it finished");
  return loading;
}

async function load(
  container: string,
  reference: string,
  { onProgress, signal }: WorkOptions,
): Promise<string> {
  onProgress(`loading ${reference}: all digests match`);
  const archive = dockerSource(["exec", container, "cat", "/var/tmp/image.tar"]);
  try {
    const stdin = archive.output.pipe(measured(`loading ${reference}`, undefined, onProgress));
    const output = await dockerStream(["load"], { timeout: convertTimeout, signal, stdin });
    const [name] = loadedImages(output);
    // Check the output, because with containerd's image store `docker load` succeeds even if unpacking a layer fails.
    const unpackError = /^Error unpacking.*$/m.exec(output)?.[0];
    if (name !== undefined && unpackError === undefined) return name;
    if (name !== undefined) await docker(["image", "rm", name]);
    throw new DockerError(unpackError ?? "docker load found no image in skopeo's archive");
  } finally {
    archive.end();
  }
}
