import { testValueRule } from "./fields/test-variables";
import { show } from "./problems/wording";

/** Shell operators. Users almost never intend to pass these as literal arguments. */
const shellOperators = ["&&", "||", ";", "|&", "2>&1"];
const shells = /(?:^|\/)(?:ba|da|z|k)?sh$/;

/**
 * Warns if a command contains shell syntax, because commands are not run by a shell. It is only a warning, since the
 * user may mean the characters literally.
 */
export function shellSyntaxWarnings(key: string, command: readonly string[]): string[] {
  const [program = ""] = command;
  if (shells.test(program)) return [];
  const variables = command.flatMap((word) => {
    const finding = testValueRule(word);
    return finding === undefined ? [] : [`test.${key}: ${finding.message}\n  ${finding.cure}`];
  });
  const word = command.find((one) => shellOperators.includes(one));
  if (word !== undefined) {
    return [
      `test.${key}: no shell reads the command, so ${program} gets ${show(word)} as an argument\n  write [sh, -c, ${show(command.join(" "))}]`,
    ];
  }
  if (!/^[\w.-]+\s+\S/.test(program)) return variables;
  const parts = program.split(/\s+/);
  const meant = parts.some((part) => shellOperators.includes(part)) ? ["sh", "-c", show(program)] : parts;
  return [
    `test.${key}: the program is called ${show(program)}, with the space\n  write [${meant.join(", ")}]`,
  ];
}
