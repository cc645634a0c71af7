// An app names its Docker image by a tag, and Mesos runs whatever the host's engine has under that tag. So neither a plan
// nor Marathon notices when the tag moves. A plan cannot pin these images, because a host may be the only machine that can
// pull them. An image that Mesos' own containerizer has cached cannot be refreshed.
import { marathonOf } from "../apps/client";
import { appDefinitions } from "../model/spec/app-definition";
import { tryRequest, type AppClient } from "../apps/requests";
import { valueAt } from "../base/json";
import type { ClusterSpec, JsonObject } from "../model/spec/spec";
import { inspectContainers, inspectImages, listContainers } from "../engine/docker-queries";
import type { WorkOptions } from "../engine/docker";
import { expectedFailure } from "../connection/failure";
import { linkOf, withHosts } from "../connection/host-links";
import { same } from "../base/same";
import type { ClusterChange, PreparedCluster } from "../model/cluster-change";
import type { ClusterPlan, HostPlan } from "../model/plan";
import { registryOf } from "../images/registry/look-up";
import { pull } from "../images/registry/pull";
import { located } from "../records/host-record";
import { awaitApps } from "./app-readiness";

/**
 * Restarts the apps whose tasks run an older image than `pullOnHosts` got, and waits for them. An app that the change
 * redeploys anyway is left to it.
 * @returns the message for the user if an app does not become healthy again
 */
export async function restartOutdatedApps(
  { before, after }: ClusterChange,
  work: WorkOptions & { readonly signal: AbortSignal },
): Promise<string | undefined> {
  if (before?.applied === undefined) return undefined;
  const deployed = new Map(appsOf(before.applied));
  const unchanged = appsOf(after.plan).filter(([id, app]) => same(deployed.get(id), app));
  for (const [id, app] of unchanged)
    if (imageOf(app, "MESOS") !== undefined)
      work.onProgress(
        `${id} keeps its image, which Mesos pulls itself; set forcePullImage, and restart the app`,
      );
  const apps = unchanged.filter(([, app]) => imageOf(app) !== undefined);
  if (apps.length === 0) return undefined;
  const plan = located(after.plan);
  const restarted = await withHosts(plan.hosts, async (links) => {
    const client = marathonOf(plan.readiness, links);
    const perHost = agentHosts(plan).map(({ key }) => outdatedTasks(linkOf(links, key).engine));
    const outdated = new Set((await Promise.all(perHost)).flat());
    return Promise.all(apps.map(([id]) => restartIfOutdated(client, id, outdated, work)));
  }).catch(unlessUnexpected("the apps keep their images", work));
  return restarted?.includes(true) === true
    ? awaitApps({ plan }, { ...work, working: () => undefined })
    : undefined;
}

/** Pulls the apps' images again on each host that has an agent. A host that cannot pull keeps what it has. */
export async function pullOnHosts({ spec, plan }: PreparedCluster, work: WorkOptions): Promise<void> {
  if (appImages(spec).length === 0) return;
  // A machine that the stack has yet to create has no address, and no old image either.
  const hosts = agentHosts(located(plan)).filter(
    (host) => host.kind === "local" || host.login.address !== "",
  );
  await Promise.all(
    hosts.map((host) =>
      withHosts([host], (links) =>
        pullAgain(spec, appImages(spec), work, linkOf(links, host.key).engine),
      ).catch(unlessUnexpected(`${host.key} keeps its images of the apps`, work)),
    ),
  );
}

/** Lists the images of a cluster's Docker apps. */
export function appImages({ apps }: Pick<ClusterSpec, "apps">): string[] {
  const definitions = apps.flatMap((app) => ("definition" in app ? appDefinitions(app.definition) : []));
  return [...new Set(definitions.flatMap(([, app]) => imageOf(app) ?? []))].filter(
    (name) => !name.includes("${"),
  );
}

/** Pulls the images that an engine got from a registry. Mesos pulls a missing one, and a local build must stay. */
export async function pullAgain(
  { registry }: Pick<ClusterSpec, "registry">,
  images: readonly string[],
  work: WorkOptions,
  engine?: string,
): Promise<void> {
  for (const name of images) {
    const [image] = await inspectImages([name], { engine });
    if (image === undefined || (image.RepoDigests ?? []).length === 0) continue;
    const failure = await pull(name, registryOf(registry), work, engine);
    if (failure !== undefined)
      work.onProgress(`${name} stays as it is, because it could not be pulled: ${failure.engineMessage}`);
  }
}

/** Lists the ids of an engine's running Docker tasks whose tag now names another image. */
async function outdatedTasks(engine: string | undefined): Promise<string[]> {
  const running = await listContainers({ name: ["^/?mesos-"], status: ["running"] }, { engine });
  const containers = await inspectContainers(
    running.map(({ id }) => id),
    { engine },
  );
  const found = containers.map(async ({ Config, Image }) => {
    const task = Config.Env?.find((line) => line.startsWith("MESOS_TASK_ID="))?.split("=")[1];
    if (task === undefined) return [];
    const [now] = await inspectImages([Config.Image ?? Image], { engine });
    return now === undefined || now.Id === Image ? [] : [task];
  });
  return (await Promise.all(found)).flat();
}

async function restartIfOutdated(
  client: AppClient,
  id: string,
  outdated: ReadonlySet<string>,
  { onProgress }: WorkOptions,
): Promise<boolean> {
  if (outdated.size === 0) return false;
  let answer = await tryRequest(client, "GET", `/v2/apps${id}/tasks`);
  if (!(answer instanceof Error) && answer.status < 500) {
    const { tasks = [] } = answer.body as { tasks?: readonly { id: string }[] };
    if (!tasks.some((task) => outdated.has(task.id))) return false;
    answer = await tryRequest(client, "POST", `/v2/apps${id}/restart?force=true`);
  }
  const isRestarting = !(answer instanceof Error) && answer.status < 300;
  onProgress(
    isRestarting
      ? `restarting ${id}, because its image has changed`
      : `${id} may keep an old image, because Marathon did not respond; refresh the images again once it does`,
  );
  return isRestarting;
}

/** The update may be what repairs a host, so an unreachable one must not stop it. */
function unlessUnexpected(consequence: string, { onProgress }: WorkOptions): (error: unknown) => undefined {
  return (error) => {
    const failure = expectedFailure(error);
    if (failure === undefined) throw error;
    onProgress(`${consequence}: ${failure.message}`);
    return undefined;
  };
}

function appsOf({ apps }: ClusterPlan): [id: string, definition: JsonObject][] {
  return apps.flatMap(({ definition }) => appDefinitions(definition));
}

function imageOf(app: JsonObject, type = "DOCKER"): string | undefined {
  const image = valueAt(app, ["container", "docker", "image"]);
  return typeof image === "string" && (valueAt(app, ["container", "type"]) ?? "DOCKER") === type
    ? image
    : undefined;
}

function agentHosts({ hosts, containers }: ClusterPlan): HostPlan[] {
  return hosts.filter(({ key }) => containers.some(({ role, host }) => role === "agent" && host === key));
}
