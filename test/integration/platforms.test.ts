import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { baseImage } from "../../core/images/debian-base";
import { buildOnce } from "../../core/images/build/build-once";
import { findImage } from "../../core/images/engine-images";
import { enginePlatform } from "../../core/images/platform";
import { isFailed, lookUp } from "../../core/images/registry/look-up";
import { resolveImages } from "../../core/images/resolve";
import { defaultCluster } from "../../core/config/files/load";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { docker } from "../../core/engine/docker";
import { quietOptions, uniqueName } from "../helpers/harness";
import { loadImage, pack } from "../helpers/image-archive";
import { LocalRegistry } from "../helpers/registry";
import { useScratch } from "../helpers/scratch";
import { withEnv } from "../helpers/with-env";

/** No other test uses this platform. */
const foreign = "linux/riscv64";
const manifestType = "application/vnd.docker.distribution.manifest.v2+json";
const listType = "application/vnd.docker.distribution.manifest.list.v2+json";

describe("images for other platforms", () => {
  const scratch = useScratch("suite");
  let registry: LocalRegistry;
  let native: string;
  let prefix: string;

  /** Loads a tiny image. Its shell is no program, so the kernel refuses it as it does without an emulator. */
  const load = async (name: string, platform: string): Promise<void> => {
    const folder = scratch.at(uniqueName("layer"));
    mkdirSync(path.join(folder, "bin"), { recursive: true });
    writeFileSync(path.join(folder, "bin", "sh"), `${name} for ${platform}`, { mode: 0o755 });
    const layers = [await pack(folder, `${folder}.tar`)];
    const config = { Env: ["FROM=publisher"], Entrypoint: ["/bin/sh"] };
    await loadImage({ name, architecture: platform.split("/")[1] ?? "", layers, config });
  };

  /** Publishes one tag with a variant for each platform, and leaves none of them on the engine. */
  const publish = async (repository: string, tag: string, platforms: readonly string[]): Promise<string> => {
    const url = `http://${registry.address}/v2/${repository}/manifests`;
    const manifests = [];
    for (const [i, platform] of platforms.entries()) {
      const name = `${registry.address}/${repository}:variant-${i}`;
      await load(name, platform);
      await docker(["push", name], { timeout: 120 });
      await docker(["rmi", name]);
      const { headers } = await fetch(`${url}/variant-${i}`, {
        method: "HEAD",
        headers: { accept: manifestType },
      });
      const [os, architecture] = platform.split("/");
      const digest = headers.get("docker-content-digest");
      const size = Number(headers.get("content-length"));
      manifests.push({ mediaType: manifestType, digest, size, platform: { os, architecture } });
    }
    const body = JSON.stringify({ schemaVersion: 2, mediaType: listType, manifests });
    const answer = await fetch(`${url}/${tag}`, {
      method: "PUT",
      headers: { "content-type": listType },
      body,
    });
    assert.equal(answer.status, 201, await answer.text());
    return `${registry.address}/${repository}:${tag}`;
  };

  /** A cluster whose ZooKeeper, masters and agents all use one image. */
  const clusterOf = (reference: string): ClusterSpec => {
    const spec = defaultCluster({ name: "platforms" });
    const [, repository = "", tag = ""] = /^(.*):(.*)$/.exec(reference) ?? [];
    const image = { kind: "custom", repository, tag } as const;
    const agents = spec.agents.map((group) => ({ ...group, image }));
    return { ...spec, zookeeper: { ...spec.zookeeper, image }, masters: { ...spec.masters, image }, agents };
  };

  before(async () => {
    registry = await LocalRegistry.start();
    native = await enginePlatform();
    prefix = uniqueName("platforms");
  });
  after(async () => {
    const names = (await docker(["image", "ls", "--format", "{{.Repository}}:{{.Tag}}"])).split("\n");
    const ours = names.filter((name) =>
      [prefix, registry.address.replace(":", "-")].some((part) => name.includes(part)),
    );
    for (const name of ours) await docker(["rmi", name], { ignoreError: /./ });
    await registry[Symbol.asyncDispose]();
  });

  it("pulls the hosts' variant, and leaves the user's tag alone", async () => {
    const reference = await publish(`${prefix}/both`, "1", [native, foreign]);
    const forHosts = await resolveImages(clusterOf(reference), { ...quietOptions, platform: foreign });
    assert.deepEqual(new Set(Object.values(forHosts).map(({ platform }) => platform)), new Set([foreign]));
    assert.equal(forHosts.zookeeper?.id, forHosts.masters?.id);
    assert.equal(await findImage(reference), undefined);
    const config = await docker([
      "inspect",
      "--format",
      "{{.Config.Env}} {{.Config.Entrypoint}}",
      forHosts.masters!.id,
    ]);
    assert.match(config, /FROM=publisher.* \[\/bin\/sh\]/);

    using _ = withEnv({ DOCKER_DEFAULT_PLATFORM: foreign });
    const local = await resolveImages(clusterOf(reference), quietOptions);
    assert.equal(local.masters?.platform, native);
    // The pinned images do not fit the new hosts.
    const moved = await resolveImages(clusterOf(reference), {
      ...quietOptions,
      platform: foreign,
      kept: local,
    });
    assert.equal(moved.masters?.id, forHosts.masters?.id);
    await lookUp([reference], { ...quietOptions, platform: foreign, refresh: true });
    const tagged = await findImage(reference);
    assert.deepEqual([tagged?.id, tagged?.platform], [local.masters.id, native]);
  });

  it("refuses an image that has no variant for the hosts", async () => {
    const published = await publish(`${prefix}/native`, "1", [native]);
    const single = published.replace(/:1$/, ":variant-0");
    const built = `${registry.address}/${prefix}/built:1`;
    await load(built, native);
    for (const reference of [published, single, built]) {
      const answer = await lookUp([reference], { ...quietOptions, platform: foreign });
      assert.deepEqual(
        isFailed(answer) && answer.map(({ why }) => why),
        ["platform"],
        JSON.stringify(answer),
      );
    }
    await assert.rejects(
      resolveImages(clusterOf(built), { ...quietOptions, platform: foreign }),
      /has no image for linux\/riscv64 \(it is for linux\//,
    );
  });

  it("refuses Apache's releases for other hosts before it pulls or builds anything", async () => {
    const onProgress = (line: string): void => assert.fail(line);
    await assert.rejects(
      resolveImages(defaultCluster({ name: "platforms" }), {
        onProgress,
        signal: undefined,
        platform: foreign,
      }),
      /: image: apache is for x86-64, but the hosts are riscv64\nuse x86-64 hosts, or Clusterd/,
    );
  });

  it("refuses to run or build on an image that the engine cannot emulate, but adds files to it", async () => {
    const reference = `mesos-matrix/${prefix}-foreign:1`;
    await load(reference, foreign);
    const refusal = /needs riscv64 emulation, which this \S+ engine lacks\nrun: .*binfmt --install riscv64$/;
    await assert.rejects(resolveImages(clusterOf(reference), quietOptions), refusal);
    const build = (instruction: string): ReturnType<typeof buildOnce> => {
      const files = { Dockerfile: scratch.file("Dockerfile", `ARG BASE\nFROM \${BASE}\n${instruction}\n`) };
      return buildOnce({ name: prefix, files, args: { BASE: reference } }, quietOptions);
    };
    await assert.rejects(build("RUN true"), refusal);
    assert.equal((await build("COPY Dockerfile /")).platform, foreign);
  });

  it("pulls Debian for the platform, or shows the engine's reason", async () => {
    const options = { ...quietOptions, registry: { address: registry.address, login: undefined } };
    await assert.rejects(
      baseImage({ ...options }, foreign),
      /the base image for linux\/riscv64 is missing: there is no image /,
    );
    await publish("library/debian", "bookworm-slim", [native, foreign]);
    const ids = await Promise.all([1, 2].map(() => baseImage({ ...options }, foreign)));
    assert.equal(ids[0], ids[1]);
    assert.equal((await findImage(ids[0] ?? ""))?.platform, foreign);
  });
});
