import { type Rule, show } from "./fault";
import { filled, placeholderRule } from "./image-rules";

/*
 * Docker's grammar of image references: https://pkg.go.dev/github.com/distribution/reference. The first part is a
 * registry's host if it contains a dot or a colon, or is `localhost`.
 */
const HOST = /^(?:[A-Za-z0-9]|[A-Za-z0-9][A-Za-z0-9-]*[A-Za-z0-9])(?:\.[A-Za-z0-9-]+)*(?::\d{1,5})?$/;
const PART = /^[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*$/;
const TAG = /^\w[\w.-]{0,127}$/;

/**
 * Checks a repository name without a tag, such as `registry.example.com:5000/team/mesos`. It may contain `{version}`.
 */
export const repositoryRule: Rule<string> = (repository) => {
  if (isRepository(filled(repository, "1.0.0"))) return undefined;
  return {
    message: `${show(repository)} is not a valid repository name (an optional registry host, then lower-case words joined by / . _ or -)`,
    remedy: "write it like my/mesos or registry.example.com:5000/my/mesos, without a tag",
  };
};

/** Checks an image tag, which may contain `{version}` as a placeholder for the Mesos version. */
export const tagRule: Rule<string> = (tag) => {
  const unknown = /\{[^}]*\}?/.exec(tag.replaceAll("{version}", ""))?.[0];
  if (unknown !== undefined) {
    return {
      message: `${show(tag)} contains ${show(unknown)}, and only {version} is filled in`,
      remedy: 'write "{version}" where the Mesos version belongs',
    };
  }
  if (TAG.test(filled(tag, "1.0.0"))) return undefined;
  return {
    message: `${show(tag)} is not a valid tag (at most 128 letters, digits, _ . and -, not starting with . or -)`,
    remedy: 'write it like "{version}" or "{version}-ubuntu"',
  };
};

/**
 * Checks a full image reference such as `node:26`, `registry.example.com:5000/team/tests@sha256:...` or `sha256:...`.
 */
const referenceRule: Rule<string> = (reference) => {
  const digest = /(?:^|@)sha256:[0-9a-f]{64}$/;
  const named = reference.replace(digest, "");
  const colon = named.lastIndexOf(":");
  const tagged = colon > named.lastIndexOf("/");
  const [repository, tag] = tagged ? [named.slice(0, colon), named.slice(colon + 1)] : [named, "latest"];
  const isValid = named === "" ? digest.test(reference) : isRepository(repository) && TAG.test(tag);
  return isValid
    ? undefined
    : {
        message: `${show(reference)} is not a valid image name`,
        remedy: "write a lower-case repository without a scheme, and then :TAG or @sha256:DIGEST",
      };
};

/** Checks an image reference in which `{version}` is filled in. */
export const versionedReferenceRule: Rule<string> = (reference) => {
  const isValid = referenceRule(filled(reference, "1.0.0")) === undefined;
  return placeholderRule(reference) ?? (isValid ? undefined : referenceRule(reference));
};

/** Tells Docker's name of an image from the name of one of our sources, which is a single word. */
export const referencePattern = /[/:]/;

/** Splits a reference at its last colon. Joining the parts with a colon also restores a digest. */
export function splitReference(reference: string): { readonly repository: string; readonly tag: string } {
  const [, repository = reference, tag = "latest"] = /^(.+):([^:/]+)$/.exec(reference) ?? [];
  return { repository, tag };
}

/** Whether the text is a valid Docker repository name, with or without a registry host. */
export function isRepository(repository: string): boolean {
  if (repository.length > 255) return false;
  const parts = repository.split("/");
  const hosted = isHosted(repository);
  return (
    (!hosted || HOST.test(parts[0] ?? "")) && parts.slice(hosted ? 1 : 0).every((part) => PART.test(part))
  );
}

/** Whether a repository starts with a registry host. */
export function isHosted(repository: string): boolean {
  const [first = "", ...rest] = repository.split("/");
  return rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
}
