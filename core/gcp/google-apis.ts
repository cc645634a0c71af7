import { setTimeout as pause } from "node:timers/promises";
import { parseJson } from "../base/json";
import { failureMessage } from "../connection/failure";
import { type Download, download } from "../images/proxy/download";
import { googleRefusalsIn } from "./refusals";
import { waitUntil } from "../base/wait";

/**
 * Calls a Google API method under the project's path. By default it uses POST if there is a body, and GET otherwise.
 * @throws GoogleError
 */
type Call = <Answer>(path: string, body?: object, method?: "PATCH" | "DELETE") => Promise<Answer>;

/** Google's answer to a request that failed. */
export class GoogleError extends Error {
  constructor(
    message: string,
    readonly status: number | undefined,
  ) {
    super(message);
  }
}

export interface GoogleApis {
  readonly project: string;
  readonly compute: Call;
  readonly iam: Call;
  readonly resourceManager: Call;
}

const seconds = 15;
/** The pauses before each further try, and the longest that we take from `Retry-After`. */
const pauseSeconds = [1, 2, 4, 8];
const longestPause = 30;

/**
 * Creates clients for the Google APIs that Pulumi's provider does not expose as data sources. The clients
 * honour the same endpoint environment variables as the provider.
 */
export function googleApis(project: string, accessToken: string): GoogleApis {
  const api =
    (variable: string, usual: string): Call =>
    async <Answer>(path: string, body?: object, method?: string) => {
      const { [`GOOGLE_${variable}_CUSTOM_ENDPOINT`]: custom = "" } = process.env;
      const address = `${custom === "" ? usual : custom}projects/${project}${path}`;
      const answer = await patiently(() =>
        download(address, `Bearer ${accessToken}`, AbortSignal.timeout(seconds * 1000), body, method),
      );
      // A load balancer or a proxy in between answers in HTML.
      const parsed = parseJson(answer.body) as { error?: { message?: string } } | undefined;
      if (answer.status !== 200 || parsed === undefined)
        throw new GoogleError(
          parsed?.error?.message ?? `unexpected answer from Google (HTTP ${answer.status})`,
          answer.status,
        );
      return parsed as Answer;
    };
  return {
    project,
    compute: api("COMPUTE", "https://compute.googleapis.com/compute/v1/"),
    iam: api("IAM_BETA", "https://iam.googleapis.com/v1/"),
    resourceManager: api("RESOURCE_MANAGER", "https://cloudresourcemanager.googleapis.com/v1/"),
  };
}

/** Repeats a request that Google was too busy for. All of ours may be sent twice. */
async function patiently(send: () => Promise<Download>): Promise<Download> {
  for (const usual of pauseSeconds) {
    const answer = await send();
    const { status, headers, body } = answer;
    // Compute Engine reports its rate limits with 403: https://cloud.google.com/compute/api-quota
    const isLimited = status === 429 || (status === 403 && /ratelimitexceeded/i.test(body));
    if (!isLimited && status < 500) return answer;
    const asked = Number(headers["retry-after"]);
    await pause(1000 * (asked >= 0 ? Math.min(asked, longestPause) : usual * (1 + Math.random() / 2)));
  }
  return send();
}

/** Describes a failed request to Google, with the remedy if we know one. */
export function googleFailure(error: unknown, project: string): string {
  return googleRefusalsIn(failureMessage(error), project).join("\n") || failureMessage(error);
}

export interface GoogleOperation {
  readonly selfLink: string;
  readonly status: string;
  readonly httpErrorStatusCode?: number;
  readonly error?: { readonly errors: readonly { readonly message: string }[] };
}

const operationSeconds = 600;

/** Waits for an operation. @throws GoogleError if it fails */
export async function finish(
  { compute }: GoogleApis,
  started: GoogleOperation,
  signal?: AbortSignal,
): Promise<void> {
  const { ended, value } = await waitUntil(
    // A failed poll says nothing about the operation.
    () => compute<GoogleOperation>(belowProject(started.selfLink)).catch(() => started),
    ({ status }) => status === "DONE",
    { timeoutSeconds: operationSeconds, pauseMilliseconds: 2000, signal },
  );
  if (ended === "deadline") throw new Error(`Google's operation timed out after ${operationSeconds} s`);
  if (value.error !== undefined)
    throw new GoogleError(
      value.error.errors.map(({ message }) => message).join("; "),
      value.httpErrorStatusCode,
    );
}

export function belowProject(link: string): string {
  return link.replace(/^.*?\/projects\/[^/]+/, "");
}
