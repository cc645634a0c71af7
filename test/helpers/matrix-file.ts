interface Change {
  readonly versions?: readonly string[];
  readonly axes?: Readonly<Record<string, readonly unknown[]>>;
  readonly command?: readonly string[];
  readonly cluster?: Readonly<Record<string, unknown>>;
  readonly test?: Readonly<Record<string, unknown>>;
}

/** Returns a matrix file that accepts missing evidence, for tests of other subjects whose commands need not reach Mesos. */
export function matrixFile(change: Change): string {
  return verifiedMatrixFile({ ...change, test: { untested: "warn", ...change.test } });
}

/** Returns a small matrix file for real Mesos, with the default verdicts. It is written as JSON, which is valid YAML. */
export function verifiedMatrixFile(change: Change): string {
  return JSON.stringify({
    apiVersion: "mesos-matrix/v1",
    kind: "Matrix",
    cluster: {
      mesos: { image: "apache" },
      timings: "fast",
      agents: [{ count: 1, resources: "cpus:1;mem:512" }],
      ...change.cluster,
    },
    axes: { mesos: change.versions ?? ["1.11.0"], ...change.axes },
    test: { command: change.command, timeout: "1m", ...change.test },
  });
}
