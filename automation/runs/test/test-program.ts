import { LABEL } from "../../../core/model/labels";
import { randomBytes } from "node:crypto";
import { accessSync, constants, mkdtempDisposableSync, statSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { TestSpec } from "../../../core/model/spec/spec";
import { show } from "../../../core/validation/fault";
import { docker, DockerError, type WorkOptions } from "../../../core/engine/docker";
import { inspectImages } from "../../../core/engine/docker-queries";
import { isFailed, lookUp, type FoundImage, type ImageOptions } from "../../../core/images/registry/look-up";
import { orUndefined, PreconditionError } from "../../../core/base/errors";
import { shellWord } from "../../../core/base/shell";
import { printable } from "../../../core/base/text";
import { yamlText } from "../../../core/base/yaml-text";
import { plainValue } from "../../../core/system/secrets";
import { containerImage } from "../../../core/images/sources/container-image";

/**
 * Checks that the test's program and image exist, before any cluster is created.
 * @param run the run's name, used to label the container that inspects the image
 * @returns the image id, or undefined if the test runs directly on this machine
 * @throws PreconditionError if either is missing
 */
export async function prepareTest(
  test: TestSpec,
  run: string,
  { platform, ...options }: WorkOptions & { readonly platform?: string | undefined },
): Promise<string | undefined> {
  if (test.service !== undefined) return undefined;
  const [program = ""] = test.command;
  const source = process.cwd();
  const { PATH: own } = test.env;
  const search = own === undefined ? undefined : plainValue(own, "test.env.PATH");
  if (test.image === undefined) {
    if (findProgram(program, source, search ?? process.env.PATH ?? "") !== undefined) return undefined;
    refuseLocalFile(program, source);
    throw new PreconditionError(
      `there is no program ${show(program)} for the test on this machine\n${where(program)}`,
    );
  }
  const found = await provideTestImage(test.image, {
    ...options,
    platform,
    registry: undefined,
    refresh: false,
  });
  // A program under the mounted project folder is looked up on this machine rather than in the image.
  const mounted = path.resolve(source, program);
  if (program.includes("/") && mounted.startsWith(`${source}/`)) {
    if (isProgram(mounted)) return found.id;
    refuseLocalFile(program, source);
  } else if (await imageHas(found.id, program, search, run)) return found.id;
  throw new PreconditionError(
    `there is no program ${show(program)} in the image ${typeof test.image === "string" ? test.image : `built from ${test.image.context}`}\n${where(program)}`,
  );
}

/** Explains why a file that is in the project cannot be started as it is named. */
function refuseLocalFile(program: string, folder: string): void {
  const file = path.resolve(folder, program);
  if (orUndefined(() => statSync(file))?.isFile() !== true) return;
  const isPath = program.includes("/");
  const steps = [
    ...(isPath ? [] : [`write ${yamlText(`./${program}`)} in test.command`]),
    ...(isProgram(file) ? [] : [`run: chmod +x ${printable(shellWord(program))}`]),
  ];
  const why = isPath
    ? "is not executable"
    : `is in ${folder}, but a name without a slash is looked up on PATH`;
  throw new PreconditionError(`the test's program ${show(program)} ${why}\n${steps.join(", and ")}`);
}

async function provideTestImage(
  image: NonNullable<TestSpec["image"]>,
  options: ImageOptions,
): Promise<FoundImage> {
  if (typeof image === "object") return containerImage("test.image", image, options);
  // The platform is only a preference, because an image may bring a libmesos of its own.
  const preferred =
    options.platform === undefined
      ? []
      : await lookUp([image], options).catch((error: unknown) => {
          if (error instanceof PreconditionError) return [];
          throw error;
        });
  const found = isFailed(preferred) ? await lookUp([image], { ...options, platform: undefined }) : preferred;
  if (!isFailed(found)) return found;
  throw new PreconditionError(
    `test.image: ${image} is not on the Docker engine, and could not be pulled\nbuild or load it first`,
  );
}

/** Resolves a program name the way exec does. */
export function findProgram(program: string, folder: string, search: string): string | undefined {
  const candidates = program.includes("/")
    ? [path.resolve(folder, program)]
    : search.split(path.delimiter).map((place) => path.resolve(folder, place, program));
  return candidates.find(isProgram);
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** Looks for a program in an image without running anything. */
async function imageHas(
  image: string,
  program: string,
  search: string | undefined,
  run: string,
): Promise<boolean> {
  const name = `mesos-matrix-look-${randomBytes(4).toString("hex")}`;
  await docker(["create", "--name", name, "--label", `${LABEL.run}=${run}`, "--entrypoint", program, image]);
  try {
    const [inspected] = await inspectImages([image]);
    const own = inspected?.Config?.Env?.find((variable) => variable.startsWith("PATH="))?.slice(
      "PATH=".length,
    );
    const folders = (search ?? own ?? "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin").split(
      ":",
    );
    const files = program.includes("/")
      ? [program]
      : folders.map((folder) => path.posix.join(folder, program));
    for (const file of files) if (await containerHas(name, file)) return true;
    return false;
  } finally {
    await docker(["rm", "--force", "--volumes", name]);
  }
}

async function containerHas(container: string, file: string): Promise<boolean> {
  using copy = mkdtempDisposableSync(path.join(os.tmpdir(), "mesos-matrix-look-"));
  try {
    await docker(["cp", `${container}:${file}`, path.join(copy.path, "program")]);
    return true;
  } catch (error) {
    if (error instanceof DockerError && /could not find|no such/i.test(error.message)) return false;
    throw error;
  }
}

function where(program: string): string {
  return program.includes("/")
    ? `a path is relative to the folder ${process.cwd()}`
    : "install it, or start test.command with a program's name or path, since no shell reads the command";
}
