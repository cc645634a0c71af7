// @ts-check
// Arranges the reference by task: what users call comes first, and the plan's inner types get a page of their own.
"use strict";

/** @import * as TypeDoc from "typedoc" with { "resolution-mode": "import" } */

/**
 * A section takes the exports that it names, in that order, and then those declared in the files that match `from`.
 * @typedef {{ title: string, names?: string[], from?: RegExp }} Section
 * @typedef {{ name: string, intro: string, sections: Section[] }} Page
 */

/** The files that declare a plan's types. A spec's types are recognised by their names. */
const planFiles = /core\/model\/(?:plan|inputs)\./;

/** The page of each entry point. @type {Record<string, Page>} */
const pages = {
  components: {
    name: "mesos-matrix",
    intro: `Import this module in a Pulumi program. Most programs need only [\`Cluster\`](#cluster) and its settings,
[\`ClusterArgs\`](#clusterargs). [The guide](../library.md) has complete programs, and the [plan types](plan-types.md) have their own page.`,
    sections: [
      {
        title: "Components",
        names: ["Cluster", "ClusterArgs", "GcpHosts", "GcpHostsArgs", "SshHost", "SshHostArgs"],
      },
      {
        title: "Reading settings",
        names: ["readStackSettings", "StackSettings", "readClusterFile", "clusterSpec"],
      },
      { title: "Settings", names: ["ClusterSettings", "DangerId"], from: /components\/settings\// },
      { title: "Outputs", names: ["Login", "ClientCertificate", "MadeHost", "PoolHost"] },
      { title: "Policies", names: ["ClusterInputs"] },
      { title: "Errors", names: ["ConfigError", "Problem", "PreconditionError"] },
      {
        title: "Declaring the nodes yourself",
        names: [
          "prepareCluster",
          "planCluster",
          "ClusterInfrastructure",
          "ZookeeperEnsemble",
          "MesosMaster",
          "MesosAgent",
        ],
        from: /components\//,
      },
    ],
  },
  "automation/library/automation": {
    name: "mesos-matrix/automation",
    intro: `Import this module in a test or a script. [\`startCluster\`](#startcluster) and [\`withCluster\`](#withcluster) give a test its own cluster,
[\`upCluster\`](#upcluster) creates or updates a lasting cluster, and [\`runMatrix\`](#runmatrix) runs a matrix. [The guide](../library.md#script-a-matrix) has examples.`,
    sections: [
      {
        title: "Clusters for tests",
        names: ["startCluster", "withCluster", "StartedCluster", "RunningCluster"],
      },
      {
        title: "Lasting clusters",
        names: ["upCluster", "previewCluster", "connectCluster", "destroyCluster"],
      },
      {
        title: "Matrices",
        names: ["runMatrix", "readMatrixFile", "matrixSpec", "readReport", "formatReport"],
      },
      { title: "Errors", names: ["ClusterError", "DangerError", "DrillError"] },
      { title: "Matrix settings", from: /library\/matrix-settings/ },
      { title: "Reports", from: /report\/report-types/ },
    ],
  },
};

const planPage = {
  name: "plan types",
  intro: `A _spec_ is the validated form of your settings, and a _plan_ lists every container that a spec needs. You need these types only
to inspect a spec, or to [declare the nodes yourself](mesos-matrix.md#declaring-the-nodes-yourself).`,
};

/**
 * @param {typeof TypeDoc} td
 * @param {TypeDoc.ProjectReflection} project
 */
function arrangePages(td, project) {
  /** @param {TypeDoc.Reflection} one */
  const fileOf = (one) => project.getSymbolIdFromReflection(one)?.packagePath ?? "";
  /** @param {string} title @param {TypeDoc.ContainerReflection} owner @param {TypeDoc.DeclarationReflection[]} children */
  const group = (title, owner, children) => Object.assign(new td.ReflectionGroup(title, owner), { children });

  /** @param {TypeDoc.DeclarationReflection} module @param {Page} page */
  function arrange(module, { name, intro, sections }) {
    const rest = new Set(module.children);
    /** @param {string} wanted */
    const named = (wanted) => {
      const found = module.children?.find((one) => one.name === wanted);
      if (found === undefined) throw new Error(`${name} does not export ${wanted}`);
      return found;
    };
    /** @param {TypeDoc.DeclarationReflection[]} some */
    const take = (some) => some.filter((one) => rest.delete(one));
    const shared = take([...rest].filter((one) => one.isReference()));
    const listed = sections.map(({ names = [] }) => take(names.map(named)));
    module.name = name;
    module.comment = new td.Comment([{ kind: "text", text: intro }]);
    module.groups = [
      ...sections.map(({ title, from }, i) =>
        group(title, module, [
          ...(listed[i] ?? []),
          ...take([...rest].filter((one) => from?.test(fileOf(one)))),
        ]),
      ),
      group("Options and results", module, [...rest]),
      group("Shared with mesos-matrix", module, shared),
    ].filter(({ children }) => children.length > 0);
  }

  const plan = new td.DeclarationReflection(planPage.name, td.ReflectionKind.Module, project);
  plan.comment = new td.Comment([{ kind: "text", text: planPage.intro }]);
  project.registerReflection(plan, undefined, undefined);
  plan.groups = [];
  const entries = Object.entries(pages).map(([entry, page]) => {
    const module = project.children?.find(({ name }) => name === entry);
    if (module === undefined) throw new Error(`TypeDoc did not find the module ${entry}`);
    const inner =
      module.children?.filter(
        (one) =>
          !one.isReference() &&
          (planFiles.test(fileOf(one)) || one.name.endsWith("Spec")) &&
          !one.kindOf(td.ReflectionKind.Function),
      ) ?? [];
    for (const one of inner) {
      module.removeChild(one);
      one.parent = plan;
      plan.addChild(one);
    }
    plan.groups?.push(group(`Exported by ${page.name}`, plan, inner));
    arrange(module, page);
    return module;
  });

  const others = project.children?.filter((one) => !entries.includes(one)) ?? [];
  project.addChild(plan);
  project.groups = [group("Modules", project, entries), group("Inner types", project, [plan, ...others])];
}

module.exports = { arrangePages };
