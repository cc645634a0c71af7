/** Joins names for a message: `agent-1`, `agent-1 and agent-2`, `agent-1, agent-2 and 7 more`. */
export function list(names: readonly string[], limit = 6): string {
  if (names.length <= 1) return names[0] ?? "";
  if (names.length <= limit) return `${names.slice(0, -1).join(", ")} and ${names.at(-1) ?? ""}`;
  return `${names.slice(0, limit - 1).join(", ")} and ${names.length - limit + 1} more`;
}

/** Formats a count with its noun: `1 agent`, `3 agents`. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
