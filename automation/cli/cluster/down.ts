import { InvalidArgumentError } from "commander";
import { orUndefined } from "../../../core/base/errors";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { down, type RemoveOptions } from "../../clusters/removal/remove-cluster";
import { delegateRemoval } from "../../worker/delegate-removal";
import type { Interruption } from "../../terminal/interruption";
import { print, rest, info, warn, working } from "../messages";
import { avoidFullTmpdir } from "../../../core/system/temp-folders";
import { nearest } from "../../../core/base/nearest";
import { isTestVariable } from "../../../core/model/spec/container-variables";
import { stackNames } from "../../../core/pulumi/stack-folder";
import { programClusterNames } from "../../../core/records/program-record";

export interface DownCommandOptions {
  readonly json?: boolean;
  readonly forgetHost?: readonly string[];
  readonly removeAttached?: boolean;
  readonly withoutState?: boolean;
  readonly file?: string;
}

/** `mesos-matrix down NAME`. Removing a cluster that does not exist is not an error. */
export async function downCommand(
  name: string,
  options: DownCommandOptions,
  interruption: Interruption,
): Promise<number> {
  avoidFullTmpdir();
  const { signal, giveUp } = interruption;
  interruption.cleaning = () => stillRemoving(name);
  const spec = await specOf(name, options);
  const asked = {
    signal,
    onProgress: working,
    forgetHosts: options.forgetHost,
    removeAttached: options.removeAttached,
  };
  const { existed, forgotten, left, note } =
    options.withoutState === true
      ? await (await import("../../clusters/removal/without-state.js")).downWithoutState(name, spec, asked)
      : await down(name, asked, (job) => delegateRemoval(name, job, { signal, giveUp, working }));
  if (!isGone(left)) return signal.aborted ? 130 : 1;
  const removed = existed && forgotten === undefined;
  if (options.json === true) print(`${JSON.stringify({ cluster: name, removed, forgotten }, null, 2)}\n`);
  if (forgotten === undefined)
    info(removed ? `${name} is removed` : `there is no cluster ${name}; nothing to remove`);
  // After a typo, the command succeeds while the cluster keeps running.
  const near = existed ? undefined : nearest(name, [...stackNames(), ...programClusterNames()]);
  if (near !== undefined && near !== name) info(`did you mean ${near}?`);
  if (note !== undefined) info(note);
  // If the variables of `eval "$(mesos-matrix env NAME)"` stayed set, they could point a test at another cluster that
  // now uses the same addresses.
  if (process.env.MESOS_MATRIX_CLUSTER === name) {
    const names = Object.keys(process.env).filter(isTestVariable);
    info(`this shell still has the cluster's variables: unset ${names.join(" ")}`);
  }
  return 0;
}

async function specOf(
  name: string,
  { file, withoutState }: DownCommandOptions,
): Promise<ClusterSpec | undefined> {
  if (file === undefined) return undefined;
  if (withoutState !== true)
    throw new InvalidArgumentError("--file needs --without-state, because a stack knows its hosts");
  const { loadClusterFile, loadMatrixFile, loadStackConfig, stackKey, stackOfFile } =
    await import("../../../core/config/files/load.js");
  // All cells of a matrix have the same hosts.
  const ofCell = orUndefined(() => loadMatrixFile(file))?.cells[0]?.cluster;
  if (ofCell !== undefined) return { ...ofCell, name };
  return stackOfFile(file) === undefined
    ? loadClusterFile(file, { name })
    : loadStackConfig({ file, projectKey: stackKey, decrypted: undefined, name });
}

/** Removes a cluster that the caller has already found, and reports what could not be removed. */
export async function remove(
  name: string,
  interruption: Interruption,
  options: RemoveOptions,
): Promise<boolean> {
  const { signal, giveUp } = interruption;
  interruption.cleaning ??= () => stillRemoving(name);
  const { left } = await delegateRemoval(name, options, { signal, giveUp, working });
  return isGone(left);
}

function stillRemoving(name: string): string {
  return `still removing ${name}; Ctrl-C again stops at once`;
}

function isGone(left: readonly string[]): boolean {
  rest();
  if (left.length > 0) warn(`could not be removed: ${left.join(", ")}`);
  return left.length === 0;
}
