import { z } from "zod";

/**
 * The fields that the bridge reads from Marathon's responses. Other fields are ignored, and a field is required only if
 * every release has it. Source: mesosphere/marathon docs/docs/rest-api (0.8 to 1.10).
 */

const port = z.int().min(0).max(65_535);

/** Marathon lists an app's ports in one of four fields, depending on the release and the app's network mode. */
const mapping = z.object({ servicePort: port.optional(), containerPort: port.nullish() });

const appSchema = z.object({
  id: z.string(),
  labels: z.record(z.string(), z.string()).default({}),
  ports: z.array(port).nullish(),
  portDefinitions: z.array(z.object({ port: port.optional() })).nullish(),
  healthChecks: z.array(z.unknown()).nullish(),
  container: z
    .object({
      portMappings: z.array(mapping).nullish(),
      docker: z.object({ portMappings: z.array(mapping).nullish() }).nullish(),
    })
    .nullish(),
});

const taskSchema = z.object({
  id: z.string(),
  appId: z.string(),
  host: z.string(),
  ports: z.array(port).nullish(),
  /** Marathon releases before 0.13 omit this field. */
  state: z.string().optional(),
  ipAddresses: z.array(z.object({ ipAddress: z.string() })).nullish(),
  healthCheckResults: z.array(z.object({ alive: z.boolean() }).nullable()).nullish(),
});

export type MarathonApp = z.infer<typeof appSchema>;
export type MarathonTask = z.infer<typeof taskSchema>;

/** An app or task that could not be parsed. */
export interface Unreadable {
  readonly id: string;
  readonly why: string;
}

/** A snapshot of Marathon's apps and tasks. */
export interface MarathonState {
  readonly apps: readonly MarathonApp[];
  readonly tasks: readonly MarathonTask[];
  readonly unreadable: readonly Unreadable[];
}

/**
 * Parses the responses of `/v2/apps` and `/v2/tasks`. A malformed app or task does not affect the others.
 * @throws Error if a response does not contain the expected list
 */
export function readState(apps: unknown, tasks: unknown): MarathonState {
  const readApps = readList(apps, "apps", appSchema);
  const readTasks = readList(tasks, "tasks", taskSchema);
  return {
    apps: readApps.good,
    tasks: readTasks.good,
    unreadable: [...readApps.bad, ...readTasks.bad],
  };
}

function readList<T>(
  body: unknown,
  key: string,
  schema: z.ZodType<T>,
): { readonly good: T[]; readonly bad: Unreadable[] } {
  const list = z.object({ [key]: z.array(z.unknown()) }).safeParse(body).data?.[key];
  if (list === undefined) throw new Error(`the response from /v2/${key} has no list of ${key}`);
  const good: T[] = [];
  const bad: Unreadable[] = [];
  for (const item of list) {
    const result = schema.safeParse(item);
    if (result.success) good.push(result.data);
    else bad.push({ id: idOf(item), why: z.prettifyError(result.error).replaceAll(/\s+/g, " ") });
  }
  return { good, bad };
}

function idOf(item: unknown): string {
  return z.object({ id: z.string() }).safeParse(item).data?.id ?? "(without an id)";
}
