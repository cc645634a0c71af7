import { valueAt } from "../../base/json";
import { shownVolume } from "../losses/nodes";
import type { SecretFilter } from "../../redaction/filter";
import { LABEL } from "../../model/labels";
import { howChanged } from "./changed-values";
import { type Difference, differences } from "../../model/differences";
import { causesOf, layoutKeys } from "../rows/edits/causes";
import { imageSettings } from "../rows/edits/nodes";
import { partName } from "../rows/edits/part-names";
import { entrySettings } from "../rows/edits/values";
import type { Owner } from "./owners";
import { same } from "../../base/same";
import type { ContainerPlan } from "../../model/plan";
import type { Reason, ChangedKey } from "../../model/changes";
import { privateEnvFile } from "../../model/node-paths";
import { imageVolumeKey } from "../../model/volume-names";
import { sectionOf } from "../../model/logical-names";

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
export function userReasons({ name: section, before, after, moves }: Owner, filter: SecretFilter): Reason[] {
  const [old] = before;
  const [now] = after;
  if (old === undefined || now === undefined) {
    const action = `${now === undefined ? "Remove" : "Add"} ${partName(section)}`;
    return [{ what: `container ${howChanged(old, now)}`, key: section, edit: { action } }];
  }
  const changed = (key: string): Reason => ({
    what: `${key} changed`,
    key: `${section}.${key}`,
    edit: { settings: key === "volumes" ? volumeSettings(old, now) : [{ key, how: "changed" }] },
  });
  const variable = (name: string, how: NonNullable<ChangedKey["how"]>): Reason => ({
    what: `${name} ${how}`,
    key: `${section}.environment.${name}`,
    edit: name.startsWith("MESOS_MATRIX_") ? {} : { settings: [{ key: `environment.${name}`, how }] },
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
  const reasonsFor = ({ aspect, name, from, to }: Difference): Reason[] => {
    const secret = /^\/etc\/mesos-matrix\/secrets\/(.+)$/.exec(name)?.[1];
    if ([old, now].some(({ privateNames }) => privateNames?.includes(name)))
      return [changed(aspect === "variable" ? "environment" : aspect === "label" ? "labels" : "configs")];
    if (aspect === "variable") return [variable(name, howChanged(from, to))];
    if (aspect === "file" && name === privateEnvFile) return [changed("environment")];
    if (aspect === "file" && secret !== undefined) return [variable(secret, howChanged(from, to))];
    if (aspect === "file")
      return name.startsWith("/etc/mesos-matrix/")
        ? [{ what: "its files for TLS", key: "tls" }]
        : [{ ...changed("configs"), what: `${name} ${howChanged(from, to)}`, key: section }];
    if (aspect === "program" || aspect === "flag")
      return [changed(old.entrypoint.join("\0") === now.entrypoint.join("\0") ? "command" : "entrypoint")];
    if (aspect === "image" && (old.privateImage ?? now.privateImage)) return [changed("image")];
    if (aspect === "image") {
      const edit = { settings: imageSettings("image", filter.text(from ?? ""), filter.text(to ?? "")) };
      return [{ what: filter.text(`image ${from ?? ""} -> ${to ?? ""}`), key: `${section}.image`, edit }];
    }
    if (aspect === "label")
      return name === LABEL.ports
        ? []
        : [{ ...changed("labels"), what: `label ${name} changed`, key: section }];
    if (name === "settings")
      return Object.keys({ ...old.settings, ...now.settings })
        .filter((key) => !same(valueAt(old.settings, [key]), valueAt(now.settings, [key])))
        .map(changed);
    if (name === "resolver") return [{ what: `nameserver ${howChanged(from, to)}`, key: "mesosDns" }];
    const key = composeKeys[name];
    return [
      key === undefined ? { what: `${name || aspect} changed`, key: "the cluster's network" } : changed(key),
    ];
  };
  return edited.flatMap((difference) =>
    reasonsFor(difference).map((reason) => {
      const { settings = [] } = reason.edit ?? {};
      const follows = [
        ...(moves.length > 0 && /^(?:LIBPROCESS_|publish|listen)/.test(difference.name) ? ["target"] : []),
        ...(difference.aspect === "flag" || difference.aspect === "program"
          ? []
          : causesOf(difference, section)),
        ...(settings.length === 0 ? [reason.key, ...layoutKeys] : []),
      ];
      return { ...reason, edit: { settings, ...(follows.length > 0 && { follows }) } };
    }),
  );
}

/** Shows only the names of volumes, as a loss does. */
function volumeSettings(old: ContainerPlan, now: ContainerPlan): ChangedKey[] {
  const names = (container: ContainerPlan): string =>
    container.mounts.map(({ volume }) => shownVolume(volume, container)).join(";");
  return entrySettings("volumes", names(old), names(now));
}
