// Corrects a command line that the parser refuses, by trying small edits until it accepts one.
import type { Command, Option } from "commander";
import { meantBy, sharingWords } from "../../core/validation/other-words";
import { ourCommandFor } from "./help";

type Line = readonly string[];

/** The parser's complaint, and the command that it was parsing. */
interface Refusal {
  readonly error: string;
  readonly command: Command;
}

/** How each command takes a version of Mesos. */
export const versionOptions: Readonly<Record<string, string>> = {
  up: "--mesos ",
  lend: "--mesos ",
  upgrade: "--to ",
  run: "--only mesos=",
  versions: "--since ",
};

/** Our options for those of other tools that take another value. A pattern matches an option's name and the next argument. */
const idioms: readonly (readonly [theirs: RegExp, ours: Line])[] = [
  [/^(?:p|ports?|publish) (?:5050|8080)\b/, ["--fixed-ports"]],
  [/^(?:serial|sequential|runInBand|no-parallel) /, ["--concurrency", "1"]],
  [/^log-?level (?:debug|trace|verbose)/i, ["--verbose"]],
  [/^(?:format|reporter) json$/, ["--json"]],
  [/^simulat(?:or|ed?) /, ["--image", "simulator"]],
  [/^ha /, ["--masters", "3"]],
];

export const looksLikeVersion = (word: string): boolean => /^v?\d+\.[\w.,*-]+$/.test(word);
export const looksLikeFile = (word: string): boolean => /\.(?:ya?ml|json)$/.test(word);

/**
 * Returns the closest line that parses, or undefined.
 * @param parser creates a parser whose commands do nothing
 * @param kindOf returns the `kind` of a file in the working directory
 * @param firstOf returns the value of a command's first argument, if that is missing and has only one candidate
 */
export function corrected(
  given: Line,
  parser: () => Command,
  kindOf: (file: string) => string | undefined,
  firstOf: (command: Command) => string | undefined,
): Line | undefined {
  let tries = 40;
  const search = (line: Line, edits: number): Line | undefined => {
    const refusal = refusalOf(line, parser());
    if (refusal === undefined) return line;
    const { error, command } = refusal;
    const first = error.includes("missing required argument") ? firstOf(command) : undefined;
    const completed = first === undefined ? [] : [line.toSpliced(line.indexOf(command.name()) + 1, 0, first)];
    for (const next of edits === 0 ? [] : [...completed, ...editsOf(line, refusal, kindOf)]) {
      const found = tries-- > 0 ? search(next, edits - 1) : undefined;
      if (found !== undefined) return found;
    }
    return undefined;
  };
  const split = (word: string, i: number): string[] =>
    word.startsWith("--") && !given.slice(0, i).includes("--")
      ? word.replace(/(?<!^--keep)=true$/, "").split(/=(.*)/s, 2)
      : [word];
  return search(given.flatMap(split), 4);
}

function refusalOf(line: Line, root: Command): Refusal | undefined {
  let error = "";
  let refused = root;
  const ignore = (): void => undefined;
  for (const command of [root, ...root.commands]) {
    const outputError = (text: string): void => {
      error = text;
      refused = command;
    };
    command.configureOutput({ writeOut: ignore, writeErr: ignore, outputError });
  }
  try {
    root.parse(line, { from: "user" });
    return undefined;
  } catch {
    return { error, command: refused };
  }
}

function editsOf(
  line: Line,
  { error, command }: Refusal,
  kindOf: (file: string) => string | undefined,
): Line[] {
  const [, word] = /^error: unknown command '(.*)'/.exec(error) ?? [];
  if (word !== undefined) return commandEdits(line, line.indexOf(word), command, kindOf);
  const options = [...command.options, ...(command.parent?.options ?? [])];
  const own = line.includes("--") ? line.slice(0, line.indexOf("--")) : line;
  const unknown = own.findIndex(
    (one) => /^--?[a-z]/i.test(one) && !options.some(({ long, short }) => one === long || one === short),
  );
  if (unknown >= 0) return optionEdits(line, unknown, command, options);
  const [, value = "", choices] =
    /(?:argument|value) '(.*?)' is invalid.* choices are (.*)\./.exec(error) ?? [];
  if (choices !== undefined) return choiceEdits(line, line.lastIndexOf(value), choices.split(", "));
  const [, swallowed = ""] = /<n>' argument '(.*?)' is invalid/.exec(error) ?? [];
  if (looksLikeFile(swallowed))
    return [line.toSpliced(line.indexOf(swallowed), 0, error.includes("--concurrency") ? "auto" : "1")];
  const bare = options.find(({ flags }) => error.includes(`option '${flags}' argument missing`));
  const usual =
    bare?.long === "--concurrency"
      ? "auto"
      : bare?.flags.endsWith("<n>") === true
        ? "1"
        : bare?.argChoices?.length === 1 && bare.argChoices[0];
  if (typeof usual === "string") return [[...line, usual]];
  return /^error: (?:too many arguments|required option)/.test(error) ? valueEdits(own, command) : [];
}

function commandEdits(
  line: Line,
  at: number,
  root: Command,
  kindOf: (file: string) => string | undefined,
): Line[] {
  const [word = "", next = ""] = line.slice(at);
  const verbs = root.commands.map((command) => command.name());
  if (looksLikeFile(word)) {
    const verb = kindOf(word) === "Cluster" ? "up" : "run";
    return [verbs.includes(next) ? line.toSpliced(at, 2, next, word) : line.toSpliced(at, 0, verb)];
  }
  const verbFor = (one: string): string[] => [ourCommandFor(one) ?? meantBy(one, verbs)[0] ?? []].flat();
  // As in `cluster create`, `get clusters` and `stack rm`.
  const isGroup = /^(?:clusters?|matrix|stack|get|compose|mesos)$/.test(word);
  const asRun = root.commands
    .find((one) => one.name() === "run")
    ?.options.some(({ long }) => long === `--${word}`);
  return [
    ...(asRun === true ? [[...line.with(at, "run"), `--${word}`]] : []),
    ...(/^(?:list|show|get)$/.test(word) && /^(?:versions|logs|report|env|status)$/.test(next)
      ? [line.toSpliced(at, 1)]
      : []),
    ...(isGroup ? verbFor(next).map((verb) => line.toSpliced(at, 2, verb)) : []),
    ...verbFor(word).flatMap((verb) => [
      ...(/^clusters?$/.test(next) ? [line.toSpliced(at, 2, verb)] : []),
      line.with(at, verb),
    ]),
  ];
}

function optionEdits(line: Line, at: number, command: Command, options: readonly Option[]): Line[] {
  const [written = "", next = "-"] = line.slice(at);
  const name = written.replace(/^-+/, "");
  const verb = command.name();
  const names = options.map((option) => option.name());
  const missing = options.flatMap((one) =>
    one.mandatory && !line.includes(one.long ?? "") ? one.name() : [],
  );
  const hasValue = !next.startsWith("-");
  const without = line.toSpliced(at, 1);
  if (looksLikeFile(next) && /^(?:f|c|file|config|matrix|cluster)$/.test(name))
    return [verb === "start" ? without.with(without.indexOf(verb), "up") : without];
  // `start` is for a stopped node.
  if (verb === "start" && /^(?:mesos|image|masters|agents|ttl)$/.test(name))
    return [line.with(line.indexOf(verb), "up")];
  if (verb === "up" && /^(?:dry(?:.?run)?|plan|preview|check|diff)$/.test(name))
    return [without.with(without.indexOf(verb), "preview")];
  if (/^(?:agent|master|zookeeper)$/.test(name) && /^\d+$/.test(next) && /^(?:kill|logs|start)$/.test(verb))
    return [line.toSpliced(at, 2, `${name}-${next}`)];
  const [, ours] =
    idioms.find(
      ([theirs, [option = ""]]) => theirs.test(`${name} ${next}`) && names.includes(option.slice(2)),
    ) ?? [];
  if (ours !== undefined) return [line.toSpliced(at, hasValue && !looksLikeFile(next) ? 2 : 1, ...ours)];
  const place = command.registeredArguments.findIndex((one) => meantBy(name, [one.name()]).length > 0);
  const rest = line.toSpliced(at, 2);
  const asArgument = rest.toSpliced(place === 0 ? rest.indexOf(verb) + 1 : rest.length, 0, next);
  const isVersion = looksLikeVersion(next) && /mesos|version|release|^v$/.test(name);
  const renamed = (others: readonly string[]): Line[] => others.map((one) => line.with(at, `--${one}`));
  return [
    ...(names.includes(next) && /^(?:o|output|format)$/.test(name)
      ? [line.toSpliced(at, 2, `--${next}`)]
      : []),
    ...(isVersion ? withVersionOption(without, at, verb) : []),
    ...renamed([...meantBy(name, names), ...names.filter((one) => name.length > 2 && one.startsWith(name))]),
    ...(place >= 0 && hasValue ? [asArgument] : []),
    ...(hasValue ? renamed(missing) : []),
    ...(/^no-(?:clean-?up|destroy|teardown|rm)$/.test(name)
      ? [line.toSpliced(at, 1, "--keep", ...(verb === "run" ? ["always"] : []))]
      : []),
    ...options.flatMap(({ long = "", argChoices = [] }) =>
      argChoices
        .filter((choice) => [`--${choice}`, `${long}-${choice}`].includes(written))
        .map((choice) => line.toSpliced(at, 1, long, choice)),
    ),
    ...renamed(name.startsWith("no-") ? [] : sharingWords(name, names).filter((one) => !one.includes("-"))),
    ...renamed(
      name.length === 1 && !/^(?:down|gc)$/.test(verb) && !/[dfayn]/.test(name)
        ? names.filter((one) => one.startsWith(name))
        : [],
    ),
    ...(verb === "status" && /^(?:a|all)$/.test(name) ? [without.with(without.indexOf(verb), "ls")] : []),
    ...(name === "leader" ? [line.with(at, name)] : []),
    // What these ask for in other tools happens here anyway.
    ...(verb !== "init" &&
    /^(?:d|detach|wait|y|yes|f|force|a|all|build|rm|volumes|fix|last|latest|skip-preview)$/.test(name)
      ? [without]
      : []),
  ];
}

function choiceEdits(line: Line, at: number, choices: readonly string[]): Line[] {
  const value = line[at] ?? "";
  // The option took the next argument for its value.
  if (looksLikeFile(value)) return [line.toSpliced(at, 0, choices.at(-1) ?? "")];
  const before = line[at - 1] ?? "";
  if (choices.includes(before)) return [line.toSpliced(at - 1, 2, value, before)];
  return [...meantBy(value, choices), ...sharingWords(value, choices)].map((one) => line.with(at, one));
}

/** Puts an option before a value that was given as an argument. */
function valueEdits(line: Line, command: Command): Line[] {
  if (command.registeredArguments.some(({ variadic }) => variadic)) return [];
  const missing = command.options.find((one) => one.mandatory && !line.includes(one.long ?? ""));
  return command.args.flatMap((value) => {
    const at = line.findIndex((word, i) => word === value && line[i - 1]?.startsWith("--") !== true);
    const takes = (option: Option): boolean =>
      option.argChoices?.includes(value) ??
      (option === missing && (option.parseArg !== undefined || looksLikeVersion(value)));
    if (at < 0) return [];
    // The value may continue that of the option before it.
    const [option, first = ""] = line.slice(Math.max(at - 2, 0), at);
    const joint = option === "--on" ? "," : option === "--only" && !first.includes("=") ? "=" : undefined;
    return [
      ...(joint === undefined || looksLikeFile(value)
        ? []
        : [line.toSpliced(at - 1, 2, first + joint + value)]),
      ...command.options.filter(takes).map(({ long = "" }) => line.toSpliced(at, 0, long)),
      ...(looksLikeVersion(value) ? withVersionOption(line, at, command.name()) : []),
      ...(/^\w+=/.test(value) ? [line.toSpliced(at, 0, "--only")] : []),
    ];
  });
}

function withVersionOption(line: Line, at: number, verb: string): Line[] {
  const option = versionOptions[verb];
  const versions = (line[at] ?? "").split(",");
  if (option === undefined || (versions.length > 1 && verb !== "run")) return [];
  return [line.toSpliced(at, 1, ...versions.flatMap((version) => `${option}${version}`.split(" ")))];
}
