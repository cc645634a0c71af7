import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { storedInput } from "./known-value";
import { disposable } from "./protection";
import { idVariable } from "../plan/identity";

/** A Pulumi program's steps against orphans on each host (see engine/orphans.ts). Each function takes the host's key. */
export interface HostSteps {
  /** The name of the note that an update leaves on a host while it creates containers. */
  readonly note: string;
  /** Runs once the host is set up, before its network is created. */
  readonly clearHost: (key: string) => Promise<void>;
  /** Runs before the host's containers are created. */
  readonly noteContainers: (key: string) => Promise<void>;
}

/** The steps that a Pulumi program takes besides declaring resources. The CLI takes them before it starts Pulumi. */
export interface UpdateSteps extends HostSteps {
  /** Counts the cluster's updates that had steps to take, including this one if it has any. */
  readonly number: number;
  /** Stored before anything is created, so that an update that fails early does not lose it. */
  readonly id?: string | undefined;
  /** Runs before any of the cluster's resources changes. Undefined if this update has no steps to take. */
  readonly begin: (() => Promise<void>) | undefined;
}

/**
 * Takes an update's first step if Pulumi really updates the cluster. A program cannot ask for that: it runs in the same
 * way for `refresh --run-program`, `destroy --run-program` and `up --target` of another resource. So it changes the
 * input of a command that runs nothing, and sees whether Pulumi has stored the new value.
 */
export async function beginUpdate(
  name: string,
  { number, id, begin }: UpdateSteps,
  options: pulumi.CustomResourceOptions,
): Promise<void> {
  const stdin = String(number);
  const identity = id === undefined ? {} : { environment: { [idVariable]: id } };
  const counter = new command.local.Command(name, { stdin, ...identity }, { ...options, ...disposable });
  if (begin === undefined || pulumi.runtime.isDryRun()) return;
  if ((await storedInput(counter)) === stdin) await begin();
}
