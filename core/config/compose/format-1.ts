// Converts Compose's first file format, which has the services at the top level, and which Compose 2 no longer reads.
// Source: docker/docs, compose-file/compose-versioning.md, "Version 1 to 2.x".
import { resolve } from "node:path";
import { isMapping, type Mapping, stringsOf, valueAt } from "../../base/json";
import { mapScalars } from "../../validation/scalars";

const currentKey = /^(?:services|version|name|include|networks|volumes|secrets|configs|models)$/;

export function isFormat1(document: unknown): document is Readonly<Record<string, Mapping>> {
  const entries = Object.entries(isMapping(document) ? document : {});
  const isService = (one: unknown): boolean =>
    ["image", "build", "extends", "environment", "ports", "volumes", "command"].some(
      (key) => valueAt(one, [key]) !== undefined,
    );
  return (
    entries.every(([key, one]) => !currentKey.test(key) && isMapping(one)) &&
    entries.some(([key, one]) => !key.startsWith("x-") && isService(one))
  );
}

/**
 * Returns a document in the current format that means the same from any folder.
 * @param folder the folder that its relative paths start from
 * @param copyOf gives the path at which Compose can read another Compose file
 */
export function fromFormat1(
  services: Readonly<Record<string, Mapping>>,
  folder: string,
  copyOf: (path: string) => string,
): unknown {
  const whole = (path: string): string => (/^[~$]|:\/\/|^git@/.test(path) ? path : resolve(folder, path));
  const converted = (service: Mapping): Mapping => {
    const { net, dockerfile, log_driver: driver, log_opt: options, volume_driver: _, ...rest } = service;
    const [other = ""] = stringsOf(net).map((mode) => mode.replace(/^container:/, ""));
    const base = valueAt(service, ["extends", "file"]);
    return {
      ...rest,
      ...(net !== undefined && { network_mode: Object.hasOwn(services, other) ? `service:${other}` : net }),
      ...((driver ?? options) !== undefined && { logging: { driver, options } }),
      ...(typeof rest.build === "string" && { build: { context: whole(rest.build), dockerfile } }),
      ...(typeof base === "string" && {
        extends: { ...(rest.extends as Mapping), file: copyOf(whole(base)) },
      }),
      env_file: stringsOf(rest.env_file).map(whole),
      volumes: stringsOf(rest.volumes).map((volume) => volume.replace(/^\.[^:]*/, whole)),
    };
  };
  const named = Object.values(services)
    .flatMap(({ volumes }) => stringsOf(volumes))
    .flatMap((volume) => /^(\w[\w.-]*):/.exec(volume)?.[1] ?? []);
  const document = {
    services: Object.fromEntries(Object.entries(services).map(([name, one]) => [name, converted(one)])),
    volumes: Object.fromEntries(named.map((name) => [name, {}])),
  };
  // The oldest files predate variables, and have a shell's `$(...)` unescaped.
  return mapScalars(document, (value) =>
    typeof value === "string" ? value.replaceAll(/\$\$|\$(?![{A-Za-z_])/g, () => "$$") : value,
  );
}
