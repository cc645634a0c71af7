import assert from "node:assert/strict";
import * as fc from "fast-check";
import { keyedFilter, newRedactionKey } from "../../../core/redaction/redact";
import { SecretFilter } from "../../../core/redaction/filter";
import { redactArgument } from "../../../core/redaction/in-cluster";
import { redactJson, mayHideInJson } from "../../../core/redaction/in-json";
import { Matcher } from "../../../core/redaction/matcher";

const runs = { numRuns: 30 };
const base64 = (text: string): string => Buffer.from(text).toString("base64");
const labels = (key: string, value: string): object => ({ labels: [{ key, value }] });
const variable = (name: string, value: string): object => ({ environment: { variables: [{ name, value }] } });
const secret = (value: string): object => ({ type: "VALUE", value: { data: base64(value) } });
const url = encodeURIComponent;

const places: Readonly<Record<string, (name: string, value: string) => object>> = {
  "a task's variable": (name, value) => ({ command: variable(name, value) }),
  "a Secret in a variable": (name, value) => ({
    variables: [{ name, type: "SECRET", secret: secret(value) }],
  }),
  "a Secret under another name": (_, value) => ({ docker: { config: secret(value) } }),
  "a Credential": (name, value) => ({ credential: { principal: name, secret: value } }),
  "a label": (name, value) => ({ labels: labels(name, value) }),
  "a label in /state": (name, value) => ({ tasks: [labels(name, value)] }),
  "a disk's metadata": (name, value) => ({ source: { metadata: labels(name, value) } }),
  "a volume's context": (name, value) => ({ volume_context: { [name]: value } }),
  "a Docker parameter": (key, value) => ({ docker: { parameters: [{ key, value }] } }),
  "a pair in a field that we do not know": (key, value) => ({ novel: [{ key, value }] }),
  "a task's data": (_, value) => ({ data: base64(value) }),
  "the user of a URL with a password": (_, value) => ({
    uris: [{ value: `https://${url(value)}:x@example.com/a` }],
  }),
  "a URL's password": (name, value) => ({ fetch: [{ uri: `ftp://${name}:${url(value)}@example.com/a` }] }),
  "a URL's query": (name, value) => ({ uris: [`https://example.com/a?x=1&${name}=${url(value)}`] }),
  "a Marathon app's variable": (name, value) => ({ apps: [{ env: { [name]: value } }] }),
  "a Marathon pod's variable": (name, value) => ({ containers: [{ environment: { [name]: value } }] }),
  "a Marathon port's label": (name, value) => ({ portDefinitions: [{ labels: { [name]: value } }] }),
  "the variables in an agent's flag": (name, value) => ({
    flags: { executor_environment_variables: JSON.stringify({ [name]: value }) },
  }),
  "the variables in GET_FLAGS": (name, value) => ({
    flags: [{ name: "executor_environment_variables", value: JSON.stringify({ [name]: value }) }],
  }),
};

/** Names that suggest no secret, and some that a walk could mistake for part of the structure. */
const names = fc.oneof(
  fc.stringMatching(/^[A-Z]{2,8}$/),
  fc.constantFrom("name", "type", "key", "id", "labels"),
);
/** Values with a part that no encoding but base64 changes, so that a leak is easy to find. */
const core = "q7x9z3k5w1";
const values = fc
  .tuple(
    fc.string({ unit: fc.constantFrom(..."aZ09 /+&=\"'\\<é€@:?%".split("")), maxLength: 6 }),
    fc.string({ maxLength: 6 }),
  )
  .map(([before, after]) => `${before}${core}${after}`);

describe("hiding by position", () => {
  for (const [place, holding] of Object.entries(places))
    it(`hides ${place}, and then finds it in a log in any encoding`, async () => {
      const holds = (name: string, value: string): void => {
        const filter = new SecretFilter();
        const message = holding(name, value);
        assert.ok(mayHideInJson(JSON.stringify(message), filter));
        const hidden = JSON.stringify(redactJson(message, filter));
        assert.ok(
          hidden.includes("[secret]") && !hidden.includes(core) && !hidden.includes(base64(value)),
          hidden,
        );
        for (const form of [value, url(value), JSON.stringify(value).slice(1, -1)])
          assert.equal(filter.text(`got ${form} here`), "got [secret] here");
        for (const before of ["", "a", "ab"])
          assert.match(filter.text(base64(`${before}${value}\n`)), /^.{0,3}\[secret\].{0,6}$/);
      };
      await fc.assert(fc.property(names, values, holds), runs);
    });

  it("keeps names, structure, and what is neither a variable nor a label", () => {
    const kept = {
      attributes: { env: "prod" },
      metrics: [{ name: "master/uptime_secs", value: 12 }],
      flags: [{ name: "port", value: "5050" }],
      reserved_resources: { data: { cpus: 1 } },
      secret: { type: "REFERENCE", reference: { name: "db" } },
      limits: [{ key: "cpus", value: { value: 1 } }],
    };
    assert.deepEqual(redactJson({ ...kept, env: { A: "1", B: 2, C: "", D: true } }, new SecretFilter()), {
      ...kept,
      env: { A: "[secret]", B: "[secret]", C: "", D: true },
    });
  });

  it("shows the variables and labels that the user names, but not a password in them", () => {
    const filter = new SecretFilter({ show: ["A", "B"] });
    const shown = { ...variable("A", "rolling-update"), labels: { B: "db://me:pw@db", C: "1" } };
    assert.deepEqual(redactJson(shown, filter), {
      ...shown,
      labels: { B: "db://[secret]:[secret]@db", C: "[secret]" },
    });
  });

  it("gives equal values equal marks with one key, and other marks with another", () => {
    const key = newRedactionKey();
    const marks = (filter: SecretFilter): string[] =>
      Object.values(redactJson({ env: { A: "true", B: "true", C: "false" } }, filter).env);
    const [a, b, c] = marks(keyedFilter(key));
    assert.match(a!, /^\[secret:[\da-f]{8}\]$/);
    assert.deepEqual([a === b, a === c], [true, false]);
    assert.deepEqual(marks(keyedFilter(key)), [a, b, c]);
    assert.notEqual(marks(keyedFilter(newRedactionKey()))[0], a);
  });
});

describe("hiding a value where it turns up again", () => {
  const after = (message: object, text: string): string => {
    const filter = new SecretFilter();
    redactJson(message, filter);
    return filter.text(text);
  };
  const agent = "6f1c2b9e-51d4-4c0e-9d57-0a8b3e7c41f2-S0";

  for (const value of [
    ...[
      "1",
      "true",
      "python3",
      "==========",
      "production",
      "31000",
      "1767225600000",
      "2026-01-01T12:00:00.000Z",
    ],
    ...["10.0.0.2:5050", "zk://10.0.0.1:2181,10.0.0.3:2181/mesos", "http://localhost:8080/v2/apps"],
    ...[
      "${MESOS_MATRIX_MASTER}",
      "${MESOS_MATRIX_SCHEME}://${MESOS_MATRIX_MASTER}",
      "/var/lib/mesos",
      "/usr/local/bin:/usr/bin",
      `/var/lib/mesos/slaves/${agent}/x`,
      agent,
      "TASK_FAILED",
    ],
  ])
    it(`leaves ${value} in a log`, () =>
      assert.equal(after(variable("A", value), `at ${value}`), `at ${value}`));

  for (const value of [
    "correct-horse",
    "two words",
    "hunter22",
    "qzjxkvbwplmdtrs",
    "4111111111111111",
    "/hooks/3fa9c07be1",
  ])
    it(`hides ${value} in a log`, () =>
      assert.equal(after(variable("A", value), `at ${value}.`), "at [secret]."));

  it("writes one mark for a value that overlaps itself", () => {
    assert.equal(after(variable("A", "a1a1a1a1"), "a1".repeat(100)), "[secret]");
  });

  it("hides the parts of a value that a program may print alone", () => {
    for (const value of [
      "postgres://app:Zm9v/hush-hush@db/app",
      "-Xmx1g -Ddb.password=Zm9v/hush-hush -ea",
      '{"a": ["Zm9v/hush-hush"]}',
      "first line\nZm9v/hush-hush\n",
      "Bearer Zm9v/hush-hush",
    ])
      assert.equal(after(variable("A", value), "<Zm9v/hush-hush>"), "<[secret]>", value);
  });

  it("leaves a value that is part of an id, or is a name, whichever comes first", () => {
    const launch = { labels: { a: "billing-api", b: "nightly-job" }, task_id: { value: "billing-api.1" } };
    const filter = new SecretFilter();
    redactJson({ name: "nightly-job" }, filter);
    assert.deepEqual(redactJson(launch, filter), { ...launch, labels: { a: "[secret]", b: "[secret]" } });
    assert.equal(filter.text("billing-api.1 of nightly-job"), "billing-api.1 of nightly-job");
  });

  it("leaves a label that repeats the first part of an earlier id", () => {
    const filter = new SecretFilter();
    for (const message of [{ task_id: { value: "billing-api.1" } }, labels("app", "billing-api")])
      redactJson(message, filter);
    assert.equal(filter.text("Task billing-api.1 failed"), "Task billing-api.1 failed");
  });

  it("hides the lines and the generated words of a long variable", () => {
    const filter = new SecretFilter();
    redactJson(variable("CONFIG", `${"# a comment\n".repeat(300)}login: s3cr3tValue99xyz\n`), filter);
    assert.equal(filter.text("denied for s3cr3tValue99xyz"), "denied for [secret]");
  });

  it("copes with a line of many megabytes, and with a value that is one repeated character", () => {
    const filter = new SecretFilter();
    assert.equal(
      filter.text(`{"name":"a","value":"${"z".repeat(12e6)}"}`),
      '{"name":"a","value":"[secret]"}',
    );
    filter.hide("x".repeat(4000));
    assert.equal(filter.text(`<${"x".repeat(200_000)}>`), "<[secret]>");
  });

  it("hides a password that begins like a quoted port", () =>
    assert.equal(
      new SecretFilter().text("ftp://me:9'q7x@example.com/a"),
      "ftp://[secret]:[secret]@example.com/a",
    ));

  it("leaves the words of an error about a flag, and the bracket after a URL", () => {
    const text = "Flag --credentials is required by [/tasks?limit=10]";
    assert.equal(new SecretFilter().command(text), text.replace("10", "[secret]"));
  });

  it("hides a value within a name, and a declared secret even within an id", () => {
    const filter = new SecretFilter().declare(["open"]);
    const { name, id } = redactJson({ name: "run hush-hush", id: "open.1", env: { A: "hush-hush" } }, filter);
    assert.deepEqual([name, id], ["run [secret]", "[secret].1"]);
  });

  it("does not blank out a log that the test has read through Mesos", () => {
    const line = "Elected as the leading master!";
    assert.equal(after({ data: `${line}\n`, offset: 0 }, line), line);
  });

  it("passes what it has learned on to another filter", () => {
    const worker = new SecretFilter().declare(["open"]);
    const runner = new SecretFilter();
    redactJson({ env: { A: "hush-hush", B: "billing-api" } }, worker);
    runner.adopt(worker.takeLearned()!);
    redactJson({ id: "billing-api.1" }, worker);
    runner.adopt(worker.takeLearned()!);
    assert.equal(runner.text("open hush-hush billing-api"), "[secret] [secret] billing-api");
    assert.equal(worker.takeLearned(), undefined);
  });
});

describe("hiding in text", () => {
  const cases: Readonly<Record<string, string>> = {
    "GET for /master/state?a=1&b=x%2Fy from 10.0.0.1":
      "GET for /master/state?a=[secret]&b=[secret] from 10.0.0.1",
    "Fetching 'https://me:a/b@c@example.com/x@y'": "Fetching 'https://[secret]:[secret]@example.com/x@y'",
    "(see http://example.com/?Zm9vYmFyMTIzNDU2Nw==).": "(see http://example.com/?[secret]).",
    '--task_environment={"name":"A","type":"VALUE","value":"a\\"b"}':
      '--task_environment={"name":"A","type":"VALUE","value":"[secret]"}',
  };
  for (const [text, clean] of Object.entries(cases))
    it(`writes ${clean}`, () => assert.equal(new SecretFilter().text(text), clean));

  it("leaves what only resembles a login or a query", () => {
    const text =
      "ssh://jane@host http://host:4873/@scope/a docker://a:1.0@sha256:01 master@10.0.0.2:5050 is a/b?";
    assert.equal(new SecretFilter().text(text), text);
  });

  it("hides the distinctive variables of a command, whatever their names", () => {
    assert.equal(
      new SecretFilter().command("A=hush-hush B='x y z 1 2' C=1 D=$E/some-file run -Dpassword=a&b && go"),
      "A=[secret] B='[secret]' C=1 D=$E/some-file run -Dpassword=[secret] && go",
    );
  });

  it("changes nothing the second time, even if a secret is part of a mark", () => {
    const filter = keyedFilter(newRedactionKey()).declare(["secret"]);
    const once = filter.command("secret http://a:b@c/d?e=f TOKEN=g");
    assert.equal(once.match(/\[secret:\w{8}\]/g)?.length, 5);
    assert.equal(filter.command(once), once);
  });
});

describe("a log with a new value in every line", () => {
  const lines: Readonly<Record<string, (id: string, n: number) => string>> = {
    "a query": (id) => `GET /jobs?request=${id} 200`,
    "a query whose names vary": (id, n) => `GET /jobs?p${n}=${id} 200`,
    "a long query": (id) => `GET /jobs?cursor=${id.repeat(16)} 200`,
    "a login": (id) => `GET http://jane:${id}@example.com/jobs 200`,
    "a variable": (id) => JSON.stringify({ name: "REQUEST", value: id }),
  };
  for (const [place, line] of Object.entries(lines))
    it(`stops adding to the filter if it is in ${place}, and secrets stay hidden`, () => {
      const filter = new SecretFilter().declare(["hunter22"]);
      const log = (from: number): string =>
        Array.from({ length: 6000 }, (_, i) => line(`zq7x${from + i}-81fe02c4`, from + i)).join("\n");
      assert.ok(!filter.text(log(0)).includes("zq7x"));
      const { size } = filter;
      assert.ok(!filter.text(log(6000)).includes("zq7x"));
      assert.equal(filter.size, size);

      const token = "t0k3n-4f1c9a";
      const long = "k3y-".repeat(300);
      const logged = "zq7x11999-81fe02c4";
      filter.text(`GET /jobs?access_token=${token}`);
      redactJson([variable("KEY", long), { uris: [`http://example.com/a?request=${logged}`] }], filter);
      for (const value of ["hunter22", token, long, logged]) assert.equal(filter.text(value), "[secret]");
    });

  it("leaves room for the values of other parameters, and keeps equal marks for equal values", () => {
    const filter = keyedFilter(newRedactionKey());
    for (let i = 0; i < 6000; i++)
      filter.text(`GET /jobs?request=zq7x${i}-81fe02c4&p${i % 20}=zq7y${i}-81fe02c4`);
    const id = filter.mark("zq7x-last-81fe");
    const signature = filter.mark("9c1f77ab03de");
    assert.equal(
      filter.text("GET /jobs?request=zq7x-last-81fe&sig=9c1f77ab03de with 9c1f77ab03de"),
      `GET /jobs?request=${id}&sig=${signature} with ${signature}`,
    );
    redactArgument("--hook=http://example.com/a?request=5e77-in-a-flag", filter);
    assert.ok(filter.finds("5e77-in-a-flag"));
  });
});

describe("a declared secret", () => {
  it("hides every part that the same value hides without being declared", async () => {
    const wrappers = [
      (part: string) => `postgres://app:${url(part)}@db:5432/tasks`,
      (part: string) => `https://example.com/hook?id=${url(part)}`,
      (part: string) => JSON.stringify({ a: [part] }),
      (part: string) => `first line\n${part}\n`,
      (part: string) => `Bearer ${part}`,
    ];
    const hidesAsMuch = (wrap: (part: string) => string, part: string): void => {
      const undeclared = new SecretFilter();
      undeclared.learn(wrap(part));
      const declared = new SecretFilter().declare([wrap(part)]);
      if (!undeclared.text(part).includes(core)) assert.ok(!declared.text(part).includes(core));
    };
    await fc.assert(fc.property(fc.constantFrom(...wrappers), values, hidesAsMuch), { numRuns: 100 });
  });

  it("hides a weak password within it, but not the user's name or the host", () => {
    for (const value of ["postgres://scheduler:open@db/tasks", "user=scheduler password=open host=db"])
      assert.equal(new SecretFilter().declare([value]).text("scheduler open db"), "scheduler [secret] db");
  });
});

describe("a value in which any characters are escaped", () => {
  const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, "0");
  const inJson = (char: string): string => char.replace(/[^]/g, (one) => `\\u${hex(one.charCodeAt(0), 4)}`);
  const encoders: Record<string, (char: string, isNeedless: boolean) => string> = {
    JSON: (char, isNeedless) => (isNeedless ? inJson(char) : JSON.stringify(char).slice(1, -1)),
    "JSON within JSON": (char, isNeedless) => JSON.stringify(encoders.JSON!(char, isNeedless)).slice(1, -1),
    "a URL": (char, isNeedless) =>
      isNeedless || char === "%"
        ? [...Buffer.from(char)].map((byte) => `%${hex(byte, 2)}`).join("")
        : url(char),
    XML: (char, isNeedless) => (isNeedless || char === "&" ? `&#${char.codePointAt(0)};` : char),
  };
  const chars = fc.array(fc.tuple(fc.constantFrom(...Array.from("a0n &<'\"/\\%+é€😀\t")), fc.boolean()));

  for (const [name, encode] of Object.entries(encoders))
    it(`is hidden in ${name}, declared or not, also in a log that is read as Latin-1`, async () => {
      const isHidden = (rest: [string, boolean][], isDeclared: boolean, encoding: BufferEncoding): void => {
        const all = [...Array.from(core, (char): [string, boolean] => [char, char === "x"]), ...rest];
        const filter = new SecretFilter();
        const value = all.map(([char]) => char).join("");
        if (isDeclared) filter.declare([value]);
        else filter.learn(value);
        const line = `é\\n [${all.map(([char, isNeedless]) => encode(char, isNeedless)).join("")}]`;
        const clean = filter.text(Buffer.from(line).toString(encoding));
        assert.match(Buffer.from(clean, encoding).toString(), /^é\\n \[(?:\[secret\])+\]$/);
      };
      const encodings = fc.constantFrom<BufferEncoding>("utf8", "latin1");
      await fc.assert(fc.property(chars, fc.boolean(), encodings, isHidden), { numRuns: 100 });
    });
});

describe("hiding in what we have worded", () => {
  const plain = (text: string): string => text.replace(/\[secret:\w+\]/g, "[secret]");

  it("leaves what could be our own words in a sentence, but not an id or anything less ordinary", () => {
    const filter = new SecretFilter().declare(["test", "hunter2"]);
    for (const value of ["exit code", "mesos-matrix", "correct-horse"]) filter.learn(value);
    const ours = "the test's exit code is untested; see test.log, or run mesos-matrix (test)";
    assert.equal(filter.sentence(ours), ours);
    assert.equal(
      filter.sentence("task test-1 of 'test' has hunter2 and correct-horse"),
      "task [secret]-1 of '[secret]' has [secret] and [secret]",
    );
  });

  it("hides even an ordinary word in what an error quotes", () => {
    assert.equal(
      new SecretFilter().declare(["test"]).error("the test cannot start: wrong password test\n  | got test"),
      "the test cannot start: wrong password [secret]\n  | got [secret]",
    );
  });

  it("hides only declared secrets in the name of a test case, with the same mark in every run", () => {
    const filter = keyedFilter(newRedactionKey()).declare(["hunter2"]);
    filter.learn("scheduler_test");
    const name = "scheduler_test.login[/a?b=1-hunter2]";
    assert.equal(filter.caseName(name), "scheduler_test.login[/a?b=1-[secret]]");
    assert.equal(
      plain(filter.sentence(`${name}: no database scheduler_test`, [name])),
      "scheduler_test.login[/a?b=1-[secret]]: no database [secret]",
    );
  });

  it("hides what is left of a value that we cut short", () => {
    const filter = new SecretFilter().declare(["swordfish"]);
    filter.learn("correct-horse-battery");
    assert.equal(
      filter.sentence("a sword… correct-ho… a sw… correct… db://me:pw… db://host:54…"),
      "a [secret]… [secret]… a sw… correct… db://me:[secret]… db://host:54…",
    );
  });
});

describe("the matcher", () => {
  it("finds the same as a plain search, for few strings and for many", async () => {
    const text = (minLength: number, maxLength: number): fc.Arbitrary<string> =>
      fc.string({ unit: fc.constantFrom("a", "b", "š"), minLength, maxLength, size: "max" });
    const agrees = (strings: string[], glue: string): void => {
      const matcher = new Matcher<string>();
      for (const one of strings) matcher.set(one, one);
      const all = strings.join(glue);
      const expected = strings.flatMap((one) =>
        Array.from(all, (_, at) => (all.startsWith(one, at) ? [`${at} ${one}`] : [])).flat(),
      );
      assert.deepEqual(
        matcher
          .find(all)
          .map(({ start, item }) => `${start} ${item}`)
          .sort(),
        expected.sort(),
      );
    };
    await fc.assert(
      fc.property(fc.uniqueArray(text(4, 14), { maxLength: 40, size: "max" }), text(0, 2), agrees),
      runs,
    );
  });
});
