import { referencesFor } from "../../model/spec/image-references";
import { readFileSync } from "node:fs";
import { chmod, writeFile } from "node:fs/promises";
import * as path from "node:path";
import type { MesosDnsSpec } from "../../model/spec/spec";
import { isPatchedMesosDns, mesosDnsBuilt, mesosDnsImages } from "../../mesos/services/mesos-dns";
import { packageRoot } from "../../system/paths";
import { PreconditionError } from "../../base/errors";
import { customImageExample, missingImageFinding } from "../../validation/image-rules";
import { type DownloadSettings, runDownloadJob } from "../build/download-job";
import { baseImage, packageFunctions, presentBase } from "../debian-base";
import { buildOnce, buildReference, type BuildContext } from "../build/build-once";
import { findImage } from "../engine-images";
import { architectureOf, enginePlatform } from "../platform";
import { containerProxy } from "../proxy/container-proxy";
import { type DownloadEnvironment, namesLoopback, thisMachine } from "../proxy/machine";
import { unavailable } from "../registry/failures";
import { found, isFailed, publishedOrBuilt, type FoundImage, type ImageOptions } from "../registry/look-up";
import { isOwn, ownImage } from "./user-image";
import { passwordRedaction, proxyRemedy, type ProxySettings } from "../proxy/settings";

const folder = path.join(packageRoot, "images", "mesos-dns");
const sources = {
  "run.sh": path.join(folder, "compile.sh"),
  "go.mod": path.join(folder, "go.mod"),
  "go.sum": path.join(folder, "go.sum"),
  ...packageFunctions,
};

/**
 * Finds the Mesos-DNS image. By default this uses the published image if the engine or a registry has it, and otherwise
 * builds an image from the Go module. Only that build has the patched binary.
 * @param mesos the masters' version
 */
export async function mesosDnsImage(
  dns: Pick<MesosDnsSpec, "version" | "image">,
  mesos: string,
  options: ImageOptions,
): Promise<FoundImage> {
  const { version, image } = dns;
  if (image !== undefined && isOwn(image)) return ownImage(image, options);
  const missing = missingImageFinding(version, image?.kind);
  if (missing !== undefined) throw new PreconditionError(`${missing.message}\n${missing.remedy}`);
  if (image?.kind === "go" || isPatchedMesosDns(dns, mesos)) return built(options);
  const buildable = image === undefined && version === mesosDnsBuilt;
  const ofModule = { before: () => findExistingBuild(options), make: () => built(options) };
  const tag = mesosDnsImages.tags[version] ?? version;
  const references = referencesFor(`${mesosDnsImages.repository}:${tag}`, options.registry);
  const answer = await publishedOrBuilt(references, buildable ? ofModule : undefined, options);
  if (!isFailed(answer)) return answer;
  throw await unavailable(
    answer,
    options,
    `use version ${mesosDnsBuilt}, which can be built, or write mesosDns: { ${customImageExample} }`,
  );
}

async function built(options: ImageOptions): Promise<FoundImage> {
  const image = await buildOnce(context(await baseImage(options), options), options);
  return found(image.reference, image, "build");
}

async function findExistingBuild(options: ImageOptions): Promise<FoundImage | undefined> {
  const base = await presentBase(options);
  if (base === undefined) return undefined;
  const reference = buildReference(context(base, options));
  const image = await findImage(reference);
  return image === undefined ? undefined : found(reference, image, "build");
}

function context(base: string, options: ImageOptions): BuildContext {
  return {
    name: "mesos-dns",
    files: { Dockerfile: path.join(folder, "Dockerfile"), ...sources },
    args: { BASE: base },
    generate: async (into) => {
      const results = await compile(options);
      for (const name of ["mesos-dns", "mesos-dns-patched"]) {
        const program = results.get(name);
        if (program === undefined) throw new Error(`compile.sh succeeded without writing ${name}`);
        await writeFile(path.join(into, name), program);
        await chmod(path.join(into, name), 0o755);
      }
    },
  };
}

/** Compiles on the engine's own platform, so that hosts with another processor need no emulation. */
async function compile(options: ImageOptions): Promise<ReadonlyMap<string, Buffer>> {
  const native = await enginePlatform();
  const proxy = await containerProxy();
  const settings = goSettings(thisMachine(), proxy);
  return runDownloadJob(
    {
      ...settings,
      name: `Mesos-DNS ${mesosDnsBuilt}`,
      image: await baseImage(options, native),
      env: { ...settings.env, GOARCH: architectureOf(options.platform ?? native) },
      files: {
        ...settings.files,
        ...Object.fromEntries(Object.entries(sources).map(([name, file]) => [name, readFileSync(file)])),
      },
      explain: (output) => goFailure(output, proxy),
    },
    options,
  );
}

/** Finds the user's module proxy, in the environment or in the file that `go env -w` writes, and its login. */
function goSettings({ env, home, read }: DownloadEnvironment, proxy: ProxySettings): DownloadSettings {
  const folders = [
    env.XDG_CONFIG_HOME ?? path.join(home, ".config"),
    path.join(home, "Library", "Application Support"),
  ];
  const files =
    env.GOENV === undefined ? folders.map((folder) => path.join(folder, "go", "env")) : [env.GOENV];
  const saved = files.map((file) => /^\s*GOPROXY=(\S+)/m.exec(read(file)?.toString() ?? "")?.[1]);
  const setting = [env.GOPROXY, ...saved].find(Boolean);
  const servers = setting?.split(/[,|]/) ?? [];
  const logins =
    read(env.NETRC ?? path.join(home, ".netrc"))
      ?.toString()
      .split(/\b(?=(?:machine|default)\s)/) ?? [];
  const isOfServer = (login: string): boolean =>
    servers.some((server) => URL.parse(server)?.hostname === (/^machine\s+([^\s:]+)/.exec(login)?.[1] ?? ""));
  return {
    files: { netrc: logins.filter(isOfServer).join("\n") },
    env: { ...proxy.env, NETRC: "/job/netrc", ...(setting === undefined ? {} : { GOPROXY: setting }) },
    loopback: proxy.loopback || servers.some(namesLoopback),
    redact: (text) => passwordRedaction(servers)(proxy.redact(text)),
  };
}

/** Explains why Go, or a module, could not be downloaded. */
function goFailure(output: string, proxy: ProxySettings): string {
  const [, altered] = /verifying (\S+): checksum mismatch/.exec(output) ?? [];
  if (altered !== undefined)
    return `${altered} is not the published module (the checksum differs)\ncheck whether a proxy, or the server in GOPROXY, alters downloads`;
  const remedy = output.includes("x509:")
    ? "set SSL_CERT_FILE to the file of the module proxy's certificate authority"
    : (proxyRemedy(output, proxy) ?? "check the network, and that GOPROXY names a proxy with this module");
  return `${output.split("\n").at(-1) ?? ""}\n${remedy}`;
}
