import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type AppInput, appsInput, secretsVariable } from "../core/model/app-input";
import { helperCommand } from "../core/system/helper-command";
import type { AppPlan, ClusterPlan } from "../core/model/plan";
import { type AppSecrets, needsPassword, secretNamesOf } from "../core/plan/containers/app-secrets";
import { aliasesFromParent } from "./child-names";
import type { ClientAccess } from "./client-access";
import type { ClusterInfrastructure } from "./infrastructure";
import { disposable } from "./protection";
import { withoutStdout } from "./quiet-command";
import { withLogins } from "./hosts/connection";
import type { ReadinessArgs } from "./readiness";
import { COMMAND } from "../core/model/logical-names";

export interface MarathonAppArgs {
  readonly plan: AppPlan;
  /** The command that deploys all apps. */
  readonly deployed: pulumi.Resource;
  /** The values for the placeholders in the plan, if it has any. */
  readonly secrets?: pulumi.Input<AppSecrets> | undefined;
}

/**
 * Records a Marathon app or group once it is deployed, so that a diff shows which apps change. Its command runs nothing:
 * one that waited for its app would occupy one of Pulumi's few slots, and could keep another app from being sent.
 */
export class MarathonApp extends pulumi.ComponentResource {
  constructor(name: string, args: MarathonAppArgs, opts?: pulumi.ComponentResourceOptions) {
    super("mesos:cluster:MarathonApp", name, {}, opts);
    new command.local.Command(
      COMMAND.app(name),
      {
        // Pretty-print the definition, so that diffs are per line.
        stdin: JSON.stringify({ app: args.plan } satisfies AppInput, null, 2),
        ...(args.secrets && { environment: secretEnvironment(args.secrets) }),
        // Changing the id or the kind (app or group) replaces the resource.
        triggers: [args.plan.id, args.plan.kind],
      },
      {
        parent: this,
        aliases: aliasesFromParent(opts, COMMAND.app),
        dependsOn: [args.deployed],
        ...(args.secrets && { additionalSecretOutputs: ["environment"] }),
      },
    );
    this.registerOutputs({});
  }
}

interface AppsArgs {
  readonly plan: ClusterPlan;
  readonly hosts: ReadinessArgs["hosts"];
  readonly containers: Readonly<Record<string, pulumi.CustomResource>>;
  readonly ready: pulumi.Resource;
  readonly infrastructure: ClusterInfrastructure;
  readonly access: ClientAccess;
}

/**
 * Declares a cluster's apps. Returns the command that sends them all, and then waits for them all. It exists whenever
 * Marathon does, because it must also remove the last app.
 */
export function declareApps(args: AppsArgs, parent: pulumi.Resource): pulumi.CustomResource {
  const { plan, infrastructure, hosts, containers, ready } = args;
  const { names } = infrastructure;
  const secrets = secretsOf(plan.apps, args);
  // After one of these is recreated, Marathon may lack the apps.
  const holders = plan.containers.flatMap(({ key, role }) =>
    role === "marathon" || role === "zookeeper" ? (containers[key]?.id ?? []) : [],
  );
  const deployed = new command.local.Command(
    names.name(COMMAND.allApps),
    {
      interpreter: helperCommand("components/apps/main"),
      ...(plan.apps.length > 0 && { create: "deploy" }),
      update: "deploy",
      ...withoutStdout.args,
      stdin: withLogins(appsInput(plan.apps, plan.readiness), hosts),
      environment: {
        MESOS_MATRIX_TRIGGERS: pulumi.all(holders).apply((ids) => ids.join(" ")),
        ...(secrets && secretEnvironment(secrets)),
      },
    },
    {
      parent,
      dependsOn: [ready, ...deliverTaskImage(plan, infrastructure)],
      hideDiffs: ["stdin"],
      ignoreChanges: [...withoutStdout.ignoreChanges],
      ...(secrets && { additionalSecretOutputs: ["environment"] }),
      ...disposable,
    },
  );
  for (const app of plan.apps)
    new MarathonApp(
      names.name(app.key),
      { plan: app, deployed, secrets: secretsOf([app], args) },
      names.options(app.key, { parent }),
    );
  return deployed;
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
  apps: readonly AppPlan[],
  { infrastructure, access }: AppsArgs,
): pulumi.Output<AppSecrets> | undefined {
  if (apps.every(({ secretEnv }) => secretEnv === undefined)) return undefined;
  return pulumi.output({
    secrets: Object.fromEntries(
      apps.flatMap(secretNamesOf).map((name) => [name, infrastructure.secret(name)]),
    ),
    password: (apps.some(needsPassword) ? access.login?.secret : undefined) ?? "",
  });
}

function secretEnvironment(secrets: pulumi.Input<AppSecrets>): Record<string, pulumi.Input<string>> {
  return { [secretsVariable]: pulumi.secret(pulumi.jsonStringify(secrets)) };
}
