import { randomUUID } from "node:crypto";
import { nodesOf, variablesOf } from "../model/spec/nodes";
import { nearest } from "../base/nearest";
import { show } from "../validation/fault";
import type { ClusterSpec } from "../model/spec/spec";
import { docker, DockerError, NoEngineError, type WorkOptions } from "../engine/docker";
import { PreconditionError } from "../base/errors";
import { NO_FLAGS } from "../mesos/flags/variables";
import { flagOwners, hasFlag, type FlagOwner } from "../plan/containers/user-flags";
import { imageOf, type PlanInputs } from "../model/inputs";
import { agentProgram, masterProgram, programIn } from "../model/node-paths";

type Images = PlanInputs["images"];

const helpSeconds = 60;

/** The flags of each program, by image id. The content behind an id never changes, and many cells share an image. */
const known = new Map<string, Promise<readonly string[] | undefined>>();

/**
 * Adds to the image of each unlisted build the flags that its `--help` names, and checks the user's flags against them.
 * If an image prints no help, Mesos decides when it starts.
 * @throws PreconditionError listing every flag that no node would get
 */
export async function withBuildFlags(spec: ClusterSpec, found: Images, work: WorkOptions): Promise<Images> {
  const images = { ...found };
  for (const { name, role, version } of flagOwners(spec).filter(({ unlisted }) => unlisted)) {
    const image = imageOf(found, name);
    const program = role === "master" ? masterProgram : agentProgram(version);
    const flags = image.flags ?? (await flagsOf(image.id, programIn(image, program), work.signal));
    if (flags !== undefined) images[name] = { ...image, flags };
  }
  const { refusals, warnings } = reviewFlags(spec, images);
  if (refusals.length > 0) throw new PreconditionError(refusals.join("\n"));
  for (const warning of warnings) work.onProgress(warning);
  return images;
}

/** Finds the flags and MESOS_ variables that the images of unlisted builds do not have. */
function reviewFlags(spec: ClusterSpec, images: Images): { refusals: string[]; warnings: string[] } {
  const wanted = flagOwners(spec);
  const given = flagOwners(spec, images);
  const own = [spec.masters, ...spec.agents].map(({ flags }) => flags);
  const gets = (flag: string) => (owner: FlagOwner) => Object.hasOwn(owner.flags, flag);
  const refusal = (path: string, flag: string, owners: readonly FlagOwner[]): string => {
    const references = new Set(owners.map(({ name }) => imageOf(images, name).reference));
    const roles = new Set(owners.map(({ role }) => role));
    const near = nearest(
      flag,
      owners.flatMap(({ name }) => images[name]?.flags ?? []),
    );
    const remedy = near === undefined ? "remove it" : `did you mean ${near}?`;
    return `${path}: the ${[...roles].join(" and ")} in ${[...references].join(" and ")} ${roles.size > 1 ? "have" : "has"} no flag --${flag}\n  ${remedy}`;
  };
  const refusals = [
    ...Object.keys(spec.flags)
      .filter((flag) => wanted.some(gets(flag)) && !given.some(gets(flag)))
      .map((flag) => refusal("flags", flag, wanted.filter(gets(flag)))),
    ...wanted.flatMap((owner, i) =>
      Object.keys(own[i] ?? {})
        .filter((flag) => gets(flag)(owner) && !hasFlag(images[owner.name], flag))
        .map((flag) => refusal(`${owner.name}.flags`, flag, [owner])),
    ),
  ];
  const warnings = nodesOf(spec).flatMap((node, i) => {
    const name = wanted[i]?.name ?? "";
    return variablesOf(node, "MESOS")
      .filter(({ flag }) => !NO_FLAGS.includes(flag) && !hasFlag(images[name], flag.replace(/^no-/, "")))
      .map(({ variable, flag }) => {
        const near = nearest(flag, images[name]?.flags ?? []);
        const remedy = near === undefined ? "" : `\n  did you mean MESOS_${near.toUpperCase()}?`;
        return `warning: ${name}.env: ${show(variable)} is not a flag of ${imageOf(images, name).reference}, and is ignored${remedy}`;
      });
  });
  return { refusals, warnings };
}

/**
 * Reads the names in Mesos' usage text, whose lines look like `  --[no-]name, --[no-]alias   Description`. Returns
 * undefined for any other text. Source: apache/mesos 3rdparty/stout/include/stout/flags/flags.hpp.
 */
function flagsInHelp(help: string): string[] | undefined {
  const lists = help.match(/^ {2}--\S+(?: --\S+)*/gm) ?? [];
  const names = lists.flatMap((list) => list.match(/(?<=--(?:\[no-\])?)[a-z][a-z0-9_]{0,99}/g) ?? []);
  return names.includes("work_dir") ? [...new Set(names)].sort() : undefined;
}

function flagsOf(
  image: string,
  program: string,
  signal: AbortSignal | undefined,
): Promise<readonly string[] | undefined> {
  const key = `${image} ${program}`;
  const flags = known.get(key) ?? helpOf(image, program, signal).then(flagsInHelp);
  known.set(key, flags);
  // Try again next time if this attempt was interrupted or failed.
  const invalidate = (): boolean => known.delete(key);
  flags.then((names) => names ?? invalidate(), invalidate);
  return flags;
}

async function helpOf(image: string, program: string, signal: AbortSignal | undefined): Promise<string> {
  const name = `mesos-matrix-help-${randomUUID()}`;
  const run = ["run", "--rm", "--name", name, "--pull", "never", "--network", "none"];
  try {
    // Some releases print their help to stderr and exit with 1.
    const options = { timeout: helpSeconds, signal, both: true, ignoreError: /Usage:/ };
    return await docker([...run, "--entrypoint", program, image, "--help"], options);
  } catch (error) {
    if (error instanceof NoEngineError) throw error;
    // Stopping the client does not stop a program that ignores --help.
    await docker(["rm", "--force", name], { detached: true }).catch(() => undefined);
    if (error instanceof DockerError && signal?.aborted !== true) return "";
    throw error;
  }
}
