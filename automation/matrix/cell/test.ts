import { existsSync } from "node:fs";
import * as path from "node:path";
import { impliedEnvironment } from "../../../engine/container-environment";
import { apiVariable } from "../../../engine/docker";
import type { SecretFilter } from "../../../plan/hidden/filter";
import { packageRoot } from "../../system/paths";
import { runChild } from "../../system/child-process";
import { testEnvironment } from "../../cluster/endpoints";
import { reachCluster, type Reached } from "../../cluster/connect";
import { recordEarlier } from "../../drills/earlier";
import { withProxyBypass } from "../../cluster/proxy-bypass";
import { passwordVariable, testAccess } from "../../cluster/test-access";
import { observeContact } from "../../cluster/contact";
import type { Recording } from "../../exchange/recording";
import { located } from "../../inventory/host-addresses";
import { Newest } from "../../system/newest";
import { plainValue } from "../../system/secrets";
import type { CellJob, TestOutcome, LineBatch } from "../../worker/protocol";
import { noFramework } from "../../report/summary";
import { warningsWith } from "../../report/warnings";
import { learnWhatWasSent } from "./cell-filter";
import { collectTests } from "./junit-collect";
import { trackProjectJunit } from "./junit-project";
import { ignoredFailures } from "./judge";
import { PacedLines } from "./line-batches";
import { linesForMessage, ownMessage } from "./own-message";
import { commandWithVariables, withVariables } from "./test-variables";
import {
  createTestContainer,
  removeTestContainer,
  testAddress,
  type CreatedContainer,
} from "./test-container";
import type { Baseline } from "./user-containers";

/** Milliseconds between progress reports from a test. */
const pause = 200;

/**
 * How many milliseconds the recorder may need to see a value that the test has sent. A line on the terminal cannot be
 * taken back, so it waits that long. The messages of several masters wait to be put in order.
 */
const recorderLag = { oneMaster: 1500, several: 3000 };

/**
 * Runs a cell's test command against its cluster, on this machine or in a container. Its output goes to
 * `test.log` in the cell's folder. Any processes that it started are killed when it exits.
 */
export async function runTest(job: CellJob, options: TestOptions): Promise<TestOutcome> {
  const { baseline, signal } = options;
  using _earlier = baseline
    ? undefined
    : await recordEarlier(job.change.after.plan, { isFresh: true, signal });
  return await reachCluster(
    job.change.after.plan,
    (reached) => testAt(reached, job, options),
    options.signal,
    options.leader,
  );
}

interface TestOptions {
  /** The key of the master that was the leader at the most recent check. */
  readonly leader: string | undefined;
  readonly signal: AbortSignal;
  /** Set if the user's containers have been started, which was the real beginning of the test. */
  readonly baseline: Baseline | undefined;
  /** Called just before the command starts. */
  readonly onStart?: (() => void) | undefined;
  readonly secrets: SecretFilter;
  /** Undefined if `test.record` is false. */
  readonly recording: Recording | undefined;
  /** Receives every line as it arrives. */
  readonly onLine: (line: string) => void;
  /** Periodically receives the newest lines. */
  readonly onLines: (batch: LineBatch) => void;
}

async function testAt(
  { endpoints, own: untunnelled }: Reached,
  job: CellJob,
  options: TestOptions,
): Promise<TestOutcome> {
  const { test, testImage, libmesos, out } = job;
  const { spec, ownership, plan } = job.change.after;
  if (endpoints === undefined || untunnelled === undefined)
    throw new Error(`${spec.name} lost its leading master before the test began`);
  const about = { cell: job.names.at(-1) ?? ownership.cell, tag: spec.masters.version, out, libmesos };
  const onClusterNetwork = testImage !== undefined && plan.network !== undefined;
  const inside = testImage === undefined ? {} : { inside: testAddress(plan) ?? endpoints.hostIp };
  using access = await testAccess(plan, endpoints);
  const contract = {
    ...testEnvironment(onClusterNetwork ? untunnelled : endpoints, { ...about, ...inside }),
    ...access.variables,
    MESOS_MATRIX_DRILL: job.drill?.name ?? "",
  };
  const own = Object.entries(test.env).map(([name, value]) => [
    name,
    typeof value === "string" ? withVariables(value, contract) : plainValue(value, `test.env.${name}`),
  ]);
  const command = commandWithVariables(test.command, contract);
  const env = withProxyBypass(
    { ...contract, ...(Object.fromEntries(own) as Record<string, string>) },
    endpoints,
    testImage === undefined ? process.env : await impliedEnvironment(testImage),
  );
  const newest = new Newest<string>(linesForMessage);
  const lag = spec.masters.count > 1 ? recorderLag.several : recorderLag.oneMaster;
  const paced = new PacedLines(pause, options.recording === undefined ? 0 : lag, options.onLines);
  const common = {
    timeout: test.timeout,
    signal: options.signal,
    log: path.join(out, "test.log"),
    secrets: options.secrets,
    onLine: (line: string) => {
      newest.add(line);
      options.onLine(line);
      paced.add(line);
    },
  };
  let container: CreatedContainer | undefined;
  try {
    if (testImage !== undefined) {
      const password = access.variables[passwordVariable] ?? "";
      const secret = Object.keys(env).filter(
        (name) =>
          typeof test.env[name] === "object" || (password !== "" && env[name]?.includes(password) === true),
      );
      const folders = { source: process.cwd(), out };
      const mounts = [
        ...(test.mounts ?? []),
        ...access.mounts,
        ...(libmesos?.mount === undefined ? [] : [libmesos.mount]),
      ];
      container = await createTestContainer(
        { plan, image: testImage, command, env, secret, folders, mounts },
        options.signal,
      );
    }
    const copyJunit = trackProjectJunit(test, { project: process.cwd(), out }, options.secrets);
    const contactSoFar = test.framework === false ? undefined : await observeContact(located(plan).readiness);
    if (options.baseline !== undefined) await options.recording?.beginCommand();
    options.onStart?.();
    const end = await (container === undefined
      ? runChild({ ...common, argv: command, env: { ...commandPath(), ...env } })
      : runChild({ ...common, argv: ["docker", "start", "--attach", container.name], env: apiVariable() }));
    const [commandContact, withContainers] = options.signal.aborted
      ? []
      : await Promise.all([contactSoFar?.(), options.baseline?.contact?.()]);
    const contact = withContainers ?? commandContact;
    const reach = (await options.recording?.reach()) ?? { seen: false, gap: "test.record is false" };
    await learnWhatWasSent(plan, options.recording, options.secrets, options.signal);
    const lastLines = newest.items().map((line) => options.secrets.text(line));
    const fileWarnings = (await container?.collectFiles()) ?? [];
    const uncopied = copyJunit();
    const { tests, unread, warnings } =
      test.junit === undefined
        ? { tests: undefined, unread: [], warnings: [] }
        : collectTests(out, test.junit, options.secrets, end.code === 0);
    return {
      code: end.code,
      signal: end.signal,
      timedOut: end.timedOut,
      message: ownMessage(lastLines),
      complaint: ownMessage(lastLines, false),
      tests,
      unread: [...uncopied, ...unread],
      contact,
      ...(withContainers === undefined ? {} : { commandContact }),
      reach,
      warnings: [
        warningsWith("incomplete-log", end.incomplete && `test.log is incomplete: ${end.incomplete}`),
        warningsWith("test-files", fileWarnings),
        warningsWith("no-junit", warnings),
        warningsWith("ignored-failures", ignoredFailures({ code: end.code, tests })),
        warningsWith("no-framework", contact === "none" ? noFramework : []),
      ].flat(),
    };
  } finally {
    paced.flush();
    if (container !== undefined) await removeTestContainer(container.name);
  }
}

/**
 * Appends our CLI's folder to PATH, so that a test can call `mesos-matrix kill`. The test's own programs take
 * precedence.
 */
function commandPath(): { readonly PATH?: string } {
  const folder = path.join(packageRoot, "bin");
  return existsSync(folder) ? { PATH: [process.env.PATH, folder].filter(Boolean).join(path.delimiter) } : {};
}
