import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import * as path from "node:path";
import { docker } from "../../core/engine/docker";
import { finish } from "../lab/run";
import { freePort } from "./free-port";
import { Scratch } from "./harness";
import { eventually } from "./mesos";

/** The credentials that a test registry accepts when it requires a login. */
export const robot = { username: "robot", password: "not-so-secret-17" };
/** The htpasswd entry for the test registry's credentials, hashed with bcrypt. */
const robotLine = "robot:$2b$05$ksnL2spdnD7D0dmWH6Jgs.AiGSc4IZgxD61VyGIJLMlQ8x.VMZOx6";

/** A real Docker registry (Debian's docker-registry package) that listens on loopback. */
export class LocalRegistry implements AsyncDisposable {
  readonly #folder = new Scratch();
  #process: ChildProcess | undefined;

  private constructor(
    /** The registry's address, `127.0.0.1:port`, which prefixes its image names. */
    readonly address: string,
    private readonly login: boolean,
  ) {}

  static async start({ login = false } = {}): Promise<LocalRegistry> {
    const registry = new LocalRegistry(`127.0.0.1:${await freePort()}`, login);
    await registry.start();
    return registry;
  }

  /** Starts serving. Pushed images survive a `stop`. */
  async start(): Promise<void> {
    const htpasswd = this.#folder.file("htpasswd", `${robotLine}\n`);
    const auth = { auth: { htpasswd: { realm: "test", path: htpasswd } } };
    const config = this.#folder.file("config.json", {
      version: "0.1",
      log: { level: "error", accesslog: { disabled: true } },
      storage: { filesystem: { rootdirectory: this.#folder.at("data") } },
      http: { addr: this.address, secret: "of-the-test" },
      compatibility: { schema1: { enabled: true } },
      ...(this.login ? auth : {}),
    });
    this.#process = spawn("docker-registry", ["serve", config], { stdio: "ignore" });
    await eventually("a response from the registry", 60, async () => {
      const answer = await fetch(`http://${this.address}/v2/`).catch(() => undefined);
      return answer?.status === (this.login ? 401 : 200) ? true : undefined;
    });
  }

  /** Serves the same images at the same address in another network namespace. Needs root. */
  async serveIn(namespace: string): Promise<AsyncDisposable> {
    const inside = ["netns", "exec", namespace];
    const server = spawn("ip", [...inside, "docker-registry", "serve", this.#folder.at("config.json")], {
      stdio: "ignore",
    });
    const ended = once(server, "exit");
    await eventually("a response from the registry", 60, async () => {
      const { stdout } = await finish(["ip", ...inside, "ss", "--listening", "--tcp", "--numeric"]);
      return stdout.includes(this.address) || undefined;
    });
    return {
      async [Symbol.asyncDispose]() {
        server.kill("SIGKILL");
        await ended;
      },
    };
  }

  /**
   * Replaces a pushed image's manifest with the signed schema 1 version that the registry generates for old
   * clients.
   */
  async downgrade(name: string): Promise<void> {
    const type = "application/vnd.docker.distribution.manifest.v1+prettyjws";
    const body = await this.#manifest(name, { headers: { accept: type } });
    await this.#manifest(name, { method: "PUT", headers: { "content-type": type }, body });
  }

  /** Returns the file in which the registry stores the largest layer of an image. */
  async layerFile(name: string): Promise<string> {
    const { fsLayers } = JSON.parse(await this.#manifest(name, { headers: {} })) as {
      fsLayers: { blobSum: string }[];
    };
    const blobs = this.#folder.at("data", "docker", "registry", "v2", "blobs", "sha256");
    const files = fsLayers.map(({ blobSum }) =>
      path.join(blobs, blobSum.slice(7, 9), blobSum.slice(7), "data"),
    );
    return files.sort((a, b) => statSync(b).size - statSync(a).size)[0] ?? "";
  }

  async #manifest(
    name: string,
    request: { method?: string; headers: Record<string, string>; body?: string },
  ): Promise<string> {
    const authorization = `Basic ${btoa(`${robot.username}:${robot.password}`)}`;
    const url = `http://${this.address}/v2/${name.replace(":", "/manifests/")}`;
    const answer = await fetch(url, { ...request, headers: { ...request.headers, authorization } });
    if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`);
    return answer.text();
  }

  async stop(): Promise<void> {
    const running = this.#process;
    this.#process = undefined;
    if (running === undefined) return;
    const end = once(running, "exit");
    running.kill("SIGKILL");
    await end;
  }

  /**
   * Pushes an image to the registry, and then removes the pushed tag from the local engine.
   * @param name the image name without the registry, such as `mesosphere/mesos-master:1.7.1`
   * @param image the id or name of a local image
   */
  async push(name: string, image: string): Promise<void> {
    const reference = `${this.address}/${name}`;
    await docker(["tag", image, reference]);
    using config = this.loginConfig();
    await docker(["push", "--quiet", reference], { timeout: 240, config: config?.path });
    await docker(["rmi", reference]);
  }

  /**
   * Creates a folder for `docker --config` with this registry's credentials. Returns undefined if no login is
   * required.
   */
  loginConfig(): Scratch | undefined {
    if (!this.login) return undefined;
    const folder = new Scratch();
    const auth = Buffer.from(`${robot.username}:${robot.password}`).toString("base64");
    folder.file("config.json", { auths: { [this.address]: { auth } } });
    return folder;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    this.#folder[Symbol.dispose]();
    for (const reference of await this.#onEngine())
      await docker(["rmi", "--force", reference]).catch(() => undefined);
  }

  /**
   * Lists the local images that came from this registry. An image that lost its tag to a newer pull is listed
   * by digest.
   */
  async #onEngine(): Promise<string[]> {
    const format = "{{.Repository}} {{.Tag}} {{.Digest}}";
    const listed = await docker(["image", "ls", "--digests", "--format", format]);
    return listed.split("\n").flatMap((line) => {
      const [repository = "", tag = "", digest = ""] = line.split(" ");
      if (!repository.startsWith(`${this.address}/`)) return [];
      return [`${repository}:${tag}`, `${repository}@${digest}`].filter((name) => !name.endsWith("<none>"));
    });
  }
}

/**
 * Creates a tiny local image, and returns its id.
 * @param content text that makes the image unique, and is also used as its name
 */
export async function tinyImage(content: string): Promise<string> {
  using scratch = new Scratch();
  scratch.file("content", content);
  scratch.file("Dockerfile", "FROM scratch\nCOPY content /\n");
  // Give the image a local tag. Otherwise, removing its registry tag after a push would delete the image.
  const name = `mesos-matrix-test/${content}`;
  // The classic builder's search of its cache fails if another test removes such an image meanwhile.
  const build = ["build", "--quiet", "--no-cache", "--tag", name, scratch.path];
  return (await docker(build, { timeout: 120 })).trim();
}
