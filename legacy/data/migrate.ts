// Converts the plan that an earlier release stored. Pure.
import { nonEmpty } from "../../core/base/json";
import { ownerName } from "../../core/model/changes";
import { flagOf, leaderProxyOf, zookeeperPathIn, zookeeperTick } from "../../core/model/node-settings";
import { flagFilePath } from "../../core/model/node-paths";
import type { ClusterPlan, StoredSettings, ContainerPlan, SectionSettings } from "../../core/model/plan";
import { planFormat } from "../../core/model/plan-format";
import { certificateFile } from "../../core/model/tls-settings";

/** Returns a stored plan in the present format. */
export function migrate(stored: ClusterPlan & { readonly mesosDefaults?: true }): ClusterPlan {
  if (stored.format !== undefined) return stored;
  const { mesosDefaults, ...plan } = stored;
  const containers = mesosDefaults ? plan.containers : plan.containers.map(withInheritedFlags);
  return { ...plan, format: planFormat, settings: settingsIn(plan), containers };
}

/** The flags that releases up to 0.3 gave their agents. The plans of later ones have `mesosDefaults`. */
const formerDefaults = ["--executor_reregistration_timeout=5secs", "--systemd_enable_support=false"];

function withInheritedFlags(container: ContainerPlan): ContainerPlan {
  const inheritedFlags = container.argv.filter((word) => formerDefaults.includes(word));
  return container.role === "agent" ? { ...container, ...nonEmpty({ inheritedFlags }) } : container;
}

/**
 * Releases up to 0.10 stored no settings. Only those that a plan shows for certain are derived: our default flags and
 * variables, for example, cannot be told apart from the user's.
 */
function settingsIn(plan: ClusterPlan): StoredSettings {
  const { containers, readiness } = plan;
  const isGenerated = (file: string): boolean =>
    containers.some(
      ({ role, uploads }) =>
        role === "master" && uploads.some((one) => one.path === file && "generated" in one),
    );
  const sections = [...Map.groupBy(containers, ownerName)].map(
    ([name, nodes]) => [name, sectionIn(plan, nodes)] as const,
  );
  return {
    isPartial: true,
    cluster: {
      tls: isGenerated(certificateFile),
      authentication: isGenerated(flagFilePath("credentials")),
      leaderAddress: leaderProxyOf(plan) !== undefined,
      timings: zookeeperTick(plan) < 2000 ? "fast" : "default",
      readyTimeout: `${readiness.timeoutSeconds} s`,
      readyTask: readiness.task ?? false,
    },
    sections: Object.fromEntries(sections.flatMap(([name, known]) => (known ? [[name, known]] : []))),
    apps: [],
  };
}

/** Returns undefined for our helpers, which have no section. */
function sectionIn(plan: ClusterPlan, nodes: readonly ContainerPlan[]): SectionSettings | undefined {
  const [node] = nodes;
  const count = nodes.length;
  const { version } = plan.readiness.nodes.find(({ key }) => key === node?.key) ?? {};
  if (node?.role === "zookeeper") return { count, path: zookeeperPathIn(plan) };
  if (node?.role === "master" || node?.role === "marathon") return nonEmpty({ count, version });
  if (node?.role === "agent") return { ...nonEmpty({ count, version }), ...offerOf(node) };
  return node && ["mesos-dns", "load-balancer", "user"].includes(node.role) ? {} : undefined;
}

/** Reads an agent's attributes and resources, without the ports that we add on an ssh host. */
function offerOf(agent: ContainerPlan): SectionSettings {
  const flag = (name: string): string | undefined => flagOf({ argv: agent.argv, env: {} }, name);
  const ours = `ports:[${agent.tasks?.join("-") ?? ""}]`;
  const resources =
    flag("resources")
      ?.split(";")
      .filter((one) => one !== ours) ?? [];
  return { attributes: flag("attributes") ?? null, resources: resources.join(";") || null };
}
