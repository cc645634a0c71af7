// Finds the variables from which a Compose file takes Mesos' version. They keep their value on every cluster.
import { type Mapping, stringsOf, valueAt } from "../../base/json";
import { list } from "../../base/text";
import { documentOf, mappingAt } from "./file-text";
import { overridden } from "./overrides";
import type { ComposeProject } from "./request";
import { entryKey, type ServiceSelection } from "./selection";
import { convertedServices } from "./services";

const ours = "MESOS_MATRIX_MESOS_VERSION";
/** Names that give Mesos' version even if the file starts no Mesos. */
const usualName = /^(?:LIB)?MESOS_(?:VERSION|VER|TAG|RELEASE)$/;
const versionName = /version|ver$|tag|release|image/i;
const looksLikeVersion = /\d\.\d/;

/** Returns a warning for each such variable that the cluster's containers still use. */
export function fixedVersionWarnings(project: ComposeProject, selection: ServiceSelection): string[] {
  const documents = [...project.texts.values()].map(documentOf);
  const services = [...convertedServices(project, selection).values()];
  return [...versionVariables(project, selection, documents)].flatMap(([name, version]) => {
    const users = services.flatMap(({ service, container }) => {
      // Another variable of .env may be made from this one.
      const takesIt = namesIn(definitionsOf(service, documents), container).some(
        (other) => other === name || project.values[other]?.includes(version) === true,
      );
      const changed = overridden(container, selection.inline[entryKey(service, selection)]) as Mapping;
      const keys = Object.keys(changed).filter((key) =>
        stringsOf(changed[key]).some((text) => text.includes(version)),
      );
      return takesIt && keys.length > 0 ? `${service} (${keys.join(", ")})` : [];
    });
    if (users.length === 0) return [];
    const replacement = /^v?\d/.test(version) ? `\${${ours}:-$${name}}` : `\${${ours}}`;
    return `${name} does not follow the cluster's version of Mesos in ${list(users)}; to make it follow, write ${replacement} there`;
  });
}

/** Maps the variables to their values. */
function versionVariables(
  { values }: ComposeProject,
  { all }: ServiceSelection,
  documents: readonly unknown[],
): Map<string, string> {
  const ofNodes = all
    .filter(({ role }) => role === "masters" || role === "agents")
    .flatMap(({ service }) => definitionsOf(service, documents))
    .flatMap((definition) => [
      ...variablesIn(stringsOf(valueAt(definition, ["image"])).map(tagOf)),
      ...variablesIn(valueAt(definition, ["build", "args"])).filter(
        (name) => /mesos/i.test(name) && versionName.test(name),
      ),
    ]);
  const written = stringsOf(documents).join("\n");
  const defaultOf = (name: string): string =>
    new RegExp(`\\$\\{${name}:?-([^$}]+)\\}`).exec(written)?.[1] ?? "";
  const valueOf = (name: string): string => (values[name] === "" ? defaultOf(name) : (values[name] ?? ""));
  return new Map(
    [...ofNodes, ...Object.keys(values).filter((name) => usualName.test(name))]
      .map((name) => [name, valueOf(name)] as const)
      .filter(([, value]) => looksLikeVersion.test(value) && !value.includes(ours)),
  );
}

/** Returns the part of an image's name that may have its version: the tag, or else the last part of the path. */
function tagOf(image: string): string {
  return image.match(/(?:\$\{[^}]*\}|[^/:])+/g)?.at(-1) ?? "";
}

/** Lists what the files say about a service and about those that it extends. */
function definitionsOf(service: string, documents: readonly unknown[]): unknown[] {
  const names = new Set([service]);
  const definitions: unknown[] = [];
  for (const name of names)
    for (const document of documents) {
      const definition = valueAt(document, ["services", name]);
      definitions.push(definition);
      for (const base of stringsOf(
        valueAt(definition, ["extends", "service"]) ?? valueAt(definition, ["extends"]),
      ))
        names.add(base);
    }
  return definitions;
}

/** Lists the variables that a service refers to, or passes on under their own names. */
function namesIn(definitions: readonly unknown[], container: Mapping): string[] {
  const passed = [mappingAt(container, "environment"), mappingAt(container.build, "args")];
  return [...variablesIn(definitions), ...passed.flatMap(Object.keys)];
}

function variablesIn(value: unknown): string[] {
  return stringsOf(value).flatMap((text) =>
    [...text.replaceAll("$$", "").matchAll(/\$\{?([A-Za-z_]\w*)/g)].map(([, name = ""]) => name),
  );
}
