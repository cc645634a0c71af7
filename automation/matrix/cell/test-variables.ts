import { passwordVariable } from "../../cluster/test-access";

/**
 * Expands tokens such as `${MESOS_MATRIX_MASTER}` in `test.command` or `test.env`. Unknown names are left
 * alone, because a shell in the command may define them.
 */
export function withVariables(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\{(MESOS_MATRIX_\w+)\}/g, (written, name: string) =>
    Object.hasOwn(variables, name) ? (variables[name] ?? written) : written,
  );
}

/** Expands a command's tokens. The password is left to a shell, so that it is in no argument of a process of ours. */
export function commandWithVariables(
  command: readonly string[],
  all: Readonly<Record<string, string>>,
): string[] {
  const { [passwordVariable]: _, ...variables } = all;
  return command.map((word) => withVariables(word, variables));
}
