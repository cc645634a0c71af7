import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import type { Json } from "../../src/wire/json";
import type { Program } from "../integration/programs";
import { releases, withBoth } from "./clusters";
import { TestScheduler } from "../../../../test/helpers/scheduler";
import { simulator } from "../paths";

/** A line of `requests.jsonl`. */
interface Request {
  readonly on: "master" | "agent";
  readonly method: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly sent?: string;
  /** Releases whose real master ends itself at this request. */
  readonly crashes?: readonly string[];
  /** Members that hang on chance: for a quota, a real master takes offers of whichever agent comes first in its table. */
  readonly chance?: string;
}

interface Answer {
  readonly status: number;
  /** Of the headers, those that say how to read the answer. */
  readonly reply: Readonly<Record<string, string>>;
  /** JSON where it was such. */
  readonly answer: Json;
}

const requests = readFileSync(join(simulator, "test", "against-real", "requests.jsonl"), "utf8")
  .split("\n")
  .filter((line) => line !== "")
  .map((line) => JSON.parse(line) as Request);

describe("a simulated cluster beside a real one", function () {
  this.timeout(300_000);

  for (const tag of releases()) {
    it(`answers every request as the real ${tag} does, wrong ones too`, async () => {
      // What is rescinded is not offered again until the last answer.
      await withBoth(tag, ["--allocation_interval=10mins"], async (real, simulated) => {
        const info = { user: "root", name: "local-one", hostname: "vm" };
        for (const { master } of [real, simulated]) await TestScheduler.subscribe(master, info);
        const found: string[] = [];
        for (const asked of requests) {
          if (asked.crashes?.includes(tag) === true) continue;
          const [theirs, ours] = await Promise.all([real, simulated].map((one) => ask(one[asked.on], asked)));
          const lines = theirs && ours ? differences(theirs, ours) : ["no answer"];
          const { chance } = asked;
          const wrong = lines.filter((line) => chance === undefined || !new RegExp(chance).test(line));
          if (wrong.length > 0) found.push([nameOf(asked), ...wrong].join("\n   "));
        }
        if (found.length > 0) assert.fail(`${found.length} answers differ:\n${found.join("\n")}`);
      });
    });
  }
});

function nameOf({ on, method, path, sent = "" }: Request): string {
  return `${on}: ${method} ${path} ${sent}`;
}

/** What two clusters never share, real or not: places of values, and counts that hang on how fast a machine is. */
const OF_THE_RUN =
  /(^|[./_])(port|work_dir|time|timestamp|nanoseconds|start_time|uptime_secs|load_\w+|mem_free_bytes|event_queue_dispatches|registry_size_bytes|dropped_messages|messages_(re|un)?register_slave|messages_update_slave)$|_ms(\/\w+)?$/;

/** Where the simulated Mesos differs, as its README says. */
const KNOWN: readonly RegExp[] = [
  // It says what it is. The binary of 1.6.1 was built on a branch.
  /\bbuild_(date|time|user) = |\bgit_branch\b/,
  // The real one has the union of all agents' ports, and takes away from it what one of them gets back.
  / roles\[\]\.(resources|offered)\.ports\b/,
];

function differences(real: Answer, ours: Answer): string[] {
  const [was, is] = [real, ours].map(({ status, reply }) =>
    JSON.stringify([status, reply["Content-Type"], reply.Allow]),
  );
  const head = was === is ? [] : [`${was ?? ""} expected, ${is ?? ""} found`];
  if (typeof real.answer === "string" || typeof ours.answer === "string") {
    const [wanted, said] = [real, ours].map(({ answer }) => general(JSON.stringify(answer)));
    return wanted === said ? head : [...head, `${wanted ?? ""} expected`, `${said ?? ""} found`];
  }
  const [wanted = [], said = []] = [real, ours].map(({ answer }) => linesOf(answer));
  const lines = onlyInOne(wanted, said);
  return [...head, ...lines.filter((line) => !KNOWN.some((known) => known.test(line)))];
}

/** Members, their types and their values. */
function linesOf(answer: Json): string[] {
  return [...new Set([...shapeOf(answer), ...valuesOf(answer)].map(general))];
}

/** Every member of a JSON value as `path: type`; the members of a list count as one. */
function shapeOf(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return [`${path}: list`, ...value.flatMap((item) => shapeOf(item, `${path}[]`))];
  if (typeof value !== "object" || value === null)
    return [`${path}: ${value === null ? "null" : typeof value}`];
  return Object.entries(value).flatMap(([name, member]) =>
    shapeOf(member, path === "" ? name : `${path}.${name}`),
  );
}

/** What only one of two lists of lines has, marked `-` and `+`. */
function onlyInOne(theirs: readonly string[], ours: readonly string[]): string[] {
  return [
    ...theirs.filter((line) => !ours.includes(line)).map((line) => `- ${line}`),
    ...ours.filter((line) => !theirs.includes(line)).map((line) => `+ ${line}`),
  ];
}

function valuesOf(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => valuesOf(item, `${path}[]`));
  if (typeof value !== "object" || value === null)
    return OF_THE_RUN.test(path) ? [] : [`${path} = ${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([name, member]) =>
    valuesOf(member, path === "" ? name : `${path}.${name}`),
  );
}

/** Ids and addresses are of the run. */
function general(text: string): string {
  return text
    .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID")
    // Which agent registers first is chance.
    .replaceAll(/UUID-S\d/g, "UUID-S…")
    .replaceAll(/127\.0\.0\.1:\d+/g, "ADDRESS")
    .replaceAll(/(flags\[\]\.value = )"(\d{5}|\/tmp\/simulator-\w+\/\d)"/g, "$1…");
}

function ask({ port }: Program, { on, method, path, headers, sent }: Request): Promise<Answer> {
  const where = on === "agent" ? `/slave(1)${path}` : path;
  return new Promise((resolve, reject) => {
    const asked = request(
      { host: "127.0.0.1", port, method, path: where, headers, agent: false },
      (response) => {
        const reply = Object.fromEntries(
          Object.entries({
            "Content-Type": response.headers["content-type"],
            Allow: response.headers.allow,
          }).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
        );
        const done = (text: string): void => {
          resolve({ status: response.statusCode ?? 0, reply, answer: parsed(text) });
          response.destroy();
        };
        let text = "";
        response.setEncoding("utf8").on("data", (chunk: string) => {
          text += chunk;
          // The first event of a stream that does not end.
          if (response.headers["transfer-encoding"] === "chunked") done(text);
        });
        response.on("end", () => done(text));
        response.on("error", reject);
      },
    );
    asked.on("error", reject);
    asked.end(sent);
  });
}

function parsed(text: string): Json {
  try {
    // An event of a stream comes behind its length.
    return JSON.parse(text.replace(/^\d+\n(?=\{)/, "")) as Json;
  } catch {
    return text;
  }
}
