import assert from "node:assert/strict";
import { mkdirSync, renameSync } from "node:fs";
import * as path from "node:path";
import { resolveImages } from "../../core/images/resolve";
import { simulatorImage } from "../../core/images/sources/simulator";
import type { ImageSource } from "../../core/model/spec/spec";
import { docker } from "../../core/engine/docker";
import { cli, quietOptions, Scratch, uniqueName } from "../helpers/harness";
import { agentGroup, clusterSpec } from "../unit/fixtures";
import { addressOf } from "../helpers/mesos";
import { inOrder } from "../helpers/in-order";

/** The commit of 1.8.0-rc3, which these tests treat as an untagged build. */
const commit = "acefa90695a3";

/**
 * A folder of image archives and Dockerfiles. Their images contain the simulator, so they pass the readiness
 * check.
 */
class Sources extends Scratch {
  readonly #made = new Set<string>();

  /** Builds an image of the given Mesos version, and tags it for the duration of the test. */
  async image(version: string): Promise<string> {
    const { id } = await simulatorImage(version, quietOptions);
    const name = `mesos-matrix-test/${uniqueName("own")}`;
    const folder = this.context(name.replace("/", "-"), `FROM ${id}\nENV SIMULATED_MESOS=${version}\n`);
    await docker(["build", "--quiet", "--tag", name, folder], { timeout: 120 });
    this.#made.add(name);
    return name;
  }

  /** Saves these images to an archive, and removes them from the engine. */
  async archive(file: string, ...images: readonly string[]): Promise<void> {
    await docker(["save", "--output", this.at(file), ...images], { timeout: 120 });
    for (const name of images) await docker(["rmi", "--force", name]);
  }

  /** Creates a build context folder that contains this Dockerfile. */
  context(name: string, dockerfile: string): string {
    this.file(path.join(name, "Dockerfile"), dockerfile);
    return this.at(name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of this.#made) await docker(["rmi", "--force", name]).catch(() => undefined);
    this[Symbol.dispose]();
  }
}

/** Resolves the masters' image from this source, and returns the result or the error. */
async function resolved(image: ImageSource, messages: string[] = []): Promise<string> {
  const spec = clusterSpec({
    masters: { count: 1, version: "1.8.0", image, flags: {}, env: {} },
    agents: [agentGroup()],
  });
  const onProgress = (line: string): void => void messages.push(line);
  return resolveImages(spec, { onProgress, signal: undefined }).then(
    ({ masters }) => masters?.id ?? "",
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

describe("a cluster with custom images", function () {
  inOrder(this);
  const sources = new Sources();
  const name = uniqueName("own");
  const images = new Set<string>();
  let base: string;

  before(async () => {
    base = (await simulatorImage("1.8.0-rc3", quietOptions)).id;
  });
  after(async () => {
    await cli(["down", name]);
    for (const id of images) await docker(["rmi", "--force", id]).catch(() => undefined);
    await sources[Symbol.asyncDispose]();
  });

  const file = (mesos: string, agents: string): string =>
    sources.file(
      "cluster.yaml",
      `apiVersion: mesos-matrix/v1\nkind: Cluster\nname: ${name}\ncluster:\n  mesos: ${mesos}\n  agents: [${agents}]\n  timings: fast\n`,
    );
  const archived = `image: { archive: "${sources.path}/mesos-{version}.tar" }`;
  const built = `{ resources: "cpus:1;mem:256", image: { build: { context: "${sources.path}/agent-{version}", args: { FROM: "1.8.0-rc3" } } } }`;
  const facts = async (node: string): Promise<{ id: string; image: string }> => {
    const format = '{{.Id}} {{.Image}} {{index .Config.Labels "mesos-matrix.image"}}';
    const [id = "", image = "", label = ""] = (
      await docker(["inspect", "--format", format, `${name}-${node}`])
    )
      .trim()
      .split(" ");
    images.add(image);
    return { id, image: label };
  };

  it("can take its master image from an archive and its agent image from a Dockerfile", async () => {
    await sources.archive(`mesos-${commit}.tar`, await sources.image("1.8.0-rc3"));
    const dockerfile = `FROM ${base}\nARG FROM\nENV SIMULATED_MESOS=$FROM\nCOPY note /note\n`;
    sources.context(`agent-${commit}`, dockerfile);
    sources.file(`agent-${commit}/note`, "first");
    const cluster = file(`{ commit: "${commit}", base: "1.8.0-rc3", ${archived} }`, built);
    const up = await cli(["up", cluster]);
    assert.equal(up.code, 0, up.stderr);
    assert.match(up.stderr, /loading .*mesos-acefa90695a3\.tar \(\d+ MB\)/);
    assert.match(up.stderr, /building mesos-matrix\/build:[0-9a-f]{12} of .*agent-acefa90695a3/);
    const master = await facts("master-1");
    const agent = await facts("agent-1");
    assert.match(master.image, /^mesos-matrix\/archive:[0-9a-f]{12}$/);
    assert.match(agent.image, /^mesos-matrix\/build:[0-9a-f]{12}$/);
    const version = await (await fetch(`http://${await addressOf(`${name}-master-1`, 5050)}/version`)).json();
    assert.equal((version as { git_sha: string }).git_sha.slice(0, commit.length), commit);

    // Changing a file in the build context produces a new image. The archive is not loaded again.
    sources.file(`agent-${commit}/note`, "second");
    const again = await cli(["up", cluster, "--yes"]);
    assert.equal(again.code, 0, again.stderr);
    assert.doesNotMatch(again.stderr, /loading/);
    assert.deepEqual(await facts("master-1"), master);
    assert.notEqual((await facts("agent-1")).image, agent.image);
  });

  it("fails the readiness check if an image has the wrong commit or release candidate", async () => {
    const from = "mesos-acefa90695a3.tar";
    const to = "mesos-1.8.0-rc1.tar";
    renameSync(sources.at(from), sources.at(to));
    const candidate = file(`{ version: "1.8.0-rc1", ${archived} }`, "{}");
    const wrong = await cli(["up", candidate, "--yes"]);
    assert.equal(wrong.code, 1, wrong.stderr);
    assert.match(
      wrong.stderr,
      /master-1 runs Mesos 1\.8\.0 \(commit acefa90695a3\), but 1\.8\.0-rc1 was requested/,
    );
    renameSync(sources.at(to), sources.at("mesos-0123456789ab.tar"));
    const between = file(`{ commit: "0123456789ab", base: "1.8.0-rc3", ${archived} }`, "{}");
    const other = await cli(["up", between, "--yes"]);
    assert.equal(other.code, 1, other.stderr);
    assert.match(
      other.stderr,
      /master-1 runs Mesos 1\.8\.0 of commit acefa90695a3, but commit 0123456789ab was requested/,
    );
  });

  it("fails to start if an archive is missing, is invalid or contains several images", async () => {
    const archive = (file: string): ImageSource => ({ kind: "archive", file: sources.at(file) });
    assert.match(
      await resolved(archive("none.tar")),
      /there is no file .*none\.tar\ncreate one with docker save -o none\.tar/,
    );
    assert.match(await resolved(archive(".")), /is not a file, and must be a saved image/);
    sources.file("text.tar", "no archive at all");
    assert.match(
      await resolved(archive("text.tar")),
      /the engine does not accept .*text\.tar as a saved image/,
    );
    await sources.archive("two.tar", await sources.image("1.8.0"), await sources.image("1.9.0"));
    assert.match(
      await resolved(archive("two.tar")),
      /two\.tar contains 2 images .*\nsave only the one you need/,
    );
  });

  it("shows the end of the build output if a Dockerfile is broken", async () => {
    const build = (context: string): ImageSource => ({
      kind: "build",
      context,
      dockerfile: undefined,
      args: {},
    });
    assert.match(await resolved(build(sources.at("nowhere"))), /there is no folder .*nowhere/);
    mkdirSync(sources.at("empty"));
    assert.match(await resolved(build(sources.at("empty"))), /there is no .*empty\/Dockerfile/);
    const failing = sources.context("failing", `FROM ${base}\nRUN echo made-up-reason >&2 && exit 7\n`);
    const messages: string[] = [];
    const text = await resolved(build(failing), messages);
    const commands = await docker(["container", "ls", "--all", "--no-trunc", "--format", "{{.Command}}"]);
    assert.doesNotMatch(commands, /made-up-reason/, "the container of the step that failed is gone");
    assert.match(
      text,
      /cannot be built:\n {2}step 2\/2 failed with exit code 7: RUN echo .*\n {4}made-up-reason$/,
    );
    assert.ok(
      messages.some((line) => line.includes("step 2/2")),
      messages.join("\n"),
    );
  });
});
