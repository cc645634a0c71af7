import assert from "node:assert/strict";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { googleApis } from "../../../core/gcp/google-apis";
import { admitSsh } from "../../../core/gcp/ssh-rule";
import { listen } from "../../helpers/free-port";
import { useEnv } from "../../helpers/scratch";

describe("Google's API", () => {
  const google = googleApis("p", "dummy");
  let answers: (readonly [status: number, body: object | string])[];
  let requests: string[];
  let port: number;
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      requests.push(`${request.method} ${request.url} ${body}`.trim());
      const [status, answer] = (answers.length > 1 ? answers.shift() : answers[0])!;
      response.writeHead(status, { "retry-after": "0" });
      response.end(typeof answer === "string" ? answer : JSON.stringify(answer));
    });
  });
  before(async () => (port = await listen(server)));
  after(() => server.close().closeAllConnections());
  beforeEach(() => (requests = []));
  useEnv(() => ({ GOOGLE_COMPUTE_CUSTOM_ENDPOINT: `http://127.0.0.1:${port}/` }));

  it("is asked again while it is busy, whichever way it says so", async () => {
    const limited = { error: { errors: [{ reason: "rateLimitExceeded" }] } };
    answers = [
      [429, {}],
      [500, {}],
      [502, "<html>"],
      [403, limited],
      [200, { name: "p" }],
    ];
    assert.deepEqual(await google.compute(""), { name: "p" });
  });

  it("is asked five times at most, and a refusal only once", async () => {
    answers = [[503, "<html>"]];
    await assert.rejects(google.compute(""), /HTTP 503/);
    answers = [[403, { error: { message: "denied" } }]];
    await assert.rejects(google.compute(""), /denied/);
    assert.equal(requests.length, 6);
  });

  const table = [
    ["adds a new range, and keeps the stored one", ["old"], ["new"], ["old", "new"]],
    ["drops what an unfinished update has added", ["old", "new"], ["old"], ["old"]],
    ["changes nothing if the rule admits the ranges", ["new", "old"], ["new"], undefined],
    ["leaves a deleted rule to the refresh", undefined, ["new"], undefined],
  ] as const;
  for (const [title, actual, wanted, sourceRanges] of table)
    it(`for sshFrom, ${title}`, async () => {
      answers = [
        [actual ? 200 : 404, { sourceRanges: actual }],
        [200, { selfLink: "/operation", status: "DONE" }],
      ];
      await admitSsh(
        () => Promise.resolve(google),
        { project: "p", name: "ssh", sourceRanges: ["old"] },
        wanted,
        () => undefined,
      );
      assert.deepEqual(
        requests.filter((one) => !one.startsWith("GET")),
        sourceRanges ? [`PATCH /projects/p/global/firewalls/ssh ${JSON.stringify({ sourceRanges })}`] : [],
      );
    });
});
