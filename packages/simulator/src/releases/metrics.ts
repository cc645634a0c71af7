import { metrics } from "../../../../core/mesos/api/metrics";
import { inRange } from "../../../../core/mesos/versions";

/** Whether `/metrics/snapshot` has `key` at `version`. Unlisted keys are assumed to exist since 0.20. */
export function hasMetric(version: string, key: string): boolean {
  const rows = metrics();
  const exact = rows.find((one) => one.key === key);
  const families = rows.filter((one) => /[/_]$/.test(one.key) && key.startsWith(one.key));
  const [known = exact] = [exact, ...families.sort((a, b) => b.key.length - a.key.length)].filter(Boolean);
  return known === undefined || inRange(version, known.range);
}
