import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { MesosRole } from "../../../../core/mesos/flags/flags";
import { Flags } from "../../src/flags/flags";
import type { HttpReply } from "../../src/http/message";
import { agentAccess } from "../../src/agent/access";
import { masterAccess } from "../../src/master/security/access";
import { readCredential, readCredentials } from "../../src/security/credentials";
import { admit, type HttpAccess } from "../../src/security/http-access";

const SECRET = "correct horse";
const silent = (): void => undefined;

const header = (principal: string, secret: string, scheme = "Basic"): string =>
  `${scheme} ${Buffer.from(`${principal}:${secret}`).toString("base64")}`;

describe("who may ask simulated masters and agents", () => {
  let folder = "";
  let listed = "";
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "access-"));
    listed = file("list", JSON.stringify({ credentials: [{ principal: "ops", secret: SECRET }] }));
  });
  after(() => rmSync(folder, { recursive: true }));

  const file = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  };
  const access = (role: MesosRole, tag: string, given: Record<string, string>): HttpAccess => {
    const flags = new Flags(role, tag, new Map(Object.entries(given)));
    return role === "master" ? masterAccess(flags, silent).http : agentAccess(flags, silent).http;
  };
  const ask = (
    to: HttpAccess,
    path: string,
    authorization?: string,
    method = "GET",
  ): HttpReply | string | undefined => {
    const headers = authorization === undefined ? {} : { authorization };
    const admission = admit(to, { path, method, headers }, Date.now());
    return "refused" in admission ? admission.refused : admission.principal;
  };
  const realms = (to: HttpAccess, ...paths: string[]): (string | undefined)[] =>
    paths.map((path) => {
      const reply = ask(to, path, undefined, "POST");
      return typeof reply === "object"
        ? (reply.headers?.["WWW-Authenticate"] ?? reply.headers?.["WWW-authenticate"])
        : "open";
    });

  it("are asked for a name and a secret at what the version's flags close, in its realm", () => {
    const paths = ["/health", "/state", "/master/teardown", "/api/v1/scheduler", "/machine/up"];
    const at = (tag: string, ...on: string[]): (string | undefined)[] => {
      const flags = Object.fromEntries(on.map((name) => [name, "true"]));
      return realms(access("master", tag, { credentials: listed, ...flags }), ...paths);
    };
    const basic = (realm: string): string => `Basic realm="${realm}"`;
    assert.deepEqual(at("0.26.2"), ["open", "open", basic("Mesos master"), "open", "open"]);
    assert.deepEqual(at("0.28.3"), ["open", "open", "open", "open", "open"]);
    assert.deepEqual(at("0.28.3", "authenticate_http"), ["open", "open", basic("mesos"), "open", "open"]);
    const one = basic("mesos-master");
    assert.deepEqual(at("1.0.0-rc2", "authenticate_http"), ["open", one, one, "open", one]);
    const read = basic("mesos-master-readonly");
    const write = basic("mesos-master-readwrite");
    assert.deepEqual(at("1.11.0", "authenticate_http_readonly"), ["open", read, "open", "open", "open"]);
    assert.deepEqual(at("1.11.0", "authenticate_http_readwrite"), ["open", "open", write, "open", write]);
    const schedulers = access("master", "1.11.0", {
      credentials: listed,
      authenticate_http_frameworks: "true",
      http_framework_authenticators: "basic",
    });
    assert.deepEqual(realms(schedulers, "/api/v1/scheduler", "/state"), [
      basic("mesos-master-scheduler"),
      "open",
    ]);
    const agent = access("agent", "1.4.3", { http_credentials: listed, authenticate_http_readwrite: "true" });
    assert.deepEqual(realms(agent, "/slave(1)/api/v1", "/slave(1)/state"), [
      basic("mesos-agent-readwrite"),
      "open",
    ]);
  });

  it("prove it by HTTP's basic authentication only, to the letter from 0.27 on", () => {
    const closed = access("master", "1.4.3", { credentials: listed, authenticate_http_readonly: "true" });
    assert.equal(ask(closed, "/state", header("ops", SECRET)), "ops");
    const encoded = Buffer.from(`ops:${SECRET}`).toString("base64");
    for (const wrong of [
      header("ops", "wrong"),
      header("ops", ""),
      header("nobody", SECRET),
      header("", ""),
      header("ops", SECRET, "basic"),
      header("ops", SECRET, "Bearer"),
      encoded,
      `Basic  ${encoded}`,
      `Basic ${encoded.slice(0, -1)}`,
      `Basic ${encoded} x`,
      "Basic",
      "",
    ]) {
      assert.equal((ask(closed, "/state", wrong) as HttpReply).status, 401, wrong);
    }
    const old = access("master", "0.26.2", { credentials: listed });
    assert.equal(ask(old, "/teardown", header("ops", SECRET, "basic"), "POST"), "ops");
    const refused = ask(old, "/teardown", header("ops", "wrong"), "POST") as HttpReply;
    assert.deepEqual([refused.status, refused.body], [401, "Could not authenticate 'ops'"]);
    assert.equal(ask(old, "/teardown"), undefined, "the handler refuses the method first");
  });

  it("are known from JSON, from lines of text until 1.10, and from base64 where secrets were bytes", () => {
    const read = (tag: string, content: string): unknown =>
      readCredentials(tag, "credentials", file("some", content), silent);
    const ops = [{ principal: "ops", secret: "s3cret" }];
    assert.deepEqual(read("1.10.0", "ops s3cret\n\n"), ops);
    assert.deepEqual(read("1.11.0", JSON.stringify({ credentials: ops })), ops);
    assert.deepEqual(read("0.20.0", JSON.stringify({ credentials: ops })), ops);
    const encoded = { principal: "ops", secret: Buffer.from("s3cret").toString("base64") };
    for (const tag of ["0.24.1", "0.25.0"]) {
      assert.deepEqual(read(tag, JSON.stringify({ credentials: [encoded] })), ops);
    }
    assert.deepEqual(read("0.24.2", JSON.stringify({ credentials: [encoded] })), [encoded]);
    const one = file("one", JSON.stringify(ops[0]));
    assert.deepEqual(readCredential("1.11.0", `file://${one}`, silent), ops[0]);
  });

  it("are not let in by files that Mesos does not start with, and no message holds a secret", () => {
    const refused = (tag: string, content: string, why: RegExp): void => {
      const path = file("bad", content);
      assert.throws(
        () => readCredentials(tag, "credentials", path, silent),
        (error: Error) => why.test(error.message) && !error.message.includes("s3cret"),
        `${tag}: ${content}`,
      );
    };
    refused("1.11.0", "ops s3cret", /^Invalid json format \(see --credentials flag\)$/);
    refused("1.11.0", '{"credentials": [{"secret": "s3cret"}]}', /^Failed to parse credentials /);
    refused("1.10.0", "ops s3cret\nops s3cret more", /^Invalid credential format at line 2 /);
    refused("1.10.0", "", /^Credentials file must contain at least one credential /);
    const missing = join(folder, "missing");
    assert.throws(() => readCredentials("1.4.3", "http_credentials", missing, silent), /ENOENT.*--http_cred/);
    assert.throws(() => readCredential("1.10.0", file("two", "a b\nc d"), silent), /only one credential/);
  });

  it("are not asked by masters and agents that cannot know anybody: those do not start", () => {
    const start = (role: MesosRole, tag: string, given: Record<string, string>) => () =>
      access(role, tag, given);
    assert.throws(
      start("master", "0.28.3", { authenticate_http: "true" }),
      /^Error: No credentials provided/,
    );
    const readonly = { authenticate_http_readonly: "true" };
    assert.throws(start("master", "1.0.0", readonly), /No credentials .* for realm 'mesos-master-readonly'/);
    assert.throws(
      start("agent", "1.11.0", readonly),
      /Failed to create HTTP authenticator module 'basic': No/,
    );
    const schedulers = { credentials: listed, authenticate_http_frameworks: "true" };
    assert.throws(start("master", "1.4.3", schedulers), /Missing `--http_framework_authenticators` flag/);
    const custom = { credentials: listed, ...readonly, http_authenticators: "org_example" };
    assert.throws(start("master", "1.4.3", custom), /'org_example' not found/);
    assert.throws(
      start("master", "1.2.3", { ...custom, http_authenticators: "basic,basic" }),
      /Multiple HTTP/,
    );
    assert.doesNotThrow(start("master", "1.4.3", { http_authenticators: "org_example" }));
  });
});
