// Builds every command that a message recommends. test/unit/advice/commands.test.ts checks that no other source does, and
// gives the arguments of each call to the CLI's parser.
import { shellWord } from "./shell";

/** Starts each command that `advise` builds. It marks them in text from other processes, stacks and reports. */
export const advisedCli = "mesos-matrix";

/** The commands of the CLI. */
export const verbs = [
  ...["run", "bisect", "compare", "report", "merge"],
  ...["up", "lend", "upgrade", "env", "status", "logs", "wait", "kill", "drill", "start", "connect"],
  ...["forget-host", "down", "ls", "extend", "gc"],
  ...["init", "check", "plan", "preview", "doctor", "versions", "explain", "schema", "completion"],
] as const;

export type Verb = (typeof verbs)[number];

/** A cluster that the CLI or a script has created. A temporary one belongs to a test, and `up` cannot change it. */
export interface OwnCluster {
  readonly name: string;
  readonly kind: "lasting" | "temporary";
  /** The stack's backend, if the user's shell selects another one. */
  readonly backend?: string | undefined;
}

/** A cluster of a user's Pulumi program, whose stack only Pulumi changes. */
export interface ProgramCluster {
  readonly name: string;
  readonly kind: "program";
  /** The shell text that starts Pulumi for this stack, if that is not `pulumi`. */
  readonly pulumi?: string | undefined;
  readonly stack?: string | undefined;
  /** The project's folder, unless the user is in it. */
  readonly folder?: string | undefined;
  /** The stack's backend, unless the user's shell selects it. */
  readonly backend?: string | undefined;
}

/** A cluster, with what decides which commands accept it. `advisedCluster` finds that out from a name. */
export type AdvisedCluster = OwnCluster | ProgramCluster;

/** A command and its arguments. Those that refuse some clusters need more than a name. */
export type Advice =
  | readonly [verb: Exclude<Verb, "down" | "upgrade"> | "pulumi", ...args: string[]]
  | readonly [verb: "down", cluster: AdvisedCluster]
  | readonly [verb: "down", cluster: OwnCluster, option: "--forget-host", host: string]
  | readonly [verb: "down", name: string, option: "--without-state", ...options: string[]]
  | readonly [verb: "down", option: "--warm"]
  | readonly [verb: "up", cluster: ProgramCluster, ...options: string[]]
  | readonly [verb: "upgrade", cluster: OwnCluster, ...options: string[]];

/**
 * Returns a command line for a message. It names the CLI as `mesos-matrix`, because reports and stacks keep such
 * text for other machines. `asTyped` adapts it to the user's shell when it is printed.
 */
export function advise(...advice: Advice): string {
  const [verb, subject, ...rest] = advice;
  if (typeof subject === "object" && subject.kind === "program")
    return onStack(subject, [verb === "down" ? "destroy" : verb, ...rest]);
  const args = advice.slice(1).map((one) => (typeof one === "string" ? one : one.name));
  if (typeof subject === "object" && subject.backend !== undefined) args.push("--backend", subject.backend);
  return [...(verb === "pulumi" ? [] : [advisedCli]), verb, ...args].map(shellWord).join(" ");
}

/** How the user starts the CLI. */
export interface Invocation {
  /** Shell text, such as `npx mesos-matrix`. */
  readonly cli: string;
  /** The `--backend` of the current command, without which the next one may not find the stack. */
  readonly backend?: string | undefined;
}

const withoutStacks: readonly Verb[] = [
  "compare",
  "report",
  "merge",
  "init",
  "check",
  "plan",
  "versions",
  "explain",
];
const ourCommand = new RegExp(`(?<![\\w/.-]|npx )${advisedCli} (?=(${verbs.join("|")})\\b(.*))`, "g");

/** Rewrites the commands in a message so that they can be pasted into the user's shell. */
export function asTyped(message: string, { cli, backend }: Invocation): string {
  return message.replaceAll(ourCommand, (_, verb: Verb, rest: string) =>
    backend === undefined || withoutStacks.includes(verb) || rest.includes(" --backend")
      ? `${cli} `
      : `${cli} --backend ${shellWord(backend)} `,
  );
}

function onStack(
  { pulumi = "pulumi", stack, folder, backend }: ProgramCluster,
  args: readonly string[],
): string {
  return [
    ...(backend === undefined ? [] : [`PULUMI_BACKEND_URL=${shellWord(backend)}`]),
    pulumi,
    ...args,
    ...(stack === undefined ? [] : [`--stack ${shellWord(stack)}`]),
    ...(folder === undefined ? [] : [`--cwd ${shellWord(folder)}`]),
  ].join(" ");
}
