import type { ClusterPlan, Recipe, UploadPlan } from "../model/plan";

/**
 * The principals of a cluster with `authentication: true`. Users write them in ACLs, so they must not change. Our own
 * requests use the first.
 */
export const principals = ["mesos-matrix", "test", "agent", "marathon"] as const;
type Principal = (typeof principals)[number];

/** The type of the Pulumi component that keeps what was generated. Changing it would lose those values. */
export const generatedType = "mesos:cluster:GeneratedValues";

/** Plans a file whose content is generated when the cluster is created. */
export function generatedUpload(path: string, name: string, generated: Recipe): UploadPlan {
  return { path, secret: `generated ${name}`, generated };
}

/** Lists what has to be generated for a cluster, by the names of the secrets. */
export function recipesOf({ containers }: Pick<ClusterPlan, "containers">): Map<string, Recipe> {
  return new Map(
    containers
      .flatMap(({ uploads }) => uploads)
      .flatMap((upload) => ("generated" in upload ? [[upload.secret, upload.generated] as const] : [])),
  );
}

/** Returns the text that stands for a password in a template. */
export function passwordIn(name: Principal | "tokens"): string {
  return `<password of ${name}>`;
}

export function withPasswords(template: string, passwordOf: (name: string) => string): string {
  return template.replaceAll(/<password of ([\w-]+)>/g, (_, name: string) => passwordOf(name));
}

export function credentialOf(principal: Principal): { readonly principal: string; readonly secret: string } {
  return { principal, secret: passwordIn(principal) };
}

/** The template of a file with one credential. */
export function credentialFile(principal: Principal): string {
  return `${JSON.stringify(credentialOf(principal))}\n`;
}

/** The template of a file with all credentials, even unused ones, so that adding a service leaves it unchanged. */
export function credentialsFile(): string {
  return `${JSON.stringify({ credentials: principals.map(credentialOf) })}\n`;
}
