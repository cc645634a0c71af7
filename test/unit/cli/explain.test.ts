import assert from "node:assert/strict";
import { verdicts } from "../../../automation/report/run-report";
import { claimIds, drillNames } from "../../../core/model/spec/drill-spec";
import { read } from "../../helpers/docs/pages";
import { nearTopics, topicsOf, topicText } from "../../../automation/explain/explain";
import type { Topic } from "../../../automation/explain/topic";
import { allRules } from "../../../core/config/compatibility/rules";
import { dangers } from "../../../core/mesos/dangers";
import { everyCall } from "../../../core/mesos/api/calls";
import { everyEndpoint } from "../../../core/mesos/api/endpoints";
import { everyField } from "../../../core/mesos/api/fields";
import { everyFlagName } from "../../../core/mesos/flags/flags";
import { vendorImage } from "../../../core/mesos/images/images";
import { metrics } from "../../../core/mesos/api/metrics";
import { allVersions } from "../../../core/mesos/versions";
import { assertSource } from "../mesos/sources";

const one = (word: string, kind: string): Topic => {
  const found = topicsOf(word).filter((topic) => topic.kind === kind);
  assert.equal(found.length, 1, `${word} matches exactly one ${kind}`);
  return found[0]!;
};

const textOf = (word: string, kind: string): string => topicText(one(word, kind));

describe("mesos-matrix explain", () => {
  it("explains every term of the glossary, without its markup", () => {
    const glossary = read("docs/glossary.md");
    const terms = [...glossary.matchAll(/\*\*(.+?):\*\*|\b_([a-z' ]+)_\b/g)].map(
      ([, own, inner]) => own ?? inner!,
    );
    assert.ok(terms.length > 45);
    for (const term of terms) {
      const { title, facts } = one(term, "term");
      assert.match(title, /\.$/);
      assert.doesNotMatch(title, /\]\(|\b_|\n/);
      assert.notEqual(read(facts[0]!.text.replace(/#.*/, "")), "");
    }
    assert.match(textOf("cell", "term"), /^term cell: one combination of a matrix's axes/);
    for (const [word, name] of [
      ["cells", "cell"],
      ["axes", "axis"],
      ["warm", "warm cluster"],
      ["likely-cause", "likely cause"],
    ])
      assert.equal(one(word!, "term").name, name);
  });

  it("explains every verdict, drill and claim, and every kind of answer", () => {
    for (const word of [...verdicts, ...drillNames, ...claimIds, "cause", "lead", "likely cause", "hint"])
      assert.equal(one(word, "term").name, word);
  });

  it("explains each compatibility rule, including how to override it", () => {
    for (const { id, title, fact, source } of allRules()) {
      const topic = one(id, "rule");
      assert.equal(topic.title, title);
      assert.ok(topic.facts.some((line) => line.text === fact && line.source === source));
      assert.ok(topic.facts.some(({ text }) => text.includes(`allow: [${id}]`)));
    }
  });

  it("looks up each kind of dangerous change by its id", () => {
    for (const { id, fact } of dangers()) assert.equal(one(id, "danger").facts[0]?.text, fact);
  });

  it("cites a source for every flag, version, endpoint and metric that it explains", () => {
    const terms: [string, string][] = [
      ...[...everyFlagName("master"), ...everyFlagName("agent")].map((name): [string, string] => [
        name,
        "flag",
      ]),
      ...allVersions().map(({ tag }): [string, string] => [tag, "version"]),
      ...everyEndpoint.map(({ path }): [string, string] => [path, "endpoint"]),
      ...metrics().map(({ key }): [string, string] => [key, "metric"]),
    ];
    for (const [word, kind] of terms) {
      const { name, facts } = one(word, kind);
      assert.equal(name, word);
      const cited = facts.flatMap(({ source }) => source ?? []);
      assert.ok(cited.length > 0, word);
      cited.forEach(assertSource);
    }
  });

  it("shows which Mesos version each vendor image contains", () => {
    for (const vendor of ["mesosphere", "redjack"] as const) {
      for (const { tag } of allVersions()) {
        for (const role of ["master", "agent"] as const) {
          const image = vendorImage(vendor, role, tag);
          if (image === undefined) continue;
          assert.match(
            textOf(`${image.repository}:${image.tag}`, "image"),
            new RegExp(`holds +Mesos (\\S+, the same commit as )?${tag}[,\\n]`),
          );
        }
      }
    }
    assert.match(textOf("mesosphere", "image"), /--registry=in_memory/);
    assert.match(textOf("mesosphere/mesos-master:1.0.11.0.1-2.0.93.ubuntu1404", "image"), /the right one is/);
    assert.match(textOf("mesosphere/marathon:v1.6.322", "image"), /cannot start: .*GLIBCXX/);
    for (const source of ["clusterd", "simulator", "custom", "archive", "build", "deb", "installTree"]) {
      assert.match(
        textOf(source, "image"),
        new RegExp(`write +image: .*${source === "custom" ? "my/mesos:" : source}`),
      );
    }
    assert.deepEqual(topicsOf("mesosphere/mesos-master:9.9"), []);
  });

  it('lists the known limitations of "image: apache", each with its source', () => {
    assert.match(textOf("apache", "image"), /differs +there is no Mesos web UI/);
    for (const { label, source = "" } of one("apache", "image").facts)
      if (label === "differs") assertSource(source);
    assert.doesNotMatch(textOf("clusterd", "image"), /differs/);
  });

  it("lists the Mesos versions that support a flag, along with its old and new names", () => {
    assert.match(
      textOf("zk_session_timeout", "flag"),
      /agents +since 1\.5\.0-rc1 \(apache\/mesos src\/slave/,
    );
    assert.match(textOf("checkpoint", "flag"), /agents +until 0\.21\.2/);
    assert.match(textOf("agent_ping_timeout", "flag"), /old name +slave_ping_timeout/);
    assert.match(textOf("slave_ping_timeout", "flag"), /as a deprecated name of agent_ping_timeout/);
    assert.match(textOf("docker_sandbox_directory", "flag"), /new name +sandbox_directory/);
    assert.match(textOf("zk", "flag"), /mesos-matrix sets it itself/);
    assert.match(textOf("credentials", "flag"), /from 0\.22\.0-rc1 path[^]*kept as a secret/);
    assert.match(textOf("MESOS_VERSION", "flag"), /careful +.*MESOS_VERSION=1\.7\.1 cannot be parsed/);
  });

  it("accepts a flag in any of its usual spellings", () => {
    for (const word of ["quiet", "--quiet", "--no-quiet", "--quiet=true", "MESOS_QUIET", "mesos_quiet"]) {
      assert.equal(one(word, "flag").name, "quiet", word);
    }
    assert.match(textOf("SSL_ENABLED", "variable"), /since 1\.0\.0-rc1 +TLS is set by LIBPROCESS_SSL_\*/);
    assert.equal(one("libprocess_ip", "variable").name, "LIBPROCESS_IP");
  });

  it("shows what a Mesos version adds, removes and requires", () => {
    const text = textOf("1.8.0", "version");
    assert.match(text, /gone paths +\/state\.json/);
    assert.match(text, /before +1\.7\.3; "new" and "gone" compare with it/);
    assert.match(text, /candidates +1\.8\.0-rc1, 1\.8\.0-rc2, 1\.8\.0-rc3/);
    assert.match(
      textOf("1.8.0-rc2", "version"),
      /reports +1\.8\.0 as its version, which is not unique to it/,
    );
    assert.match(textOf("0.24.0", "version"), /new +masters write MasterInfo as JSON/);
    assert.match(textOf("v1.4", "version"), /^version 1\.4\.3: .*the newest of 1\.4$/m);
    assert.match(textOf("master", "version"), /1\.12\.0/);
    assert.match(textOf("master", "version"), /before +1\.11\.0;/);
    const clusterd = textOf("v1.11.0-0.4.0", "version");
    assert.match(clusterd, /release 0\.4\.0 of Clusterd/);
    assert.match(clusterd, /libmesos has no part for Java/);
    assert.match(clusterd, /github\.com\/m3scluster\/clusterd\/commit/);
    assert.equal(one("acefa90695a3", "version").name, "1.8.0");
    assert.equal(one("c1b42f7", "version").name, "master");
  });

  it("shows which version added each v1 API call and capability", () => {
    for (const { type } of everyCall)
      one(type, "call").facts.forEach(({ source = "" }) => assertSource(source));
    assert.match(textOf("UPDATE_FRAMEWORK", "call"), /scheduler +since 1\.9\.0-rc1, at \/api\/v1\/scheduler/);
    assert.match(textOf("get_tasks", "call"), /master +since 1\.0\.0-rc2.*\n +agent +since 1\.1\.0-rc1/);
    assert.match(textOf("PARTITION_AWARE", "capability"), /frameworks +since 1\.1\.0-rc1/);
    assert.match(textOf("1.9.0", "version"), /new calls +UPDATE_FRAMEWORK \(scheduler\)/);
  });

  it("shows which version added each message field and enum value", () => {
    for (const { of, name } of everyField)
      one(`field:${of}.${name}`, "field").facts.forEach(({ source = "" }) => assertSource(source));
    assert.match(textOf("max_completion_time", "field"), /TaskInfo +since 1\.6\.0-rc1/);
    assert.match(textOf("TASK_STARTING", "field"), /since 1\.5\.0-rc1 +the built-in executors send/);
    assert.match(textOf("task_gone", "field"), /TaskState +since 1\.1\.0-rc1/);
    assert.match(
      textOf("REASON_TASK_KILLED_DURING_LAUNCH", "field"),
      /1\.1\.3-rc2 to 1\.1\.3, .*since 1\.4\.0-rc2/,
    );
    assert.ok(
      topicsOf("hostname").every(({ kind }) => kind !== "field"),
      "the flag takes precedence over the field",
    );
    assert.match(textOf("field:hostname", "field"), /FrameworkInfo +since/);
  });

  it("lists the changes between two versions when given a version range", () => {
    const text = textOf("1.5.3..1.6.1", "version");
    assert.match(text, /new fields .*TaskInfo\.max_completion_time/);
    assert.match(text, /new calls .*GROW_VOLUME/);
    assert.match(text, /gone master flags +authentication_v0_timeout \(back in 1\.6\.2-rc1\)/);
    assert.doesNotMatch(text, /environment/);
    assert.doesNotMatch(textOf("1.6.1", "version"), /max_completion_time|environment/);
    assert.match(textOf("0.28.3..1.0.4", "version"), /environment +executors inherit nothing/);
    assert.doesNotMatch(textOf("1.11.0..1.11.0-0.9.0", "version"), /gone paths/);
    assert.equal(textOf("v1.6.1..1.5", "version"), text);
    for (const word of ["1.5.3..", "1.5.3..1.5.3", "1.5.3..9.9", "1.4.3..1.5.3..1.6.1"])
      assert.deepEqual(topicsOf(word), [], word);
  });

  it("shows which authentication flag protects an endpoint in each Mesos version", () => {
    assert.match(
      textOf("/master/teardown", "endpoint"),
      /credentials 0\.23\.0-rc1 to 0\.26\.2, authenticate_http 0\.27\.0-rc1 to 1\.0\.0-rc2, .*readwrite since 1\.0\.0-rc3/,
    );
    assert.match(textOf("/health", "endpoint"), /nothing: anybody may ask/);
  });

  it("lists every meaning of an ambiguous term unless the term has a prefix such as marathon:", () => {
    assert.deepEqual(
      topicsOf("1.4.0").map(({ kind }) => kind),
      ["version", "marathon"],
    );
    assert.deepEqual(
      topicsOf("marathon:1.4.0").map(({ kind }) => kind),
      ["marathon"],
    );
    assert.deepEqual(topicsOf("rule:1.4.0"), []);
    assert.match(textOf("marathon:1.4.12", "marathon"), /libmesos +1\.1\.3/);
    assert.match(textOf("mesos-dns:0.6.0", "mesos-dns"), /up to 1\.7\.3/);
    assert.match(textOf("zookeeper:3.4.14", "zookeeper"), /fixed while they run/);
    assert.match(textOf("marathon-lb", "load-balancer"), /Marathon 0\.11 or newer/);
    assert.equal(topicsOf("version:1.4.0").length, 1);
  });

  it("suggests similar names for an unknown term", () => {
    assert.deepEqual(nearTopics("isolator")[0], { kind: "flag", name: "isolation" });
    assert.deepEqual(nearTopics("agent-ignore")[0], { kind: "rule", name: "agent-ignored" });
    assert.deepEqual(nearTopics("mesospere")[0], { kind: "image", name: "mesosphere" });
    assert.deepEqual(nearTopics("1.8.9")[0]?.kind, "version");
    for (const word of ["", "constructor", "__proto__", "x".repeat(1000), "\u001b[31m", "flag:", ":"]) {
      assert.deepEqual(topicsOf(word), [], word);
      nearTopics(word);
    }
  });
});
