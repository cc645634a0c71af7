import * as path from "node:path";
import { advise } from "../../core/base/advice";
import { defaultCluster } from "../../core/config/files/load";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { containerStates } from "../../core/engine/container-state";
import { docker, type WorkOptions } from "../../core/engine/docker";
import { failureMessage } from "../../core/connection/failure";
import { httpGet } from "../../core/engine/http-get";
import { LocalLink } from "../../core/connection/local-link";
import { LABEL } from "../../core/model/labels";
import { Addresses } from "../../core/model/subnet";
import { waitUntil } from "../../core/base/wait";
import { prepareRelay } from "../../core/change/prepare-relay";
import { throwIfRefused, reviewForLocalEngine } from "../../core/checks/engine-review";
import { chooseSubnet } from "../../core/checks/subnet";
import { baseImage } from "../../core/images/debian-base";
import { buildOnce } from "../../core/images/build/build-once";
import { resolveImages } from "../../core/images/resolve";
import { relayImage } from "../../core/images/sources/helper-images";
import { newRunId } from "../../core/system/names";
import { packageRoot } from "../../core/system/paths";
import { ownProcess } from "../../core/system/process-name";
import { blocker, type DoctorFinding, good, warning } from "./finding";
import type { TrialPlan } from "./trial-stack";
import {
  enginePlatform,
  installEmulator,
  NoEmulationError,
  requireRunnable,
  x86,
} from "../../core/images/platform";
import { isRouted } from "../../core/system/routes";

/** The id of the check that builds a default cluster's images. */
export const imagesCheck = "default-images";

/** The port on which images/doctor/serve.pl listens. */
const port = 5050;
const answerSeconds = 10;

export interface TrialOptions extends WorkOptions {
  readonly signal: AbortSignal;
}

/** Thrown if a step of the doctor's test deployment fails, which means that no cluster can start. */
class StepFailure extends Error {
  constructor(readonly finding: DoctorFinding) {
    super(finding.what);
  }
}

/**
 * Runs a small test deployment: builds an image, starts a container with Pulumi and sends it a request. Stops
 * at the first step that fails, and removes everything that it created.
 */
export async function tryMachine(work: TrialOptions): Promise<DoctorFinding[]> {
  const token = newRunId();
  const spec = defaultCluster({ name: `doctor-${token}` });
  const findings: DoctorFinding[] = [];
  const step = async <T>(check: string, failed: string, action: () => Promise<T>): Promise<T> => {
    work.signal.throwIfAborted();
    return action().catch((error: unknown) => {
      work.signal.throwIfAborted();
      throw new StepFailure(blocker(check, failed, failureMessage(error), ""));
    });
  };
  let image: string | undefined;
  try {
    await step("rules", "clusters are refused on this machine", async () =>
      throwIfRefused("a cluster", await reviewForLocalEngine(spec)),
    );
    const built = (image = await step("build", "no image can be built", () => buildTrialImage(token, work)));
    findings.push(good("build", "built a small image"));
    const plan = await step("start", "no container can be started", () => start(spec, token, built, work));
    findings.push(good("start", "started it with Pulumi, on a network of its own"));
    findings.push(
      await step("container-addresses", "containers cannot be reached", () => reach(plan, token, work)),
    );
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error;
    return [...findings, error.finding];
  } finally {
    if (image !== undefined) await remove(spec.name, image, work);
  }
  const emulation = await tryEmulation(work);
  const images =
    emulation?.level === "warn" ? noImages(spec, "they need emulation") : await defaultImages(spec, work);
  return [...findings, ...(emulation === undefined ? [] : [emulation]), images];
}

async function buildTrialImage(token: string, work: TrialOptions): Promise<string> {
  const folder = path.join(packageRoot, "images", "doctor");
  const files = Object.fromEntries(["Dockerfile", "serve.pl"].map((name) => [name, path.join(folder, name)]));
  const args = { BASE: await baseImage({ ...work, registry: undefined }), TOKEN: token };
  return (await buildOnce({ name: "doctor", files, args }, work)).reference;
}

async function start(spec: ClusterSpec, run: string, image: string, work: TrialOptions): Promise<TrialPlan> {
  work.onProgress("starting a container");
  const { name } = spec;
  // The owner label lets `gc` clean up if doctor is killed.
  const labels = { [LABEL.cluster]: name, [LABEL.run]: run, [LABEL.owner]: ownProcess() };
  await prepareRelay(spec, work);
  const plan = { name, labels, image, port, subnet: await chooseSubnet(spec) };
  // Import Pulumi's SDK lazily, because it is slow to load and is not needed if an earlier check fails.
  const { startTrial } = await import("./trial-stack.js");
  await startTrial(plan, work.signal);
  return plan;
}

/** Sends a request to the test container in the same way that readiness checks query a master. */
async function reach({ name, subnet }: TrialPlan, token: string, work: TrialOptions): Promise<DoctorFinding> {
  const addresses = new Addresses(subnet);
  const address = addresses.master(1);
  const routed = await isRouted(address, addresses.gateway());
  // If the container is not directly reachable, build the relay image now. `up` uses the relay to get past a
  // firewall that blocks the cluster's network, but `up` cannot detect such a firewall in advance.
  if (!routed) await relayImage({ ...work, registry: undefined, refresh: false });
  const link = new LocalLink();
  const query = async (): Promise<string> => {
    const state = (await containerStates([name])).get(name);
    const route = state?.status === "running" ? await link.route({ address, port }, state) : undefined;
    if (route === undefined) return `the container is ${state?.status ?? "gone"}`;
    return httpGet(route, "/").then(({ body }) => body.trim(), failureMessage);
  };
  const { value: answer } = await waitUntil(query, (value) => value === token, {
    timeoutSeconds: answerSeconds,
    pauseMilliseconds: 200,
    signal: work.signal,
  }).finally(() => link.close());
  if (answer !== token)
    throw new Error(
      `${address}:${port} did not answer (${answer})\nallow ${subnet} in your firewall or VPN client`,
    );
  return routed
    ? good("container-addresses", "reached it at its own address")
    : warning(
        "container-addresses",
        "reached it through a relay: this process is not on the engine's network",
        "tests get tunnels on 127.0.0.1; a framework that the master connects back to (libmesos) must run with test.image",
        "",
      );
}

/**
 * Builds the default images to verify that Debian and Python packages can be downloaded, since there is no
 * other reliable check. The first `up` would have to build these images anyway.
 */
async function defaultImages(spec: ClusterSpec, work: TrialOptions): Promise<DoctorFinding> {
  try {
    await resolveImages(spec, work);
    return good(imagesCheck, `${imagesOf(spec)} are ready`);
  } catch (error) {
    work.signal.throwIfAborted();
    return noImages(spec, failureMessage(error));
  }
}

function noImages(spec: ClusterSpec, why: string): DoctorFinding {
  return warning(imagesCheck, `${imagesOf(spec)} are not available`, why, "");
}

function imagesOf({ masters }: ClusterSpec): string {
  return `the images of a default cluster (Mesos ${masters.version})`;
}

async function remove(name: string, image: string, { onProgress }: TrialOptions): Promise<void> {
  const { removeCluster } = await import("../clusters/removal/remove-cluster.js");
  const left = await removeCluster(name, { onProgress, isTemporary: true }).catch((error: unknown) => [
    failureMessage(error),
  ]);
  if (left.length > 0)
    onProgress(`could not remove ${left.join(", ")}\nrun ${advise("down", { name, kind: "temporary" })}`);
  else await docker(["image", "rm", image]);
}

/** Runs an x86-64 program on the engine. Returns undefined if the engine needs no emulation for that. */
async function tryEmulation({ onProgress, signal }: WorkOptions): Promise<DoctorFinding | undefined> {
  if ((await enginePlatform()) === x86) return undefined;
  try {
    const id = await baseImage({ onProgress, signal, registry: undefined }, x86);
    await requireRunnable({ id, platform: x86 }, "doctor", signal);
    return good("emulation", "ran an x86-64 program under emulation");
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof NoEmulationError))
      return warning("emulation", "x86-64 emulation could not be tried", failureMessage(error), "");
    const why = "Apache's releases and Marathon need that; Clusterd and the simulator do not";
    return warning("emulation", "the engine cannot run x86-64 programs", why, installEmulator(x86));
  }
}
