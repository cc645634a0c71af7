import assert from "node:assert/strict";
import type { MesosRole } from "../../../../core/mesos/flags/flags";
import { answerLibprocess } from "../../src/libprocess/endpoints";
import { endpointOf } from "../../src/http/routing";

describe("what libprocess serves in every simulated program", () => {
  it("are its processes, with the ids that endpoints begin with", () => {
    const ids = (role: MesosRole, tag: string): string[] =>
      (JSON.parse(ask(role, tag, "/__processes__")?.text ?? "") as { id: string }[]).map(({ id }) => id);
    assert.deepEqual(ids("master", "1.11.0"), [
      ...["__processes__", "files", "help", "logging", "master", "metrics", "profiler", "registrar(1)"],
      ...["system", "version"],
    ]);
    assert.ok(ids("agent", "0.20.1").includes("slave(1)"));
    assert.ok(!ids("agent", "0.25.1").includes("version"));
  });

  it("is help for each endpoint that the version has", () => {
    const page = (path: string, tag = "1.11.0"): string | undefined => ask("master", tag, path)?.text;
    assert.match(page("/help") ?? "", /^> \[\/master\]\[master\]$/m);
    assert.match(page("/help/master") ?? "", /^> \[\/master\/machine\/up\]\[master\/machine\/up\]$/m);
    assert.match(page("/help/master/machine/up") ?? "", /\/master\/machine\/up$/m);
    assert.match(page("/help/version") ?? "", /^> \[\/version\]\[version\]$/m);
    assert.equal(page("/help/master/weights", "0.28.3"), "No help available for '/master/weights'.\n");
    assert.equal(ask("master", "1.11.0", "/help/nobody")?.status, 404);
  });

  it("is the same help in JSON from 0.28 on, and a page for browsers", () => {
    const all = ask("agent", "0.28.0", "/help?format=json")?.text ?? "";
    const { processes } = JSON.parse(all) as { processes: { id: string; endpoints: { name: string }[] }[] };
    const own = processes.find(({ id }) => id === "slave(1)");
    assert.ok(own?.endpoints.some(({ name }) => name === "/state"));
    assert.match(ask("agent", "0.27.3", "/help?format=json")?.text ?? "", /^## HELP/);
    assert.match(ask("agent", "1.11.0", "/help", "Mozilla/5.0")?.text ?? "", /^<html>/);
  });

  it("is no profiler, as in a build without one", () => {
    const reply = ask("master", "1.11.0", "/profiler/start");
    assert.deepEqual([reply?.status, reply?.text.split(".")[0]], [400, "Perftools is disabled"]);
  });
});

function ask(
  role: MesosRole,
  tag: string,
  target: string,
  agent = "curl/7.88.1",
): { readonly status: number; readonly text: string } | undefined {
  const { pathname: path, searchParams: query } = new URL(target, "http://mesos");
  const headers = { "user-agent": agent };
  const endpoint = endpointOf(role, tag, path);
  assert.ok(endpoint, target);
  const reply = answerLibprocess(role, tag, endpoint, {
    method: "GET",
    path,
    query,
    headers,
    body: Buffer.alloc(0),
  });
  return reply && { status: reply.status, text: String(reply.body) };
}
