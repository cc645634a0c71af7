import * as pulumi from "@pulumi/pulumi";
import { PreconditionError } from "../../core/base/errors";
import { expectedFailure } from "../../core/connection/failure";
import { located } from "../../core/records/host-record";
import type { PreparedCluster } from "../../core/model/cluster-change";
import { refusal } from "../program/refusal";
import { awaitOtherMasters, turnsOf } from "../../core/readiness/rollout/master-turns";
import type { NotReady } from "../../core/readiness/prove";
import { knownValue } from "../known-value";

/**
 * Returns a `dependsOn` that holds a master back until the one before it has been replaced, and votes again. Pulumi would
 * replace all at once. No dependency is stored, because the order depends on who leads.
 * @param idOf returns the id of a master's container, once all masters are declared
 */
export type MasterTurns = (
  key: string,
  idOf: (key: string) => pulumi.Output<string> | undefined,
) => Promise<pulumi.Resource[]>;

/** @param onNotReady gets the reason why the update stops, before Pulumi does */
export function masterTurns(
  { plan, mastersInTurn }: PreparedCluster,
  onNotReady?: (failure: NotReady) => void,
): MasterTurns | undefined {
  if (mastersInTurn === undefined || pulumi.runtime.isDryRun()) return undefined;
  const { readiness } = located(plan);
  let order: ReturnType<typeof turnsOf> | undefined;
  const turn: MasterTurns = async (key, idOf) => {
    const { down, voting } = await (order ??= turnsOf(readiness, mastersInTurn));
    if (!voting.includes(key)) return [];
    const earlier = [...down, ...voting.slice(0, voting.indexOf(key))];
    await Promise.all(earlier.flatMap((one) => idOf(one) ?? []).map(knownValue));
    const failure = await awaitOtherMasters(readiness, key);
    if (failure === undefined) return [];
    onNotReady?.(failure);
    throw new PreconditionError(failure.message);
  };
  return (key, idOf) =>
    turn(key, idOf).catch((error: unknown) => {
      const expected = expectedFailure(error);
      throw expected === undefined ? error : refusal(expected.message);
    });
}
