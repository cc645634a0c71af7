import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { STILL_ENCRYPTED } from "../../../core/config/stack/encrypted-values";
import { assertRefused, cluster, clusterFile, KEY, matrix, matrixFile, stack, stackFile } from "./problems";
import { packageRoot } from "../../../core/system/paths";

const mesos = (version: string): string => `mesos: { version: ${version}, image: simulator }`;

const PAGE = join(packageRoot, "docs", "configuration.md");

describe("Mesos flag parsing in a config file", () => {
  it("accepts the example in docs/configuration.md", () => {
    const [, example = ""] = /## Flags\n+```yaml\n([\s\S]*?)```/.exec(readFileSync(PAGE, "utf8")) ?? [];
    const spec = cluster(clusterFile(example));
    assert.deepEqual(spec.masters.flags, { max_completed_frameworks: "5", acls: { file: "acls.json" } });
    assert.equal(spec.flags.zk_session_timeout, "2secs");
  });

  it("keeps cluster-wide, master and agent flags separate", () => {
    const spec = cluster(
      clusterFile(
        [
          mesos("1.11.0"),
          "flags: { zk_session_timeout: 2secs, quiet: true }",
          "masters: { flags: { max_completed_frameworks: 5, acls: { file: acls.json } } }",
          "agents:",
          "  - flags: { gc_disk_headroom: 0.5, credential: { secret: { env: PW } } }",
          "  - flags: { credential: { secret: { file: pw.txt } } }",
        ].join("\n"),
      ),
    );
    assert.deepEqual(spec.flags, { zk_session_timeout: "2secs", quiet: "true" });
    assert.deepEqual(spec.masters.flags, { max_completed_frameworks: "5", acls: { file: "acls.json" } });
    assert.deepEqual(
      spec.agents.map(({ flags }) => flags),
      [
        { gc_disk_headroom: "0.5", credential: { secret: { env: "PW" } } },
        { credential: { secret: { file: "pw.txt" } } },
      ],
    );
  });

  for (const [title, keys] of [
    [
      "a cluster-wide flag that only one role has in this version",
      `${mesos("1.4.3")}\nflags: { zk_session_timeout: 2secs }`,
    ],
    [
      "a cluster-wide flag that only one role has in any version",
      `${mesos("1.11.0")}\nflags: { isolation: posix/cpu }`,
    ],
    [
      "a flag's old and new names if they have the same value",
      `${mesos("0.28.3")}\nflags: { slave_ping_timeout: 2secs, agent_ping_timeout: 2secs }`,
    ],
    [
      "authentication without credentials if a custom authenticator is set",
      `${mesos("1.11.0")}\nflags: { authenticate_frameworks: true, authenticators: mine }`,
    ],
    [
      "secrets in MESOS_* variables that Mesos can read from files",
      `${mesos("0.22.2")}\nmasters: { env: { MESOS_CREDENTIALS: { secret: { file: c } }, MESOS_ROLES: { secret: { file: r } } } }`,
    ],
    [
      "a secret variable for a flag that exists only in later versions",
      `${mesos("0.21.2")}\nagents: [{ env: { MESOS_JWT_SECRET_KEY: { secret: { file: k } } } }]`,
    ],
    [
      "a required flag that is set through the environment",
      `${mesos("1.11.0")}\nflags: { authenticate_frameworks: true }\nmasters: { env: { MESOS_CREDENTIALS: /c } }`,
    ],
    [
      "authenticate_agents: false without credentials",
      `${mesos("1.11.0")}\nflags: { authenticate_agents: false }`,
    ],
    [
      "agent authentication if the agents have a credential",
      `${mesos("1.11.0")}\nflags: { authenticate_agents: true, credentials: { file: c }, credential: { file: d } }`,
    ],
    [
      "a flag that needs a build option if the image is the simulator",
      `${mesos("1.11.0")}\nagents: [{ flags: { jwt_secret_key: { file: key } } }]`,
    ],
    [
      "a flag that needs a build option if the image is custom",
      'mesos: { version: 1.11.0, image: { custom: { repository: a/b, tag: "1" } } }\nagents: [{ flags: { jwt_secret_key: { file: key } } }]',
    ],
    [
      "a path inside the container as a value",
      `${mesos("1.11.0")}\nmasters: { flags: { credentials: /etc/creds, acls: "file:///etc/acls" } }`,
    ],
    ["inline JSON as a value", `${mesos("1.11.0")}\nflags: { acls: '{"permissive": true}' }`],
    ['the whitelist "*" on old masters', `${mesos("0.21.2")}\nflags: { whitelist: "*" }`],
    ["registry_strict before Mesos 1.0", `${mesos("0.28.3")}\nmasters: { flags: { registry_strict: true } }`],
  ] as const) {
    it(`accepts ${title}`, () => {
      assert.ok(cluster(clusterFile(keys)).masters.version.length > 0);
    });
  }

  it("checks flags against the Mesos version and axis values of each matrix cell", () => {
    const keys = "mesos: { image: simulator }\nagents: [{ flags: { «zk_session_timeout: 2secs } }]";
    const rest = 'axes: { mesos: [1.4.3, 1.5.0] }\ntest: { command: ["true"] }';
    assertRefused(matrix, matrixFile(keys, rest), {
      path: "cluster.agents[0].flags.zk_session_timeout",
      kind: "invalid",
      message: /1\.4\.3.*yet/,
      remedy: /1\.5\.0-rc1/,
    });
    const axis = 'axes: { masters.flags.zk_session_timeout: [2secs, «3] }\ntest: { command: ["true"] }';
    assertRefused(matrix, matrixFile(mesos("1.11.0"), axis), {
      path: 'axes["masters.flags.zk_session_timeout"][1]',
      kind: "invalid",
      message: /"3"/,
    });
  });

  it("reports a single error if a file sets more flags than any Mesos version has", () => {
    const many = Array.from({ length: 20_000 }, (_, i) => `flag${i}: 1`).join(", ");
    assertRefused(cluster, clusterFile(`${mesos("1.11.0")}\nflags: «{ ${many} }`), {
      path: "cluster.flags",
      kind: "invalid",
      message: /20000/,
    });
  });

  it("reports a mistake only once, even if it affects many cells", () => {
    const keys = "mesos: { image: simulator }\nagents: [{ flags: { «zk_session_timeout: 2secs } }]";
    const rest =
      'axes: { mesos: [1.2.0, 1.3.0, 1.4.0, 1.5.0], timings: [default, fast] }\ntest: { command: ["true"] }';
    assertRefused(matrix, matrixFile(keys, rest), {
      path: "cluster.agents[0].flags.zk_session_timeout",
      kind: "invalid",
      message: /1\.2\.0.*1\.5\.0-rc1.*2.*cells/,
      remedy: /1\.5\.0-rc1/,
    });
  });

  it("accepts a flag as a matrix axis", () => {
    const rest = 'axes: { flags.zk_session_timeout: [2secs, 3secs] }\ntest: { command: ["true"] }';
    assert.deepEqual(
      matrix(matrixFile(mesos("1.11.0"), rest)).cells.map(({ cluster: { flags } }) => flags),
      [{ zk_session_timeout: "2secs" }, { zk_session_timeout: "3secs" }],
    );
  });

  it("accepts an encrypted value in a stack config if the flag takes a file", () => {
    const text = stackFile(
      `${mesos("1.11.0")}\nmasters:\n  flags:\n    credentials:\n      secure: v1:cipher`,
    );
    assert.deepEqual(stack(text, { masters: { flags: { credentials: "a b" } } }).masters.flags, {
      credentials: { secret: { value: "a b" } },
    });
    assert.deepEqual(stack(text).masters.flags, { credentials: { secret: { value: STILL_ENCRYPTED } } });
  });

  it("rejects an encrypted value that would appear on the command line", () => {
    const text = stackFile(`${mesos("1.11.0")}\nflags:\n  logging_level:\n    «secure: v1:cipher`);
    assertRefused(stack, text, { path: `${KEY}.flags.logging_level`, kind: "invalid", message: /value/ });
  });
});
