import { type Rule, show } from "./fault";

const MAX_LENGTH = 40;

/**
 * Checks a name that will appear in container names, hostnames and labels. It must be valid for Docker and DNS, and
 * leave room for our suffixes (a DNS label has at most 63 characters: RFC 1035, section 2.3.4).
 */
export const nameRule: Rule<string> = (name) => {
  if (name.length <= MAX_LENGTH && /^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?$/.test(name)) return undefined;
  const why =
    name.length > MAX_LENGTH
      ? `has ${name.length} characters, but a container's name has room for only ${MAX_LENGTH}`
      : "is not a valid name for Docker and DNS (at most 40 characters: a-z, 0-9 and inner hyphens)";
  return { message: `${show(name)} ${why}`, remedy: `write ${nearestName(name)}` };
};

/** Derives a valid name from any text, falling back to `cluster`. */
export function nearestName(text: string): string {
  const name = text
    .slice(0, 1000)
    .normalize("NFKD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-/, "")
    .slice(0, MAX_LENGTH)
    .replace(/-$/, "");
  return name === "" ? "cluster" : name;
}

/**
 * Checks the format of a Google Cloud project id. Source:
 * https://cloud.google.com/resource-manager/docs/creating-managing-projects
 */
export const projectRule: Rule<string> = (id) =>
  /^[a-z][a-z0-9-]{4,28}[a-z0-9]$/.test(id)
    ? undefined
    : {
        message: `${show(id)} is not a project id: 6 to 30 of a-z, 0-9 and hyphens, beginning with a letter`,
        remedy:
          "write what `gcloud projects list` shows as PROJECT_ID, or leave it out if GOOGLE_PROJECT names it",
      };
