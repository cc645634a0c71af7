// An imitation of Pulumi Cloud on loopback, for Pulumi's own client. Routes, fields and the errors that the client tells
// apart come from its source: pulumi/pulumi pkg/backend/httpstate/client/client.go and sdk/go/common/apitype.
// docs/contributing/outside-services.md lists the answers that the source does not give, and that we assume.
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import * as path from "node:path";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import type { StackState } from "../../core/pulumi/state";

/** Each account's organizations. Everyone has a personal organization, which is their default. */
const organizations: Readonly<Record<string, readonly string[]>> = {
  ann: ["ann", "acme"],
  bob: ["bob", "acme"],
  eve: ["eve"],
};

export const tokenOf = (account: string): string => `secret-token-of-${account}`;

export interface CloudStack {
  deployment?: StackState;
  /** The id of the update that holds the stack. */
  running?: string | undefined;
  latest?: string;
}

interface Update {
  readonly stack: CloudStack;
  readonly isPreview: boolean;
  status: string;
}

interface Call {
  readonly method: string;
  readonly query: URLSearchParams;
  readonly body: {
    readonly stackName?: string;
    readonly deployment?: StackState;
    readonly options?: { readonly dryRun?: boolean };
    readonly status?: string;
    readonly plaintext?: string;
    readonly ciphertext?: string;
    readonly ciphertexts?: readonly string[];
  };
}

type Reply = readonly [status: number, body?: object];

const error = (code: number, message: string): Reply => [code, { code, message }];
const notFound = error(404, "Not Found");
const conflict = error(409, "Conflict: Another update is currently in progress.");

export class PulumiCloud implements AsyncDisposable {
  /** By their full names. */
  readonly stacks = new Map<string, CloudStack>();
  isDown = false;
  /** The accounts whose tokens have expired. */
  readonly expiredTokens = new Set<string>();
  readonly #updates = new Map<string, Update>();
  readonly #server = createServer((request, response) => {
    this.#receive(request).then(
      ([status, body]) => response.writeHead(status).end(JSON.stringify(body)),
      () => response.destroy(),
    );
  });

  static async start(): Promise<PulumiCloud> {
    const cloud = new PulumiCloud();
    await once(cloud.#server.listen(0, "127.0.0.1"), "listening");
    return cloud;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Variables that keep Pulumi from reaching any other service. The imitation refuses to act as the proxy. */
  get fence(): Record<string, string> {
    const { url } = this;
    return { PULUMI_API: url, HTTPS_PROXY: url, NO_PROXY: "", no_proxy: "" };
  }

  /** Writes what `pulumi login` leaves in a folder. */
  logIn(folder: string, account: string): void {
    mkdirSync(folder, { recursive: true });
    const credentials = { current: this.url, accounts: { [this.url]: { accessToken: tokenOf(account) } } };
    writeFileSync(path.join(folder, "credentials.json"), JSON.stringify(credentials));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
    await once(this.#server, "close");
  }

  async #receive(request: IncomingMessage): Promise<Reply> {
    const { method = "", url = "", headers } = request;
    const bytes = await buffer(request);
    if (this.isDown) return error(503, "Service Unavailable");
    const text = (headers["content-encoding"] === "gzip" ? gunzipSync(bytes) : bytes).toString();
    const { pathname, searchParams: query } = new URL(url, this.url);
    const call = { method, query, body: JSON.parse(text || "{}") as Call["body"] };
    const [kind, token = ""] = (headers.authorization ?? "").split(" ");
    const route = pathname.split("/").slice(2);
    // The client takes this for a service without optional features.
    if (route[0] === "capabilities") return notFound;
    if (kind === "update-token") return this.#progress(token, route[6], call);
    const account = Object.keys(organizations).find((one) => tokenOf(one) === token) ?? "";
    const own = this.expiredTokens.has(account) ? undefined : organizations[account];
    if (own === undefined) return error(401, "Unauthorized");
    if (pathname === "/api/user")
      return [200, { githubLogin: account, organizations: own.map((githubLogin) => ({ githubLogin })) }];
    if (pathname === "/api/user/organizations/default") return [200, { gitHubLogin: account }];
    if (pathname === "/api/user/stacks") return this.#list(own, query.get("project"));
    return route[0] === "stacks" && own.includes(route[1] ?? "")
      ? this.#stack(route.slice(1), call)
      : notFound;
  }

  #list(own: readonly string[], project: string | null): Reply {
    const stacks = [...this.stacks.keys()]
      .map(summaryOf)
      .filter(
        ({ orgName, projectName }) => own.includes(orgName) && projectName === (project ?? projectName),
      );
    return [200, { stacks }];
  }

  #stack([owner, project, short, action, id, step]: readonly string[], call: Call): Reply {
    const { method, body } = call;
    const name = `${owner}/${project}/${short ?? body.stackName}`;
    const stack = this.stacks.get(name);
    if (short === undefined && method === "POST") {
      if (stack !== undefined) return error(409, `Stack '${name}' already exists`);
      this.stacks.set(name, {});
      return [200, {}];
    }
    if (stack === undefined) return notFound;
    switch (action) {
      case undefined:
        if (method === "GET") return [200, { ...summaryOf(name), activeUpdate: stack.latest }];
        if (stack.deployment?.resources?.length && call.query.get("force") !== "true")
          return error(400, "Bad Request: Stack still contains resources.");
        this.stacks.delete(name);
        return [204];
      case "export":
        return [200, { version: 3, deployment: stack.deployment ?? {} }];
      case "import":
        if (stack.running !== undefined) return conflict;
        stack.deployment = body.deployment ?? {};
        return [200, { updateId: this.#add({ stack, isPreview: false, status: "succeeded" }) }];
      case "encrypt":
        return [200, { ciphertext: inverted(body.plaintext) }];
      case "decrypt":
        return [200, { plaintext: inverted(body.ciphertext) }];
      case "batch-decrypt":
        return [
          200,
          { plaintexts: Object.fromEntries(body.ciphertexts?.map((one) => [one, inverted(one)]) ?? []) },
        ];
      case "updates":
        return id === undefined ? [200, { updates: [] }] : notFound;
      case "update":
      case "preview":
      case "refresh":
      case "destroy": {
        if (id !== undefined) return this.#control(id, step, method);
        const isPreview = action === "preview" || body.options?.dryRun === true;
        return [200, { updateID: this.#add({ stack, isPreview, status: "not started" }) }];
      }
      default:
        return notFound;
    }
  }

  #add(update: Update): string {
    const id = `update-${this.#updates.size}`;
    this.#updates.set(id, update);
    return id;
  }

  /** The calls with which a user starts, watches and cancels an update. */
  #control(id: string, step: string | undefined, method: string): Reply {
    const update = this.#updates.get(id);
    if (update === undefined) return notFound;
    const { stack, status, isPreview } = update;
    if (method === "GET") return [200, { status, events: [] }];
    if (step === "cancel") return this.#end(id, update, "cancelled");
    if (!isPreview && stack.running !== undefined) return conflict;
    if (!isPreview) stack.running = stack.latest = id;
    update.status = "running";
    return [200, { version: this.#updates.size, token: id }];
  }

  /** The calls of a running update, which has a token of its own. */
  #progress(id: string, step: string | undefined, { body }: Call): Reply {
    const update = this.#updates.get(id);
    if (update?.status !== "running") return error(403, "Forbidden");
    if (step === "checkpoint") update.stack.deployment = body.deployment ?? {};
    if (step === "complete") return this.#end(id, update, body.status ?? "");
    return step === "renew_lease" ? [200, { token: id }] : [204];
  }

  #end(id: string, update: Update, status: string): Reply {
    update.status = status;
    if (update.stack.running === id) update.stack.running = undefined;
    return [204];
  }
}

function summaryOf(name: string): Record<"orgName" | "projectName" | "stackName", string> {
  const [orgName = "", projectName = "", stackName = ""] = name.split("/");
  return { orgName, projectName, stackName };
}

/** Enough to keep a secret's text out of the state. */
function inverted(base64 = ""): string {
  return Buffer.from(Buffer.from(base64, "base64").map((byte) => ~byte)).toString("base64");
}
