import { recipesOf, withPasswords } from "../plan/generated";
import type { PreparedCluster } from "../model/cluster-change";
import type { Recipe } from "../model/plan";
import { readGenerated } from "../inventory/deployed";
import { authorityCertificate, newPrivateKey, nodeCertificate, type Authority } from "./authority";
import { newPassword } from "./passwords";

type Texts = Readonly<Record<string, string>>;

export interface Generated {
  /** The contents of the generated files, by the names that the plan uses for them. */
  readonly secrets: Texts;
  /** The keys, certificates and passwords that they were built from. The next update needs them. */
  readonly values: Texts;
  /** The names of the secrets that contain a value which the stack does not have yet, and so differ from run to run. */
  readonly fresh: readonly string[];
}

/** Generates a cluster's keys, certificates and passwords, unless the running program's stack has them already. */
export async function generatedInProgram(prepared: PreparedCluster): Promise<Generated | undefined> {
  if (recipesOf(prepared.plan).size === 0) return undefined;
  const stored = await readGenerated(prepared.plan.cluster);
  return generate(prepared, stored);
}

/** @param stored the `values` of the previous update */
async function generate({ spec, plan }: PreparedCluster, stored: Texts): Promise<Generated> {
  const values: Record<string, string> = {};
  const used = new Set<string>();
  const known = (id: string): string | undefined => {
    used.add(id);
    return values[id] ?? stored[id];
  };
  const value = async (id: string, create: () => Promise<string>): Promise<string> =>
    (values[id] = known(id) ?? (await create()));
  const password = (name: string): string =>
    (values[`password ${name}`] = known(`password ${name}`) ?? spec.passwords?.[name] ?? newPassword());
  const authority = async (): Promise<Authority> => {
    const key = await value("authority key", newPrivateKey);
    return { key, certificate: await value("authority", () => authorityCertificate(plan.cluster, key)) };
  };
  // All nodes share one key, because each new key would take a fraction of a second.
  const key = (): Promise<string> => value("key", newPrivateKey);
  const textOf = async (recipe: Recipe): Promise<string> => {
    if (recipe.kind === "text") return withPasswords(recipe.template, password);
    if (recipe.kind === "authority") return (await authority()).certificate;
    if (recipe.kind === "key") return key();
    const { names } = recipe;
    return value(`certificate ${names.join(" ")}`, async () =>
      nodeCertificate(names, await key(), await authority()),
    );
  };
  const secrets: Record<string, string> = {};
  const fresh: string[] = [];
  for (const [name, recipe] of recipesOf(plan)) {
    used.clear();
    secrets[name] = await textOf(recipe);
    if ([...used].some((id) => stored[id] === undefined)) fresh.push(name);
  }
  return { secrets, values, fresh };
}
