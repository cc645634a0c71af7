import { testValueRule } from "../fields/test-variables";
import { show } from "../../validation/fault";
import { inlineValue } from "../../validation/mistake";

/** Shell operators. Users almost never intend to pass these as literal arguments. */
const shellOperators = ["&&", "||", ";", "|&", "2>&1"];
const shells = /(?:^|\/)(?:ba|da|z|k)?sh$/;
const password = /\$\{MESOS_MATRIX_SECRET\}|\$MESOS_MATRIX_SECRET\b/g;

/**
 * Warns if a command contains shell syntax, because commands are not run by a shell. It is only a warning, since the
 * user may mean the characters literally.
 */
export function shellSyntaxWarnings(key: string, command: readonly string[]): string[] {
  return [...(key === "command" ? passwordWarnings(command) : []), ...syntaxWarnings(key, command)];
}

/** Warns of a variable whose value is meant to come from the user's shell. */
export function unexpandedVariables(env: Readonly<Record<string, unknown>> = {}): string[] {
  return Object.entries(env).flatMap(([key, value]) => {
    if (typeof value === "string" && /^MESOS_MATRIX_\w+$/.test(value))
      return `test.env.${key}: ${show(value)} reaches the test as text\n  write "\${${value}}"`;
    const foreign = typeof value === "string" ? placeholderWarnings(`env.${key}`, value) : [];
    if (foreign.length > 0) return foreign;
    const [, name] = /^\$\{?(?!MESOS_)([A-Z]\w*)\}?$/.exec(typeof value === "string" ? value : "") ?? [];
    if (name === undefined) return [];
    return `test.env.${key}: ${show(value)} reaches the test unchanged, because no shell reads it\n  write { secret: { env: ${name} } }`;
  });
}

/** Warns of another tool's placeholder for the master or the version, such as `${{ matrix.mesos }}`. */
function placeholderWarnings(key: string, text: string): string[] {
  const [written, name] =
    /(?:\$\{\{ ?(?:matrix\.)?|(?:\{\{ ?|\$\{)(?:matrix|cluster)\.)(master|mesos|version) ?\}\}?/.exec(text) ??
    [];
  if (written === undefined || key === "build") return [];
  const ours = name === "master" ? "MASTER" : "MESOS_VERSION";
  return [`test.${key}: ${show(written)} reaches the test unchanged\n  write \${MESOS_MATRIX_${ours}}`];
}

/** We do not replace the password in a command, so only the script after a shell's `-c` can refer to it. */
function passwordWarnings(command: readonly string[]): string[] {
  const shell = command.findIndex((word) => shells.test(word));
  const option = shell < 0 ? -1 : command.findIndex((word, i) => i > shell && /^-[a-z]*c[a-z]*$/.test(word));
  const script = option < 0 ? -1 : command.findIndex((word, i) => i > option && !word.startsWith("-"));
  const [written] = command.flatMap((word, i) => (i === script ? [] : (word.match(password) ?? [])));
  if (written === undefined) return [];
  return [
    `test.command: ${show(written)} reaches the test unchanged, because other users could read a password in its arguments\n  read MESOS_MATRIX_SECRET from the environment, or pass it on under test.env`,
  ];
}

function syntaxWarnings(key: string, command: readonly string[]): string[] {
  const [program = ""] = command;
  if (shells.test(program)) return [];
  const variables = command.flatMap((word) => {
    const finding = testValueRule(key === "command" ? word.replaceAll(password, "") : word);
    return finding === undefined
      ? placeholderWarnings(key, word)
      : [`test.${key}: ${finding.message}\n  ${finding.remedy}`];
  });
  const word = command.find((one) => shellOperators.includes(one));
  if (word !== undefined) {
    return [
      `test.${key}: no shell reads the command, so ${program} gets ${show(word)} as an argument\n  write ${inlineValue(["sh", "-c", command.join(" ")])}`,
    ];
  }
  if (!/^[\w.-]+\s+\S/.test(program)) return variables;
  return [
    `test.${key}: the program is called ${show(program)}, with the space\n  make each word an item of its own, or write ["sh", "-c", "..."]`,
  ];
}
