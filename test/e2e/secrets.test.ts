import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import * as path from "node:path";
import * as fc from "fast-check";
import { stateDir } from "../../core/system/paths";
import { docker } from "../../core/engine/docker";
import { tryReadText } from "../../core/system/try-read";
import { until } from "../helpers/until";
import { run } from "../lab/run";
import {
  cli,
  clustersIn,
  clusterText,
  reportOf,
  Scratch,
  start,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { type Planted, plantedValues } from "../helpers/secrets-client";

/** Lists the files under a folder that contain the text. */
function holders(folder: string, text: string): string[] {
  return readdirSync(folder).flatMap((name) => {
    const file = path.join(folder, name);
    try {
      const entry = statSync(file);
      if (entry.isDirectory()) return holders(file, text);
      // Another test's stack may have a link to an engine's socket.
      return entry.isFile() && readFileSync(file).includes(text) ? [file] : [];
    } catch (error) {
      // Another test may have removed the file in the meantime.
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
      throw error;
    }
  });
}

/** Returns the command lines of all processes on this machine. */
function argvs(): string {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => tryReadText(`/proc/${pid}/cmdline`)?.replaceAll("\0", " ") ?? "")
    .join("\n");
}

/** Returns the variables that make every Node process and every call of docker append its arguments to `log`. */
function loggingArgv(scratch: Scratch, log: string): Record<string, string> {
  const bin = scratch.at("bin");
  const wrapper = `#!/bin/sh\nprintf 'wrapped docker %s\\n' "$*" >>"$ARGV_LOG"\nexec '${run("which", "docker").trim()}' "$@"\n`;
  scratch.program("bin/docker", wrapper);
  return {
    ARGV_LOG: log,
    PATH: `${bin}:${process.env.PATH ?? ""}`,
    NODE_OPTIONS: `--require ${JSON.stringify(path.join(__dirname, "../fixtures/programs/log-argv.js"))}`,
  };
}

/** Writes a single-master cluster file with extra settings for `masters`. */
function clusterFile(scratch: Scratch, name: string, masters: object): string {
  const cluster = {
    mesos: { version: "1.11.0", image: "apache" },
    timings: "fast",
    masters: { count: 1, ...masters },
  };
  return scratch.file("c.yaml", clusterText(cluster, name));
}

describe("a secret in the config", function () {
  const secret = `planted-${randomBytes(8).toString("hex")}`;
  /** The secret, wrapped in a valid ACL because a master does not start with an invalid ACL. */
  const acls = JSON.stringify({ run_tasks: [{ principals: { values: [secret] }, users: { type: "ANY" } }] });
  const backend = path.join(stateDir(), "pulumi");
  const planted = plantedValues(fc.readConfigureGlobal().seed ?? 1);
  const planter = (scratch: Scratch): string[] => [
    process.execPath,
    path.join(__dirname, "../helpers/secrets-client.js"),
    scratch.file("planted", JSON.stringify(planted)),
  ];

  it("is passed to the test and to Mesos without being leaked, as are a task's values without a record", async () => {
    using scratch = new Scratch();
    const script = [
      'test "$TOKEN" = "$(cat "$0")" && test -n "$TOKEN" || exit 1',
      '"$@" || exit 1',
      'touch "$0.started"; until [ -e "$0.inspected" ]; do sleep 0.1; done',
    ].join("\n");
    const tokenFile = scratch.file("token", secret);
    const file = scratch.file(
      "m.yaml",
      matrixFile({
        command: ["sh", "-c", script, tokenFile, ...planter(scratch)],
        cluster: { masters: { count: 1, env: { MESOS_ACLS: { secret: { env: "PLANTED" } } } } },
        test: { env: { TOKEN: { secret: { file: tokenFile } } }, record: false },
      }),
    );
    const out = scratch.at("out");
    const log = scratch.file("argv.log", "");
    const running = start(["bin/mesos-matrix", "run", file, "--out", out, "--json"], {
      env: { PLANTED: acls, ...loggingArgv(scratch, log) },
    });
    const isWaiting = (): boolean => existsSync(`${tokenFile}.started`) || running.child.exitCode !== null;
    await until("the test starts", () => isWaiting() || undefined, 240);
    // The processes in containers are not logged, but they run as long as the test does.
    const processes = argvs();
    const [cluster] = await clustersIn(out);
    const ids = await docker(["ps", "--all", "--quiet", "--filter", `label=mesos-matrix.cluster=${cluster}`]);
    const inspected = await docker(["inspect", ...ids.split("\n").filter(Boolean)]).catch(String);
    scratch.file("token.inspected", "");
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 0, stderr + stdout);
    assert.equal(reportOf(stdout).cells[0]?.verdict, "passed");
    const started = readFileSync(log, "utf8");
    for (const program of [/^wrapped docker /m, /pulumi up /, /\$0\.inspected/])
      assert.match(started, program);
    assert.match(processes, /mesos-master/);
    assert.match(inspected, /MESOS_ACLS/);
    const leaks = `${started}\n${processes}\n${inspected}`
      .split("\n")
      .filter((line) => line.includes(secret));
    assert.deepEqual(leaks, []);
    assert.equal((stdout + stderr).includes(secret), false, "output");
    assert.deepEqual(holders(out, secret), []);
    assert.deepEqual(holders(backend, secret), []);
    const { variable, secretVariable, label, frameworkLabel, parameter, password, query } = planted;
    for (const { value } of [variable, secretVariable, label, frameworkLabel, parameter, password, query])
      assert.deepEqual(holders(out, value), []);
    assert.match(stdout, /"variable: \[secret:\w+\]"/);
  });

  it("is in no report, nor is any value that a framework sends, even if a failing test prints them", async () => {
    using scratch = new Scratch();
    const script = [
      'cd "$MESOS_MATRIX_OUT"',
      // Print the secret in two pieces, to check that it is redacted even if it is split across writes.
      // The first piece has been read once the line before it is in the log.
      'printf "%s\\n%s" "a line that is longer than the secret" "${TOKEN%????}"',
      "until [ -s test.log ]; do sleep 0.1; done",
      'printf "%s\\n" "${TOKEN#????????????????????}"',
      'echo "token $TOKEN refused" | tee own.log',
      "echo \"<testsuite name='s'><testcase name='$TOKEN'><failure message='$TOKEN'>$TOKEN</failure></testcase></testsuite>\" >a.xml",
      '"$@"',
      "exit 1",
    ].join("\n");
    const variable = ({ name, value }: Planted): Record<string, string> => ({ [name]: value });
    const env = { TOKEN: { secret: { env: "PLANTED" } }, ...variable(planted.ofTest) };
    const file = scratch.file(
      "m.yaml",
      matrixFile({
        command: ["sh", "-c", script, "sh", ...planter(scratch)],
        cluster: { agents: [{ count: 1, resources: "cpus:1;mem:512", env: variable(planted.ofAgent) }] },
        test: { env, junit: "*.xml", show: ["SHOWN"] },
      }),
    );
    const flags = ["--out", scratch.at("out"), "--json", "--verbose"];
    const argv = scratch.file("argv.log", "");
    const { code, stdout, stderr } = await cli(["run", file, ...flags], {
      env: { PLANTED: secret, ...loggingArgv(scratch, argv) },
    });
    assert.equal(code, 5, stderr);
    const report = reportOf(stdout);
    const [cell] = report.cells;
    const mark = cell?.tests?.cases[0]?.message ?? "";
    assert.match(mark, /^\[secret:[\da-f]{8}\]$/);
    const read = (name: string): string => readFileSync(path.join(report.out, cell!.name, name), "utf8");
    const log = read("test.log");
    const record = read("exchange.jsonl");
    assert.ok(log.startsWith(`a line that is longer than the secret\n${mark}\ntoken ${mark} refused\n`), log);
    const own = cell?.logs.find((log) => log.file.endsWith("/own.log"));
    assert.deepEqual(own?.tail, [`token ${mark} refused`]);

    for (const [where, { value }] of Object.entries({ ...planted, declared: { value: secret } }))
      for (const form of [value, encodeURIComponent(value), btoa(value).slice(0, -4)]) {
        assert.deepEqual(holders(report.out, form), [], where);
        assert.equal((stdout + stderr).includes(form), false, `${where} in the output`);
      }
    assert.equal(readFileSync(argv, "utf8").includes(secret), false, "arguments");

    // The values did get to all these places.
    const sent = new RegExp(`"name":"${planted.variable.name}","value":"(.*?)"`).exec(record)?.[1] ?? "none";
    assert.ok(log.includes(`variable: ${sent}\n`), log);
    assert.ok(stderr.includes(`variable: ${sent}\n`), stderr);
    assert.ok(read("task-billing-api.1-stdout.log").includes(`${sent} production true shown-in-reports\n`));
    assert.match(read("state/master-1.json"), new RegExp(`"${planted.label.name}","value":"\\[secret:`));
    assert.ok(record.includes(`${planted.reservation.name}\\",\\"value\\":\\"[secret:`));
    for (const node of ["master-1", "agent-1"])
      assert.match(read(`${cell!.name}-${node}.log`), /\/state\?\w+=\[secret:/);
    assert.match(read("task-fetches.1-stderr.log"), /http:\/\/\[secret:\w+\]:\[secret:\w+\]@127/);
    assert.match(record, /"task_id":\{"value":"billing-api\.1"\}/);
    assert.equal(cell?.cause?.id, "task-start");
  });

  it("is encrypted in the Pulumi state but reaches Mesos in plain text", async () => {
    using scratch = new Scratch();
    const name = uniqueName("sec");
    // This master starts only if its line is converted to JSON, and is ready only if our check logs in with it.
    const login = {
      MESOS_CREDENTIALS: { secret: { env: "LOGIN" } },
      MESOS_AUTHENTICATE_HTTP_READONLY: "true",
    };
    const file = clusterFile(scratch, name, {
      env: { MESOS_ACLS: { secret: { env: "PLANTED" } }, ...login },
    });
    try {
      await succeeds(cli(["up", file], { env: { PLANTED: acls, LOGIN: `ops ${secret}` } }));
      const contents = await docker(["exec", `${name}-master-1`, "cat", "/etc/mesos-matrix/MESOS_ACLS"]);
      assert.equal(contents, acls);
      assert.deepEqual(holders(stateDir(), secret), []);
      const states = holders(backend, name).filter((found) => found.endsWith(".json"));
      assert.ok(states.length > 0, "the state files were inspected");
    } finally {
      await cli(["down", name]);
    }
  });

  it("is redacted when a master prints it in a parse error @long", async () => {
    using scratch = new Scratch();
    // Mesos logs the rest of the line after the first JSON error, which includes the secret.
    const broken = `{\n  "limits": [\n    ${secret}\n  ]\n}\n`;
    const name = uniqueName("sec");
    const file = clusterFile(scratch, name, { flags: { rate_limits: { secret: { env: "PLANTED" } } } });
    try {
      const { code, stdout, stderr } = await cli(["up", file], { env: { PLANTED: broken } });
      assert.equal(code, 4, stderr);
      assert.match(stderr, /Failed to load flag 'rate_limits': .*\[secret\]/s);
      assert.equal((stdout + stderr).includes(secret), false, stderr);
      assert.deepEqual(holders(stateDir(), secret), []);
    } finally {
      await cli(["down", name]);
    }
  });
});
