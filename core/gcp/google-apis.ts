import { download } from "../images/proxy/download";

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
      const answer = await download(
        address,
        `Bearer ${accessToken}`,
        AbortSignal.timeout(seconds * 1000),
        body,
        method,
      );
      const parsed = JSON.parse(answer.body) as { error?: { message?: string } };
      if (answer.status !== 200)
        throw new GoogleError(parsed.error?.message ?? `HTTP ${answer.status}`, answer.status);
      return parsed as Answer;
    };
  return {
    project,
    compute: api("COMPUTE", "https://compute.googleapis.com/compute/v1/"),
    iam: api("IAM_BETA", "https://iam.googleapis.com/v1/"),
    resourceManager: api("RESOURCE_MANAGER", "https://cloudresourcemanager.googleapis.com/v1/"),
  };
}
