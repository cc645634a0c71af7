// Finds a cluster among the stacks of a user's Pulumi project: the one around the working directory, or else the one
// in which this machine last saw it.
import { readdirSync } from "node:fs";
import { nameRule } from "../config/fields/name";
import { ownerOf } from "../plan/logical-names";
import { unlessDiskFull } from "../system/full-disk";
import { pointerTo } from "../pulumi/backend-choice";
import {
  backendWithPassword,
  type Project,
  projectAround,
  type Search,
  searchBackends,
} from "../pulumi/backend-search";
import type { ProgramStack } from "../pulumi/stack-folder";
import { listStacks, readStack } from "../pulumi/stack-state";
import { project as ownProject, type StackState, type StateResource } from "../pulumi/state";
import { programPlace, recordProgramPlace } from "./program-record";
import { clusterIn } from "./stored-identity";
import { plansIn } from "./stored-plans";

export interface InProgram {
  readonly program: ProgramStack;
  readonly url: string;
  /** Only the cluster's own resources. */
  readonly state: StackState;
}

export async function findInPrograms(name: string): Promise<Search<InProgram>> {
  const [here, place] = [projectAround(), programPlace(name)];
  const likely = [process.env.PULUMI_STACK ?? "", place?.folder === here?.folder ? (place?.stack ?? "") : ""];
  const first = likely.find(Boolean) ?? name;
  let answer: Search<InProgram> = { kind: "absent" };
  if (here !== undefined) answer = await searchBackends((url) => inProject(name, here, url, first), here);
  const earlier = answer.kind === "absent" && place !== undefined ? projectAround(place.folder) : undefined;
  if (place !== undefined && earlier !== undefined) {
    const look = (url: string): Promise<Search<InProgram>> => inStack(name, earlier, url, place.stack);
    answer = await (place.backend === undefined
      ? searchBackends(look, earlier)
      : look(await backendWithPassword(place.backend)));
  }
  if (answer.kind === "found" && place === undefined) {
    const { program, url } = answer.stack;
    unlessDiskFull(() => recordProgramPlace(name, { ...program, backend: pointerTo(url) }));
  }
  return answer;
}

async function inProject(
  name: string,
  project: Project,
  url: string,
  first: string,
): Promise<Search<InProgram>> {
  const isOurs = project.name === ownProject;
  // The caller has read our project's stack of that name.
  const likely = isOurs && first === name ? undefined : await inStack(name, project, url, first);
  if (likely !== undefined && likely.kind !== "absent") return likely;
  // The CLI's stacks are in our project too, but have no config here.
  const stacks = isOurs
    ? readdirSync(project.folder).flatMap((file) => /^Pulumi\.([a-z0-9-]+)\.yaml$/.exec(file)?.[1] ?? [])
    : await listStacks(url, project.folder);
  if ("why" in stacks) return stacks;
  const answers: Search<InProgram>[] = [];
  for (const stack of stacks.filter((one) => one !== first))
    answers.push(await inStack(name, project, url, stack));
  const found = answers.filter((one) => one.kind === "found");
  if (found.length <= 1)
    return found[0] ?? answers.find(({ kind }) => kind === "unknown") ?? { kind: "absent" };
  const names = found.map(({ stack }) => stack.program.stack).join(", ");
  return {
    kind: "unknown",
    why: `the stacks ${names} each have a cluster ${name}\nchoose one with PULUMI_STACK`,
  };
}

async function inStack(
  name: string,
  project: Project,
  url: string,
  stack: string,
): Promise<Search<InProgram>> {
  const isOurs = project.name === ownProject && nameRule(stack) === undefined;
  const read = await readStack(stack, url, isOurs ? {} : { folder: project.folder });
  if (read.kind !== "found") return read;
  const hasIt = (one: StateResource): boolean =>
    (plansIn([one])[0]?.plan.cluster ?? clusterIn([one])) === name;
  const all = read.state.resources ?? [];
  if (!all.some(hasIt)) return { kind: "absent" };
  const resources = all.filter(
    (one) => hasIt(one) || [name, `${name}-hosts`].includes(ownerOf(one.urn) ?? ""),
  );
  const program = { folder: project.folder, project: project.name, stack };
  return { kind: "found", stack: { program, url, state: { resources } } };
}
