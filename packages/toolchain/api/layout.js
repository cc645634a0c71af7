// @ts-check
// Arranges the reference by task, and leaves out the inner types. API Extractor's reports still list those.
"use strict";

/** @import * as TypeDoc from "typedoc" with { "resolution-mode": "import" } */

/**
 * A section takes the exports that it names, in that order, and then those declared in the files that match `from`.
 * @typedef {{ title: string, names?: string[], from?: RegExp }} Section
 * @typedef {{ name: string, intro: string, sections: Section[] }} Page
 */

/** The files that declare a plan's types. A spec's types are recognised by their names. */
const planFiles = /core\/model\/(?:plan|inputs)\./;

/** @type {Page} */
const componentsPage = {
  name: "mesos-matrix",
  intro: `Import this module in a Pulumi program. Most programs need only [\`Cluster\`](#cluster) and its settings,
[\`ClusterArgs\`](#clusterargs). [The guide](../library.md) has examples. To declare the nodes yourself, use the [building blocks](building-blocks.md).`,
  sections: [
    {
      title: "Components",
      names: ["Cluster", "ClusterArgs", "GcpHosts", "GcpHostsArgs"],
    },
    {
      title: "Reading settings",
      names: ["readStackSettings", "StackSettings", "readClusterFile", "clusterSpec"],
    },
    { title: "Settings", names: ["ClusterSettings", "DangerId"], from: /components\/settings\// },
    { title: "Outputs", names: ["Login", "ClientCertificate", "MadeHost", "PoolHost"] },
    { title: "Policies", names: ["ClusterInputs"] },
    { title: "Errors", names: ["ConfigError", "Problem", "PreconditionError"] },
  ],
};

/** @type {Page} */
const automationPage = {
  name: "mesos-matrix/automation",
  intro: `Import this module in a test or a script. [\`startCluster\`](#startcluster) and [\`withCluster\`](#withcluster) give a test its own cluster,
[\`upCluster\`](#upcluster) creates or updates a lasting cluster, and [\`runMatrix\`](#runmatrix) runs a matrix. [The guide](../library.md#script-a-matrix) has examples.

This module also exports the [settings' types](mesos-matrix.md#settings), the [errors](mesos-matrix.md#errors), \`readClusterFile\` and \`clusterSpec\`.`,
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
};

/** The page for the exports of `mesos-matrix` that its own page does not list. @type {Page} */
const buildingBlocks = {
  name: "building blocks",
  intro: `\`mesos-matrix\` exports these for programs that declare the nodes themselves. [\`prepareCluster\`](#preparecluster) turns a _spec_, the
validated form of your settings, into a _plan_ that lists every container. The components create the plan's containers, but do not wait for Mesos
to be ready. Your editor shows the fields of specs and plans, which the package's declarations document.`,
  sections: [
    { title: "Planning", names: ["prepareCluster", "planCluster"] },
    {
      title: "Components",
      names: ["ClusterInfrastructure", "SshHost", "ZookeeperEnsemble", "MesosMaster", "MesosAgent"],
    },
  ],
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
  /** @param {TypeDoc.DeclarationReflection} one */
  const isInner = (one) =>
    (planFiles.test(fileOf(one)) || one.name.endsWith("Spec")) && !one.kindOf(td.ReflectionKind.Function);

  /**
   * Puts a module's exports into the page's sections, and returns those that belong to none.
   * @param {TypeDoc.DeclarationReflection} module @param {Page} page
   */
  function arrange(module, { name, intro, sections }) {
    const rest = new Set(module.children);
    /** @param {TypeDoc.DeclarationReflection[]} some */
    const take = (some) => some.filter((one) => rest.delete(one));
    const listed = sections.map(({ names = [] }) => take(names.map((wanted) => childOf(module, wanted))));
    module.name = name;
    module.comment = new td.Comment([{ kind: "text", text: intro }]);
    module.groups = sections.map(({ title, from }, i) =>
      group(title, module, [
        ...(listed[i] ?? []),
        ...take([...rest].filter((one) => from?.test(fileOf(one)))),
      ]),
    );
    return [...rest];
  }

  /** @param {string} entry @param {Page} page */
  function arrangeEntry(entry, page) {
    const module = childOf(project, entry);
    // A reference is an export that both modules have. Only the first page describes it.
    for (const one of module.children?.filter((one) => one.isReference() || isInner(one)) ?? [])
      project.removeReflection(one);
    return { module, rest: arrange(module, page) };
  }

  const automation = arrangeEntry("automation/library/automation", automationPage);
  automation.module.groups?.push(group("Options and results", automation.module, automation.rest));
  const components = arrangeEntry("components", componentsPage);

  const blocks = new td.DeclarationReflection(buildingBlocks.name, td.ReflectionKind.Module, project);
  project.registerReflection(blocks, undefined, undefined);
  for (const one of components.rest) {
    components.module.removeChild(one);
    one.parent = blocks;
    blocks.addChild(one);
  }
  const argumentTypes = arrange(blocks, buildingBlocks);
  blocks.groups?.push(group("Arguments", blocks, argumentTypes));
  project.addChild(blocks);

  const modules = [components.module, automation.module];
  const others = childOf(project, "other types");
  const mentioned = mentionedBy(td, modules, (one) => one.parent === others && !isInner(one));
  for (const one of others.children?.filter((one) => !mentioned.has(one)) ?? [])
    project.removeReflection(one);
  others.groups = [group("Types", others, others.children ?? [])];
  project.groups = [group("Modules", project, modules), group("Further pages", project, [others, blocks])];
}

/**
 * Returns the wanted types that the modules mention, directly or through another wanted type.
 * @param {typeof TypeDoc} td
 * @param {TypeDoc.DeclarationReflection[]} modules
 * @param {(one: TypeDoc.DeclarationReflection) => boolean} isWanted
 */
function mentionedBy(td, modules, isWanted) {
  /** @type {Set<TypeDoc.Reflection>} */
  const found = new Set(modules);
  const visitor = td.makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection?.isDeclaration() && isWanted(reflection)) found.add(reflection);
    },
  });
  /** @param {TypeDoc.Reflection} one */
  const search = (one) => {
    if (one.isDeclaration() || one.isSignature() || one.isParameter()) one.type?.visit(visitor);
    one.traverse(search);
  };
  // The set grows during the loop, because these types mention others.
  for (const one of found) search(one);
  return found;
}

/** @param {TypeDoc.ContainerReflection} parent @param {string} name */
function childOf(parent, name) {
  const found = parent.children?.find((one) => one.name === name);
  if (found === undefined) throw new Error(`TypeDoc found no ${name} in ${parent.name}`);
  return found;
}

module.exports = { arrangePages };
