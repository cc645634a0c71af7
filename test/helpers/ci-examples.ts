import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { root } from "./harness";

export const read = (file: string): string => readFileSync(path.join(root, file), "utf8");

interface GithubJob {
  readonly strategy?: { readonly matrix: { readonly shard: number[] } };
  readonly steps: { run?: string; uses?: string; with?: Record<string, string> }[];
}
interface GitlabJob {
  readonly parallel?: number;
  readonly variables?: Record<string, string>;
  readonly before_script?: string[];
  readonly script: string[];
}

export const github = (
  parse(read("test/fixtures/earlier-workflows/github-matrix.yml")) as { jobs: Record<string, GithubJob> }
).jobs;
export const { stages, ...gitlab } = parse(read("examples/ci/gitlab-matrix.yml")) as {
  stages: string[];
} & Record<string, GitlabJob>;

/** Returns every command in the GitHub workflow from before the action, in job order, repeated for each shard. */
export function githubLines(): string[] {
  return Object.values(github).flatMap(({ strategy, steps }) =>
    (strategy?.matrix.shard ?? [0]).flatMap((shard) =>
      steps.flatMap(({ run }) => run?.replaceAll("${{ matrix.shard }}", String(shard)) ?? []),
    ),
  );
}

/** Returns every command in the GitLab pipeline in job order, with each shard's variables filled in. */
export function gitlabLines(): string[] {
  assert.deepEqual(Object.keys(gitlab), stages);
  return Object.values(gitlab).flatMap(({ parallel = 1, script }) =>
    Array.from({ length: parallel }, (_, i) => i + 1).flatMap((index) =>
      script.map((line) => line.replace('"$CI_NODE_INDEX/$CI_NODE_TOTAL"', `${index}/${parallel}`)),
    ),
  );
}
