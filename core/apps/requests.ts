import { waitUntil } from "../base/wait";
import type { MarathonAnswer, MarathonClient } from "./client";

/** Thrown if Marathon rejects an app or the app does not become healthy in time. The message is shown to the user. */
export class AppError extends Error {
  override readonly name = "AppError";
}

/** The subset of MarathonClient that app deployment uses, so that tests can substitute a fake. */
export type AppClient = Pick<MarathonClient, "ask"> &
  Partial<Pick<MarathonClient, "stderrOf" | "stdoutOf" | "activeAgents" | "deletable">>;

export const pauseMilliseconds = 300;

/** How long to retry. Marathon can take 55 s to respond after a master failover, and longer on a busy machine. */
const answerSeconds = 120;

/** Sends a request, and retries while Marathon returns 5xx or does not respond, as happens during a leader election. */
export async function request(
  client: AppClient,
  method: string,
  path: string,
  body?: unknown,
): Promise<MarathonAnswer> {
  const { ended, value } = await waitUntil(
    () => tryRequest(client, method, path, body),
    (answer) => !(answer instanceof Error) && answer.status < 500,
    { timeoutSeconds: answerSeconds, pauseMilliseconds },
  );
  if (ended === "ready" && !(value instanceof Error)) return value;
  const why = value instanceof Error ? value.message : refusalText(value);
  throw new AppError(`${method} ${path} got no answer for ${answerSeconds} s: ${why}`);
}

/** Sends a request once, and returns any error instead of throwing it. */
export function tryRequest(
  client: AppClient,
  method: string,
  path: string,
  body?: unknown,
): Promise<MarathonAnswer | Error> {
  return client
    .ask(method, path, body)
    .catch((error: unknown) => (error instanceof Error ? error : new Error(String(error))));
}

/** Formats Marathon's error response: its message, followed by any errors for individual fields. */
export function refusalText({ status, body }: MarathonAnswer): string {
  if (typeof body !== "object" || body === null) return `${status} ${String(body)}`.trim();
  const { message, details = [] } = body as {
    message?: string | null;
    details?: string | readonly { path?: string; errors?: readonly string[] }[];
  };
  const fields =
    typeof details === "string"
      ? [details]
      : details.map(({ path, errors }) => `${path ?? ""} ${(errors ?? []).join(", ")}`);
  return [`${status} ${message ?? ""}`.trim(), ...fields].join("; ");
}
