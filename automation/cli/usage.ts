// Turns the parser's complaints about a command line into advice.
import * as path from "node:path";
import type { Command } from "commander";
import { advise, type Verb } from "../../core/base/advice";
import { shellWord } from "../../core/base/shell";
import { oneOf, printable } from "../../core/base/text";
import { show, yamlText } from "../../core/validation/fault";
import { meantBy } from "../../core/validation/other-words";
import { withoutPassword } from "../../core/pulumi/backend-url";
import { corrected, looksLikeFile, looksLikeVersion, versionOptions } from "./corrections";
import { exampleOf } from "./help";

/** What the user may have meant by an argument that they left out. */
export interface Candidates {
  /** The clusters that this machine knows. */
  readonly clusters: () => readonly string[];
  /** The matrix and cluster files in the working directory. */
  files(): readonly { readonly name: string; readonly kind: string }[];
  /** The folders of the runs in the working directory, newest first. */
  runs(): readonly string[];
  /** The file from which a cluster was created. */
  readonly fileOf: (cluster: string) => string | undefined;
}

/** The advice to print below a usage error. */
export interface UsageRemedy {
  /** Whether the text has corrected command lines, the command's options, or something else. */
  readonly kind: "correction" | "options" | "other";
  readonly text: string;
}

/**
 * Returns the advice to print below a usage error, if we have any.
 * @param given the whole command line
 * @param parser creates a parser whose commands do nothing
 */
export function usageRemedy(
  error: string,
  command: Command,
  given: readonly string[],
  candidates: Candidates,
  parser: () => Command,
): UsageRemedy | undefined {
  const other = (text: string): UsageRemedy => ({ kind: "other", text });
  const verb = command.name();
  const kindOf = (file: string): string | undefined =>
    candidates.files().find(({ name }) => name === file)?.kind;
  const own = elsewhere(error, command, given, candidates);
  if (own !== undefined) return other(own);
  const firstOf = (one: Command): string | undefined => {
    const [first, ...others] = mustNotGuess(one.name()) ? [] : leftOut(one, candidates);
    return others.length === 0 ? first : undefined;
  };
  const line = corrected(given, parser, kindOf, firstOf);
  if (line !== undefined) return correction([withClusterName(line, parser(), candidates)]);
  const bare = command.options.find(({ flags }) =>
    error.startsWith(`error: option '${flags}' argument missing`),
  );
  if (bare !== undefined)
    return other(
      bare.argChoices === undefined
        ? `add its value: ${bare.description}`
        : `add ${oneOf(bare.argChoices)} after it`,
    );
  if (/^error: unknown option '--(?:dry|plan|preview)/.test(error)) return other(`${verb} has no dry run`);
  if (error.startsWith("error: unknown option") && command.parent !== null) {
    const names = command.options.map(({ long = "" }) => long);
    return {
      kind: "options",
      text: `leave it out; ${verb} takes ${names.length === 0 ? "no options" : names.join(", ")}`,
    };
  }
  if (error.includes("cannot be used with option")) return other("leave out one of the two");
  if (!/^error: (?:missing required argument|too many arguments|required option)/.test(error))
    return undefined;
  const rest = given.toSpliced(given.indexOf(verb), 1);
  const most = command.registeredArguments.length;
  if (error.includes("too many") && most > 0 && !given.includes("--")) {
    const line = command.args
      .slice(most)
      .reduce((left, word) => left.toSpliced(left.lastIndexOf(word), 1), given);
    const limit = most === 1 ? "one at a time" : `at most ${most} arguments`;
    return other(`${verb} takes ${limit}, as in: ${commandLine(line)}`);
  }
  const values = error.includes("missing required argument") ? leftOut(command, candidates) : [];
  if (values.length === 0)
    return other(`for example: ${completed(error, command, given) ?? exampleOf(verb)}`);
  if (mustNotGuess(verb)) return other(`add the cluster's name: ${oneOf(values)}`);
  return correction(values.slice(0, 3).map((first) => [verb, first, ...rest]));
}

function correction(lines: readonly (readonly string[])[]): UsageRemedy {
  return { kind: "correction", text: `you may mean: ${lines.map(commandLine).join("\nor: ")}` };
}

/** Replaces a file with the name of its cluster if the command takes a name, as after Compose's `down -f FILE`. */
function withClusterName(
  line: readonly string[],
  root: Command,
  { clusters, fileOf }: Candidates,
): readonly string[] {
  const command = root.commands.find((one) => line.includes(one.name()));
  if (command?.registeredArguments[0]?.name() !== "name") return line;
  const nameOf = (file: string): string | undefined =>
    clusters().find((one) => fileOf(one) === path.resolve(file));
  return line.map((word) => (looksLikeFile(word) ? (nameOf(word) ?? word) : word));
}

/** These commands refuse some clusters, and must not act on a guess. */
function mustNotGuess(verb: string): boolean {
  return verb === "down" || verb === "upgrade";
}

function commandLine(line: readonly string[]): string {
  const [verb, ...rest] = line.map((word) =>
    word.replace(
      /^(--backend=)?(.*)$/s,
      (_, option = "", value: string) => `${String(option)}${withoutPassword(value)}`,
    ),
  );
  return printable(advise(verb as Exclude<Verb, "down" | "upgrade">, ...rest));
}

/** Answers a request that no command line can express. */
function elsewhere(
  error: string,
  command: Command,
  given: readonly string[],
  candidates: Candidates,
): string | undefined {
  const verb = command.name();
  const ownOptions = command.options.map(({ long = "" }) => long);
  const [, word = ""] = /^error: unknown (?:option|command) '([^'=]*)/.exec(error) ?? [];
  const at = given.findIndex((one) => one.startsWith(`${word}=`) || one === word);
  const next = given[at]?.split(/=(.*)/s)[1] ?? given[at + 1];
  const value = yamlText(next ?? "VALUE").replace(/^"(\d+[hms]?)"$/, "$1");
  if (verb === "down" && word === "--all") {
    const names = candidates.clusters();
    return `remove each cluster by its name${names.length === 0 ? `; to see the names: ${advise("ls")}` : `: ${names.join(", ")}`}`;
  }
  if (verb === "down" && /^--(?:dry|plan|preview)/.test(word))
    return `down has no dry run; to see what the cluster has: ${commandLine(["status", given.find((one) => one !== verb && !one.startsWith("-")) ?? "NAME"])}`;
  if (verb === "init" && /^(?:-f|--force|--overwrite)$/.test(word))
    return "init never overwrites a file, so delete the file first, and leave the option out";
  const output = given.includes("--json") ? given[given.indexOf("--json") + 1] : undefined;
  if (error.includes("too many") && output?.endsWith(".json") === true)
    return `--json prints to standard output, so write --json > ${printable(output)}`;
  if (/^(?:exec|ssh|shell|attach)$/.test(word)) return execRemedy(given.slice(at + 1));
  if (word === "restart")
    return `kill stops a node and starts it again: ${commandLine(["kill", next ?? "NAME", given[at + 2] ?? "leader"])}`;
  if (/^(?:scale|resize)$/.test(word))
    return `change count under agents in the cluster's file, and run: ${advise("up", candidates.fileOf(next ?? "") ?? "FILE")}`;
  const ofCommand = verb === "run" ? testCommandRemedy(error, given, candidates) : undefined;
  if (ofCommand !== undefined) return ofCommand;
  const versions = (next ?? "")
    .replace(/^mesos=/, "")
    .split(",")
    .filter(looksLikeVersion)
    .map(show);
  if (verb === "run" && /^--(?:exclude|skip|except|ignore)$/.test(word) && versions.length > 0)
    return `leave it out, and write this at the top of the file: exclude: [${versions.map((one) => `{ mesos: ${one} }`).join(", ")}]`;
  if (verb === "init" && word !== "" && versions.length > 0)
    return `leave it out, and then write this under axes in the new file: mesos: [${versions.join(", ")}]`;
  if (verb === "run" && /^--(?:format|junit|html|reporter)$/.test(word) && next !== "json")
    return `leave it out: every run writes junit.xml and report.html to its folder, which is in --out`;
  const settings: Readonly<Record<string, readonly [section: string, entry: string]>> = {
    "--timeout": verb === "run" ? ["test", `timeout: ${value}`] : ["cluster", `readyTimeout: ${value}`],
    "--agents": ["cluster", `agents: [{ count: ${value} }]`],
    "--masters": ["cluster", `masters: { count: ${value} }`],
    "--zookeeper": ["cluster", `zookeeper: { count: ${value} }`],
    "--image": ["cluster", `mesos: { image: ${value} }`],
    "--marathon": ["cluster", `marathon: ${looksLikeVersion(next ?? "") ? value : '"1.8.244"'}`],
    "--cpus": ["cluster", `agents: [{ resources: "cpus:${printable(next ?? "1")}" }]`],
    "--mem": ["cluster", `agents: [{ resources: "mem:${printable(next ?? "512")}" }]`],
    ...(verb === "up" && {
      "--hosts": [
        "cluster",
        `target: { kind: ssh, hosts: [${(next ?? "HOST").split(",").map(yamlText).join(", ")}] }`,
      ],
    }),
    "--resources": ["cluster", `agents: [{ resources: ${value} }]`],
    "--tls": ["cluster", "tls: true"],
    "--authentication": ["cluster", "authentication: true"],
    "--drill": ["test", `drill: ${value}`],
    "--env": ["test", `env: { ${printable(next?.split("=")[0] ?? "NAME")}: ... }`],
  };
  const written = word
    .replace(/^-e$/, "--env")
    .replace(/^--(?:on|ssh|host)$/, "--hosts")
    .replace(/^--wait$/, /^\d/.test(next ?? "") ? "--timeout" : "");
  // Other names are tried only if they cannot mean one of the command's own options.
  const [name = ""] =
    written in settings
      ? [written]
      : meantBy(written, ownOptions).length > 0
        ? []
        : meantBy(written, Object.keys(settings));
  const [section, entry] = settings[name] ?? [];
  if (section === undefined || !(verb === "run" || (verb === "up" && section === "cluster")))
    return undefined;
  const hasFile = given.some((one) => /\.ya?ml$/.test(one));
  const create = hasFile ? "" : `\nto create a file: ${advise("init", "cluster.yaml")}`;
  return `leave it out, and write this under ${section} in the file: ${entry}${create}`;
}

/** @param args a cluster's name, and perhaps a node and a command */
function execRemedy(args: readonly string[]): string {
  const [name = "NAME", ...rest] = args.filter((word) => !/^(?:--|-it|-ti)$/.test(word));
  const [node, ...command] = /^[a-z]+-\d+$/.test(rest[0] ?? "") ? rest : ["master-1", ...rest];
  const words = [`${name}-${node ?? ""}`, ...(command.length === 0 ? ["bash"] : command)];
  return `each node is a container, so use: docker exec -it ${printable(words.map((word) => shellWord(withoutPassword(word))).join(" "))}`;
}

/** Answers a `run` that has the test's command on the command line. */
function testCommandRemedy(
  error: string,
  given: readonly string[],
  candidates: Candidates,
): string | undefined {
  const args = given.slice(given.indexOf("run") + 1);
  const file = args.find(looksLikeFile);
  const isBare = file === undefined && error.includes("too many") && !args[0]?.startsWith("-");
  const start = args.includes("--") ? args.indexOf("--") + 1 : isBare ? 0 : args.length;
  if (start === args.length) return undefined;
  const files = candidates.files();
  const isOneCluster =
    file === undefined
      ? args.includes("--mesos")
      : files.some(({ name, kind }) => name === file && kind === "Cluster");
  if (isOneCluster && start > 0) return `for one cluster, use: ${commandLine(["up", ...args])}`;
  if (!error.includes("too many")) return undefined;
  const entry = `command: [${args.slice(start).map(yamlText).join(", ")}]`;
  if (file !== undefined)
    return `leave out -- and what follows, and write this under test in the file: ${entry}`;
  const matrix = files.find(({ kind }) => kind === "Matrix")?.name;
  const create = matrix === undefined ? `\nto create that file: ${advise("init", "matrix.yaml")}` : "";
  return `write ${entry} under test in a matrix file, and run: ${commandLine(["run", matrix ?? "matrix.yaml"])}${create}`;
}

/** Adds what is missing at the end of the user's line, with the value that the command's example has. */
function completed(error: string, command: Command, given: readonly string[]): string | undefined {
  const example = exampleOf(command.name()).split(" ").slice(2);
  const missing = command.options.filter(({ mandatory, long = "" }) => mandatory && !given.includes(long));
  if (command.args.length === 0 || error.includes("too many")) return undefined;
  const options = missing.flatMap(({ long = "" }) => [long, example[example.indexOf(long) + 1] ?? ""]);
  const required = command.registeredArguments.filter((one) => one.required).length;
  const isNameless = command.args[0] === example[1] || /^\w+-\d+$/.test(command.args[0] ?? "");
  return isNameless
    ? undefined
    : commandLine([...given, ...example.slice(command.args.length, required), ...options]);
}

/** Returns the possible values of the first argument, if that is the only one that is missing. */
function leftOut(command: Command, candidates: Candidates): readonly string[] {
  const wanted = command.registeredArguments.filter(({ required }) => required || command.name() === "down");
  if (command.args.length !== wanted.length - 1) return [];
  if (wanted[0]?.argChoices !== undefined) return wanted[0].argChoices;
  if (command.name() === "report") return candidates.runs().slice(0, 1);
  if (wanted[0]?.name() === "name") {
    const names = candidates.clusters();
    return names.includes(command.args[0] ?? "") ? [] : names;
  }
  if (wanted[0]?.name() !== "file") return [];
  const takesAnyFile = ["check", "plan"].includes(command.name());
  const files = candidates
    .files()
    .flatMap(({ name, kind }) => (takesAnyFile || kind === "Matrix" ? name : []));
  return files.includes("matrix.yaml") && !takesAnyFile ? ["matrix.yaml"] : files;
}

/** Returns the advice to print below the error that a cluster does not exist. */
export function unknownClusterRemedy(
  name: string,
  given: readonly string[],
  clusters: readonly string[],
): string {
  const at = given.lastIndexOf(name);
  const next = given[at + 1] ?? "";
  const owner = clusters.find((one) => name.startsWith(`${one}-`));
  const takesNode = ["logs", "kill", "start"].some((verb) => given.includes(verb));
  const [near] = [...meantBy(name, clusters), ...clusters.filter((one) => one.startsWith(name))];
  const isNode = takesNode && /^(?:leader|(?:master|agent|zookeeper|marathon)-\d+)$/.test(name);
  const [meant] = [
    ...(clusters.includes(next) ? [[next, name]] : []),
    ...(owner !== undefined && takesNode ? [[owner, name.slice(owner.length + 1)]] : []),
    ...(isNode ? clusters.map((one) => [one, name]) : []),
    ...(near === undefined ? [] : [[near]]),
  ];
  if (meant !== undefined && at >= 0)
    return `you may mean: ${commandLine(given.toSpliced(at, clusters.includes(next) ? 2 : 1, ...meant))}`;
  return `to create it: ${advise("up", "--name", name)}`;
}

/** Explains a `--version` that is followed by a version of Mesos. It would print ours, and exit with 0. */
export function misusedVersion(given: readonly string[]): string | undefined {
  const own = given.includes("--") ? given.slice(0, given.indexOf("--")) : given;
  const at = own.findIndex((word) => word === "--version" || word === "-V");
  const version = at < 0 ? undefined : own[at + 1];
  const [, option] = Object.entries(versionOptions).find(([verb]) => own.includes(verb)) ?? [];
  if (version === undefined || option === undefined || !/^v?\d[\w.-]*$/.test(version)) return undefined;
  return `error: --version prints our own version, and takes no value\nwrite ${option}${version} instead`;
}

/**
 * Explains a file that was given in place of a cluster's name.
 * @param fileOf returns the file from which a cluster was created
 */
export function fileForName(
  text: string,
  clusters: readonly string[],
  fileOf: (cluster: string) => string | undefined,
): { message: string; remedy: string } {
  const name = clusters.find((cluster) => fileOf(cluster) === path.resolve(text));
  return {
    message: `${show(text)} is a file, but this command takes the name of a cluster`,
    remedy:
      name === undefined
        ? `to create its cluster: ${advise("up", text)}; to see the names: ${advise("ls")}`
        : `write ${name}`,
  };
}
