import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { docker } from "../../core/engine/docker";
import { cli, clusterText, start, type Ended, Scratch, succeeded, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { addressOf, eventually } from "../helpers/mesos";
import { needsLab } from "../helpers/needs";
import { LocalRegistry } from "../helpers/registry";
import { TestStack } from "../helpers/stack";
import { webTask } from "../helpers/web-task";
import { Lab } from "../lab/lab";

interface Task {
  readonly id: string;
  readonly host: string;
  readonly ports: readonly number[];
}

const small = { cpus: 0.1, mem: 32 };
const healthChecks = [{ protocol: "HTTP", path: "/", intervalSeconds: 1 }];
const base = {
  mesos: { version: "1.11.0", image: "apache" },
  timings: "fast",
  marathon: { version: "1.7.216", image: "simulator" },
};

/** A cluster with a state folder of its own, so that the test can search all that is stored about it. */
class Scene {
  readonly name = uniqueName("apps");
  readonly scratch = new Scratch();
  readonly env: Record<string, string> = { XDG_STATE_HOME: this.scratch.at("state") };

  cli(...args: string[]): Promise<Ended> {
    return start(["bin/mesos-matrix", ...args], { env: this.env, seconds: 800 }).ended;
  }

  up(cluster: object, ...options: string[]): Promise<Ended> {
    const file = clusterText(cluster, this.name);
    return this.cli("up", this.scratch.file("cluster.yaml", file), ...options);
  }

  async remove(): Promise<void> {
    await this.cli("down", this.name);
    this.scratch[Symbol.dispose]();
  }
}

async function soleTask(marathon: string, app: string): Promise<Task> {
  const { tasks } = (await (await fetch(`${marathon}/v2/apps${app}/tasks`)).json()) as { tasks: Task[] };
  assert.ok(tasks[0] !== undefined && tasks.length === 1, `${app} has ${tasks.length} tasks`);
  return tasks[0];
}

describe("the apps of a lasting cluster", function () {
  this.timeout(900_000);
  inOrder(this);
  const scene = new Scene();
  const { name } = scene;
  const answer = "echo $ANSWER $(head -n 1 $CA)";
  let marathon = "";
  let image = "";
  let registry: LocalRegistry;

  const apps = (): object[] => [
    {
      id: "/web",
      ...small,
      healthChecks,
      ...webTask("$TOKEN $LOGIN"),
      env: {
        ...webTask("").env,
        TOKEN: { secret: { env: "TOKEN" } },
        LOGIN: "${MESOS_MATRIX_PRINCIPAL}:${MESOS_MATRIX_SECRET}",
      },
    },
    {
      id: "/boxed",
      ...small,
      cmd: `${answer}; exec sleep 3600`,
      env: { CA: "${MESOS_MATRIX_CA_FILE}" },
      container: { type: "DOCKER", docker: { image } },
    },
  ];
  // The simulated Marathon has neither TLS nor a login, so the masters must admit it without.
  const lenient = { env: { LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "true" } };
  const cluster = (more: object[] = [], appsTimeout = "2m"): object => ({
    ...base,
    tls: true,
    authentication: true,
    allow: ["marathon-not-secured"],
    masters: { ...lenient, flags: { authenticate_frameworks: false, authenticate_http_frameworks: false } },
    agents: [{ ...lenient, containerizers: "docker,mesos", resources: "cpus:1;mem:512" }],
    apps: [...apps(), ...more],
    appsTimeout,
  });
  const taskOf = (app: string): Promise<Task> => soleTask(marathon, app);
  const served = async (): Promise<string> => {
    const { host, ports } = await taskOf("/web");
    return (await fetch(`http://${host}:${ports[0] ?? 0}`)).text();
  };
  const boxedOutput = async (): Promise<string> => {
    const { id } = await taskOf("/boxed");
    const script = 'find / -path "*/executors/$0/runs/*/stdout" -not -path "/proc/*" -exec cat {} +; true';
    return docker(["exec", `${name}-agent-1`, "sh", "-c", script, id]);
  };
  /** Pushes a new build under the same tag, and leaves the engine with the one that it had. */
  const push = async (text: string): Promise<void> => {
    const next = `${registry.address}/${name}:${text}`;
    const container = (await docker(["create", "mesos-matrix/debian:bookworm", "true"])).trim();
    await docker(["commit", "--change", `ENV ANSWER=${text}`, container, next]);
    await docker(["rm", container]);
    await docker(["tag", next, image]);
    await docker(["push", image]);
    await docker(["tag", `${registry.address}/${name}:first`, image]);
  };

  before(async () => {
    registry = await LocalRegistry.start();
    image = `${registry.address}/${name}:latest`;
    await push("first");
    scene.env.TOKEN = "first-token-4711";
  });
  after(async () => {
    await scene.remove();
    for (const tag of ["latest", "first", "second"])
      await docker(["rmi", `${registry.address}/${name}:${tag}`]).catch(() => undefined);
    await registry[Symbol.asyncDispose]();
  });

  it("get their secrets, the login and the CA, and no file has a secret in clear text", async () => {
    const { stdout } = await succeeded(scene.up(cluster(), "--json"));
    marathon = `http://${(JSON.parse(stdout) as Endpoints).marathon?.leader?.address ?? ""}`;
    const [, password = "?"] =
      /MESOS_MATRIX_SECRET='(\w+)'/.exec((await scene.cli("env", name)).stdout) ?? [];
    assert.equal(await served(), `first-token-4711 test:${password}`);
    assert.match(await boxedOutput(), /^first -----BEGIN CERTIFICATE-----$/m);
    for (const file of readdirSync(scene.scratch.path, { recursive: true, withFileTypes: true })) {
      const text = file.isFile() ? readFileSync(path.join(file.parentPath, file.name), "utf8") : "";
      assert.ok(!text.includes("first-token-4711") && !text.includes(password), file.name);
    }
  });

  it("keep their tasks through another up, unless a secret has changed", async () => {
    const before = [await taskOf("/web"), await taskOf("/boxed")].map(({ id }) => id);
    await succeeded(scene.up(cluster()));
    assert.equal((await taskOf("/web")).id, before[0]);
    scene.env.TOKEN = "second-token-4712";
    assert.match((await scene.cli("preview", scene.scratch.at("cluster.yaml"))).stdout, /env\.\w+ changed/);
    await succeeded(scene.up(cluster()));
    assert.match(await served(), /^second-token-4712 /);
    assert.equal((await taskOf("/boxed")).id, before[1]);
  });

  it("get a new image from the registry with --refresh-images, and only then", async () => {
    const web = await taskOf("/web");
    await push("second");
    await succeeded(scene.up(cluster()));
    assert.match(await boxedOutput(), /^first /m);
    const { stderr } = await succeeded(scene.up(cluster(), "--refresh-images"));
    assert.match(stderr, /restarting \/boxed, because its image has changed/);
    assert.match(await boxedOutput(), /^second /m);
    assert.equal((await taskOf("/web")).id, web.id);
  });

  it("are serving when start returns after all containers had stopped", async () => {
    const ids = await docker(["ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${name}`]);
    await docker(["stop", "--time", "1", ...ids.trim().split("\n")]);
    await succeeded(scene.cli("start", name));
    assert.match(await served(), /^second-token-4712 /);
  });

  it("are only noted if deleted by hand, and up restores them with their secrets", async () => {
    await fetch(`${marathon}/v2/apps/web?force=true`, { method: "DELETE" });
    assert.match((await succeeded(scene.cli("status", name))).stdout, /^app \/web: deleted in Marathon/m);
    assert.match((await succeeded(scene.cli("wait", name))).stderr, /\/web: deleted in Marathon/);
    await succeeded(scene.up(cluster()));
    assert.match(await served(), /^second-token-4712 test:\w{32}$/);
  });

  it("keep up, status and wait from saying ready while one crashes, and its stderr is quoted", async () => {
    const env = { TOKEN: { secret: { env: "TOKEN" } } };
    const bad = { id: "/bad", ...small, cmd: "echo cannot use $TOKEN >&2; exit 3", env, healthChecks };
    const ends = [
      await scene.up(cluster([bad], "15s")),
      await scene.cli("status", name),
      await scene.cli("wait", name, "--timeout", "5s"),
    ];
    for (const { code, stdout, stderr } of ends) {
      assert.equal(code, 4, stdout + stderr);
      assert.match(stdout + stderr, /of \/bad ends with:\n {2}\| cannot use \[secret\]/);
    }
  });
});

describe("an app in a stack's config", function () {
  this.timeout(900_000);

  it("gets an encrypted value, which neither the state nor Pulumi's output shows", async () => {
    await using stack = new TestStack();
    await stack.init();
    const apps = [{ id: "/web", ...small, healthChecks, ...webTask("$TOKEN") }];
    stack.configure({ ...base, agents: [{ resources: "cpus:1;mem:512" }], apps });
    for (const token of ["first-token-4711", "second-token-4712"]) {
      await stack.must("config", "set", "--secret", "--path", "cluster.apps[0].env.TOKEN", token);
      const printed = await stack.must("up", "--yes", "--diff");
      const { host, ports } = await soleTask(
        `http://${await addressOf(`${stack.name}-marathon-1`, 8080)}`,
        "/web",
      );
      assert.equal(await (await fetch(`http://${host}:${ports[0] ?? 0}`)).text(), token);
      assert.doesNotMatch(printed + (await stack.must("stack", "export")), /token-471/);
    }
    await stack.must("preview", "--expect-no-changes");
    await fetch(`http://${await addressOf(`${stack.name}-marathon-1`, 8080)}/v2/apps/web`, {
      method: "DELETE",
    });
    assert.match((await succeeded(cli(["status", stack.name]))).stdout, /^app \/web: deleted in Marathon/m);
  });
});

needsLab.describe("the service port of an app on an ssh host", function () {
  this.timeout(900_000);

  it("is named while it is open, and firewall: strict closes it without replacing anything", async () => {
    await using lab = await Lab.start([{}]);
    const { address, hostKey } = lab.host(1);
    const scene = new Scene();
    const cluster = (firewall: string): object => ({
      ...base,
      target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }], firewall },
      agents: [{ resources: "cpus:1;mem:512" }],
      loadBalancer: { image: "haproxy" },
      apps: [
        {
          id: "/web",
          ...small,
          ...webTask("$MESOS_TASK_ID"),
          healthChecks,
          labels: { HAPROXY_GROUP: "external" },
        },
      ],
    });
    const url = `http://${address}:10000/`;
    const ask = async (): Promise<string> =>
      (await fetch(url, { signal: AbortSignal.timeout(3000), headers: { connection: "close" } })).text();
    const containers = (): Promise<string> => lab.host(1).must("docker", "ps", "--quiet");
    const named = /leaves service ports open on h1 .*: 10000 \(\/web\)\n.*firewall: strict/;
    try {
      assert.match((await succeeded(scene.up(cluster("managed")))).stderr, named);
      assert.match((await succeeded(scene.cli("status", scene.name))).stdout, named);
      const task = await eventually(
        "the app's answer",
        60,
        async () => /^web.*/.exec(await ask().catch(() => ""))?.[0],
      );
      const before = await containers();

      assert.doesNotMatch((await succeeded(scene.up(cluster("strict")))).stderr, /service ports open/);
      assert.doesNotMatch((await succeeded(scene.cli("status", scene.name))).stdout, /service ports open/);
      await assert.rejects(ask(), { name: "TimeoutError" });
      const tunnelled = `curl -sSf --noproxy "" --proxy "$MESOS_MATRIX_PROXY" ${url}`;
      assert.equal(
        (await succeeded(scene.cli("connect", scene.name, "--", "sh", "-c", tunnelled))).stdout,
        task,
      );
      assert.equal(await containers(), before);
    } finally {
      await scene.remove();
    }
  });
});
