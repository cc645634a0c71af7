// Pure.
/** Mesos refuses an id that is too long for a folder's name (apache/mesos src/common/validation.cpp). */
export const longestId = 255;

const longest = 2000;
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?:-\d+|-[SO]\d+)?/gi;
const address = /\b\d{1,3}(?:\.\d{1,3}){3}\b/g;
const temporary = /\/tmp\/\S+/g;

/**
 * Replaces what differs between any two runs with `#`: ids, addresses, ports, times, temporary folders and hidden values. Short
 * numbers remain, because `exit 0` is not `exit 1`.
 */
export function withoutIds(text: string): string {
  return text
    .slice(0, longest)
    .replace(/\[secret[^\]]*\]/g, "#")
    .replace(uuid, "#")
    .replace(address, "#")
    .replace(temporary, "#")
    .replace(/[a-z\d]+/gi, (word) =>
      /\d/.test(word) && (word.length > 5 || /\d{4}/.test(word)) ? "#" : word,
    );
}

/** Also replaces short numbers, so that `worker-1` and `worker-2` become the same. */
export function withoutNumbers(text: string): string {
  return withoutIds(text).replace(/\d+/g, "#");
}

/** Shortens text from the wire for use in a sentence. */
export function excerpt(text: string, room = 80): string {
  const line = text.slice(0, longest).replace(/\s+/g, " ").trim();
  return line.length <= room ? line : `${line.slice(0, room - 1).replace(/[\ud800-\udbff]$/, "")}…`;
}
