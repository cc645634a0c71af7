import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { resolveImages, type ResolveOptions } from "../../core/images/resolve";
import { loadClusterFile } from "../../core/config/files/load";
import type { ClusterSpec, ImageSource, RegistrySpec } from "../../core/model/spec/spec";
import type { PlanInputs } from "../../core/model/inputs";
import { docker } from "../../core/engine/docker";
import { clusterText, Scratch, uniqueName } from "../helpers/harness";
import { run } from "../lab/run";
import { agentGroup, clusterSpec } from "../unit/fixtures";
import { LocalRegistry, robot, tinyImage } from "../helpers/registry";

const quiet: ResolveOptions = { onProgress: () => undefined, signal: undefined };

/** Returns a cluster spec whose masters and agents use this image source. */
function spec(version: string, image: ImageSource, registry?: RegistrySpec): ClusterSpec {
  return clusterSpec({
    masters: { count: 1, version, image, flags: {}, env: {} },
    agents: [agentGroup({ version, image })],
    registry,
  });
}

async function refusal(resolved: Promise<unknown>): Promise<string> {
  return resolved.then(
    () => assert.fail("expected no image to be found"),
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

describe("resolveImages with a registry", function () {
  let registry: LocalRegistry;
  let mirror: RegistrySpec;
  let first: string;
  const mesosphere = { kind: "mesosphere" } as const;

  before(async () => {
    registry = await LocalRegistry.start();
    mirror = { address: registry.address, login: undefined };
    first = await tinyImage(uniqueName("first"));
    for (const name of ["mesos-master", "mesos-slave"]) {
      for (const tag of ["1.7.1", "1.5.0", "0.28.2-2.0.27.ubuntu1404", "1.4.0-2.0.1.ubuntu1404"])
        await registry.push(`mesosphere/${name}:${tag}`, first);
    }
    await registry.push("library/zookeeper:3.9.5", first);
  });
  after(async () => {
    await registry[Symbol.asyncDispose]();
    await docker(["rmi", "--force", first]).catch(() => undefined);
  });

  it("pulls the vendor's image for a version from the mirror", async () => {
    const cluster = { ...spec("0.28.2", mesosphere, mirror), zookeeper: { count: 1, version: "3.9.5" } };
    const { masters, "agents[0]": agents, zookeeper } = await resolveImages(cluster, quiet);
    const reference = `${registry.address}/mesosphere/mesos-master:0.28.2-2.0.27.ubuntu1404`;
    assert.equal(masters?.reference, reference);
    assert.match(masters.digest ?? "", /^127\.0\.0\.1:\d+\/mesosphere\/mesos-master@sha256:[0-9a-f]{64}$/);
    assert.equal(masters.id, first);
    assert.equal(masters.source, "registry");
    assert.match(masters.platform, /^linux\/\w+$/);
    assert.equal(agents?.reference.split("/")[2], "mesos-slave:0.28.2-2.0.27.ubuntu1404");
    assert.equal(zookeeper?.reference, `${registry.address}/library/zookeeper:3.9.5`);
    // On the second call, the images are already on the engine.
    assert.equal((await resolveImages(cluster, quiet)).masters?.source, "engine");
  });

  it("builds the default image locally if the registry is unreachable", async () => {
    const nowhere: RegistrySpec = { address: "127.0.0.1:1", login: undefined };
    const { masters } = await resolveImages(
      spec("1.7.1", { kind: "mesosphere", usual: true }, nowhere),
      quiet,
    );
    assert.match(masters?.reference ?? "", /^mesos-matrix\/apache:1\.7\.1-/);
    const printed = await refusal(resolveImages(spec("1.7.1", mesosphere, nowhere), quiet));
    assert.match(printed, /^no registry answers for .*\nimage: apache builds this release here\n/);
    assert.doesNotMatch(printed, /versions of mesosphere/);
  });

  it("falls back to the vendor's tag pattern for a version that has no known tag", async () => {
    const { masters } = await resolveImages(spec("1.4.0", mesosphere, mirror), quiet);
    assert.equal(masters?.reference, `${registry.address}/mesosphere/mesos-master:1.4.0-2.0.1.ubuntu1404`);
  });

  it("suggests similar tags and other sources if an image is missing", async () => {
    const text = await refusal(resolveImages(spec("1.5.3", mesosphere, mirror), quiet));
    assert.match(text, /there is no image 127\.0\.0\.1:\d+\/mesosphere\/mesos-master:1\.5\.3/);
    assert.match(text, /the tags near 1\.5\.3 are 1\.5\.0, 1\.7\.1/);
    assert.match(text, /archive: .*installTree: .*simulator/);
    const custom = { kind: "custom", repository: "mesosphere/mesos-slave", tag: "1.7.2" } as const;
    assert.match(
      await refusal(resolveImages(spec("1.7.1", custom, mirror), quiet)),
      /tags near 1\.7\.2 are 1\.7\.1/,
    );
    const missingImage = { kind: "custom", repository: "nobody/nothing", tag: "1" } as const;
    assert.match(await refusal(resolveImages(spec("1.7.1", missingImage, mirror), quiet)), /no tags at all/);
  });

  it("uses the same image for a release and its last release candidate", async () => {
    await registry.push("mesosphere/mesos-master:1.5.1-rc1", first);
    await registry.push("mesosphere/mesos-slave:1.5.1-rc1", first);
    for (const [version, twin, tag] of [
      ["0.28.2-rc1", "0.28.2", "0.28.2-2.0.27.ubuntu1404"],
      ["1.4.0-rc5", "1.4.0", "1.4.0-2.0.1.ubuntu1404"],
      ["1.5.1", "1.5.1-rc1", "1.5.1-rc1"],
    ] as const) {
      const { masters } = await resolveImages(spec(version, mesosphere, mirror), quiet);
      assert.deepEqual([masters?.reference.split(":").at(-1), masters?.sameCommitAs], [tag, twin]);
    }
  });

  it("falls back to the final release's custom image for the last release candidate", async () => {
    using scratch = new Scratch();
    await docker(["save", "--output", scratch.at("1.7.1.tar"), first]);
    const custom = { repository: "mesosphere/mesos-slave", tag: "{version}" };
    for (const image of [{ custom }, { archive: "{version}.tar" }]) {
      for (const [version, twin] of [
        ["1.7.1-rc2", "1.7.1"],
        ["1.7.1", undefined],
      ]) {
        const cluster = { registry: registry.address, mesos: { version, image } };
        const file = scratch.file("c.yaml", clusterText(cluster));
        const { masters } = await resolveImages(loadClusterFile(file), quiet);
        assert.deepEqual([masters?.id, masters?.sameCommitAs], [first, twin]);
      }
    }
  });

  it('keeps an existing cluster\'s vendor image after the default image source becomes "apache"', async () => {
    for (const name of ["master", "slave"]) await registry.push(`mesosphere/mesos-${name}:1.11.0-rc1`, first);
    const kept = await resolveImages(spec("1.11.0-rc1", { kind: "mesosphere", usual: true }, mirror), quiet);
    const now = spec("1.11.0-rc1", { kind: "apache", usual: true }, mirror);
    assert.deepEqual(await resolveImages(now, { ...quiet, kept }), kept);
  });

  it("prints a short error if no image exists for a release candidate", async () => {
    const text = await refusal(
      resolveImages(spec("1.9.0-rc1", { kind: "mesosphere", usual: true }, mirror), quiet),
    );
    assert.match(text, /^no real image of Mesos 1\.9\.0-rc1 .*\n.*own build.*\n.*simulator$/);
  });

  it("keeps the pinned image until a refresh, even if its tag has moved", async () => {
    const tag = uniqueName("moving");
    const second = await tinyImage(uniqueName("second"));
    await registry.push(`my/mesos:${tag}`, first);
    const cluster = spec("1.7.1", { kind: "custom", repository: "my/mesos", tag }, mirror);
    const kept = await resolveImages(cluster, quiet);
    assert.equal(kept.masters?.id, first);
    await registry.push(`my/mesos:${tag}`, second);
    assert.equal((await resolveImages(cluster, { ...quiet, kept })).masters?.id, first);
    // Pulling the moved tag manually does not change the pinned image either.
    await docker(["pull", "--quiet", `${registry.address}/my/mesos:${tag}`]);
    assert.deepEqual(await resolveImages(cluster, { ...quiet, kept }), kept);
    const printed: string[] = [];
    const refreshOptions: ResolveOptions = {
      onProgress: (line) => printed.push(line),
      signal: undefined,
      kept,
      refresh: true,
    };
    const { masters } = await resolveImages(cluster, refreshOptions);
    assert.equal(masters?.id, second);
    assert.ok(
      printed.includes(`masters: ${masters.reference} is now ${second} (it was ${first})`),
      printed.join("\n"),
    );
    assert.notEqual(masters.digest, kept.masters.digest);
    // A pinned image is ignored once the config asks for a different image.
    const other = spec(
      "1.7.1",
      { kind: "custom", repository: "mesosphere/mesos-slave", tag: "1.5.0" },
      mirror,
    );
    assert.match((await resolveImages(other, { ...quiet, kept })).masters?.reference ?? "", /1\.5\.0$/);
    await docker(["rmi", "--force", second]);
  });

  it("pulls a pinned image by digest if it was removed from the engine", async () => {
    const tag = uniqueName("lost");
    const old = await tinyImage(uniqueName("old"));
    const young = await tinyImage(uniqueName("young"));
    await registry.push(`my/mesos:${tag}`, old);
    const cluster = spec("1.7.1", { kind: "custom", repository: "my/mesos", tag }, mirror);
    const kept = await resolveImages(cluster, quiet);
    await registry.push(`my/mesos:${tag}`, young);
    await docker(["rmi", "--force", old]);
    assert.deepEqual(await resolveImages(cluster, { ...quiet, kept }), kept);
    assert.equal((await docker(["image", "inspect", "--format", "{{.Id}}", old])).trim(), old);
    await docker(["rmi", "--force", old, young]);
  });

  it("can still use pinned and local images while the registry is down", async () => {
    const cluster = spec("1.7.1", mesosphere, mirror);
    const kept = await resolveImages(cluster, quiet);
    await registry.stop();
    try {
      assert.deepEqual(await resolveImages(cluster, { ...quiet, kept }), kept);
      assert.equal((await resolveImages(cluster, quiet)).masters?.source, "engine");
      for (const [resolving, version] of [
        [quiet, "1.6.2"],
        [{ ...quiet, kept, refresh: true }, "1.7.1"],
      ] as const) {
        const text = await refusal(resolveImages(spec(version, mesosphere, mirror), resolving));
        assert.match(
          text,
          new RegExp(`no registry answers for ${registry.address}/mesosphere/mesos-master:${version}`),
        );
        assert.match(text, /refused/);
        assert.match(text, /other sources: image: REPOSITORY:TAG/);
      }
    } finally {
      await registry.start();
    }
  });
});

describe("resolveImages with a registry that requires a login", function () {
  let registry: LocalRegistry;
  let image: string;
  const variable = "MESOS_MATRIX_TEST_REGISTRY_PASSWORD";
  const custom = { kind: "custom", repository: "my/mesos", tag: "1.7.1" } as const;
  const login = (password: string): RegistrySpec => {
    process.env[variable] = password;
    return {
      address: registry.address,
      login: { username: robot.username, password: { secret: { env: variable } } },
    };
  };

  before(async () => {
    registry = await LocalRegistry.start({ login: true });
    image = await tinyImage(uniqueName("private"));
    await registry.push("my/mesos:1.7.1", image);
  });
  after(async () => {
    Reflect.deleteProperty(process.env, variable);
    await registry[Symbol.asyncDispose]();
    await docker(["rmi", "--force", image]).catch(() => undefined);
  });

  it("explains what to do if the credentials are missing or wrong", async () => {
    const without = { address: registry.address, login: undefined };
    const text = await refusal(resolveImages(spec("1.7.1", custom, without), quiet));
    assert.match(
      text,
      /^.*requires a login, .*\nWrite registry: \{ address, username, password \}, or run docker login 127.*$/,
    );
    const wrong = await refusal(resolveImages(spec("1.7.1", custom, login("wrong-one-9")), quiet));
    assert.match(wrong, /refuses the login of robot\nCheck username and password/);
    assert.doesNotMatch(wrong, /wrong-one-9/);
  });

  it("pulls an image without leaking the credentials", async () => {
    using scratch = new Scratch();
    const log = scratch.at("words");
    const real = run("which", "docker").trim();
    scratch.program("docker", `#!/bin/sh\necho "$@" >>${log}\nenv >>${log}\nexec ${real} "$@"\n`);
    const before = process.env.PATH;
    const progress: string[] = [];
    let images: PlanInputs["images"];
    try {
      process.env.PATH = `${scratch.path}:${before ?? ""}`;
      const registrySpec = login(robot.password);
      images = await resolveImages(spec("1.7.1", custom, registrySpec), {
        onProgress: (line) => progress.push(line),
        signal: undefined,
      });
    } finally {
      process.env.PATH = before;
    }
    assert.equal(images.masters?.id, image);
    const secret = [robot.password, Buffer.from(`${robot.username}:${robot.password}`).toString("base64")];
    const loggedArgs = readFileSync(log, "utf8").replaceAll(`${variable}=${robot.password}`, "");
    assert.match(loggedArgs, /--config \S+ pull/);
    const inspected = await docker(["image", "inspect", image]);
    for (const text of [loggedArgs, progress.join("\n"), JSON.stringify(images), inspected])
      for (const part of secret) assert.equal(text.includes(part), false, text.slice(0, 200));
    // The temporary folder with the credentials has been removed.
    const [, folder = ""] = /--config (\S+) pull/.exec(loggedArgs) ?? [];
    assert.throws(() => readFileSync(path.join(folder, "config.json")));
  });

  it("uses the credentials to list similar tags when a tag is missing", async () => {
    const missing = { ...custom, tag: "1.7.2" };
    const text = await refusal(resolveImages(spec("1.7.1", missing, login(robot.password)), quiet));
    assert.match(text, /the tags near 1\.7\.2 are 1\.7\.1/);
  });
});

describe("resolveImages with locally built images", () => {
  it("keeps a cluster's pinned image until a refresh", async () => {
    const cluster = spec("1.7.1", { kind: "simulator" });
    const built = await resolveImages(cluster, quiet);
    const older = await tinyImage(uniqueName("older"));
    try {
      const made = Object.entries(built).map(([owner, image]) => [owner, { ...image, id: older }]);
      const kept = Object.fromEntries(made) as PlanInputs["images"];
      assert.deepEqual(await resolveImages(cluster, { ...quiet, kept }), kept);
      const { masters } = await resolveImages(cluster, { ...quiet, kept, refresh: true });
      assert.equal(masters?.id, built.masters?.id);
    } finally {
      await docker(["rmi", "--force", older]);
    }
  });
});
