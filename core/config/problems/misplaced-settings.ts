// Mistakes in the outline of a cluster's settings. The schema would report each as several unrelated errors.
import { isMapping, valueAt } from "../../base/json";
import { list } from "../../base/text";
import { type Fault, formatPath, type View } from "./fault";

/** Reports a whole cluster file that was pasted where only its settings go. */
export function wrappedSettings(view: View): Fault | undefined {
  const { value } = view;
  if (!isMapping(value) || !isMapping(value.cluster)) return undefined;
  const header = ["apiVersion", "kind"].filter((key) => key in value);
  return {
    path: view.toDocument(["cluster"]),
    at: "key",
    message: "the settings are nested one level too deep",
    cure: `move the keys of this cluster up one level, and remove ${list([...header, "cluster"])}`,
  };
}

/** Improves the error about an unknown key, if that key holds the version that the cluster lacks. */
export function withVersionKey(fault: Fault, view: View): Fault {
  const key = ["version", "mesosVersion"].find(
    (one) => formatPath(view.toDocument([one])) === formatPath(fault.path),
  );
  if (key === undefined || valueAt(view.value, ["mesos"]) !== undefined) return fault;
  return { ...fault, cure: "did you mean mesos?", belongsAt: [view.toDocument(["mesos"])] };
}
