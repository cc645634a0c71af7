// What a test needs from the machine. If that is missing, the test is skipped and the run's summary lists it.
import { existsSync } from "node:fs";
import * as path from "node:path";
import type { AsyncFunc, Func, Suite, Test } from "mocha";
import { load } from "./load";

const { waitForClusters } = load("packages/toolchain/test-runner/clusters.js") as {
  waitForClusters: AsyncFunc;
};

const isLinux = process.platform === "linux";
export const isRoot = isLinux && process.getuid?.() === 0;

/** Versions of `describe` and `it`. A test that is skipped in any other way counts as failed. */
class Needs {
  constructor(
    private readonly missing?: string,
    private readonly clusters?: number,
  ) {}

  and(other: Needs): Needs {
    return new Needs(this.missing ?? other.missing, this.clusters ?? other.clusters);
  }

  describe(title: string, body: (this: Suite) => void): Suite {
    if (this.missing !== undefined) return describe.skip(this.withReason(title), body) as Suite;
    const { clusters } = this;
    return describe(title, function () {
      Object.assign(this, { clusters });
      // The suite's own hooks may start its clusters.
      if (clusters !== undefined) before(waitForClusters);
      body.call(this);
    });
  }

  it(title: string, body: Func | AsyncFunc): Test {
    if (this.missing !== undefined) return it.skip(this.withReason(title), body);
    return Object.assign(it(title, body), { clusters: this.clusters });
  }

  /** The title is what every reporter shows, and what Mocha's parallel workers pass on. */
  private withReason(title: string): string {
    return `${title} [needs ${this.missing}]`;
  }
}

const needs = (what: string, isPresent: boolean): Needs => new Needs(isPresent ? undefined : what);

export const needsNothing = new Needs();

export const needsLinux = needs("Linux", isLinux);

/** @param reason the text that follows "needs root to" in the skip message */
export const needsRoot = (reason: string): Needs => needs(`root to ${reason}`, isRoot);

/** For tests that start emulated hosts (test/lab). */
export const needsLab = needsRoot("start the lab's machines");

/** Mesos' Linux launcher needs the freezer hierarchy. The lab's hosts share this machine's kernel. */
export const needsCgroupV1 = needs("cgroup v1", existsSync("/sys/fs/cgroup/freezer/tasks"));

export function needsProgram(name: string): Needs {
  const folders = (process.env.PATH ?? "").split(path.delimiter);
  return needs(
    name,
    folders.some((folder) => existsSync(path.join(folder, name))),
  );
}

/** For tests with several clusters at once, which wait until the run has room for them. `Infinity` runs alone. */
export const needsClusters = (count: number): Needs => new Needs(undefined, count);
