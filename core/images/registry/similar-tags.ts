import { editDistance } from "../../base/nearest";
import { byNumbers } from "../../base/text";

const maxSuggestions = 5;

/** Finds the tags that are most similar to a missing tag. Tags that share the longest prefix with it come first. */
export function nearTags(wanted: string, tags: readonly string[]): string[] {
  const ranked = tags
    .filter((tag) => tag.length <= 128)
    .map((tag) => ({ tag, common: commonPrefixLength(wanted, tag), distance: editDistance(wanted, tag) }))
    .sort((a, b) => b.common - a.common || a.distance - b.distance || byNumbers(b.tag, a.tag));
  return ranked.slice(0, maxSuggestions).map(({ tag }) => tag);
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
