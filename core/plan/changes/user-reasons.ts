import { valueAt } from "../../base/json";
import { imageVolumeKey, privateEnvFile, sectionOf } from "../containers/user-containers";
import type { SecretFilter } from "../hidden/filter";
import { LABEL } from "../labels";
import { howChanged } from "./changed-values";
import { differences } from "./differences";
import type { Owner } from "./owners";
import { same } from "../../base/same";
import type { Reason } from "./types";

/** The key of Compose behind each field of a container's plan. */
const composeKeys: Readonly<Record<string, string>> = {
  publish: "ports",
  listen: "ports",
  mounts: "volumes",
  hostMounts: "volumes",
  healthcheck: "healthcheck",
  user: "user",
  secretEnv: "environment",
  privateEnv: "environment",
  restart: "restart",
  logging: "logging",
  aliases: "networks",
};

/** Lists what changes in one of the user's containers. It shows no values, because any of them may be a password. */
export function userReasons({ name: section, before, after }: Owner, filter: SecretFilter): Reason[] {
  const [[old], [now]] = [before, after];
  if (old === undefined || now === undefined)
    return [{ what: `container ${howChanged(old, now)}`, key: section }];
  const changed = (key: string): Reason => ({ what: `${key} changed`, key: `${section}.${key}` });
  const variable = (name: string, how: string): Reason => ({
    what: `${name} ${how}`,
    key: `${section}.environment.${name}`,
  });
  const found = differences(old, now);
  // A container of an earlier release gets the volumes of its image whenever something else replaces it.
  const listed = now.mounts.filter(
    ({ volume, path }) =>
      volume !== imageVolumeKey(section.slice(sectionOf("").length), path) ||
      old.mounts.some((one) => one.volume === volume),
  );
  const edited =
    same(listed, old.mounts) && found.length > 1 ? found.filter(({ name }) => name !== "mounts") : found;
  return edited.flatMap(({ aspect, name, from, to }): Reason[] => {
    const secret = /^\/etc\/mesos-matrix\/secrets\/(.+)$/.exec(name)?.[1];
    if ([old, now].some(({ privateNames }) => privateNames?.includes(name)))
      return [changed(aspect === "variable" ? "environment" : aspect === "label" ? "labels" : "configs")];
    if (aspect === "variable") return [variable(name, howChanged(from, to))];
    if (aspect === "file" && name === privateEnvFile) return [changed("environment")];
    if (aspect === "file" && secret !== undefined) return [variable(secret, howChanged(from, to))];
    if (aspect === "file")
      return name.startsWith("/etc/mesos-matrix/")
        ? [{ what: "its files for TLS", key: "tls" }]
        : [{ what: `${name} ${howChanged(from, to)}`, key: section }];
    if (aspect === "program" || aspect === "flag")
      return [changed(old.entrypoint.join("\0") === now.entrypoint.join("\0") ? "command" : "entrypoint")];
    if (aspect === "image" && (old.privateImage ?? now.privateImage)) return [changed("image")];
    if (aspect === "image")
      return [{ what: filter.text(`image ${from ?? ""} -> ${to ?? ""}`), key: `${section}.image` }];
    if (aspect === "label")
      return name === LABEL.ports ? [] : [{ what: `label ${name} changed`, key: section }];
    if (name === "settings")
      return Object.keys({ ...old.settings, ...now.settings })
        .filter((key) => !same(valueAt(old.settings, [key]), valueAt(now.settings, [key])))
        .map(changed);
    if (name === "resolver") return [{ what: `nameserver ${howChanged(from, to)}`, key: "mesosDns" }];
    const key = composeKeys[name];
    return [
      key === undefined ? { what: `${name || aspect} changed`, key: "the cluster's network" } : changed(key),
    ];
  });
}
