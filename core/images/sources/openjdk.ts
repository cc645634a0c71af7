import { readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";
import { parse } from "yaml";
import { orUndefined } from "../../base/errors";
import { valueAt } from "../../base/json";
import { packageRoot } from "../../system/paths";
import { buildOnce } from "../build/build-once";
import { runDownloadJob } from "../build/download-job";
import { baseImage } from "../debian-base";
import type { BuiltImage } from "../engine-images";
import { architectureOf, enginePlatform } from "../platform";
import { containerProxy } from "../proxy/container-proxy";
import { namesLoopback, thisMachine, type DownloadEnvironment } from "../proxy/machine";
import { passwordRedaction } from "../proxy/settings";
import type { ImageOptions } from "../registry/look-up";
import { pipSettingsWithProxy } from "./apache/pip-settings";

const folder = path.join(packageRoot, "images", "openjdk");
const jobFiles = ["run.sh", "install.py", "requirements.txt"];

/** conda's names for the architectures, where they differ from Docker's. */
const condaArchitectures: Readonly<Record<string, string>> = { amd64: "64", arm64: "aarch64" };

/** Maps the job's output to a remedy. The first match wins. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [/certificate/i, "set SSL_CERT_FILE to the file of the server's certificate authority"],
  [/ProxyError|Proxy Authentication|tunnel/i, "check the address and login in https_proxy"],
  [/do not match the hashes|hash mismatch/i, "check whether a proxy or mirror alters downloads"],
  [/^pip failed$/m, "check that the index in pip config list answers, and has py-rattler"],
  [/No candidates|cannot be installed/i, "choose another version, or use java: true"],
];

/** Returns an image with conda-forge's OpenJDK in /opt/openjdk, building it if necessary. */
export async function openjdkImage(
  version: number,
  platform: string,
  options: ImageOptions,
  machine: DownloadEnvironment = thisMachine(),
): Promise<BuiltImage> {
  const job = Object.fromEntries(jobFiles.map((name) => [name, path.join(folder, "client", name)]));
  return buildOnce(
    {
      name: "openjdk",
      version: String(version),
      files: { Dockerfile: path.join(folder, "Dockerfile"), ...job },
      args: { BASE: await baseImage(options, platform) },
      generate: async (context) =>
        writeFile(path.join(context, "openjdk.tar.gz"), await download(version, platform, options, machine)),
    },
    options,
  );
}

/** Returns conda-forge's name, or its address on the mirror that this machine's conda would use. */
function condaChannel({ env, home, read }: DownloadEnvironment): string {
  const config = read(env.CONDARC ?? path.join(home, ".condarc"))?.toString() ?? "";
  const settings = orUndefined((): unknown => parse(config));
  const mirror = [
    valueAt(settings, ["custom_channels", "conda-forge"]),
    env.CONDA_CHANNEL_ALIAS,
    valueAt(settings, ["channel_alias"]),
  ].find((address): address is string => typeof address === "string" && address !== "");
  return mirror === undefined ? "conda-forge" : `${mirror.replace(/\/+$/, "")}/conda-forge`;
}

/** Returns the parts of the installation's archive, in order. @throws PreconditionError */
async function download(
  version: number,
  platform: string,
  options: ImageOptions,
  machine: DownloadEnvironment,
): Promise<Buffer[]> {
  const client = await buildOnce(
    {
      name: "conda-client",
      files: { Dockerfile: path.join(folder, "client", "Dockerfile") },
      args: { BASE: await baseImage(options, await enginePlatform()) },
    },
    options,
  );
  const pip = pipSettingsWithProxy(machine, await containerProxy());
  const channel = condaChannel(machine);
  const architecture = architectureOf(platform);
  const files: Record<string, Buffer | string> = {
    ...pip.files,
    "request.json": JSON.stringify({
      version,
      platform: `linux-${condaArchitectures[architecture] ?? architecture}`,
      channel,
      env: pip.env,
    }),
  };
  for (const name of jobFiles) files[name] = await readFile(path.join(folder, "client", name));
  const parts = await runDownloadJob(
    {
      name: `Java ${version}`,
      image: client.id,
      files,
      env: {},
      loopback: pip.loopback || namesLoopback(channel),
      redact: (text) =>
        passwordRedaction([channel])(pip.redact(text)).replaceAll(/\/t\/[^/\s]+/g, "/t/[secret]"),
      explain,
    },
    options,
  );
  return [...parts.values()];
}

function explain(output: string): string {
  const remedy =
    remedies.find(([pattern]) => pattern.test(output))?.[1] ??
    "check the network and https_proxy, or name a mirror as channel_alias in ~/.condarc";
  const lines = output.split("\n").filter((line) => line.trim() !== "");
  const reason = lines.findIndex((line) => line.startsWith("conda-forge: "));
  return [...(reason < 0 ? lines.slice(-3) : lines.slice(reason, reason + 4)), remedy].join("\n");
}
