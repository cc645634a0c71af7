// Finds what a Dockerfile reads besides its context. Source: moby/buildkit frontend/dockerfile/docs/reference.md.

/**
 * Lists the images that a Dockerfile builds on or copies from. Returns undefined if
 * only Docker can tell what it reads, as with a URL or a name that we cannot work out.
 */
export function imagesIn(dockerfile: string, given: Readonly<Record<string, string>>): string[] | undefined {
  if (/^#\s*escape\s*=\s*`/im.test(dockerfile)) return undefined;
  const instructions = dockerfile
    .replaceAll(/^[ \t]*#.*\n/gm, "")
    .replaceAll(/\\[ \t]*\r?\n/g, "")
    .split("\n")
    .map((line) => line.trim().replaceAll(/["']/g, "").split(/\s+/));
  const values = new Map<string, string>();
  const bases: string[] = [];
  const sources: string[] = [];
  const stages: string[] = [];
  let isGlobal = true;
  for (const [keyword = "", ...words] of instructions) {
    const verb = keyword.toUpperCase();
    // Only the arguments before the first stage can be part of an image's name.
    if (verb === "ARG" && isGlobal)
      for (const [name = "", ...rest] of words.map((word) => word.split("="))) {
        const value = given[name] ?? (rest.length === 0 ? undefined : expanded(rest.join("="), values));
        if (value !== undefined) values.set(name, value);
      }
    if (verb === "FROM") {
      isGlobal = false;
      const [written = "", , stage] = words.filter((word) => !word.startsWith("--"));
      const base = expanded(written, values);
      // In `FROM nginx AS nginx`, the first name is still an image's.
      if (!stages.includes(base.toLowerCase())) bases.push(base);
      if (stage !== undefined) stages.push(stage.toLowerCase());
    }
    if (
      verb === "ADD" &&
      words.slice(0, -1).some((word) => /:\/\/|@.*:|\$/.test(word) && !word.startsWith("--"))
    )
      if (!words.some((word) => word.startsWith("--checksum="))) return undefined;
    if (verb === "COPY" || verb === "RUN")
      sources.push(
        ...words.flatMap((word) => /^--(?:from=|mount=(?:.*,)?from=)([^,]+)/.exec(word)?.[1] ?? []),
      );
  }
  // A stage's number or name could be mistaken for the beginning of an image's id.
  const copied = sources.filter((name) => !/^\d+$/.test(name) && !stages.includes(name.toLowerCase()));
  const others = [...bases, ...copied].filter((name) => name !== "scratch");
  return others.every((name) => /^\w[\w./:@-]*$/.test(name)) ? [...new Set(others)] : undefined;
}

/** Leaves an expression that we do not know, or a variable without a value, as it is. */
function expanded(text: string, values: ReadonlyMap<string, string>): string {
  return text.replaceAll(
    /\$(?:(\w+)|\{(\w+)(?::-([^}$]*))?\})/g,
    (written, bare?: string, braced?: string, otherwise?: string) => {
      const value = values.get(bare ?? braced ?? "");
      return (value === "" ? undefined : value) ?? otherwise ?? value ?? written;
    },
  );
}
