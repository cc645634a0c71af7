// Mistakes in the outline of a cluster's settings. The schema would report each as several unrelated errors.
import { isMapping } from "../../base/json";
import { list } from "../../base/text";
import type { Fault, View } from "../../validation/fault";

/** Reports a whole cluster file that was pasted where only its settings go. */
export function wrappedSettings(view: View): Fault | undefined {
  const { value } = view;
  if (!isMapping(value) || !isMapping(value.cluster)) return undefined;
  const header = ["apiVersion", "kind"].filter((key) => key in value);
  return {
    path: view.toDocument(["cluster"]),
    at: "key",
    message: "the settings are nested one level too deep",
    remedy: `move the keys of this cluster up one level, and remove ${list([...header, "cluster"])}`,
  };
}
