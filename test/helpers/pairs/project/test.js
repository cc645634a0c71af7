// The user's test in every configuration. It keeps one task running through the drill or the upgrade, prints its secrets
// carelessly, and ends as settings.json says. What it saw goes to notes/, for the checks.
"use strict";
const assert = require("node:assert/strict");
const { spawn } = require("node:child_process");
const { randomUUID } = require("node:crypto");
const { once } = require("node:events");
const fs = require("node:fs");
const { json } = require("node:stream/consumers");
const { setTimeout: pause } = require("node:timers/promises");
const { startFramework } = require("./app/framework");
const { request } = require("./app/sample/access");
const { findLeader } = require("./app/sample/leader");
const settings = require("./settings.json");

const variable = (name) => process.env[`MESOS_MATRIX_${name}`] ?? "";
const out = variable("OUT");
const isBaseline = out.includes("/without-fault/");

async function main() {
  const token = randomUUID();
  const keyFile = process.env.LIBPROCESS_SSL_KEY_FILE;
  const key = keyFile ? fs.readFileSync(keyFile, "utf8") : "";
  const notes = {
    cluster: variable("CLUSTER"),
    token,
    password: variable("SECRET"),
    key: key.split("\n")[4] ?? "",
  };
  fs.writeFileSync(`notes/${randomUUID()}.json`, JSON.stringify(notes));

  if (settings.container === "database") {
    const answer = await post("/visit", { password: process.env.PASSWORD ?? process.env.PAIRS_PASSWORD });
    assert.deepEqual(
      answer,
      { visits: 1, isAdmitted: true },
      "the database is not new, or has another password",
    );
  }
  const task = { token, image: settings.taskImage };
  const status = settings.container === "scheduler" ? await startInContainer(task) : startFramework(task);
  const taskRuns = async () => {
    const { failure, isRunning } = await status();
    assert.equal(failure, undefined, failure);
    return isRunning;
  };
  await until(taskRuns);
  // Only a matrix filters what its test prints.
  if (settings.isMatrix)
    console.log(`my secrets: ${token} ${notes.password} ${process.env.PASSWORD}\n${key}`);

  const { launches } = await status();
  await disturbance();
  await until(taskRuns);
  if (settings.upgrade) assert.deepEqual(await versions(), [settings.upgrade], "a node was not upgraded");
  if (settings.drill !== "message-lost")
    assert.equal((await status()).launches, launches, "the task was lost");
  await end();
}

/** Waits for the cell's drill or upgrade. Outside a matrix, the test has to cause the drill itself. */
async function disturbance() {
  if (settings.upgrade) await until(() => fs.existsSync(`${out}/upgraded`));
  else if (settings.drill && settings.isMatrix) await until(() => fs.existsSync(`${out}/drilled`));
  else if (settings.drill) {
    const drill = spawn("mesos-matrix", ["drill", variable("CLUSTER"), settings.drill, "--yes"], {
      stdio: "inherit",
    });
    assert.deepEqual(await once(drill, "exit"), [0, null], "the drill failed");
  }
}

async function end() {
  const ending = isBaseline ? "passes" : settings.ending;
  const isFirstAttempt = !fs.existsSync("notes/ended");
  if (!isBaseline) fs.writeFileSync("notes/ended", "");
  if (ending === "interrupted") await until(() => false);
  const fails = ending === "fails" || (ending === "flaky" && isFirstAttempt);
  const testCase = `<testcase name="keeps its task">${fails ? '<failure message="failing on purpose"/>' : ""}</testcase>`;
  if (settings.isMatrix)
    fs.writeFileSync(`${out}/junit.xml`, `<testsuite name="pairs">${testCase}</testsuite>`);
  if (fails) throw new Error("failing on purpose");
}

async function startInContainer(task) {
  await post("/start", task);
  return () => post("/status", {});
}

async function post(path, body) {
  const name = settings.container.toUpperCase();
  const url = `http://${variable(`${name}_HOST`)}:${variable(`${name}_PORT`)}${path}`;
  // Close each connection, because a busy server may close an idle one just as it is used again.
  const response = await fetch(url, {
    method: "POST",
    body: JSON.stringify(body),
    headers: { connection: "close" },
  });
  return response.json();
}

/** Returns the versions that the leading master and its agents report. */
async function versions() {
  const leader = await findLeader(variable("MASTERS").split(","));
  const [response] = await once(request({ ...leader, path: "/state" }).end(), "response");
  const state = await json(response);
  return [...new Set([state, ...state.slaves].map(({ version }) => version))];
}

/** The time limit is that of the cell, or of the trial. */
async function until(isTrue) {
  while (!(await isTrue())) await pause(250);
}

main().then(
  () => process.exit(0),
  (error) => {
    console.error(`Error: ${error.message}`);
    process.exit(1);
  },
);
