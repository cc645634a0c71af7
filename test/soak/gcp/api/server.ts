import { EventEmitter } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { listen } from "../../../helpers/free-port";
import { computeHandlers } from "./compute";
import { Discovery } from "./discovery";
import { ApiError, denied, serviceDisabled, unauthenticated } from "./errors";
import { iamHandlers } from "./iam";
import { pathOf, Project, projectId, type Resource } from "./project";

const token = "dummy-token-of-the-test";

/** A local stand-in for Google's APIs. Emits the id of each method that is called. */
export class LocalApi extends EventEmitter {
  readonly project = new Project();
  /**
   * The problems found so far: requests and responses that violate Google's discovery documents, and calls to
   * unimplemented methods.
   */
  readonly violations: string[] = [];
  /** A log of the calls that modify the project, as `METHOD-ID NAME`. */
  readonly writes: string[] = [];
  readonly #handlers = { ...computeHandlers(this.project), ...iamHandlers(this.project) };
  readonly #documents = ["compute", "iam", "cloudresourcemanager"].map((name) => new Discovery(name));
  readonly #server = createServer((request, response) => {
    const send = (code: number, body: object): void => {
      response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
    };
    this.#answer(request).then(
      (body) => send(200, body),
      (error: unknown) => {
        const known = error instanceof ApiError ? error : this.#violation(request, [String(error)]);
        send(known.code, known.body);
      },
    );
  });

  /** Starts the server, and returns the variables that point the provider and mesos-matrix at it. */
  async listen(): Promise<Record<string, string>> {
    // Refuse proxy tunnels. The provider tries to fetch the user's identity from a hard-coded Google address,
    // but carries on if the request fails.
    this.#server.on("connect", (_request, socket) => socket.end("HTTP/1.1 403 Forbidden\r\n\r\n"));
    const origin = `http://127.0.0.1:${await listen(this.#server)}`;
    return {
      GOOGLE_OAUTH_ACCESS_TOKEN: token,
      GOOGLE_COMPUTE_CUSTOM_ENDPOINT: `${origin}/compute/v1/`,
      GOOGLE_IAM_BETA_CUSTOM_ENDPOINT: `${origin}/v1/`,
      GOOGLE_IAM_CUSTOM_ENDPOINT: `${origin}/v1/`,
      GOOGLE_RESOURCE_MANAGER_CUSTOM_ENDPOINT: `${origin}/v1/`,
      HTTPS_PROXY: origin,
    };
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #answer(request: IncomingMessage): Promise<object> {
    const url = new URL(request.url ?? "", "http://localhost");
    const body = JSON.parse((await text(request)) || "{}", withoutNulls) as Resource;
    for (const document of this.#documents) {
      const { method, problems = [] } = document.match(request.method ?? "", url, body) ?? {};
      if (method === undefined) continue;
      if (problems.length > 0) throw this.#violation(request, problems);
      const handler = this.#handlers[method.id];
      if (handler === undefined) throw this.#violation(request, [`${method.id} is not implemented`]);
      const path = pathOf(decodeURIComponent(url.pathname));
      this.#admit(request, method.id, path);
      if (method.httpMethod !== "GET" && !method.id.startsWith("cloudresourcemanager"))
        this.writes.push(`${method.id} ${typeof body.name === "string" ? body.name : path}`);
      const answer = await handler({ path, query: url.searchParams, body });
      this.emit(method.id);
      const wrong = document.problems(answer, method.response, "our answer");
      if (wrong.length > 0) throw this.#violation(request, wrong);
      return answer;
    }
    throw this.#violation(request, ["no such method"]);
  }

  #admit({ headers }: IncomingMessage, method: string, path: string): void {
    const { rejectsToken = false, disabledApis = [], deniedPermissions = [] } = this.project.restrictions;
    if (rejectsToken || headers.authorization !== `Bearer ${token}`) throw unauthenticated();
    const service = `${method.split(".")[0] ?? ""}.googleapis.com`;
    if (disabledApis.includes(service)) throw serviceDisabled(service, projectId);
    const permission = method.replace("iam.projects.", "iam.").replace(/insert$/, "create");
    if (deniedPermissions.includes(permission)) throw denied(permission, path);
  }

  #violation({ method, url }: IncomingMessage, problems: readonly string[]): ApiError {
    const message = `${method ?? ""} ${url ?? ""}: ${problems.join("; ")}`;
    this.violations.push(message);
    return new ApiError(400, "invalid", message);
  }
}

/**
 * Removes nulls from JSON. The provider sends them, even in lists, and crashes if a response contains them.
 */
function withoutNulls(_key: string, value: unknown): unknown {
  return Array.isArray(value) ? value.filter((item) => item !== undefined) : (value ?? undefined);
}
