import { schedulerHas } from "../../releases/scheduler-wire";
import { readResource } from "../../resources/message";
import { add, isShared } from "../../resources/resources";
import { printResources } from "../../resources/text";
import { isObject } from "../../wire/json";
import type { Operation } from "../../wire/messages";
import { withoutVolume } from "../../resources/conversions";
import type { Asker } from "./asker";
import { resourceError, volumeError } from "./resource-checks";

/** Why a volume cannot grow or shrink like this. Source: operation::validate in src/master/validation.cpp at 1.6.0. */
export function resizeError({ tag, agent }: Asker, operation: Operation): string | undefined {
  const { grow_volume: grow, shrink_volume: shrink } = operation;
  const sent = grow?.volume ?? shrink?.volume;
  if (sent === undefined || !schedulerHas("resizesVolumes", tag)) return "Unknown operation";
  const [name, doing, done] =
    grow === undefined ? ["ShrinkVolume", "Shrinking", "shrunk"] : ["GrowVolume", "Growing", "grown"];
  const invalid = resourceError(tag, sent);
  if (invalid !== undefined) return `Invalid resource in the '${name}.volume' field: ${invalid}`;
  const size = grow === undefined ? shrinkError(operation) : growError(tag, grow.addition);
  if (size !== undefined) return size;
  const volume = readResource(sent);
  const source = volume.made?.disk?.source;
  if (grow === undefined && isObject(source) && source.type === "MOUNT") {
    return "Shrinking a volume on a MOUNT disk is not supported";
  }
  const wrong = volumeError(tag, [sent])?.replace("Not a persistent volume: ", "");
  if (wrong !== undefined) return `Invalid persistent volume in the '${name}.volume' field: ${wrong}`;
  if (isShared(volume)) return `${doing} a shared persistent volume is not supported`;
  if (grow !== undefined && add([withoutVolume(volume)], [readResource(grow.addition)]).length !== 1) {
    return "Incompatible resources in the 'GrowVolume.volume' and 'GrowVolume.addition' fields";
  }
  return agent.info.capabilities.includes("RESIZE_VOLUME")
    ? undefined
    : `Volume ${printResources(tag, [volume])} cannot be ${done} on an agent without RESIZE_VOLUME capability`;
}

function growError(
  tag: string,
  addition: NonNullable<Operation["grow_volume"]>["addition"],
): string | undefined {
  const invalid = resourceError(tag, addition);
  if (invalid !== undefined) return `Invalid resource in the 'GrowVolume.addition' field: ${invalid}`;
  return thousandths(addition.scalar?.value) > 0
    ? undefined
    : "The size of 'GrowVolume.addition' field must be greater than zero";
}

function shrinkError({ shrink_volume: shrink }: Operation): string | undefined {
  const less = thousandths(shrink?.subtract.value);
  if (!(less > 0)) return "Value of 'ShrinkVolume.subtract' must be greater than zero";
  return thousandths(shrink?.volume.scalar?.value) > less
    ? undefined
    : "Value of 'ShrinkVolume.subtract' must be smaller than the size of 'ShrinkVolume.volume'";
}

function thousandths(value = 0): number {
  return Math.round(value * 1000);
}
