// Pure.
/** Reports up to 0.5.0 have no ids. These prefixes are what those releases wrote, so they must not be reworded. */
const releasedPrefixes = [
  ["allowed: ", "allowed-rule"],
  ["the sweep leaves out", "omitted-steps"],
  ["no framework registered with Mesos while the test ran", "no-framework"],
  ["test.junit: no file matches", "no-junit"],
  ["the exchange is encrypted with TLS", "encrypted-exchange"],
] as const;

export function releasedId(text: string): (typeof releasedPrefixes)[number][1] | "other" {
  return releasedPrefixes.find(([prefix]) => text.startsWith(prefix))?.[1] ?? "other";
}
