// Each of the user's containers gets the addresses of the masters and ZooKeeper in its variables. Recreating it whenever
// one of them changes would erase its files, so it keeps the addresses that it has for as long as they lead to the cluster.
import { differences } from "../changes/differences";
import type { ContainerPlan } from "../types";

const addressLists = ["MESOS_MATRIX_MASTER", "MESOS_MATRIX_MASTERS", "MESOS_MATRIX_ZK"];

/** Returns a container with the addresses that it was created with, if nothing else differs and those still work. */
export function withEarlierAddresses(now: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const changed = addressLists.filter((name) => now.env[name] !== old.env[name]);
  if (changed.length === 0) return now;
  const current = addressLists.flatMap((name) => addressesIn(now.env[name]));
  if (!changed.every((name) => addressesIn(old.env[name]).some((one) => current.includes(one)))) return now;
  const earlier = Object.fromEntries(changed.map((name) => [name, old.env[name] ?? ""]));
  const kept = { ...now, env: { ...now.env, ...earlier } };
  return differences(old, kept).length === 0 ? kept : now;
}

/** Whether a container's variables have other addresses of the cluster's nodes than before. */
export function getsOtherAddresses(old: ContainerPlan, now: ContainerPlan): boolean {
  return addressLists.some((name) => now.env[name] !== old.env[name]);
}

function addressesIn(value = ""): string[] {
  return value.match(/\d+(?:\.\d+){3}:\d+/g) ?? [];
}
