import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { request, type ClientRequest, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { encodeRecord, RecordDecoder } from "../../src/wire/recordio";
import { leaderOf, Programs, read, needsZooKeeper, type Program } from "./programs";
import { until } from "../../../../test/helpers/until";
import { TestScheduler } from "../../../../test/helpers/scheduler";

needsZooKeeper();

interface ContainerId {
  readonly value: string;
  readonly parent?: ContainerId;
}

/** A record of a container's output. */
interface ProcessIo {
  readonly type: string;
  readonly data?: { readonly type: string; readonly data: string };
}

let programs: Programs;
let agent: Program;
let scheduler: TestScheduler;
let tasks = 0;

/** A task's container, in which the test may nest others. */
async function taskContainer(
  command = "sleep 600",
): Promise<{ readonly id: string; readonly root: ContainerId }> {
  const id = `t${(tasks += 1)}`;
  await scheduler.launch(id, command);
  await scheduler.reached(id, "TASK_RUNNING");
  const state = await read(agent, "/state");
  const frameworks = state?.frameworks as { executors: { id: string; container: string }[] }[];
  const executor = frameworks.flatMap(({ executors }) => executors).find((one) => one.id === id);
  assert.ok(executor);
  return { id, root: { value: executor.container } };
}

/** A call about one container, with what goes beside its id. */
async function call(
  type: string,
  container_id: ContainerId,
  more: object = {},
): Promise<{ readonly status: number; readonly text: string }> {
  const response = await fetch(`http://127.0.0.1:${agent.port}/api/v1`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ type, [type.toLowerCase()]: { container_id, ...more } }),
    signal: AbortSignal.timeout(30_000),
  });
  return { status: response.status, text: await response.text() };
}

const shell = (value: string): object => ({ command: { value, shell: true } });

const exitStatus = ({ text }: { readonly text: string }): unknown =>
  Object.values(JSON.parse(text) as Record<string, { exit_status?: number }>).at(-1)?.exit_status;

/** Posts, and answers once the answer begins. */
function post(
  headers: Record<string, string>,
  write: (out: ClientRequest) => void,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const where = { host: "127.0.0.1", port: agent.port, path: "/api/v1", method: "POST", agent: false };
    const asked = request({ ...where, headers }, resolve);
    asked.on("error", reject);
    write(asked);
  });
}

/** A command whose streams the test holds. */
async function session(id: ContainerId, command: string, headers: Record<string, string> = {}) {
  const type = "LAUNCH_NESTED_CONTAINER_SESSION";
  const member = { container_id: id, ...shell(command) };
  const response = await post({ "Content-Type": "application/json", ...headers }, (out) =>
    out.end(JSON.stringify({ type, [type.toLowerCase()]: member })),
  );
  const records: ProcessIo[] = [];
  const decoder = new RecordDecoder();
  response.on("data", (chunk: Buffer) => {
    records.push(...decoder.push(chunk).map((record) => JSON.parse(record.toString()) as ProcessIo));
  });
  const ended = new Promise<void>((resolve) => response.once("close", resolve));
  const output = (stream: string): string =>
    records
      .filter(({ data }) => data?.type === stream)
      .map(({ data }) => Buffer.from(data?.data ?? "", "base64").toString())
      .join("");
  return { response, ended, output };
}

const INPUT = { "Content-Type": "application/recordio", "Message-Content-Type": "application/json" };

const inputRecord = (member: object): Buffer =>
  encodeRecord(JSON.stringify({ type: "ATTACH_CONTAINER_INPUT", attach_container_input: member }));

const stdin = (text: string): Buffer => {
  const data = { type: "STDIN", data: Buffer.from(text).toString("base64") };
  return inputRecord({ type: "PROCESS_IO", process_io: { type: "DATA", data } });
};

const opening = (container_id: ContainerId): Buffer => inputRecord({ type: "CONTAINER_ID", container_id });

describe("containers that the operator API of a simulated agent runs", function () {
  this.timeout(90_000);

  before(async () => {
    programs = new Programs();
    const tag = "1.11.0";
    const master = await programs.master({ tag });
    agent = await programs.agent({ tag, flags: ["--resources=cpus:8;mem:4096"] });
    await leaderOf([master], 1);
    scheduler = await TestScheduler.subscribe(master, {});
  });
  after(() => programs[Symbol.asyncDispose]());

  it("work in a sandbox below that of their task, are waited for, and removed", async () => {
    const { root } = await taskContainer();
    const id = { value: "c1", parent: root };
    const launched = await call("LAUNCH_NESTED_CONTAINER", id, shell("echo here; pwd; exit 3"));
    assert.deepEqual(launched, { status: 200, text: "" });
    const waited = await call("WAIT_NESTED_CONTAINER", id);
    assert.deepEqual([waited.status, exitStatus(waited)], [200, 3 * 256]);
    const sandbox = /\/.*/.exec(stdoutOf(agent, "c1"))?.[0] ?? "";
    assert.ok(sandbox.endsWith(join("runs", root.value, "containers", "c1")), sandbox);
    const kill = await call("KILL_NESTED_CONTAINER", id);
    assert.equal(kill.status, 404);
    assert.match(kill.text, /cannot be found \(or is already killed\)/);
    assert.equal((await call("REMOVE_NESTED_CONTAINER", id)).status, 200);
    assert.equal(existsSync(sandbox), false);
    assert.equal((await call("WAIT_NESTED_CONTAINER", id)).status, 404);
  });

  it("are signalled, are there once, and end when their parent does", async () => {
    const { id: task, root } = await taskContainer();
    const trap = { value: "trap", parent: root };
    const traps = "trap 'exit 7' USR1; echo ready; while :; do sleep 0.1; done";
    await call("LAUNCH_NESTED_CONTAINER", trap, shell(traps));
    assert.equal((await call("LAUNCH_NESTED_CONTAINER", trap, shell("true"))).status, 202);
    const early = await call("REMOVE_NESTED_CONTAINER", trap);
    assert.deepEqual([early.status, early.text], [500, "Nested container has not terminated yet"]);
    const waiting = call("WAIT_NESTED_CONTAINER", trap);
    await until("the shell has its trap", () => (stdoutOf(agent, "trap") === "ready\n" ? true : undefined));
    assert.equal((await call("KILL_NESTED_CONTAINER", trap, { signal: 10 })).status, 200);
    assert.equal(exitStatus(await waiting), 7 * 256);
    const child = { value: "child", parent: root };
    await call("LAUNCH_NESTED_CONTAINER", child, shell("sleep 600"));
    await call("LAUNCH_NESTED_CONTAINER", { value: "grandchild", parent: child }, shell("sleep 600"));
    assert.deepEqual((await shown("show_nested")).sort(), ["child", "grandchild"]);
    const ending = call("WAIT_NESTED_CONTAINER", { value: "grandchild", parent: child });
    await scheduler.call({ type: "KILL", kill: { task_id: { value: task } } });
    assert.equal(exitStatus(await ending), 9);
    await until("nothing is nested any more", async () =>
      (await shown("show_nested")).length === 0 ? true : undefined,
    );
  });

  it("run on their own, from 1.5 on, and are forgotten when they end", async () => {
    const id = { value: "alone" };
    assert.equal((await call("LAUNCH_CONTAINER", id, shell("sleep 600"))).status, 200);
    assert.deepEqual(await shown("show_standalone"), ["alone"]);
    assert.deepEqual(await shown("show_nested"), []);
    const waiting = call("WAIT_CONTAINER", id);
    assert.equal((await call("KILL_CONTAINER", id)).status, 200);
    assert.equal(exitStatus(await waiting), 9);
    assert.equal((await call("WAIT_CONTAINER", id)).status, 404);
    assert.ok(existsSync(join(agent.workDir, "containers", "alone", "stdout")));
    assert.equal((await call("REMOVE_CONTAINER", id)).status, 200);
    assert.equal(existsSync(join(agent.workDir, "containers", "alone")), false);
  });

  it("are those of tasks too: waited for, and killed", async () => {
    const ends = await taskContainer("sleep 1; exit 4");
    assert.equal(exitStatus(await call("WAIT_CONTAINER", ends.root)), 4 * 256);
    const killed = await taskContainer();
    const waiting = call("WAIT_CONTAINER", killed.root);
    assert.equal((await call("KILL_CONTAINER", killed.root)).status, 200);
    assert.equal(exitStatus(await waiting), 9);
    const { message } = await scheduler.reached(killed.id, "TASK_FAILED");
    assert.equal(message, "Command terminated with signal Killed");
    assert.equal((await call("WAIT_CONTAINER", killed.root)).status, 404);
  });

  it("refuse what cannot be run", async () => {
    const { root } = await taskContainer();
    const id = { value: "bad", parent: root };
    const docker = { ...shell("true"), container: { type: "DOCKER", docker: { image: "x" } } };
    assert.match((await call("LAUNCH_NESTED_CONTAINER", id, docker)).text, /ContainerInfo is not supported/);
    assert.equal((await call("LAUNCH_NESTED_CONTAINER", id)).status, 400);
    const nowhere = { value: "bad", parent: { value: "nowhere" } };
    const refused = await call("LAUNCH_NESTED_CONTAINER", nowhere, shell("true"));
    assert.deepEqual([refused.status, refused.text], [400, "Parent container nowhere does not exist"]);
    assert.equal((await call("WAIT_NESTED_CONTAINER", id)).status, 404);
  });

  it("stream their output to whoever launched a session, which works where its parent does", async () => {
    const { root } = await taskContainer();
    const id = { value: "s1", parent: root };
    const { response, ended, output } = await session(id, 'pwd; echo oops >&2; echo "$MESOS_EXECUTOR_ID"');
    assert.deepEqual([response.statusCode, response.headers["content-type"]], [200, "application/json"]);
    await ended;
    assert.ok(output("STDOUT").includes(join("runs", root.value)), output("STDOUT"));
    assert.ok(!output("STDOUT").includes("containers"));
    assert.match(output("STDOUT"), /\nt\d+\n$/);
    assert.equal(output("STDERR"), "oops\n");
    const records = await session({ value: "s2", parent: root }, "echo x", {
      ...{ Accept: "application/recordio", "Message-Accept": "application/json" },
    });
    assert.equal(records.response.headers["content-type"], "application/recordio");
    await records.ended;
    assert.equal(records.output("STDOUT"), "x\n");
  });

  it("read what a client sends, up to its end, from one client at a time", async () => {
    const { root } = await taskContainer();
    const id = { value: "cat", parent: root };
    const { ended, output } = await session(id, "cat; echo done");
    let first: ClientRequest | undefined;
    const answered = post(INPUT, (out) => {
      first = out;
      out.write(Buffer.concat([opening(id), stdin("hello ")]));
    });
    await until("the first piece came back", () => (output("STDOUT") === "hello " ? true : undefined));
    const second = await post(INPUT, (out) => out.end(opening(id)));
    assert.equal(second.statusCode, 409);
    first!.end(Buffer.concat([stdin("world\n"), stdin("")]));
    assert.equal((await answered).statusCode, 200);
    await ended;
    assert.equal(output("STDOUT"), "hello world\ndone\n");
    // Its streams may end before the agent knows of its end.
    await until("it is gone", async () => ((await shown("show_nested")).includes("cat") ? undefined : true));
    const late = await post(INPUT, (out) => out.end(opening(id)));
    assert.equal(late.statusCode, 404);
  });

  it("end with the connection of the session, and let nobody attach who is not to", async () => {
    const { root } = await taskContainer();
    const id = { value: "held", parent: root };
    const { response } = await session(id, "sleep 600");
    assert.deepEqual(await shown("show_nested"), ["held"]);
    const waiting = call("WAIT_NESTED_CONTAINER", id);
    response.destroy();
    assert.equal(exitStatus(await waiting), 9);
    const plain = { value: "plain", parent: root };
    await call("LAUNCH_NESTED_CONTAINER", plain, shell("sleep 600"));
    const output = await call("ATTACH_CONTAINER_OUTPUT", plain);
    assert.deepEqual(
      [output.status, output.text],
      [500, "I/O switchboard server was disabled for this container"],
    );
    assert.equal((await call("ATTACH_CONTAINER_INPUT", plain, { type: "CONTAINER_ID" })).status, 415);
    const bare = await post({ "Content-Type": "application/recordio" }, (out) => out.end(opening(plain)));
    assert.equal(bare.statusCode, 400);
    const other = JSON.stringify({ type: "GET_HEALTH" });
    const wrong = await post(INPUT, (out) => out.end(encodeRecord(other)));
    assert.equal(wrong.statusCode, 415);
    await call("KILL_NESTED_CONTAINER", plain);
  });

  async function shown(which: string): Promise<string[]> {
    const response = await fetch(`http://127.0.0.1:${agent.port}/api/v1`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ type: "GET_CONTAINERS", get_containers: { [which]: true } }),
    });
    const { get_containers: got } = (await response.json()) as {
      get_containers?: { containers: { executor_id?: object; container_id: ContainerId }[] };
    };
    const own = (got?.containers ?? []).filter(({ executor_id }) => executor_id === undefined);
    return own.map(({ container_id }) => container_id.value);
  }
});

/** What a nested container wrote, by its name. */
function stdoutOf({ workDir }: Program, name: string): string {
  const files = readdirSync(workDir, { recursive: true }).map(String);
  const file = files.find((path) => path.endsWith(join("containers", name, "stdout")));
  return file === undefined ? "" : readFileSync(join(workDir, file), "utf8");
}
