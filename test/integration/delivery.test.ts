import assert from "node:assert/strict";
import { deliver } from "../../core/images/deliver";
import { findImage } from "../../core/images/engine-images";
import { resolveImages } from "../../core/images/resolve";
import { prepareCells } from "../../automation/runs/prepare/prepare-cells";
import { RunSources } from "../../automation/runs/prepare/run-sources";
import type { CellSpec } from "../../core/model/spec/spec";
import { docker } from "../../core/engine/docker";
import { withLinks } from "../../core/connection/host-links";
import { SshLink } from "../../core/ssh/link";
import { quietOptions, uniqueName } from "../helpers/harness";
import { agentGroup, clusterSpec } from "../unit/fixtures";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { LocalRegistry, tinyImage } from "../helpers/registry";

describe("image delivery", function () {
  let registry: LocalRegistry;
  const ids: string[] = [];

  before(async () => {
    registry = await LocalRegistry.start();
  });
  after(async () => {
    await registry[Symbol.asyncDispose]();
    for (const id of ids) await docker(["rmi", "--force", id]).catch(() => undefined);
  });

  /** Pushes a new image to the registry, and returns its repository. */
  const published = async (): Promise<string> => {
    const name = uniqueName("once");
    const id = await tinyImage(name);
    ids.push(id);
    await registry.push(`my/${name}:1.7.1`, id);
    await docker(["rmi", "--force", id]);
    return `my/${name}`;
  };

  it("pulls a shared image only once, before any matrix cell starts", async () => {
    const image = { kind: "custom", repository: await published(), tag: "1.7.1" } as const;
    const cluster = clusterSpec({
      registry: { address: registry.address, login: undefined },
      masters: { ...clusterSpec().masters, version: "1.7.1", image },
      agents: [agentGroup({ version: "1.7.1" })],
    });
    const cell: CellSpec = { coordinates: {}, displayName: "x", cluster, refused: [], warnings: [] };
    const cells = Array.from({ length: 6 }, (_, index) => ({ cell, index }));
    const test = { command: ["true"], image: undefined, timeout: 1, env: {}, junit: undefined };
    const messages: string[] = [];
    const { images } = await prepareCells(
      { run: "r", test, cells, sources: new RunSources() },
      { onProgress: (line) => messages.push(line), signal: undefined },
    );
    assert.equal(images.size, 6);
    for (const found of images.values()) {
      assert.ok(typeof found === "object", JSON.stringify(found));
      assert.equal(found.masters?.source, "registry");
    }
    assert.equal(
      messages.filter((line) => line.endsWith(`pulling ${registry.address}/${image.repository}:1.7.1`))
        .length,
      1,
      messages.join("\n"),
    );
  });

  needsLab.it("uploads an image from this machine if the host cannot reach the registry", async () => {
    await using lab = await Lab.start([{}]);
    const host = lab.host(1);
    const image = { kind: "custom", repository: await published(), tag: "1.7.1" } as const;
    const cluster = clusterSpec({
      registry: { address: registry.address, login: undefined },
      masters: { ...clusterSpec().masters, version: "1.7.1", image },
    });
    const { masters } = await resolveImages(cluster, { onProgress: () => undefined, signal: undefined });
    assert.ok(masters !== undefined);
    const login = {
      ...{ address: host.address, port: 22, user: "root", identity: lab.identity },
      ...{ hostKey: undefined, knownHosts: lab.knownHosts() },
    };
    const link = await SshLink.open({ key: "h1", login });
    try {
      const messages: string[] = [];
      const delivery = {
        onProgress: (line: string) => messages.push(line),
        signal: undefined,
        registry: undefined,
      };
      const to = { key: "h1", engine: link.engine };
      assert.deepEqual(await deliver(masters, to, delivery), { how: "sent", id: masters.id });
      assert.match(messages.join("\n"), /h1: its engine cannot pull from the registry[^]*h1: sending /);
      assert.equal((await findImage(masters.id, link.engine))?.id, masters.id);
      messages.length = 0;
      assert.equal((await deliver(masters, to, delivery)).how, "present");
      assert.deepEqual(messages, []);
    } finally {
      await link.close();
    }
  });

  needsLab.it("copies an image that this machine lacks from another host of the cluster", async () => {
    await using lab = await Lab.start([{}, {}]);
    const [holder, newcomer] = lab.hosts.map(({ address, hostKey }, i) => {
      const login = {
        address,
        port: 22,
        user: "root",
        identity: lab.identity,
        hostKey,
        knownHosts: undefined,
      };
      return { kind: "ssh", key: `h${i + 1}`, ip: address, login } as const;
    });
    const id = await tinyImage(uniqueName("peer"));
    ids.push(id);
    const image = { id, reference: id };
    const delivery = { ...quietOptions, registry: undefined };
    await withLinks([holder!, newcomer!], async ([first, second]) => {
      const to = { key: "h2", engine: second!.engine };
      const withPeers = { ...delivery, peers: [newcomer!, holder!] };
      await deliver(image, { key: "h1", engine: first!.engine }, delivery);
      await docker(["rmi", "--force", id]);
      await assert.rejects(deliver(image, to, delivery), /has lost .*\npass --refresh-images/);
      assert.deepEqual(await deliver(image, to, withPeers), { how: "sent", id });
      assert.equal((await deliver(image, to, delivery)).how, "present");
    });
  });
});
