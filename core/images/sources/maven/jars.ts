import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import * as path from "node:path";
import type { WorkOptions } from "../../../engine/docker";
import { PreconditionError } from "../../../base/errors";
import type { Jar } from "../../../mesos/services/zookeeper-jars";
import { packageRoot } from "../../../system/paths";
import { runDownloadJob } from "../../build/download-job";
import { buildOnce } from "../../build/build-once";
import { packageFunctions } from "../../debian-base";
import { containerProxy } from "../../proxy/container-proxy";
import { thisMachine, type DownloadEnvironment } from "../../proxy/machine";
import { mavenSettings, xmlFields } from "./settings";

const folder = path.join(packageRoot, "images", "maven");

/** Maps Maven's output to a remedy. The first match wins. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [/PKIX path/, "set SSL_CERT_FILE to the file of the repository's certificate authority"],
  [/Proxy Authentication|status: 407/i, "check the address and login in https_proxy"],
  [/(?:Non-parseable|Non-readable|effective) settings/, "correct ~/.m2/settings.xml"],
];

export interface JarRequest {
  /** The program's name in progress lines and errors. */
  readonly name: string;
  readonly jars: readonly Jar[];
  /** The id of a Debian image with Java, to which Maven is added. */
  readonly java: string;
}

/**
 * Downloads jars with Maven in a container, and returns them by file name.
 * @throws PreconditionError if one is unavailable, or has another checksum
 */
export async function downloadJars(
  { name, jars, java }: JarRequest,
  options: WorkOptions,
  machine: DownloadEnvironment = thisMachine(),
): Promise<Map<string, Buffer>> {
  const image = await mavenImage(java, options);
  const settings = mavenSettings(machine, await containerProxy());
  const files = {
    ...settings.files,
    "run.sh": await readFile(path.join(folder, "fetch.sh")),
    "pom.xml": pomOf(jars),
    wanted: jars.map((jar) => `${pathOf(jar)}\n`).join(""),
  };
  options.onProgress(`building ${name}: downloading its jars with Maven`);
  const results = await runDownloadJob({ ...settings, name, image, files, explain }, options);
  return new Map(
    jars.map((jar) => {
      const file = path.basename(pathOf(jar));
      const content = results.get(file) ?? Buffer.alloc(0);
      const actual = createHash("sha256").update(content).digest("hex");
      if (actual === jar.sha256) return [file, content];
      throw new PreconditionError(
        `${name} cannot be built: ${file} is not the published file (its checksum starts with ${actual.slice(0, 12)}, not ${jar.sha256.slice(0, 12)})\n` +
          "check whether a proxy, or a mirror in ~/.m2/settings.xml, alters downloads",
      );
    }),
  );
}

async function mavenImage(java: string, options: WorkOptions): Promise<string> {
  const own = Object.fromEntries(["Dockerfile", "install.sh"].map((name) => [name, path.join(folder, name)]));
  const files = { ...own, ...packageFunctions };
  return (await buildOnce({ name: "maven", files, args: { BASE: java } }, options)).id;
}

function pathOf({ groupId, artifactId, version }: Jar): string {
  return [...groupId.split("."), artifactId, version, `${artifactId}-${version}.jar`].join("/");
}

/**
 * Lists the jars as dependencies of a build extension, so that Maven fetches them without its dependency plugin, which
 * is a much larger download. The extension is a small library that does nothing.
 */
function pomOf(jars: readonly Jar[]): string {
  const alone = `<exclusions><exclusion>${xmlFields({ groupId: "*", artifactId: "*" })}</exclusion></exclusions>`;
  const dependencies = jars.map(
    ({ groupId, artifactId, version }) =>
      `<dependency>${xmlFields({ groupId, artifactId, version })}${alone}</dependency>`,
  );
  return `<project>
    ${xmlFields({ modelVersion: "4.0.0", groupId: "mesos-matrix", artifactId: "jars", version: "1", packaging: "pom" })}
    <build><plugins><plugin>
      ${xmlFields({ groupId: "org.codehaus.plexus", artifactId: "plexus-utils", version: "3.5.1", extensions: "true" })}
      <dependencies>${dependencies.join("")}</dependencies>
    </plugin></plugins></build>
  </project>`;
}

function explain(output: string): string {
  const cause =
    /(?:Could not (?:transfer|find) artifact|Non-\w+ settings|Cannot access) .*?(?= -> \[Help| @ |$)/m.exec(
      output,
    )?.[0] ?? output.split("\n").slice(-3).join("\n");
  const remedy =
    remedies.find(([pattern]) => pattern.test(output))?.[1] ??
    "check the network, https_proxy, and the mirror and login in ~/.m2/settings.xml";
  return `Maven failed: ${cause}\n${remedy}`;
}
