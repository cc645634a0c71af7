import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readdirSync } from "node:fs";
import * as path from "node:path";
import { deliver, type Delivered, type DeliveryOptions } from "../../core/images/deliver";
import { findImage } from "../../core/images/engine-images";
import { resolveImages } from "../../core/images/resolve";
import { docker, dockerStream } from "../../core/engine/docker";
import { dockerSource } from "../../core/engine/docker-source";
import { SshLink } from "../../core/ssh/link";
import { quietOptions, uniqueName } from "../helpers/harness";
import { useScratch } from "../helpers/scratch";
import type { HostOptions } from "../lab/host";
import { Lab } from "../lab/lab";
import { run } from "../lab/run";
import { needsLab } from "../helpers/needs";
import { agentGroup, clusterSpec } from "../unit/fixtures";
import { loadImage, pack } from "../helpers/image-archive";
import { until } from "../helpers/until";
import { withEnv } from "../helpers/with-env";

type Image = Parameters<typeof deliver>[0];

const stores = { classic: {}, containerd: { current: "stable" } } satisfies Record<string, HostOptions>;
/** The size of a layer. It compresses to a little more than half. */
const layerBytes = 2e6;

for (const [source, target, tag] of [
  ["classic", "classic", ""],
  ["classic", "containerd", " @soak"],
  ["containerd", "classic", " @soak"],
  ["containerd", "containerd", " @soak"],
] as const) {
  needsLab.describe(`uploads from the ${source} image store to the ${target} one${tag}`, () => {
    let lab: Lab;
    const scratch = useScratch("suite");
    let links: SshLink[] = [];
    let from: string;
    let engine: string;
    let lines: string[];

    before(async () => {
      lab = await Lab.start([stores[source], stores[target]]);
      const login = { port: 22, user: "root", identity: lab.identity, knownHosts: undefined };
      links = await Promise.all(
        lab.hosts.map(({ n, address, hostKey }) =>
          SshLink.open({ key: `h${n}`, login: { ...login, address, hostKey } }),
        ),
      );
      from = links[0]!.engine;
      engine = links[1]!.engine;
    });
    beforeEach(() => void (lines = []));
    after(async () => {
      await Promise.all(links.map((link) => link.close()));
      await lab[Symbol.asyncDispose]();
    });

    /** Creates a layer with one file, which is named like the layer's archive. */
    const layer = (bytes = layerBytes): Promise<string> => {
      const name = uniqueName("layer");
      const file = scratch.file(name, randomBytes(bytes / 2).toString("hex"));
      return pack(scratch.path, `${file}.tar`, [name]);
    };
    const imageOf = async (...layers: string[]): Promise<Image> => {
      const reference = `mesos-matrix/${uniqueName("upload")}:0123456789ab`;
      await loadImage({ name: reference, architecture: "amd64", layers, config: { Cmd: [reference] } }, from);
      return { reference, id: (await findImage(reference, from))!.id };
    };
    const send = (image: Image, options: Partial<DeliveryOptions> = {}): Promise<Delivered> => {
      const onProgress = (line: string): void => void lines.push(line);
      return deliver(
        image,
        { key: "h2", engine },
        { onProgress, signal: undefined, registry: undefined, from, ...options },
      );
    };
    const received = async (): Promise<number> =>
      Number(/eth0:\s*(\d+)/.exec(await lab.host(2).must("cat", "/proc/net/dev"))?.[1]);
    /** Counts the bytes that arrive on the host's link. */
    const bytesOf = async (work: () => Promise<unknown>): Promise<number> => {
      const before = await received();
      await work();
      return (await received()) - before;
    };
    const assertUsable = async ({ reference }: Image, layers: readonly string[]): Promise<void> => {
      const list = 'c=$(docker create "$0") && docker export "$c" | tar -t && docker rm "$c"';
      const files = await lab.host(2).must("sh", "-c", list, reference);
      for (const one of layers) assert.ok(files.includes(path.basename(one, ".tar")), files);
    };

    it("sends only the missing layers, compressed, and none for an unchanged image", async () => {
      const base = await layer();
      const top = await layer();
      await send(await imageOf(base, await layer()));
      const second = await imageOf(base, top);
      const bytes = await bytesOf(() => send(second));
      assert.ok(bytes < 0.7 * layerBytes, `${bytes} bytes\n${lines.join("\n")}`);
      await assertUsable(second, [base, top]);
      assert.ok((await bytesOf(() => send(second))) < 10_000);
    });

    it("sends a shared layer once if several images leave together, and reports one total", async () => {
      const base = await layer();
      const images = [await imageOf(base, await layer()), await imageOf(base, await layer())];
      const bytes = await bytesOf(() => Promise.all(images.map((image) => send(image))));
      assert.ok(bytes < 3 * 0.7 * layerBytes, `${bytes} bytes\n${lines.join("\n")}`);
      assert.equal(lines.at(-1), "sending images to h2: 4 of 4 MB");
      for (const image of images) await assertUsable(image, [base]);
    });

    it("gives an image with a repeated layer the same id as docker save and docker load do", async () => {
      const base = await layer(100);
      const top = await layer(100);
      await send(await imageOf(base));
      const image = await imageOf(base, top, base);
      const { id } = await send(image);
      assert.doesNotMatch(lines.join("\n"), /whole image/);
      await docker(["rmi", image.reference], { engine });
      await sendPlainly(image, from, engine);
      assert.equal((await findImage(image.reference, engine))?.id, id);
    });

    it("sends the whole image if the host loses a layer in the meantime", async () => {
      const base = await layer();
      const top = await layer();
      const first = await imageOf(base);
      await send(first);
      const second = await imageOf(base, top);
      const onProgress = (line: string): void => {
        // The manifest follows the last layer, so the engine has not looked for the base yet.
        if (line.endsWith(": 2 of 2 MB") && !lines.includes(line))
          run("docker", "--host", engine, "rmi", first.reference);
        lines.push(line);
      };
      lines = [];
      await send(second, { onProgress });
      assert.match(lines.join("\n"), /h2: falling back to the whole image/);
      await assertUsable(second, [base, top]);
    });

    it("leaves no image and no files if it is interrupted, and succeeds the next time", async () => {
      const big = await layer(10 * layerBytes);
      const image = await imageOf(big);
      const images = (): Promise<string> => docker(["images", "--all", "--quiet"], { engine });
      const before = await images();
      const start = await received();
      const stop = new AbortController();
      {
        using _state = withEnv({ XDG_STATE_HOME: scratch.path });
        using _slow = lab.network.throttle(2, "4mbit");
        const refused = assert.rejects(send(image, { signal: stop.signal }), /interrupted/);
        await until("a part has arrived", async () => (await received()) - start > 500_000 || undefined);
        stop.abort(new Error("interrupted"));
        await refused;
      }
      assert.deepEqual((await images()).split("\n").sort(), before.split("\n").sort());
      assert.deepEqual(readdirSync(scratch.at("mesos-matrix", "uploads")), []);
      assert.equal((await send(image)).how, "sent");
      await assertUsable(image, [big]);
    });

    // BuildKit compresses the layers, and wraps the manifest in an index.
    it("sends only the new layer of an image that the engine has built @soak", async () => {
      const script = `mkdir -p /context && cd /context
        [ -e base ] || head -c ${layerBytes} /dev/urandom >base
        echo "$0" >top
        printf 'FROM scratch\\nCOPY base /\\nCOPY top /\\nCMD ["none"]' >Dockerfile
        docker build --tag "$0" .`;
      const built = async (reference: string): Promise<Image> => {
        await lab.host(1).must("sh", "-ec", script, reference);
        return { reference, id: (await findImage(reference, from))!.id };
      };
      await send(await built("mesos-matrix/built:000000000001"));
      const second = await built("mesos-matrix/built:000000000002");
      const bytes = await bytesOf(() => send(second));
      assert.ok(bytes < 0.1 * layerBytes, `${bytes} bytes\n${lines.join("\n")}`);
      await assertUsable(second, ["base", "top"]);
    });

    if (source === "containerd") return;
    it("sends a second Mesos version in at most a third of the bytes of the saved image @soak", async () => {
      const first = await mesosImage("1.8.1");
      const second = await mesosImage("1.11.0");
      await send(first, { from: undefined });
      const now = await bytesOf(() => send(second, { from: undefined }));
      const version = [
        "run",
        "--rm",
        "--network=none",
        "--entrypoint=mesos-master",
        second.reference,
        "--version",
      ];
      assert.match(await docker(version, { engine, timeout: 120 }), /1\.11\.0/);
      const whole = await bytesOf(() => sendPlainly(second, undefined, engine));
      assert.ok(now <= whole / 3, `${now} of ${whole} bytes`);
    }).timeout(900_000);
  });
}

async function mesosImage(version: string): Promise<Image> {
  const masters = { ...clusterSpec().masters, version, image: { kind: "apache" } } as const;
  const agents = [agentGroup({ version, image: masters.image })];
  return (await resolveImages(clusterSpec({ masters, agents }), quietOptions)).masters!;
}

/** Pipes `docker save` to `docker load`, as release 459712c7 does. */
async function sendPlainly({ reference }: Image, from: string | undefined, engine: string): Promise<void> {
  const { output } = dockerSource(["save", reference], { engine: from });
  await dockerStream(["load"], { engine, stdin: output, timeout: 600 });
}
