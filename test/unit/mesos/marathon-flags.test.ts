import assert from "node:assert/strict";
import fc from "fast-check";
import {
  compareMarathon,
  everyMarathonFlag,
  marathonFlagNames,
  marathonFlagNeighbours,
  marathonFlagType,
  marathonFlagArguments,
} from "../../../core/mesos/services/marathon-flags";
import { marathonExit, marathonExits } from "../../../core/mesos/services/marathon-exit-codes";
import flagFile from "../../../core/mesos/data/marathon-flags.json";
import { planCluster } from "../../../core/plan/cluster";
import { readMarathonFlags } from "../../../packages/simulator/src/marathon/flags";
import { assertRefused, cluster, clusterFile } from "../config/problems";
import { clusterSpec, marathon, planInputs } from "../fixtures";
import { assertSource } from "./sources";

const { tags } = flagFile;

describe("Marathon flag table", () => {
  it("lists sorted, non-overlapping version ranges of known Marathon tags", () => {
    for (const name of everyMarathonFlag()) {
      const ranges = (flagFile.flags as unknown as Record<string, [string, string, string][]>)[name] ?? [];
      const places = ranges.flatMap(([first, last]) => [tags.indexOf(first), tags.indexOf(last)]);
      assert.ok(
        places.every((place, i) => place >= (places[i - 1] ?? 0)),
        name,
      );
      for (const [, , type] of ranges) assert.match(type, /^(?:int|string|bool|toggle)$/);
    }
    assert.deepEqual(tags, [...tags].sort(compareMarathon));
  });

  it("records the availability and type of each flag in each release", () => {
    assert.equal(marathonFlagType("0.8.2", "zk_session_timeout"), undefined);
    assert.equal(marathonFlagType("0.9.0", "zk_session_timeout"), "int");
    assert.equal(marathonFlagType("0.11.1", "ha"), "bool");
    assert.equal(marathonFlagType("0.13.0", "ha"), "toggle");
    assert.equal(marathonFlagType("1.10.26", "mesos_offer_constraints"), undefined);
    assert.equal(marathonFlagType("1.11.24", "mesos_offer_constraints"), "toggle");
    assert.equal(marathonFlagType("1.4.13", "event_subscriber"), "string");
    assert.equal(marathonFlagType("1.5.0", "event_subscriber"), undefined);
    assert.deepEqual(marathonFlagNeighbours("1.5.0", "event_subscriber"), {
      before: "1.4.13",
      after: undefined,
    });
    assert.ok(marathonFlagNames("1.10.26").length > marathonFlagNames("0.7.0").length);
  });

  it("falls back to the closest earlier version for an unknown Marathon release", () => {
    assert.equal(marathonFlagType("1.12.1", "zk_connection_timeout"), "int");
    assert.equal(marathonFlagType("1.8.223", "zk_connection_timeout"), "int");
  });

  it("converts flags to the argument syntax of Scallop, Marathon's option parser", () => {
    assert.deepEqual(marathonFlagArguments("1.8.222", "zk_timeout", "5000"), ["--zk_timeout", "5000"]);
    assert.deepEqual(marathonFlagArguments("1.8.222", "ha", "false"), ["--disable_ha"]);
    assert.deepEqual(marathonFlagArguments("1.8.222", "ha", "true"), ["--ha"]);
    assert.deepEqual(marathonFlagArguments("1.8.222", "disable_http", "true"), ["--disable_http"]);
    assert.deepEqual(marathonFlagArguments("1.8.222", "disable_http", "false"), []);
  });

  it("produces a command line that every Marathon release can parse", async () => {
    const versions = fc.constantFrom(...tags);
    await fc.assert(
      fc.property(versions, fc.constantFrom("default" as const, "fast" as const), (version, timings) => {
        const spec = clusterSpec({
          timings,
          marathon: marathon({ version, count: 2, flags: { framework_name: "mine", mesos_user: "nobody" } }),
        });
        const { containers } = planCluster(spec, planInputs());
        const planned = containers.filter(({ role }) => role === "marathon");
        assert.equal(planned.length, 2);
        for (const { argv, address } of planned) {
          const known = argv.filter((word) => word !== "mine" || marathonFlagType(version, "framework_name"));
          const flags = readMarathonFlags(version, known);
          assert.equal(flags.get("hostname"), address);
          assert.match(flags.get("master") ?? "", /^zk:\/\/.*\/mesos$/);
          assert.match(flags.get("zk") ?? "", /^zk:\/\/.*\/marathon$/);
          assert.equal(flags.get("mesos_user"), "nobody", "the user's value overrides ours");
          assert.equal(
            flags.has("zk_session_timeout"),
            timings === "fast" && compareMarathon(version, "0.9.0-RC1") >= 0,
          );
        }
      }),
    );
  });
});

const BASE = 'mesos: { version: "1.7.3", image: simulator }';
const withFlags = (version: string, flags: string): string =>
  clusterFile(`${BASE}\nmarathon: { version: "${version}", image: simulator, flags: { ${flags} } }`);

describe("Marathon flag parsing in a config file", () => {
  for (const [title, version, flags, expected] of [
    [
      "that no Marathon release has",
      "1.7.216",
      "«zk_sesion_timeout: 1",
      { path: "cluster.marathon.flags.zk_sesion_timeout", kind: "unknown-key" },
    ],
    [
      "that was added later",
      "0.8.2",
      "«zk_session_timeout: 1000",
      { path: "cluster.marathon.flags.zk_session_timeout", kind: "invalid", message: /0\.9\.0-RC1/ },
    ],
    [
      "that was removed",
      "1.5.0",
      "«event_subscriber: http_callback",
      { path: "cluster.marathon.flags.event_subscriber", kind: "invalid", message: /1\.4\.13/ },
    ],
    [
      "that mesos-matrix sets",
      "1.7.216",
      "«master: zk",
      { path: "cluster.marathon.flags.master", kind: "invalid", message: /set by mesos-matrix/ },
    ],
    [
      "that holds a secret",
      "1.7.216",
      "«http_credentials: a:b",
      { path: "cluster.marathon.flags.http_credentials", kind: "invalid", message: /holds a secret/ },
    ],
    [
      'that negates a toggle, such as "disable_ha"',
      "1.7.216",
      "«disable_ha: true",
      {
        path: "cluster.marathon.flags.disable_ha",
        kind: "invalid",
        message: /how ha/,
        remedy: /write ha: false/,
      },
    ],
    [
      "with a time unit instead of milliseconds",
      "1.7.216",
      "zk_timeout: «10secs",
      {
        path: "cluster.marathon.flags.zk_timeout",
        kind: "invalid",
        message: /whole number/,
        remedy: /write zk_timeout: 10000/,
      },
    ],
    [
      "with a word instead of a boolean",
      "1.7.216",
      "ha: «maybe",
      {
        path: "cluster.marathon.flags.ha",
        kind: "invalid",
        message: /neither true/,
        remedy: /write ha: true/,
      },
    ],
    [
      "that is set to false but can only be turned on",
      "1.7.216",
      "disable_http: «false",
      { path: "cluster.marathon.flags.disable_http", kind: "invalid", message: /turned/ },
    ],
    [
      "with a file instead of a number",
      "1.7.216",
      "zk_timeout: «{ file: a }",
      { path: "cluster.marathon.flags.zk_timeout", kind: "invalid", message: /names no file/ },
    ],
  ] as const) {
    it(`rejects a flag ${title}`, () => {
      assertRefused(cluster, withFlags(version, flags), expected);
    });
  }

  it("treats a file passed to a flag as a secret only if the flag is sensitive", () => {
    const spec = cluster(
      withFlags("1.7.216", "plugin_conf: { file: p.json }, mesos_authentication_secret_file: { file: s }"),
    );
    const { uploads, argv } = planCluster(spec, planInputs()).containers.find(
      ({ role }) => role === "marathon",
    )!;
    assert.deepEqual(uploads, [
      { path: "/etc/mesos-matrix/marathon/plugin_conf", file: "marathon.flags.plugin_conf" },
      {
        path: "/etc/mesos-matrix/marathon/mesos_authentication_secret_file",
        secret: "marathon.flags.mesos_authentication_secret_file",
      },
    ]);
    assert.ok(argv.includes("/etc/mesos-matrix/marathon/plugin_conf"));
  });

  it("rejects secret environment variables, because docker inspect would reveal them", () => {
    assertRefused(
      cluster,
      clusterFile(
        `${BASE}\nmarathon: { version: "1.7.216", image: simulator, env: { A: «{ secret: { env: X } } } }`,
      ),
      { path: "cluster.marathon.env.A", kind: "invalid", message: /docker inspect/ },
    );
  });
});

describe("marathonExit", () => {
  it("returns the cause and a suggested fix for a documented exit code", () => {
    assert.match(marathonExit("1.8.244", 106)?.cause ?? "", /scheduler driver failed/);
    assert.match(marathonExit("1.8.244", 111)?.remedy ?? "", /http_port/);
    assert.equal(marathonExit("1.8.244", 3), undefined);
  });

  const startOver = /remove marathon, .* in one update, .* add them again in the next/;
  const ofRemoved: Readonly<Record<string, number>> = {
    ...{ "1.1.7": 9, "1.5.15": 137, "1.6.544": 137, "1.6.549": 106, "1.7.50": 137 },
    ...{ "1.7.216": 106, "1.8.180": 106, "1.8.207": 110, "1.10.26": 110 },
  };
  for (const [version, code] of Object.entries(ofRemoved))
    it(`advises starting over for code ${code}, with which ${version} reports a removed framework`, () => {
      const advised = [9, 106, 137, 110].find((one) => {
        // A release never exits with a code that came later.
        const isUnused = one === 106 && code === 137;
        return !isUnused && startOver.test(marathonExit(version, one)?.remedy ?? "");
      });
      assert.equal(advised, code);
    });

  it("blames only a kill for 137 in a release that has exit codes", () => {
    for (const version of ["1.6.549", "1.7.149", undefined])
      assert.equal(marathonExit(version, 137)?.cause, "it was killed");
  });

  it("cites a source for each row", () => {
    for (const { source } of marathonExits) assertSource(source);
  });
});
