/** Quotes any text as one argument for a POSIX shell. */
export function shellQuoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes text as one argument for a POSIX shell, but only if it contains special characters. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : shellQuoted(text);
}

/** Builds a command line that pipes text to a command, which may be a compound one. */
export function withStdin(text: string, command: string): string {
  return `printf %s ${shellQuoted(text)} | { ${command}\n}`;
}

/** Generates shell variable assignments to prepend to a script. */
export function shellVariables(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${shellWord(value)}\n`)
    .join("");
}
