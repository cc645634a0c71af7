// Finds a cluster among the stacks of a user's Pulumi project: the one around the working directory, or else the one
// in which this machine last saw it.
import { existsSync } from "node:fs";
import * as path from "node:path";
import type { UnseenStack } from "./unseen-stack";
import { ownerOf } from "../model/logical-names";
import { unlessDiskFull } from "../system/full-disk";
import { backendText, namesOrganization, pointerTo, shortName } from "../pulumi/backend-choice";
import {
  backendWithPassword,
  type Located,
  locateStack,
  projectAround,
  type PulumiProject,
  type Search,
  searchBackends,
} from "../pulumi/locate-stack";
import type { ProgramStack } from "../pulumi/stack-folder";
import { listStacks } from "../pulumi/stack-state";
import { project as ownProject, type StackState, type StateResource } from "../pulumi/state";
import { programPlace, recordProgramPlace } from "../records/program-record";
import { clusterIn } from "./stored-identity";
import { plansIn } from "./stored-plans";

interface InProgram {
  readonly program: ProgramStack;
  readonly url: string;
  /** Only the cluster's own resources. */
  readonly state: StackState;
}

/** The stack in Pulumi Cloud that last had the cluster is hidden from this login, or was deleted. */
interface Unseen {
  readonly kind: "unseen";
  readonly stack: UnseenStack;
}

export async function findInPrograms(name: string): Promise<Search<InProgram> | Unseen> {
  const here = projectAround();
  const place = programPlace(name);
  const likely = [process.env.PULUMI_STACK ?? "", place?.folder === here?.folder ? (place?.stack ?? "") : ""];
  const first = likely.find(Boolean) ?? name;
  let answer: Search<InProgram> = { kind: "absent" };
  if (here !== undefined) answer = await searchBackends((url) => inProject(name, here, url, first), here);
  const earlier = answer.kind === "absent" && place !== undefined ? projectAround(place.folder) : undefined;
  if (place !== undefined && earlier !== undefined) {
    const { stack, backend } = place;
    const url = backend === undefined ? {} : { url: await backendWithPassword(backend) };
    const located = await locateStack(stack, { ...url, folder: earlier.folder });
    if (located.kind === "absent" && namesOrganization(stack)) {
      const where = backend === undefined ? "Pulumi Cloud" : backendText(backend);
      return { kind: "unseen", stack: { stack, backend: where, isInService: true } };
    }
    answer = clusterInStack(name, earlier, located);
  }
  if (answer.kind !== "found") return answer;
  const { program, url } = answer.stack;
  // An earlier release did not record the backend of a login.
  if (place === undefined || (place.backend === undefined && place.stack === program.stack))
    unlessDiskFull(() => recordProgramPlace(name, { ...program, backend: pointerTo(url) }));
  return answer;
}

async function inProject(
  name: string,
  project: PulumiProject,
  url: string,
  first: string,
): Promise<Search<InProgram>> {
  const inStack = async (stack: string): Promise<Search<InProgram>> =>
    clusterInStack(name, project, await locateStack(stack, { url, folder: project.folder }));
  const isOurs = project.name === ownProject;
  // The caller has read our project's stack of that name.
  const likely = isOurs && first === name ? undefined : await inStack(first);
  if (likely !== undefined && likely.kind !== "absent") return likely;
  const listed = await listStacks(url, isOurs ? undefined : project.folder);
  if ("why" in listed) return listed;
  // The CLI's stacks are in our project too, but have no config here.
  const hasConfig = (stack: string): boolean =>
    existsSync(path.join(project.folder, `Pulumi.${shortName(stack)}.yaml`));
  const answers: Search<InProgram>[] = [];
  for (const { name: stack } of listed)
    if (stack !== first && (!isOurs || hasConfig(stack))) answers.push(await inStack(stack));
  return onlyMatch(name, answers);
}

/** Combines the answers for all of a project's stacks. The cluster is absent only if every one was read. */
function onlyMatch(name: string, answers: readonly Search<InProgram>[]): Search<InProgram> {
  const found = answers.filter((one) => one.kind === "found");
  if (found.length <= 1)
    return found[0] ?? answers.find(({ kind }) => kind === "unknown") ?? { kind: "absent" };
  const names = found.map(({ stack }) => stack.program.stack).join(", ");
  return {
    kind: "unknown",
    why: `the stacks ${names} each have a cluster ${name}\nchoose one with PULUMI_STACK`,
  };
}

/** Picks one cluster's resources from a stack that may have several clusters. */
function clusterInStack(name: string, project: PulumiProject, read: Search<Located>): Search<InProgram> {
  if (read.kind !== "found") return read;
  const hasIt = (one: StateResource): boolean =>
    (plansIn([one])[0]?.plan.cluster ?? clusterIn([one])) === name;
  const all = read.stack.state.resources ?? [];
  if (!all.some(hasIt)) return { kind: "absent" };
  const resources = all.filter(
    (one) => hasIt(one) || [name, `${name}-hosts`].includes(ownerOf(one.urn) ?? ""),
  );
  const program = { folder: project.folder, project: project.name, stack: read.stack.name };
  return { kind: "found", stack: { program, url: read.stack.url, state: { resources } } };
}
