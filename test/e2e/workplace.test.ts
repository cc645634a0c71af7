import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { listen } from "../helpers/free-port";
import { useScratch } from "../helpers/scratch";
import { OwnEngine } from "../lab/own-engine";
import { needsClusters, needsRoot } from "../helpers/needs";
import { cli, quietOptions, root, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

const clusterFile = (name: string, cluster: object = {}): string =>
  JSON.stringify({
    apiVersion: "mesos-matrix/v1",
    kind: "Cluster",
    name,
    cluster: { mesos: { version: "1.11.0", image: "apache" }, timings: "fast", ...cluster },
  });

/**
 * Starts a proxy that records and refuses every request, like a corporate proxy that cannot reach a laptop's
 * containers.
 */
async function refusingProxy(): Promise<{ env: Record<string, string>; asked: string[] } & Disposable> {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url ?? "");
    response.writeHead(503).end();
  }).on("connect", (request, socket) => {
    asked.push(request.url ?? "");
    socket.destroy();
  });
  const url = `http://127.0.0.1:${await listen(server)}`;
  const env = { http_proxy: url, HTTP_PROXY: url, no_proxy: "", NO_PROXY: ".corp", NODE_USE_ENV_PROXY: "1" };
  return { env, asked, [Symbol.dispose]: () => void server.close() };
}

describe("mesos-matrix in a corporate environment", function () {
  this.timeout(600_000);

  describe("mesos-matrix behind a proxy, with special characters in its state path", () => {
    const name = uniqueName("work");
    const scratch = useScratch("suite");
    let proxy: Awaited<ReturnType<typeof refusingProxy>>;
    let env: Record<string, string>;

    before(async () => {
      proxy = await refusingProxy();
      const job = scratch.at("fw%2Fc# why? 100%");
      env = { ...proxy.env, XDG_STATE_HOME: `${job}/state`, XDG_CONFIG_HOME: `${job}/config` };
      await succeeds(cli(["up", scratch.file("cluster.yaml", clusterFile(name))], { env }));
    });
    after(async () => {
      await cli(["down", name], { env });
      proxy[Symbol.dispose]();
    });

    it("stores the stack in the state folder", () => {
      const stack = `mesos-matrix/pulumi/.pulumi/stacks/mesos-matrix/${name}.json`;
      assert.ok(existsSync(path.join(env.XDG_STATE_HOME ?? "", stack)));
    });

    it("uses the proxy for a test's external requests but not for requests to the cluster", async () => {
      const script = `
        const get = (url) => new Promise((end) => require("http").get(url, (one) => end(one.resume().statusCode)));
        const master = "http://" + process.env.MESOS_MATRIX_MASTER + "/version";
        Promise.all([get(master), fetch(master).then((one) => one.status), get("http://download.invalid/")])
          .then((codes) => console.log(codes.join(), process.env.no_grpc_proxy));`;
      const { stdout, stderr } = await cli(["connect", name, "--", process.execPath, "-e", script], { env });
      assert.equal(stdout, "200,200,503 undefined\n", stderr);
      assert.deepEqual(proxy.asked, ["http://download.invalid/"]);
    });

    it("adds the cluster to no_proxy in the output of the env command", async () => {
      const printed = JSON.parse((await cli(["env", name, "--json"], { env })).stdout) as Record<
        string,
        string
      >;
      const exempt = printed.no_proxy?.split(",") ?? [];
      assert.ok(
        exempt.includes(".corp") && exempt.includes(printed.MESOS_MATRIX_MASTER?.split(":")[0] ?? ""),
      );
    });

    it("refuses to move a running cluster to another subnet", async () => {
      const file = scratch.file(
        "moved.yaml",
        clusterFile(name, { target: { kind: "local", subnet: "10.97.0.0/16" } }),
      );
      const { code, stderr } = await cli(["up", file], { env });
      assert.equal(code, 3);
      assert.match(
        stderr,
        /is running in \S+ and cannot move to target\.subnet 10\.97\.0\.0\/16\nremove it first/,
      );
    });

    it("prints a short error if the Pulumi passphrase is incorrect", async () => {
      const { code, stderr } = await cli(["preview", scratch.at("cluster.yaml")], {
        env: { ...env, PULUMI_CONFIG_PASSPHRASE: "another" },
      });
      assert.equal(code, 1);
      assert.match(
        stderr,
        /^pulumi [a-z ]+ failed: .*incorrect passphrase\nset PULUMI_CONFIG_PASSPHRASE .*\n$/,
      );
    });
  });

  needsClusters(2).it(
    "lets a test container reach the cluster directly even if Docker is configured with a proxy @soak",
    async () => {
      using scratch = new Scratch();
      // Give the docker client a proxy address at which nothing listens, so that any proxied request from the
      // test container fails.
      const proxies = { default: { httpProxy: "http://127.0.0.1:9", noProxy: ".corp" } };
      scratch.file("config.json", JSON.stringify({ proxies }));
      const script = `
import os, urllib.request
print(os.environ["http_proxy"], os.environ["no_proxy"].split(",")[0], os.environ["MESOS_MATRIX_MASTER"])
urllib.request.urlopen("http://" + os.environ["MESOS_MATRIX_MASTER"] + "/version")`;
      const matrix = matrixFile({
        versions: ["1.8.1", "1.11.0"],
        command: ["python3", "-c", script],
        cluster: { target: { kind: "local", subnet: "10.98.16.0/20" } },
        test: { image: (await apacheImage("1.11.0", quietOptions)).reference },
      });
      const out = scratch.at("runs");
      const { code, stderr } = await cli(
        ["run", scratch.file("matrix.yaml", matrix), "--out", out, "--concurrency", "2"],
        { env: { DOCKER_CONFIG: scratch.path }, cwd: scratch.path },
      );
      assert.equal(code, 0, stderr);
      assert.match(stderr, /target\.subnet has room for only 1 of the cells at a time/);
      const logs = readdirSync(out, { recursive: true, encoding: "utf8" })
        .filter((file) => file.endsWith("test.log"))
        .map((file) => readFileSync(path.join(out, file), "utf8"));
      assert.deepEqual(new Set(logs), new Set(["http://127.0.0.1:9 .corp 10.98.16.21:5050\n"]));
    },
  );

  needsRoot("start an engine with routes of its own").it(
    "names the container that failed, even if Docker's logging is disabled @soak",
    async () => {
      using scratch = new Scratch();
      await using engine = await OwnEngine.start({ flags: ["--log-driver=none"] });
      const vpn = [
        "ip link add tun0 type veth peer name far0",
        "ip link set tun0 up",
        "ip link set far0 up",
        "ip rule add table 52 priority 5270",
        "ip route add 10.0.0.0/8 dev tun0 table 52",
        "ip route add 172.16.0.0/12 dev tun0",
        "ip route add 192.168.0.0/16 dev tun0",
      ];
      assert.equal((await engine.run(["sh", "-ec", vpn.join("\n")])).code, 0);
      // This isolator requires the Linux launcher, so the agent exits at startup.
      const file = scratch.file(
        "c.yaml",
        clusterFile("vpn", {
          agents: [{ flags: { isolation: "filesystem/linux" } }],
          allow: ["isolation-cgroup-v2", "isolator-posix-launcher"],
        }),
      );
      const { code, stderr } = await engine.run([
        ...["unshare", "--map-user=4242", "--map-group=4242", "env", "--unset=USER"],
        ...[path.join(root, "bin", "mesos-matrix"), "up", file],
      ]);
      assert.equal(code, 4, stderr);
      assert.match(stderr, /^warning: target: .* hide some addresses of the route 172\.16\.0\.0\/12/m);
      assert.match(stderr, /leader elected/);
      assert.match(stderr, /container vpn-agent-1 exited with code 1.*\n.*no readable logs/);
    },
  );
});
