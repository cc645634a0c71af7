import assert from "node:assert/strict";
import { request } from "node:http";
import { connect } from "node:net";
import { badRequests } from "../facts/bad-requests";
import { answerAt, type Answer, type BadRequest } from "../facts/row";
import { rawRequests } from "../facts/raw-requests";
import { leaderOf, needsZooKeeper, Programs, registered, type Program } from "./programs";
import { until } from "../../../../test/helpers/until";
import { TestScheduler } from "../../../../test/helpers/scheduler";

needsZooKeeper();

/** What a program answered. */
interface Received {
  readonly status: number;
  readonly body: string;
  readonly allow: string | undefined;
  readonly type: string | undefined;
}

describe("bad requests to simulated masters and agents", function () {
  this.timeout(120_000);

  for (const tag of ["0.28.3", "1.0.4", "1.4.3", "1.8.0-rc3", "1.11.0"]) {
    it(`are answered with the status and the words of Mesos ${tag}`, async () => {
      await using programs = new Programs();
      const master = await programs.master({ tag, flags: ["--allocation_interval=100ms"] });
      const agent = await programs.agent({ tag });
      await Promise.all([leaderOf([master], 1), registered(agent)]);
      using framework = await TestScheduler.subscribe(master);
      const names = { framework: framework.id.value, stream: framework.stream ?? "" };
      const wrong: string[] = [];
      let asked = 0;
      for (const row of badRequests) {
        const expected = answerAt(row, tag);
        if (expected === undefined) continue;
        asked += 1;
        const received = await ask(row.role === "master" ? master : agent, filled(row, names));
        const difference = differenceOf(tag, expected, received, names);
        if (difference !== undefined) wrong.push(`${row.title}: ${difference}\n  (${row.source})`);
      }
      assert.deepEqual(wrong, [], `${wrong.length} of ${asked}:\n${wrong.join("\n")}`);
      assert.ok(asked > 150, `${asked} rows`);
      await framework.call({ type: "REVIVE" });
      assert.ok(!framework.ended, "the framework is still subscribed");
    });
  }

  for (const tag of ["0.28.3", "1.11.0"]) {
    it(`that are hardly HTTP get an answer, or none, as from libprocess (${tag})`, async () => {
      await using programs = new Programs();
      const [master, agent] = await Promise.all([programs.master({ tag }), programs.agent({ tag })]);
      await leaderOf([master], 1);
      for (const { title, bytes, statuses } of rawRequests) {
        for (const program of [master, agent]) {
          const answer = await raw(program, bytes, statuses.length);
          const got = [...answer.matchAll(/HTTP\/1\.1 (\d+) /g)].map(([, status]) => Number(status));
          assert.deepEqual(got, statuses, `${title}: ${answer.slice(0, 500)}`);
        }
      }
    });
  }
});

function differenceOf(
  tag: string,
  expected: Answer,
  { status, body, allow, type }: Received,
  names: Readonly<Record<string, string>>,
): string | undefined {
  const got = `${status} ${JSON.stringify(body.slice(0, 300))}`;
  if (status !== expected.status) return `${got}, not ${expected.status}`;
  if (allow !== expected.allow) return `Allow: ${allow ?? "none"}, not ${expected.allow ?? "none"}`;
  const text = tag.startsWith("0.") || body === "" ? undefined : "text/plain; charset=utf-8";
  if (status >= 400 && body !== "" && type !== text) return `Content-Type: ${type ?? "none"}`;
  if (expected.body === undefined) return undefined;
  if (expected.body instanceof RegExp) return expected.body.test(body) ? undefined : got;
  const whole = fill(expected.body, names);
  return body === whole ? undefined : `${got}, not ${JSON.stringify(whole)}`;
}

function filled(row: BadRequest, names: Readonly<Record<string, string>>): BadRequest {
  const headers = Object.entries(row.headers).map(([name, value]) => [name, fill(value, names)]);
  return {
    ...row,
    headers: Object.fromEntries(headers) as BadRequest["headers"],
    body: fill(row.body, names),
  };
}

function fill(text: string, names: Readonly<Record<string, string>>): string {
  return text.replace(/\{(framework|stream)\}/g, (_, name: string) => names[name] ?? "");
}

function ask({ port }: Program, { method, path, headers, body }: BadRequest): Promise<Received> {
  return new Promise((resolve, reject) => {
    const bytes = Buffer.from(body, "latin1");
    const length = bytes.length === 0 ? {} : { "Content-Length": bytes.length };
    const outgoing = request({
      host: "127.0.0.1",
      port,
      path,
      method,
      agent: false,
      headers: { ...headers, ...length },
    });
    outgoing.on("error", reject);
    outgoing.on("response", (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("error", reject);
      response.on("end", () => {
        const { allow, "content-type": type } = response.headers;
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString(), allow, type });
      });
    });
    outgoing.setTimeout(10_000, () => outgoing.destroy(new Error(`no answer to ${method} ${path}`)));
    outgoing.end(bytes);
  });
}

/** What comes back to bytes: until so many answers are there, or, where none is to come, the other side hung up. */
async function raw({ port }: Program, bytes: string, answers: number): Promise<string> {
  let answer = "";
  let closed = false;
  const socket = connect(port, "127.0.0.1");
  socket.on("error", () => undefined);
  socket.on("close", () => (closed = true));
  socket.on("data", (chunk: Buffer) => (answer += chunk.toString("latin1")));
  socket.write(Buffer.from(bytes, "latin1"));
  try {
    await until(`${answers} answers to ${JSON.stringify(bytes.slice(0, 200))}`, () =>
      closed || (answers > 0 && answer.split("HTTP/1.1 ").length > answers) ? true : undefined,
    );
  } finally {
    socket.destroy();
  }
  return answer;
}
