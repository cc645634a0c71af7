import * as path from "node:path";
import type { ClusterSpec, TestSpec } from "../../../core/config/spec";
import { PreconditionError } from "../../../core/base/errors";
import { contentsOf, secretVariables } from "../../../core/plan/contents";
import { imageSources } from "../../../core/images/resolve";
import { hasFiles, pathOf } from "../../../core/images/sources/user-image";
import { readContents } from "../../../core/system/secrets";

/**
 * Returns warnings about the secrets and image sources that this machine lacks. They are not errors, because a file
 * may be checked on one machine, as for a pull request, and run on another.
 */
export function missingInputs(clusters: readonly ClusterSpec[], test?: TestSpec): string[] {
  const problems = [...secretProblems(clusters, test), ...missingSources(clusters, test)];
  // A message may hold several problems, each with an indented remedy.
  return problems.map((text) => text.replace(/^(?=\S)/gm, "warning: "));
}

function secretProblems(clusters: readonly ClusterSpec[], test: TestSpec | undefined): string[] {
  const contents = [...secretVariables(test?.env ?? {}, "test"), ...clusters.flatMap(contentsOf)];
  try {
    // A value in a stack's file is encrypted, so only Pulumi can read it.
    readContents(contents.filter(({ source }) => "secret" in source && !("value" in source.secret)));
    return [];
  } catch (error) {
    if (!(error instanceof PreconditionError)) throw error;
    return [error.message];
  }
}

function missingSources(clusters: readonly ClusterSpec[], test: TestSpec | undefined): string[] {
  const ofTest = typeof test?.image === "object" ? [test.image] : [];
  const lines = [...clusters.flatMap(imageSources), ...ofTest, test?.upgrade?.build?.image].flatMap(
    (source) => {
      const place = pathOf(source);
      return source === undefined || place === undefined || hasFiles(source)
        ? []
        : [`${source.kind}: ${path.resolve(place)} does not exist\n  create it first, or correct the path`];
    },
  );
  return [...new Set(lines)];
}
