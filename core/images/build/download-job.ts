import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import * as path from "node:path";
import { Readable } from "node:stream";
import * as tls from "node:tls";
import { stripVTControlCharacters } from "node:util";
import {
  docker,
  DockerError,
  dockerStream,
  DockerTimeoutError,
  NoEngineError,
  type WorkOptions,
} from "../../engine/docker";
import { PreconditionError } from "../../base/errors";
import { packageRoot } from "../../system/paths";
import { thisMachine, trustedBundles } from "../proxy/machine";
import type { ProxySettings } from "../proxy/settings";
import { progressMark } from "./docker-build";

/** The timeout in seconds. */
const jobTimeout = 1800;

/** The settings that let a package manager in a container download as this machine's would. */
export interface DownloadSettings extends ProxySettings {
  /** The contents of the files in the job's folder, by name. */
  readonly files: Readonly<Record<string, Buffer | string>>;
}

/** A script, `run.sh` among the files, that downloads parts of an image. It finds this machine's CAs in `trusted.pem`. */
export interface DownloadJob extends DownloadSettings {
  /** The program's name in progress lines and errors. */
  readonly name: string;
  readonly image: string;
  /** Turns the output of a failed script into a cause and a remedy. */
  readonly explain: (output: string) => string;
}

/**
 * Runs a job in a temporary container, and returns the files that it wrote to `out/`. Unlike a step of a Dockerfile,
 * this keeps the user's settings and logins out of every layer.
 * @throws PreconditionError
 */
export async function runDownloadJob(
  job: DownloadJob,
  { onProgress, signal }: WorkOptions,
): Promise<Map<string, Buffer>> {
  const { name, image, env, loopback, redact } = job;
  const container = `mesos-matrix-build-${randomUUID()}`;
  const args = [
    ...["run", "--rm", "--init", "--interactive", "--name", container, "--log-driver", "none"],
    ...(loopback ? ["--network", "host"] : []),
    // The client reads the values from its environment, so that no password is in its arguments.
    ...Object.keys(env).flatMap((variable) => ["--env", variable]),
    ...["--entrypoint", "bash", image, "-c"],
    await readFile(path.join(packageRoot, "images", "debian", "job.sh"), "utf8"),
  ];
  const stdin = Readable.from(
    Object.entries({ ...job.files, "trusted.pem": trustedCertificates() }).map(
      ([file, content]) => `${file} ${Buffer.from(content).toString("base64")}\n`,
    ),
  );
  const results = new Map<string, Buffer>();
  const log: string[] = [];
  const onLine = (line: string, stream: "stdout" | "stderr"): void => {
    if (stream === "stdout") {
      const [file = "", content = ""] = line.split(" ");
      results.set(file, Buffer.from(content, "base64"));
    } else if (line.startsWith(progressMark))
      onProgress(`building ${name}: ${line.slice(progressMark.length)}`);
    else log.push(line);
  };
  try {
    await dockerStream(args, { timeout: jobTimeout, signal, env, stdin, both: true, onLine });
    return results;
  } catch (error) {
    // The container outlives a client that was interrupted.
    await docker(["rm", "--force", container], { detached: true }).catch(() => undefined);
    if (!(error instanceof DockerError) || error instanceof NoEngineError) throw error;
    const output = redact(stripVTControlCharacters(log.join("\n"))).trim();
    throw new PreconditionError(
      `${name} cannot be built: ${commonCause(error, output) ?? job.explain(output)}`,
    );
  }
}

function commonCause(error: DockerError, output: string): string | undefined {
  if (error instanceof DockerTimeoutError)
    return `timed out after ${jobTimeout} s\ncheck the network, and try again`;
  if (/no space left on device/i.test(output))
    return "the engine's disk is full\ndocker system df shows what uses it";
  return undefined;
}

function trustedCertificates(): string {
  const bundles = trustedBundles(thisMachine());
  const text = (bundles.length > 0 ? bundles : tls.rootCertificates).join("\n");
  return [...new Set(text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)), ""].join(
    "\n",
  );
}
