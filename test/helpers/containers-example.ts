import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { exchangeFile, readExchange } from "../../automation/observation/exchange/message";
import type { CellResult, RunReport } from "../../automation/report/run-report";
import { cli, type Folder, reportOf, root, type Ended } from "./harness";
import { verifiedMatrixFile } from "./matrix-file";

type Container = Readonly<Record<string, unknown>> & { readonly environment?: object };

const folder = path.join(root, "examples", "containers");

export const exampleTest = ["node", path.join(folder, "test.js")];

/** Returns the containers of examples/containers, in a form that works from any folder. */
export function exampleContainers(): { readonly db: Container; readonly scheduler: Container } {
  const { cluster } = parse(readFileSync(path.join(folder, "matrix.yaml"), "utf8")) as {
    cluster: { containers: Record<"db" | "scheduler", Container & { build: string }> };
  };
  const { db, scheduler } = cluster.containers;
  return {
    db: { ...db, build: path.join(folder, db.build) },
    scheduler: { ...scheduler, build: path.join(folder, scheduler.build) },
  };
}

export const debian = "mesos-matrix/debian:bookworm";

const greet = [
  String.raw`IO::Socket::INET->new($ENV{MESOS_MATRIX_MASTER})->print("GET /health HTTP/1.0\r\n\r\n");`,
  "$s = IO::Socket::INET->new(LocalPort => 80, Listen => 9);",
  String.raw`while ($c = $s->accept) { sysread $c, $_, 999; print $c "HTTP/1.0 200 OK\r\n\r\nhello"; close $c }`,
];

/** A container that needs no build. Like a scheduler, it contacts the master, and then answers every HTTP request with "hello". */
export const greeter: Container = {
  image: debian,
  command: ["perl", "-MIO::Socket::INET", "-e", greet.join(" ").replaceAll("$", () => "$$")],
  ports: [80],
};

/** A shell command that succeeds if the container `greeter` answers. */
export const askGreeter =
  'curl --silent --fail "http://$MESOS_MATRIX_GREETER_HOST:$MESOS_MATRIX_GREETER_PORT" | grep hello';

export interface Ran extends Ended {
  readonly report: RunReport;
}

/** Runs a matrix in a scratch folder, with Mesos' default timings. */
export async function runMatrix(
  scratch: Folder,
  config: Parameters<typeof verifiedMatrixFile>[0],
  { args = [], env = {} }: { args?: readonly string[]; env?: Readonly<Record<string, string>> } = {},
): Promise<Ran> {
  const text = verifiedMatrixFile({ ...config, cluster: { timings: "default", ...config.cluster } });
  const argv = ["run", scratch.file("matrix.yaml", text), "--json", "--out", "runs", ...args];
  const ended = await cli(argv, { cwd: scratch.path, seconds: 800, env });
  assert.notEqual(ended.stdout, "", ended.stderr);
  const report = reportOf(ended.stdout);
  return { ...ended, report: { ...report, out: path.resolve(scratch.path, report.out) } };
}

export function assertPassed({ code, report, stderr }: Ran): void {
  assert.equal(
    code,
    0,
    report.cells.map(({ reason, cause }) => `${reason}\n${cause?.text}\n`).join("") + stderr,
  );
}

/** Lists the types of the calls in a cell's record, which must be complete. */
export function callsOf({ out }: RunReport, { name }: CellResult): string[] {
  const exchange = readExchange(path.join(out, name, exchangeFile)) ?? assert.fail("there is no record");
  assert.deepEqual(exchange.gaps, []);
  return exchange.messages.flatMap(({ kind, type }) => (kind === "call" ? [type] : []));
}

export function textsBelow(top: string): string {
  return readdirSync(top, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(path.join(entry.parentPath, entry.name), "utf8"))
    .join("\n");
}
