// A Google API error in the format of https://google.aip.dev/193. The messages come from errors quoted in
// public issues.

export class ApiError extends Error {
  constructor(
    readonly code: number,
    readonly reason: string,
    message: string,
    readonly more: object = {},
  ) {
    super(message);
  }

  get body(): object {
    const { code, message, reason } = this;
    return { error: { code, message, errors: [{ message, domain: "global", reason }], ...this.more } };
  }
}

const errorInfo = (reason: string, metadata: object): object => ({
  "@type": "type.googleapis.com/google.rpc.ErrorInfo",
  ...{ reason, domain: "googleapis.com", metadata },
});

export const notFound = (path: string): ApiError =>
  new ApiError(404, "notFound", `The resource '${path}' was not found`);

export const alreadyExists = (path: string): ApiError =>
  new ApiError(409, "alreadyExists", `The resource '${path}' already exists`);

export const inUse = (path: string, user: string): ApiError =>
  new ApiError(
    400,
    "resourceInUseByAnotherResource",
    `The resource '${path}' is already being used by '${user}'`,
  );

export const unauthenticated = (): ApiError =>
  new ApiError(
    401,
    "authError",
    "Request had invalid authentication credentials. Expected OAuth 2 access token, login cookie or other valid authentication credential.",
    { status: "UNAUTHENTICATED" },
  );

export function serviceDisabled(service: string, project: string): ApiError {
  const link = `https://console.developers.google.com/apis/api/${service}/overview?project=${project}`;
  const title = service.startsWith("iam") ? "Identity and Access Management (IAM) API" : "Compute Engine API";
  return new ApiError(
    403,
    "accessNotConfigured",
    `${title} has not been used in project ${project} before or it is disabled. Enable it by visiting ${link} then retry.`,
    {
      status: "PERMISSION_DENIED",
      details: [errorInfo("SERVICE_DISABLED", { service, consumer: `projects/${project}` })],
    },
  );
}

export const denied = (permission: string, path: string): ApiError =>
  permission.startsWith("iam.")
    ? new ApiError(403, "forbidden", `Permission '${permission}' denied on resource (or it may not exist).`, {
        status: "PERMISSION_DENIED",
        details: [errorInfo("IAM_PERMISSION_DENIED", { permission })],
      })
    : new ApiError(403, "forbidden", `Required '${permission}' permission for '${path}'`);

export const quotaExceeded = (metric: string, limit: number, region: string): ApiError =>
  new ApiError(403, "QUOTA_EXCEEDED", `Quota '${metric}' exceeded.  Limit: ${limit}.0 in region ${region}.`);

export const stockOut = (zone: string): ApiError =>
  new ApiError(
    503,
    "ZONE_RESOURCE_POOL_EXHAUSTED",
    `The zone '${zone}' does not have enough resources available to fulfill the request.  Try a different zone, or try again later.`,
  );

export const violated = (constraint: string, project: string): ApiError =>
  constraint.startsWith("iam.")
    ? new ApiError(400, "failedPrecondition", "Service account creation is not allowed on this project.", {
        status: "FAILED_PRECONDITION",
      })
    : new ApiError(
        412,
        "conditionNotMet",
        `Constraint constraints/${constraint} violated for project ${project}.`,
      );
