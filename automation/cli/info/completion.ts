import { LABEL } from "../../../core/model/labels";
import type { Command, Option } from "commander";
import { allVersions } from "../../../core/mesos/versions";

export const shells = ["bash", "zsh", "fish"] as const;
export type Shell = (typeof shells)[number];

/**
 * The source of an argument's shell completions: either a fixed list of words, or an `sh` script that prints the
 * words. The script receives the cluster name as `$1`.
 */
type Source = { readonly words: string } | { readonly program: string };

const container = (label: string, filter = ""): string =>
  `docker container ls --all --filter "label=${LABEL.cluster}${filter}" --format "{{.Label \\"${label}\\"}}"`;
// List clusters with docker rather than with our CLI, which takes ten times as long to start. Remote clusters
// are found through their folders in the state directory.
const clusters = `{ ${container(LABEL.cluster)}; ls "\${XDG_STATE_HOME:-$HOME/.local/state}/mesos-matrix/stacks"; } 2>/dev/null | sort -u`;
const nodes = `${container(LABEL.node, "=$1")} 2>/dev/null`;

const versions = allVersions().map(({ tag }) => tag);

const takesValue = ({ required, optional }: Option): boolean => required || optional;

/** Returns the completions for an option's value, or undefined if it is a file name or free text. */
function valueOf({ argChoices, flags }: Option): Source | undefined {
  const words = argChoices ?? (flags.endsWith("<version>") ? versions : undefined);
  return words === undefined ? undefined : { words: words.join(" ") };
}

/**
 * Returns the completions for each of a command's arguments. An entry is undefined for a file name or free
 * text.
 */
function argumentsOf({ registeredArguments }: Command): (Source | undefined)[] {
  return registeredArguments.map((argument) => {
    if (argument.argChoices !== undefined) return { words: argument.argChoices.join(" ") };
    if (argument.name() === "name") return { program: clusters };
    return argument.name() === "node" ? { program: `echo leader; ${nodes}` } : undefined;
  });
}

/** The shell script that completes commands, options, option values, and cluster and node names. */
export function completion(root: Command, shell: Shell): string {
  return shell === "fish" ? fish(root) : `${shell === "zsh" ? zshReadsBash : ""}${bash(root)}`;
}

const zshReadsBash = "autoload -U +X compinit && compinit\nautoload -U +X bashcompinit && bashcompinit\n";

function bash(root: Command): string {
  const offers = new Map<string, string[]>();
  const offer = (place: string, source: Source | undefined): void => {
    if (source === undefined) return;
    const words = "words" in source ? `"${source.words}"` : `$(set -- "\${given[1]}"; ${source.program})`;
    offers.set(words, [...(offers.get(words) ?? []), place]);
  };
  const optionsOf = ({ options }: Command): Source => ({
    words: options.map(({ long }) => long ?? "").join(" "),
  });
  offer('" 0"', { words: root.commands.map((command) => command.name()).join(" ") });
  offer('" -"', optionsOf(root));
  for (const option of root.options) offer(`*" ${option.long ?? ""}"`, valueOf(option));
  for (const command of root.commands) {
    const name = command.name();
    const places = argumentsOf(command);
    places.forEach((source, i) => offer(`"${name} ${i + 1}"`, source));
    offer(places.length === 0 ? `"${name} "[-1]` : `"${name} -"`, optionsOf(command));
    for (const option of command.options) offer(`"${name} ${option.long ?? ""}"`, valueOf(option));
  }
  const valued = [root, ...root.commands].flatMap(({ options }) =>
    options.filter(takesValue).map(({ long }) => long ?? ""),
  );
  return `_mesos_matrix() {
  local word=\${COMP_WORDS[COMP_CWORD]} given=() place= words= i
  # Bash makes three words of --keep=always.
  [[ $word != = ]] || word=
  for ((i = 1; i < COMP_CWORD; i++)); do
    case \${COMP_WORDS[i]} in
      --) return ;;
      ${[...new Set(valued)].join(" | ")}) place=\${COMP_WORDS[i++]}; [[ \${COMP_WORDS[i]} != = ]] || ((i++)) ;;
      -*) ;;
      *) given+=("\${COMP_WORDS[i]}") ;;
    esac
  done
  # Else the word is the value of the option before it.
  if ((i == COMP_CWORD)); then
    case $word in -*) place=- ;; *) place=\${#given[@]} ;; esac
  fi
  case "\${given[0]} $place" in
${[...offers].map(([words, places]) => `    ${places.join(" | ")}) words=${words} ;;`).join("\n")}
  esac
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _mesos_matrix mesos-matrix
`;
}

function fish(root: Command): string {
  const quoted = (text: string): string => `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
  const offered = (source: Source): string =>
    quoted("words" in source ? source.words : `(sh -c ${quoted(source.program)} sh (commandline -opc)[3])`);
  const optionsOf = (command: Command, here: string): string[] =>
    command.options.map((option) => {
      const source = valueOf(option);
      const value = source === undefined ? (takesValue(option) ? " -r" : "") : ` -x -a ${offered(source)}`;
      return `${here} -l ${(option.long ?? "").slice(2)} -d ${quoted(option.description)}${value}`;
    });
  const all = "complete -c mesos-matrix";
  return [
    ...optionsOf(root, all),
    ...root.commands.flatMap((command) => {
      const seen = `__fish_seen_subcommand_from ${command.name()}`;
      return [
        `${all} -n __fish_use_subcommand -f -a ${command.name()} -d ${quoted(command.summary())}`,
        ...optionsOf(command, `${all} -n '${seen}'`),
        ...argumentsOf(command).flatMap((source, i) =>
          source === undefined
            ? []
            : [
                `${all} -n '${seen}; and test (count (commandline -opc)) = ${i + 2}' -f -a ${offered(source)}`,
              ],
        ),
      ];
    }),
    "",
  ].join("\n");
}
