import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, mkdirSync, readFileSync, watch, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import * as path from "node:path";
import { buffer } from "node:stream/consumers";
import { prepareRecorder } from "../../automation/observation/recorder/image";
import { plannedCluster } from "../../components/cluster";
import { planCluster } from "../../core/plan/cluster";
import { graphOf } from "../helpers/resource-graph";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { run } from "../lab/run";
import { needsLab } from "../helpers/needs";
import { agentGroup, clusterSpec, planInputs } from "../unit/fixtures";
import { cli, clusterText, quietOptions, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { beforeEachPulumi } from "../helpers/wrapped-pulumi";
import { engineSocket } from "../../core/model/node-paths";

/**
 * The kinds of external call that these tests count. Each call is logged as a line that starts with its kind.
 */
const kinds = {
  pulumi: "starts of the Pulumi CLI",
  docker: "starts of the docker client",
  question: "questions to the engine without a client",
  engine: "calls of Pulumi's provider to the Docker engine",
  ssh: "logins over ssh",
  request: "starts of ssh that only read its settings or add a forward",
  session: "ssh sessions of Pulumi's provider",
  state: "writes of Pulumi's state",
};
type Limits = Readonly<Record<keyof typeof kinds, number>>;

/**
 * Matches the Docker API requests that mesos-matrix uses for polling. Each is counted only once, because the
 * number of polls depends on the machine's speed.
 */
const polledRequest = /^question \/(?:containers\/[a-z]\S*\/json$|networks\?filters=%7B%22name)/;

/**
 * Matches the requests that inspect other tests' containers while mesos-matrix searches for leftover Docker
 * tasks, or for the ports of lasting clusters. These requests are not counted.
 */
const unrelatedRequest = /^question \/containers\/(?!costs-|mesos-)[^/]+\/json$/;

/**
 * Matches the SSH sessions that Pulumi's Docker provider opens on the shared connection. The provider opens a
 * new session whenever all existing sessions are busy, so the count depends on timing. These sessions are
 * therefore counted separately from the fixed number of ssh processes that mesos-matrix starts.
 * So are those that start and end the bridge: they log in to no host, and the bridge's own login is counted.
 */
const sharedSession =
  /^ssh (-Oexit .*|.* -oControlMaster=auto -oControlPath=.* (?:docker system dial-stdio|true))$/;

/**
 * Matches the two calls that remove a firewall guard. Each is counted only once, because a removal also takes the guards
 * whose networks other tests have just removed.
 */
const guardRemoval = /^docker (?:exec|rm --force) [0-9a-f]{64}\b/;

/** Matches the starts of ssh that open no connection. */
const sshRequest = /^ssh ((?:-G|.* -O forward) .*)$/;

/** These tests count calls instead of timing them, so that a busy machine does not affect the result. */
describe("mesos-matrix resource usage", () => {
  const scratch = new Scratch();
  const log = scratch.file("calls", "");
  const folder = (...names: string[]): string => {
    const made = scratch.at(...names);
    mkdirSync(made, { recursive: true });
    return made;
  };
  const note = (line: string): void => {
    appendFileSync(log, `${line}\n`);
  };
  const logCall = (name: string): string => `printf '%s\\n' "${name} $*" | head -n 1 >>'${log}'`;
  /** Writes a wrapper script that logs each invocation and then execs the real program. */
  const counted = (into: string, name: string, real: string): void => {
    const lines = ["#!/bin/sh", logCall(name), `exec '${real}' "$@"`];
    writeFileSync(path.join(into, name), lines.join("\n"), { mode: 0o755 });
  };
  const engine = createServer((incoming, answer) => {
    const { method, url = "", headers } = incoming;
    const { "user-agent": agent = "" } = headers;
    // Skip requests from the docker client, because each run of the client is already counted.
    if (agent === "mesos-matrix") note(`question ${url}`);
    else if (!agent.startsWith("Docker-Client")) note(`engine ${method ?? ""} ${url}`);
    const call = request({ socketPath: engineSocket, method, path: url, headers }, (upstream) => {
      answer.writeHead(upstream.statusCode ?? 500, upstream.headers).flushHeaders();
      upstream.pipe(answer);
    });
    call.on("error", () => answer.destroy());
    answer.on("close", () => call.destroy());
    incoming.pipe(call);
  });
  // `docker run --interactive`, which starts a cell's capture, takes over its connection.
  engine.on("upgrade", (incoming, client, rest) => {
    const { method = "", url = "", rawHeaders } = incoming;
    const upstream = connect({ path: engineSocket, allowHalfOpen: true });
    const headers = rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join("");
    client.on("error", () => upstream.destroy());
    // `docker exec` sends a body before it takes over.
    void buffer(incoming).then((body) => {
      upstream.write(Buffer.concat([Buffer.from(`${method} ${url} HTTP/1.1\r\n${headers}\r\n`), body, rest]));
      client.pipe(upstream);
    });
    upstream.on("error", () => client.destroy()).pipe(client);
  });
  const stacks = folder("state", "mesos-matrix", "pulumi", ".pulumi", "stacks", "mesos-matrix");
  let states: ReturnType<typeof watch>;
  let env: Readonly<Record<string, string>>;
  let images: readonly string[];

  before(async () => {
    states = watch(stacks, (_, file) => {
      if (/^[^.]+\.json$/.test(file ?? "")) note(`state ${file ?? ""}`);
    });
    images = await clusterImages();
    await prepareRecorder(undefined, quietOptions);
    const bin = folder("bin");
    for (const name of ["docker", "ssh"]) counted(bin, name, run("which", name).trim());
    const socket = scratch.at("engine.sock");
    await once(engine.listen(socket), "listening");
    env = {
      PATH: `${bin}:${process.env.PATH ?? ""}`,
      DOCKER_HOST: `unix://${socket}`,
      ...beforeEachPulumi(folder("pulumi"), logCall("pulumi")),
      XDG_STATE_HOME: folder("state"),
      PULUMI_BACKEND_URL: "",
    };
  });
  after(() => {
    states.close();
    engine.close();
    engine.closeAllConnections();
    scratch[Symbol.dispose]();
  });

  const costs = async (words: readonly string[], limits: Limits): Promise<void> => {
    writeFileSync(log, "");
    await succeeds(cli(words, { env }));
    const lines = readFileSync(log, "utf8").trim().split("\n");
    const all = lines
      .filter((line) => !unrelatedRequest.test(line))
      .map((line) => line.replace(sharedSession, "session $1").replace(sshRequest, "request $1"))
      .map((line) => (guardRemoval.test(line) ? line.replace(/[0-9a-f]{64}/, "0".repeat(64)) : line));
    const isCountedOnce = (line: string): boolean => polledRequest.test(line) || guardRemoval.test(line);
    const calls = all.filter((line, i) => !isCountedOnce(line) || all.indexOf(line) === i);
    for (const [kind, limit] of Object.entries(limits)) {
      const own = calls.filter((line) => line.startsWith(`${kind} `));
      const what = `${own.length} ${kinds[kind as keyof Limits]}, and ${limit} are allowed`;
      assert.ok(own.length <= limit, `mesos-matrix ${words.join(" ")}: ${what}:\n${own.join("\n")}`);
    }
  };

  it("makes a limited number of Docker and Pulumi calls over a cluster's lifetime", async () => {
    const name = uniqueName("costs");
    const up = ["up", "--mesos", "1.11.0", "--image", "apache", "--name", name];
    await costs(up, {
      pulumi: 3,
      // On Docker before 28, two of them start the network's firewall guard, and load its rule.
      docker: 5,
      question: 21,
      engine: 60,
      ssh: 0,
      request: 0,
      session: 0,
      state: 4,
    });
    await costs(up, {
      pulumi: 0,
      docker: 2,
      question: 20,
      engine: 0,
      ssh: 0,
      request: 0,
      session: 0,
      state: 0,
    });
    await costs(["down", name], {
      pulumi: 1,
      // Two remove the network and the volumes, for which the provider would wait two seconds, and two the guard.
      docker: 4,
      question: 16,
      engine: 24,
      ssh: 0,
      request: 0,
      session: 0,
      state: 36,
    });
  });

  it("makes a limited number of Docker and Pulumi calls for two cells in one worker", async () => {
    const versions = ["1.8.1", "1.11.0"];
    const file = scratch.file("matrix.yaml", matrixFile({ command: ["true"], versions }));
    const limits = {
      // The check of its version, and `stack init` and `up` for each cell.
      pulumi: 5,
      // Each cell has two captures: of the exchange, and of the test's first request. Six more calls are for the guards.
      docker: 23,
      question: 55,
      engine: 110,
      ssh: 0,
      request: 0,
      session: 0,
      state: 10,
    };
    // Without looking ahead, the second cell waits for the first one's removal, so it always finds that worker idle.
    await costs(
      ["run", file, "--out", folder("runs"), "--concurrency", "1", "--look-ahead", "never"],
      limits,
    );
  });

  needsLab.it("opens only a few connections for a cluster on an SSH host @soak", async () => {
    await using lab = await Lab.start([{ images }]);
    const { address, hostKey } = lab.host(1);
    const name = uniqueName("costs");
    const cluster = {
      mesos: { version: "1.11.0", image: "apache" },
      timings: "fast",
      target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] },
    };
    const file = clusterText(cluster, name);
    const up = ["up", scratch.file("cluster.yaml", file)];
    // This command usually opens 5 to 8 SSH sessions. Opening one per Docker request would take about 50.
    await costs(up, {
      pulumi: 3,
      docker: 2,
      question: 12,
      engine: 0,
      ssh: 10,
      request: 25,
      session: 20,
      state: 64,
    });
    await costs(["down", name], {
      pulumi: 3,
      docker: 1,
      question: 14,
      engine: 0,
      ssh: 2,
      request: 4,
      session: 20,
      state: 54,
    });
  });

  it("produces a Pulumi state that grows at most linearly with the number of agents", async () => {
    const perAgent = async (count: number): Promise<Readonly<Record<string, number>>> => {
      const plan = planCluster(clusterSpec({ agents: [agentGroup({ count })] }), planInputs());
      const args = { plan, secrets: {}, files: {}, hosts: {} };
      const graph = await graphOf(() => {
        plannedCluster("test", args);
      });
      const state = JSON.stringify([plan, graph.map(({ type, name, inputs }) => [type, name, inputs])]);
      return { resources: graph.length / count, "bytes of state": state.length / count };
    };
    const small = await perAgent(10);
    const large = await perAgent(50);
    for (const [what, each] of Object.entries(large))
      assert.ok(each <= (small[what] ?? 0), `${what} for each agent: ${small[what]} of 10, ${each} of 50`);
  });
});
