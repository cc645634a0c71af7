import { readFile } from "node:fs/promises";
import * as path from "node:path";
import {
  docker,
  DockerError,
  dockerStream,
  DockerTimeoutError,
  NoEngineError,
  type WorkOptions,
} from "../../engine/docker";
import { currentContext } from "../../engine/docker-address";
import { engineVersion, inspectImages } from "../../engine/docker-queries";
import { isPodman } from "../../engine/podman";
import { enginePlatform, installEmulator, requireRunnable, samePlatform } from "../platform";
import { containerProxy } from "../proxy/container-proxy";
import { proxyRemedy, type ProxySettings } from "../proxy/settings";
import { BuildError, withEllipsis } from "./build-error";
import { BuildLog, type BuildStep } from "./build-log";
import { withoutRuns } from "./without-runs";

/** The name prefix of all locally built images. */
export const buildPrefix = "mesos-matrix/";
/** The build timeout in seconds. */
const buildTimeout = 1800;
/** If a build shows no progress for this many seconds, the current step is reported again. */
const quietLimit = 30;
/** Our build scripts start each progress line with this prefix. */
export const progressMark = "--- ";

export interface DockerBuild {
  readonly reference: string;
  /** The image's name in progress lines. */
  readonly name: string;
  /** The first line of the error if the build fails. */
  readonly headline: string;
  readonly context: string;
  /** The Dockerfile's path. Defaults to `Dockerfile` in the build context. */
  readonly dockerfile?: string;
  /** Whether the context is a folder of the user's, to which runs may have written. */
  readonly isProject?: boolean;
  /** The id or name of the base image, which is passed to our Dockerfiles as the `BASE` argument. */
  readonly base?: string | undefined;
  /** The argument that gets the base image's name. Default: `BASE`. */
  readonly baseArgument?: string;
  /** The stage to build. Default: the last one. */
  readonly target?: string | undefined;
  /** The platform to build for, if there is no `base` to take it from. Defaults to the engine's. */
  readonly platform?: string | undefined;
  readonly args?: Readonly<Record<string, string>>;
  /** Set to `host` if build steps must reach this machine's loopback address. */
  readonly network?: "host" | undefined;
}

interface Command {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Builds an image on the engine, with whichever builder the docker client uses. @throws BuildError */
export async function dockerBuild(build: DockerBuild, options: WorkOptions): Promise<void> {
  const proxy = await containerProxy();
  const base = build.base === undefined ? undefined : await namedBase(build.base);
  const platform = base?.platform ?? build.platform;
  // An image that only adds files can be built without emulation.
  if (base?.platform !== undefined && (await hasCommands(build)))
    await requireRunnable({ id: base.id, platform: base.platform }, `building ${build.name}`, options.signal);
  const buildArgs = {
    ...build.args,
    ...(base === undefined ? {} : { [build.baseArgument ?? "BASE"]: base.name }),
  };
  const argsFor = ({ context, dockerfile }: Pick<DockerBuild, "context" | "dockerfile">): string[] => [
    // Without --force-rm the legacy builder keeps the container of a failed step.
    ...["build", "--force-rm", "--tag", build.reference],
    ...(dockerfile === undefined ? [] : ["--file", dockerfile]),
    ...(build.target === undefined ? [] : [`--target=${build.target}`]),
    ...(platform === undefined ? [] : ["--platform", platform]),
    ...(build.network === "host" || proxy.loopback ? ["--network", "host"] : []),
    // Pass only the names of the proxy variables. The docker client reads the values from its environment, and Docker
    // leaves them out of the image's history.
    ...Object.keys(proxy.env).flatMap((name) => ["--build-arg", name]),
    ...Object.entries(buildArgs).flatMap(([name, value]) => ["--build-arg", `${name}=${value}`]),
    ...["--", context],
  ];
  const env = {
    ...proxy.env,
    BUILDKIT_PROGRESS: "plain",
    // Disable provenance. It includes a timestamp, which gives even a fully cached build a new image id.
    BUILDX_NO_DEFAULT_ATTESTATIONS: "1",
    // Use the engine's own builder, because other builders can neither see the engine's images nor store new ones
    // there.
    BUILDX_BUILDER: await engineBuilderName(),
    // Podman has no BuildKit, so buildx would pull one and build in a container. Its own builder serves the legacy API.
    ...((await engineVersion().then(isPodman, () => false)) ? { DOCKER_BUILDKIT: "0" } : {}),
  };
  const { context, dockerfile = path.join(context, "Dockerfile") } = build;
  const attempt = (variables: Command["env"]): Promise<void> => {
    const from = (files: Parameters<typeof argsFor>[0]): Promise<void> =>
      run({ args: argsFor(files), env: variables }, build, proxy, options);
    return build.isProject === true ? withoutRuns({ context, dockerfile }, variables, from) : from(build);
  };
  try {
    await attempt(env);
  } catch (error) {
    if (!lacksBuildx(error)) throw error;
    options.onProgress(
      `building ${build.name}: the docker client has no buildx, so the legacy builder is used`,
    );
    await attempt({ ...env, DOCKER_BUILDKIT: "0" });
  }
}

async function run(
  { args, env }: Command,
  build: DockerBuild,
  proxy: ProxySettings,
  { onProgress, signal }: WorkOptions,
): Promise<void> {
  const log = new BuildLog();
  const start = Date.now();
  let step: BuildStep | undefined;
  const reminder = setInterval(() => {
    const seconds = Math.round((Date.now() - start) / 1000);
    onProgress(
      `building ${build.name}: ${step ? `still at step ${step.position}` : "not started"} after ${seconds} s`,
    );
  }, quietLimit * 1000);
  const progress = (text: string): void => {
    onProgress(`building ${build.name}: ${withEllipsis(text, 60)}`);
    reminder.refresh();
  };
  const onLine = (line: string, stream: "stdout" | "stderr"): void => {
    const event = log.add(proxy.redact(line), stream);
    if (event === undefined) return;
    if ("started" in event) {
      step = event.started;
      // Report only the steps that can be slow. A FROM step is slow only if the base image has to be pulled.
      const slow = build.base === undefined ? /^(?:RUN|ADD|FROM) /i : /^RUN /;
      if (slow.test(step.instruction)) progress(`step ${step.position}: ${step.instruction}`);
    } else if (event.output.startsWith(progressMark)) progress(event.output.slice(progressMark.length));
  };
  try {
    await dockerStream(args, { timeout: buildTimeout, signal, env, both: true, onLine });
  } catch (error) {
    // Treat a `NoEngineError` as an ordinary build failure once the build has started, because a step's output
    // can look like a failure to reach the engine.
    if (!(error instanceof DockerError) || (error instanceof NoEngineError && !log.started)) throw error;
    const failure = log.failure();
    const unexplained = failure.exitCode === undefined && failure.output.length === 0;
    const reason = error instanceof DockerTimeoutError || unexplained ? [proxy.redact(error.message)] : [];
    const output = [...failure.output, ...reason];
    throw new BuildError(
      build.headline,
      { ...failure, output },
      remedy(output.join("\n"), failure.step, build, proxy),
    );
  } finally {
    clearInterval(reminder);
  }
}

async function hasCommands({ context, dockerfile }: DockerBuild): Promise<boolean> {
  return /^RUN /m.test(await readFile(dockerfile ?? path.join(context, "Dockerfile"), "utf8"));
}

function remedy(
  output: string,
  step: BuildStep | undefined,
  { platform }: DockerBuild,
  proxy: ProxySettings,
): string | undefined {
  if (platform !== undefined && output.includes("exec format error"))
    return `The engine cannot run programs for ${platform}. Run: ${installEmulator(platform)}`;
  if (/no space left on device|enough free space/i.test(output))
    return "The engine's disk is full; docker system df shows what uses it.";
  // Suggest proxy settings only for RUN steps. The engine pulls base images itself, with its own proxy
  // settings.
  return /^RUN /i.test(step?.instruction ?? "") ? proxyRemedy(output, proxy) : undefined;
}

/** Detects a missing buildx plugin. Docker clients from version 23 on refuse DOCKER_BUILDKIT=1 without that plugin. */
function lacksBuildx(error: unknown): boolean {
  return error instanceof BuildError && error.details.includes("the buildx component is missing or broken");
}

/**
 * Returns the name of the buildx builder that builds inside the current engine. It has the same name as the
 * Docker context.
 */
async function engineBuilderName(): Promise<string> {
  return (await currentContext())?.Name ?? "default";
}

/**
 * Finds a name for the base image, because BuildKit cannot use an image id. BuildKit queries Docker Hub unless a
 * local image matches both the name and the target platform. Names with our own prefix are preferred, because a
 * pull cannot change what they point to. The platform is undefined if it is the engine's.
 */
async function namedBase(base: string): Promise<{ id: string; name: string; platform: string | undefined }> {
  const [image] = await inspectImages([base]);
  if (image === undefined) return { id: base, name: base, platform: undefined };
  const ours = image.RepoTags?.find((tag) => tag.startsWith(buildPrefix));
  const name = ours ?? `${buildPrefix}base:${image.Id.replace("sha256:", "").slice(0, 12)}`;
  if (ours === undefined) await docker(["tag", image.Id, name]);
  const platform = `${image.Os}/${image.Architecture}`;
  const isDefault = image.Architecture === "" || samePlatform(platform, await enginePlatform());
  return { id: image.Id, name, platform: isDefault ? undefined : platform };
}
