import assert from "node:assert/strict";
import * as dockerApi from "../../../core/engine/docker-api";
import { startSharing } from "../../../core/images/from-this-machine";
import { spellingsOf } from "../../../core/images/tags";
import {
  mentionedNames,
  otherImages,
  pinTaskImages,
  prepareTaskImages,
  watchLocalTags,
} from "../../../core/images/task-images";
import { LABEL } from "../../../core/model/labels";
import { listedName } from "../../../core/model/spec/image-references";
import { onMachine } from "../../../core/system/machine-selection";
import { quietOptions } from "../../helpers/harness";
import { replace } from "../../helpers/replace";
import { matrix, matrixFile } from "../config/problems";
import { imageOf, ImageStores } from "../fake/images";
import { useFakeMachine } from "../fake/machine";
import { host } from "../removal/fixtures";

describe("the image of a Docker task on another machine", () => {
  for (const [tag, same, others] of [
    ["web:latest", ["web", "library/web", "docker.io/web", "docker.io/library/web:latest"], ["web:1"]],
    ["my/web:1", ["docker.io/my/web:1", "index.docker.io/my/web:1"], ["my/web", "library/my/web:1"]],
    ["localhost:5000/web:latest", ["localhost:5000/web"], ["web", "docker.io/localhost:5000/web"]],
  ] as const)
    it(`is ${tag} however the task spells that`, () => {
      const spellings = spellingsOf(tag);
      assert.equal(spellings[0], tag);
      for (const name of same)
        assert.deepEqual([listedName(name), spellings.includes(name)], [tag, true], name);
      for (const name of others) assert.ok(!spellings.includes(name), name);
    });

  it("is looked for in the commands and variables of the test and the containers", () => {
    const { cells, test } = matrix(
      matrixFile(
        'mesos: "1.11.0"\ncontainers: { s: { image: "own:1", command: [run, "--image=c/d"], environment: { I: e } } }',
        'axes: { masters.count: [1] }\ntest: { image: "maven:3", command: [node, "-Dimage=a:1"], env: { I: b } }',
      ),
    );
    const names = mentionedNames([cells[0]!.cluster], test);
    assert.deepEqual(names.toSorted(), ["a:1", "b", "c/d", "e", "maven:3", "own:1"]);
  });
});

describe("this machine's images, in a run on another machine,", () => {
  const machine = useFakeMachine();
  let stores: ImageStores;
  beforeEach(() => (stores = new ImageStores(machine)));

  const onFar = <T>(work: () => T, name = "far"): T =>
    onMachine({ name, login: host(1).login, folder: machine.at(name), control: "" }, work);
  /** Returns the id that each of this machine's tags has there. */
  async function prepare(needed: string[], likely: string[] = [], refresh = false): Promise<object> {
    const images = await prepareTaskImages({ needed, likely }, { ...quietOptions, refresh });
    return Object.fromEntries(images.map(({ tag, idThere }) => [tag, idThere]));
  }
  const published = (content: string, tag: string, Architecture = "amd64") =>
    imageOf(content, [tag], { RepoDigests: [`${tag}@digest`], Architecture });

  it("are sent if a task may name them, and leave that machine's tags alone", async () => {
    stores.images.local = ["needed", "likely", "other", "sent"].map((name) =>
      imageOf(name, [`${name}:latest`]),
    );
    stores.images.far = [imageOf("theirs", ["needed:latest"]), imageOf("copy", ["mesos-matrix/sent:sent"])];
    assert.deepEqual(await onFar(() => prepare(["needed"], ["docker.io/likely", "node"])), {
      "needed:latest": "sha256:needed",
      "likely:latest": "sha256:likely",
      "other:latest": undefined,
      "sent:latest": "sha256:copy",
    });
    assert.deepEqual(stores.transfers, ["local > far: sha256:needed", "local > far: sha256:likely"]);
    assert.equal(stores.find("far", "needed:latest")?.Id, "sha256:theirs");
  });

  it("are the user's unless they have our prefix and a hash, and stay here in a local run", async () => {
    const own = ["mesos-matrix/task:e152f82f206c", "mesos-matrix/apache:1.4.3-eef7c7271025"];
    const users = ["mesos-matrix/job:dev", "job:e152f82f206c"];
    stores.images.local = [imageOf("unnamed"), ...[...own, ...users].map((tag) => imageOf(tag, [tag]))];
    assert.deepEqual([Object.keys(await prepare(users)), stores.transfers], [users, []]);
  });

  for (const [what, own, inRegistry, refresh, id, transfers] of [
    [
      "are pulled there by their digest",
      published("a", "web:1"),
      published("a", "web:1"),
      false,
      "a",
      "registry > far",
    ],
    [
      "are sent if that gives another image",
      published("a", "web:1"),
      published("b", "web:1"),
      false,
      "a",
      "registry > far, local > far",
    ],
    [
      "are pulled here first on request",
      published("a", "web:1"),
      published("b", "web:1"),
      true,
      "b",
      "registry > local, registry > far",
    ],
    [
      "are not pulled on request if they were built here",
      imageOf("a", ["web:1"]),
      published("b", "web:1"),
      true,
      "a",
      "local > far",
    ],
    [
      "give way to their variant for that processor",
      published("a", "web:1", "arm64"),
      published("b", "web:1"),
      false,
      "b",
      "registry > far",
    ],
  ] as const)
    it(what, async () => {
      stores.images = { local: [own], registry: [inRegistry] };
      assert.deepEqual(await onFar(() => prepare(["web:1"], [], refresh)), { "web:1": `sha256:${id}` });
      assert.equal(stores.transfers.map((line) => line.split(":")[0]).join(", "), transfers);
    });

  it("end the run if they are for another processor, but only if a task certainly needs them", async () => {
    stores.images.local = [imageOf("a", ["web:1"], { Architecture: "arm64" })];
    assert.deepEqual(await onFar(() => prepare([], ["web:1"])), { "web:1": undefined });
    await assert.rejects(
      onFar(() => prepare(["web:1"])),
      /build it with --platform linux\/amd64/,
    );
  });

  it("are the same on a machine that joins after a new build, which counts as a new tag", async () => {
    stores.images.local = [imageOf("a", ["web:1"]), imageOf("db", ["db:1"])];
    const newTags = await watchLocalTags();
    const firstSeen = new Map();
    for (const name of ["far", "late"]) {
      const ids = await onFar(() => (startSharing(firstSeen), prepare(["web:1"])), name);
      assert.deepEqual(ids, { "web:1": "sha256:a", "db:1": undefined });
      stores.images.local.push(imageOf("b", ["web:1"]));
    }
    assert.deepEqual(await newTags(), ["web:1"]);
  });

  it("are none if this machine has no engine", async () => {
    machine.on(/^docker image ls/, { code: 1, stderr: "Cannot connect to the Docker daemon" });
    assert.deepEqual(await onFar(() => prepare(["web:1"])), {});
  });

  const pullFailed = "Failed to run 'docker -H unix:///var/run/docker.sock pull web:1': exited with status 1";
  for (const [what, ran, taggedSince, log, expected] of [
    ["are not reported if a task has run them", "a", undefined, [], []],
    ["are not reported if no task has named them", undefined, "b", [], []],
    ["are not reported if the test has tagged them again", "a", "a", [], []],
    ["are reported if a task has run another image", "b", undefined, [], ["other"]],
    ["are reported if the agent could not pull them", undefined, undefined, [pullFailed], ["missing"]],
    ["are reported if the test has given their name to another image", "a", "b", [], ["retagged"]],
  ] as const)
    it(what, async () => {
      stores.images = { local: [imageOf("a", ["web:1"])], far: [imageOf("theirs", ["web:1"])] };
      replace(dockerApi, "engineRequest", (_method, _path, body) => {
        const { Name, Labels } = body as { Name: string; Labels: Record<string, string> };
        return JSON.stringify(machine.add(Name, { kind: "volume", labels: Labels }));
      });
      await onFar(async () => {
        const images = await prepareTaskImages({ needed: ["web:1"], likely: [] }, quietOptions);
        await pinTaskImages({ cluster: "c", labels: { [LABEL.cluster]: "c" } }, images);
        assert.match(
          machine.engines.local![0]!.labels["mesos-matrix.task-images"]!,
          /^\[\{"names":\["web:1",.*"id":"sha256:a"/,
        );
        machine.add("c-agent-1", { log });
        if (ran !== undefined) {
          const mounts = [{ Source: "/volumes/c-agent-1-work-0a1b2c3d/_data", Destination: "/sandbox" }];
          const labels = { "mesos-matrix.task-image": "docker.io/web:1" };
          machine.engines.local!.push({ kind: "container", id: "t", name: "mesos-t", labels, mounts });
          stores.images.far!.push(imageOf(ran, [], { Id: "image-of-mesos-t" }));
        }
        if (taggedSince !== undefined) stores.images.far!.push(imageOf(taggedSince, ["web:1"]));
        const found = await otherImages("c", images, ["c-agent-1"], undefined);
        assert.deepEqual(
          found.map(({ why }) => why),
          expected,
        );
      });
    });
});
