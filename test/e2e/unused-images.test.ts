import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { OwnEngine } from "../lab/own-engine";
import { needsRoot } from "../helpers/needs";
import { Scratch, succeeds } from "../helpers/harness";

describe("mesos-matrix gc --images", () => {
  needsRoot("start an engine whose images no other test uses").it(
    "counts shared layers once, and removes only our images that nothing needs",
    async () => {
      using scratch = new Scratch();
      // Name the socket, so that no DOCKER_HOST of the caller leads to another engine.
      await using engine = await OwnEngine.start({ images: false, socket: "/run/own.sock" });
      const docker = async (...args: string[]): Promise<string> => {
        const stdout = await succeeds(engine.run(["docker", ...args]));
        return stdout.trim();
      };
      const gc = async (...args: string[]): Promise<string> => {
        const stdout = await succeeds(engine.cli(["gc", "--out", scratch.path, ...args]));
        return stdout;
      };
      /** Builds an image with a layer of 1 MB for each letter. */
      const build = (layers: string, ...names: string[]): Promise<string> => {
        const steps = layers.split("").map((name) => `COPY ${name} /`);
        for (const name of layers) scratch.file(name, name.repeat(1e6));
        scratch.file("Dockerfile", ["FROM scratch", ...steps].join("\n"));
        return docker("build", "--quiet", ...names.map((name) => `--tag=mesos-matrix/${name}`), scratch.path);
      };
      await build("z", "debian:bookworm");
      await build("a", "programs:1");
      await docker("create", await build("ab", "apache:stopped"), "none");
      await docker("tag", await build("c", "base:1"), "theirs:1");
      const plan = {
        schema: 1,
        cluster: "far",
        hosts: [{ kind: "ssh" }],
        image: await build("d", "deb:far"),
      };
      const program = path.join(engine.folder, "state", "mesos-matrix", "programs", "far");
      mkdirSync(program, { recursive: true });
      writeFileSync(path.join(program, "plan.json"), JSON.stringify(plan));
      const images = (): Promise<string> => docker("image", "ls", "--all", "--format", "{{.ID}} {{.Tag}}");
      const needed = (await images()).split("\n").sort();
      await build("aef", "build:1", "build:1-mark", "container:1");
      await build("aeg", "build:2");
      await build("h", "install-tree:1");
      await build("hi", "carrier:1");

      assert.match(
        await gc("--dry-run"),
        /^unused images: 4, 5\.0 MB\n {2}build: 2, 3\.0 MB\n {2}carrier: 1, /m,
      );
      assert.match(await gc("--images", "--dry-run"), /^5\.0 MB in all$/m);
      assert.match(
        await gc("--images", "build"),
        /^(?:mesos-matrix\/build:\d: removed: .*\n){2}3\.0 MB in all\n$/,
      );
      const rest = JSON.parse(await gc("--images", "--json")) as { name: string; bytes: number }[];
      assert.deepEqual(
        rest.map(({ name, bytes }) => `${name} ${bytes}`),
        ["mesos-matrix/carrier:1 1000000", "mesos-matrix/install-tree:1 1000000"],
      );
      assert.deepEqual((await images()).split("\n").sort(), needed);
    },
  );
});
