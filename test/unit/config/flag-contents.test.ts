import assert from "node:assert/strict";
import { PreconditionError } from "../../../core/base/errors";
import { plainValue, readContents } from "../../../core/system/secrets";
import type { ClusterSpec, FlagValue } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";
import { contentsOf } from "../../../core/plan/contents";
import { useScratch } from "../../helpers/scratch";
import { withEnv } from "../../helpers/with-env";

const clusterFiles = (spec: ClusterSpec) => readContents(contentsOf(spec)).files;
const clusterSecrets = (spec: ClusterSpec) => readContents(contentsOf(spec)).secrets;

describe("validation of files passed to Mesos flags", () => {
  const scratch = useScratch("suite");

  const spec = (version: string, flags: Readonly<Record<string, FlagValue>>) =>
    clusterSpec({
      flags,
      masters: { ...clusterSpec().masters, version },
      agents: [agentGroup({ version })],
    });

  it("strips a byte order mark, which Mesos would read as content", () => {
    const cluster = spec("1.11.0", {
      acls: { file: scratch.file("marked.json", '\uFEFF{"permissive": true}') },
      credential: { secret: { file: scratch.file("marked", "\uFEFFagent pw-71\r\n") } },
    });
    assert.equal(clusterFiles(cluster)["masters.flags.acls"], '{"permissive": true}');
    assert.deepEqual(JSON.parse(clusterSecrets(cluster)["agents[0].flags.credential"] ?? ""), {
      principal: "agent",
      secret: "pw-71",
    });
  });

  it("rejects ACLs that would lock out the cluster's agents or readiness probes", () => {
    const closed = (acls: object): void => {
      clusterFiles(spec("1.11.0", { acls: { file: scratch.file("closed.json", JSON.stringify(acls)) } }));
    };
    assert.throws(() => {
      closed({ permissive: false });
    }, /masters\.flags\.acls: .*without register_agents and get_endpoints, no agent may register/);
    const any = [{ principals: { type: "ANY" } }];
    assert.throws(() => {
      closed({ permissive: false, register_agents: any });
    }, /without get_endpoints/);
    closed({ permissive: false, register_agents: any, get_endpoints: any });
    // Mesos 0.28 has neither the register_agents ACL nor the get_endpoints ACL.
    clusterFiles(spec("0.28.3", { acls: { file: scratch.file("old.json", '{"permissive": false}') } }));
  });

  it("does not quote a file's contents in a JSON error, since they may be secret", () => {
    const acls = { secret: { file: scratch.file("broken", "pw-71 and more") } };
    assert.throws(
      () => clusterSecrets(spec("1.11.0", { acls })),
      /^PreconditionError: masters\.flags\.acls: the ACLs are not valid JSON \(Unexpected token 'p'\)\n {2}fix the JSON$/,
    );
  });

  it("reads only the files that will be uploaded to the containers", () => {
    const cluster = spec("1.11.0", {
      acls: { file: scratch.file("acls.json", '{"permissive": true}\n') },
      jwt_secret_key: { file: scratch.file("key", "k1\n") },
      credential: { secret: { file: scratch.file("one", "agent pw-71\n") } },
    });
    assert.deepEqual(clusterFiles(cluster), {
      "masters.flags.acls": '{"permissive": true}\n',
      "agents[0].flags.acls": '{"permissive": true}\n',
    });
    const secrets = clusterSecrets(cluster);
    assert.equal(secrets["agents[0].flags.jwt_secret_key"], "k1\n");
    const uploads = planCluster(cluster, planInputs()).containers.flatMap((container) => container.uploads);
    const named = (key: "file" | "secret"): string[] =>
      [
        ...new Set(
          uploads.flatMap((upload) => (key in upload ? [(upload as Record<string, string>)[key] ?? ""] : [])),
        ),
      ].sort();
    assert.deepEqual(named("file"), Object.keys(clusterFiles(cluster)).sort());
    assert.deepEqual(named("secret"), Object.keys(secrets).sort());
  });

  it("converts credentials to the format that each node's Mesos version reads", () => {
    const flags = {
      credentials: { file: scratch.file("many", '{"credentials":[{"principal":"agent","secret":"pw-71"}]}') },
      credential: { secret: { env: "FLAG_CONTENTS_TEST" } },
    };
    using _ = withEnv({ FLAG_CONTENTS_TEST: "agent pw-71" });
    const mixed = clusterSpec({
      flags,
      masters: { ...clusterSpec().masters, version: "1.11.0" },
      agents: [agentGroup({ version: "0.28.3" }), agentGroup({ version: "1.11.0" })],
    });
    assert.deepEqual(clusterSecrets(mixed), {
      "masters.flags.credentials": '{"credentials":[{"principal":"agent","secret":"pw-71"}]}\n',
      "agents[0].flags.credential": "agent pw-71\n",
      "agents[1].flags.credential": '{"principal":"agent","secret":"pw-71"}\n',
    });
    assert.equal(clusterSecrets(spec("0.28.3", flags))["masters.flags.credentials"], "agent pw-71\n");
  });

  for (const [title, flags, read, message] of [
    [
      "is missing",
      { acls: { file: "/nowhere/acls.json" } },
      clusterFiles,
      /^masters\.flags\.acls: the file \/nowhere\/acls\.json cannot be read/,
    ],
    [
      "holds a secret and does not exist",
      { credentials: { secret: { file: "/nowhere/c" } } },
      clusterSecrets,
      /^masters\.flags\.credentials: the file \/nowhere\/c cannot be read/,
    ],
    [
      "comes from a variable that is not set",
      { credentials: { secret: { env: "NOT_SET_71" } } },
      clusterSecrets,
      /NOT_SET_71 is not set/,
    ],
    [
      "holds no credentials",
      { credentials: { secret: { value: "hunter2" } } },
      clusterSecrets,
      /^masters\.flags\.credentials: line 1 is not "principal secret".*\n {2}write \{"credentials"/,
    ],
  ] as const) {
    it(`reports an error without revealing any secret if a file ${title}`, () => {
      assert.throws(
        () => read(spec("1.11.0", flags)),
        (error) =>
          error instanceof PreconditionError &&
          message.test(error.message) &&
          !error.message.includes("hunter2"),
      );
    });
  }

  it("reports all problems at once, without duplicates", () => {
    const flags = { acls: { file: "/nowhere/acls.json" }, credential: { secret: { env: "NOT_SET_71" } } };
    assert.throws(() => clusterFiles(spec("1.11.0", flags)), {
      message:
        /^masters\.flags\.acls: the file .*\nagents\[0\]\.flags\.credential: .*NOT_SET_71.*\n {2}export it first$/,
    });
  });

  it("rejects a binary file", () => {
    const binary = scratch.file("binary", Uint8Array.of(0xff, 0xfe, 0x00));
    assert.throws(() => clusterFiles(spec("1.11.0", { acls: { file: binary } })), /is not UTF-8 text/);
  });

  for (const [form, bytes] of Object.entries({
    "Windows-1252": Buffer.from("grün-71\r\n", "latin1"),
    "UTF-16": Buffer.from("\uFEFFgreen-71\r\n", "utf16le"),
    "UTF-16 without a byte order mark": Buffer.from("green-71", "utf16le"),
  }))
    it(`rejects a variable's secret in ${form}, without showing it`, () => {
      const secret = { file: scratch.file("token", bytes) };
      assert.throws(
        () => plainValue({ secret }, "TOKEN"),
        ({ message }: Error) =>
          /^TOKEN: .*token is not UTF-8 text\n {2}save it as UTF-8/.test(message) && !message.includes("-71"),
      );
    });

  const token = (text: string): string =>
    plainValue({ secret: { file: scratch.file("token", text) } }, "TOKEN");

  it("reads the same secret whatever an editor has put around it", () => {
    for (const end of ["", "\n", "\r\n", "\r", "\n\n", "\r\n  \r\n"])
      assert.equal(token(`\uFEFFa ü\nb${end}`), "a ü\nb", JSON.stringify(end));
  });

  it("rejects a secret's file that is empty, or whose value ends with a space", () => {
    assert.throws(() => token("\n"), /token is empty/);
    assert.throws(() => token("pw-71 \n"), /ends with a space/);
  });
});
