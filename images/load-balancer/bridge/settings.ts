import { z } from "zod";

/** The bridge's settings, read from a JSON file. Unknown keys are an error. */
const schema = z.strictObject({
  /** The URL (`http://host:port`) of each Marathon instance in the cluster. */
  marathons: z.array(z.url({ protocol: /^https?$/ })).min(1),
  /** The HAPROXY_GROUP values to serve. `*` matches every app. */
  groups: z.array(z.string()).min(1),
  /** Both modes run a periodic full sync. `events` also follows Marathon's event stream; `poll` does not. */
  mode: z.enum(["events", "poll"]),
  /** Seconds between full syncs. */
  resyncSeconds: z.number().positive(),
  httpPort: z.int(),
  statsPort: z.int(),
  pagePort: z.int(),
});

export type BridgeSettings = z.infer<typeof schema>;

/** Parses the settings from JSON. Throws an error that describes any invalid setting. */
export function readSettings(json: string): BridgeSettings {
  const result = schema.safeParse(JSON.parse(json));
  if (result.success) return result.data;
  throw new Error(z.prettifyError(result.error));
}
