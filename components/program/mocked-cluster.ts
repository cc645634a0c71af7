import * as pulumi from "@pulumi/pulumi";
import type { ClusterInfrastructureArgs } from "../infrastructure";
import { withProxiedLeaderUrl } from "../../core/model/spec/leader-address";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { planCluster } from "../../core/plan/cluster";
import { contentsOf } from "../../core/plan/contents";
import { recipesOf, withPasswords } from "../../core/plan/generated";
import { unresolvedInputs } from "../../core/plan/sample-inputs";
import { readContents } from "../../core/system/secrets";
import { evaluator } from "./evaluation";

/** Whether the program runs in a unit test, after `pulumi.runtime.setMocks`. */
export function isMocked(): boolean {
  const monitor = pulumi.runtime.getMonitor() as object | undefined;
  // Do not use `instanceof`, because the test may have another copy of the SDK.
  return monitor !== undefined && "mocks" in monitor;
}

/**
 * Plans a cluster for a unit test, without contacting an engine, a registry or a host, and without writing a file.
 * Images keep their names, and addresses, keys and passwords are placeholders.
 */
export function mockedArgs(wanted: ClusterSpec): ClusterInfrastructureArgs & { acceptsProvider: true } {
  const spec = withProxiedLeaderUrl(wanted);
  const plan = planCluster(spec, unresolvedInputs(spec));
  const contents = contentsOf(spec);
  // An evaluation has no secrets.
  const unread = Object.fromEntries(contents.map(({ name }) => [name, "unread"]));
  const { secrets, files } = evaluator() ? { secrets: unread, files: unread } : readContents(contents);
  for (const [name, recipe] of recipesOf(plan))
    secrets[name] =
      recipe.kind === "text" ? withPasswords(recipe.template, () => "mock-password") : `mock ${recipe.kind}`;
  return { plan, secrets, files, hosts: {}, acceptsProvider: true };
}
