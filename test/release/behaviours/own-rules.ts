import assert from "node:assert/strict";
import type { Behaviour } from "./behaviour";

const source = "core/mesos/images/apache-differences.ts in this project";

/** Behaviours in which our fetcher and executors deliberately differ from those in Mesos. */
export const ownRules: readonly Behaviour[] = [
  {
    title: "the fetcher's log hides the password in a URL",
    source,
    evidence: "ours",
    test: async (scene) => {
      const value = `${scene.stage.files.replace("//", "//jane:wrong@")}/login/text`;
      const stderr = await scene.failsToFetch({ uris: [{ value }] });
      assert.match(stderr, /jane:\*{3}@/);
      assert.doesNotMatch(stderr, /wrong/);
    },
  },
];
