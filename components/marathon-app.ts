import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../core/engine/helper-command";
import type { AppPlan, ClusterPlan, ReadinessPlan } from "../core/plan/types";
import { type AppSecrets, needsPassword, secretNamesOf } from "../core/plan/containers/app-secrets";
import { appInput, secretsVariable } from "../core/apps/input";
import { aliasesFromParent } from "./child-names";
import type { ClientAccess } from "./client-access";
import type { ClusterInfrastructure } from "./infrastructure";
import { disposable } from "./protection";
import { withLogins } from "./hosts/logins";
import type { ReadinessArgs } from "./readiness";
import { COMMAND } from "../core/plan/logical-names";

export interface MarathonAppArgs {
  readonly plan: AppPlan;
  /** The cluster's readiness plan, which lists the Marathon containers that the app can be sent to. */
  readonly readiness: ReadinessPlan;
  readonly hosts: ReadinessArgs["hosts"];
  /** The Marathon resource that the app depends on. If Marathon is deleted too, Pulumi skips deleting the app. */
  readonly marathon: pulumi.Resource;
  readonly ready: pulumi.Resource;
  /** The uploads of images that the app's tasks may need. */
  readonly images?: readonly pulumi.Resource[];
  /** The values for the placeholders in the plan, if it has any. A new value redeploys the app. */
  readonly secrets?: pulumi.Input<AppSecrets> | undefined;
}

/** Manages a Marathon app or group. Deployments wait until the app is healthy, and updates are applied in place. */
export class MarathonApp extends pulumi.ComponentResource {
  constructor(name: string, args: MarathonAppArgs, opts?: pulumi.ComponentResourceOptions) {
    super("mesos:cluster:MarathonApp", name, {}, opts);
    new command.local.Command(
      COMMAND.app(name),
      {
        interpreter: helperCommand("components/apps/main"),
        create: "apply",
        update: "apply",
        delete: "delete",
        // Pass the whole definition, so that a preview shows what changes.
        stdin: pulumi.output(withLogins(appInput(args.plan, args.readiness), args.hosts)).apply(prettyJson),
        ...(args.secrets && {
          environment: { [secretsVariable]: pulumi.secret(pulumi.jsonStringify(args.secrets)) },
        }),
        // Changing the id or the kind (app or group) replaces the resource.
        triggers: [args.plan.id, args.plan.kind],
      },
      {
        parent: this,
        aliases: aliasesFromParent(opts, COMMAND.app),
        dependsOn: [args.ready, ...(args.images ?? [])],
        deletedWith: args.marathon,
        deleteBeforeReplace: true,
        ...(args.secrets && { additionalSecretOutputs: ["environment"] }),
      },
    );
    this.registerOutputs({});
  }
}

interface AppsArgs extends Pick<MarathonAppArgs, "hosts" | "marathon" | "ready"> {
  readonly plan: ClusterPlan;
  readonly infrastructure: ClusterInfrastructure;
  readonly access: ClientAccess;
}

/** Declares a cluster's apps. Returns a command that runs nothing and completes once they are all deployed. */
export function declareApps(args: AppsArgs, parent: pulumi.Resource): pulumi.Resource | undefined {
  const { plan, infrastructure, hosts, marathon, ready } = args;
  const { names } = infrastructure;
  const images = deliverTaskImage(plan, infrastructure);
  const apps = plan.apps.map(
    (app) =>
      new MarathonApp(
        names.name(app.key),
        {
          plan: app,
          readiness: plan.readiness,
          hosts,
          marathon,
          ready,
          images,
          secrets: secretsOf(app, args),
        },
        names.options(app.key, { parent }),
      ),
  );
  if (apps.length === 0) return undefined;
  return new command.local.Command(
    names.name(COMMAND.allApps),
    {},
    { parent, dependsOn: apps, ...disposable },
  );
}

/** Sends the image of `${MESOS_MATRIX_TASK_IMAGE}`, if an app uses it, to every host that has an agent. */
function deliverTaskImage(plan: ClusterPlan, infrastructure: ClusterInfrastructure): pulumi.Resource[] {
  const image = plan.images.apps;
  if (image === undefined) return [];
  return plan.containers
    .filter(({ role }) => role === "agent")
    .flatMap(({ host }) => infrastructure.host(host).image(image.id, image.reference) ?? []);
}

function secretsOf(
  app: AppPlan,
  { infrastructure, access }: AppsArgs,
): pulumi.Output<AppSecrets> | undefined {
  if (app.secretEnv === undefined) return undefined;
  return pulumi.output({
    secrets: Object.fromEntries(secretNamesOf(app).map((name) => [name, infrastructure.secret(name)])),
    password: (needsPassword(app) ? access.login?.secret : undefined) ?? "",
  });
}

/** Pretty-prints JSON, so that diffs are per line. */
function prettyJson(json: string): string {
  return JSON.stringify(JSON.parse(json), null, 2);
}
