import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { installTreeImage } from "../../core/images/sources/install-tree/install-tree";
import { docker } from "../../core/engine/docker";
import { forbidDocker, quietOptions, Scratch, uniqueName } from "../helpers/harness";
import { withEnv } from "../helpers/with-env";

/**
 * A fixture that imitates the output of `make install DESTDIR=...` for Mesos. Its programs link to one
 * library inside the install tree and one system library.
 */
class SmallTree extends Scratch {
  readonly folder = this.at("tree");
  /** A folder that simulates the system's library directory. */
  readonly borrowed = this.at("borrowed");
  readonly marker = uniqueName("tree");

  constructor() {
    super();
    for (const folder of ["usr/local/sbin", "usr/local/lib", "usr/local/include"])
      mkdirSync(path.join(this.folder, folder), { recursive: true });
    mkdirSync(this.borrowed);
    const lib = path.join(this.folder, "usr/local/lib");
    this.library("libborrowed.so.1", this.borrowed, "int borrowed(void) { return 40; }");
    this.library("libown.so.1", lib, "int own(void) { return 2; }");
    symlinkSync("libown.so.1", path.join(lib, "libown.so"));
    const main = `#include <stdio.h>
int own(void); int borrowed(void);
int main(void) { printf("${this.marker} says %d\\n", own() + borrowed()); return 0; }`;
    const program = path.join(this.folder, "usr/local/sbin/mesos-master");
    this.compile(["-o", program, "-x", "c", this.file("main.c", main), "-x", "none"], lib, "own");
    symlinkSync("mesos-master", path.join(this.folder, "usr/local/sbin/mesos-agent"));
    chmodSync(this.file("tree/usr/local/include/mesos.h", "/* of no use to a process */\n"), 0o644);
  }

  /** Builds the tree's image, with the fake system library on the linker's path. */
  async image(
    role: "master" | "agent" = "master",
    options = quietOptions,
  ): ReturnType<typeof installTreeImage> {
    const source = { kind: "installTree", folder: this.folder, base: undefined } as const;
    using _ = withEnv({ LD_LIBRARY_PATH: this.borrowed });
    return await installTreeImage(source, role, "1.11.0", options);
  }

  private library(name: string, folder: string, text: string): void {
    const source = this.file(`${name}.c`, text);
    execFileSync("gcc", ["-shared", "-fPIC", `-Wl,-soname,${name}`, "-o", path.join(folder, name), source]);
  }

  private compile(args: readonly string[], lib: string, own: string): void {
    const borrowed = path.join(this.borrowed, "libborrowed.so.1");
    execFileSync("gcc", [...args, path.join(lib, `lib${own}.so`), borrowed]);
  }
}

describe("an image built from a `make install` tree", function () {
  it("contains the installed programs and the libraries that they need", async () => {
    using tree = new SmallTree();
    const image = await tree.image();
    try {
      assert.match(image.reference, /^mesos-matrix\/install-tree:[0-9a-f]{12}$/);
      assert.equal(image.source, "installTree");
      for (const program of ["mesos-master", "mesos-agent"])
        assert.equal(await docker(["run", "--rm", image.id, program]), `${tree.marker} says 42\n`);
      const files = await docker([
        "run",
        "--rm",
        image.id,
        "ls",
        "/usr/local",
        "/usr/local/lib/mesos-matrix",
      ]);
      assert.match(files, /libborrowed\.so\.1/);
      assert.doesNotMatch(files, /libc\.so/);
      assert.doesNotMatch(await docker(["run", "--rm", image.id, "find", "/usr/local/include"]), /mesos\.h/);
      // Building the same install tree again must produce the same image.
      assert.equal((await tree.image("agent")).id, image.id);
    } finally {
      await docker(["rmi", "--force", image.id]);
    }
  });

  it("works for non-root users even if it was built with a strict umask @long", async () => {
    const umask = process.umask(0o077);
    using _ = { [Symbol.dispose]: () => void process.umask(umask) };
    using tree = new SmallTree();
    const { reference, id } = await tree.image();
    const asNobody = () => docker(["run", "--rm", "--user", "65534", reference, "mesos-master"]);
    const ids = [id];
    try {
      assert.match(await asNobody(), /says 42/);
      using earlier = new Scratch();
      earlier.file("Dockerfile", `FROM ${reference}\nRUN chmod -R o= /usr/local /etc/ld.so.conf.d\n`);
      await docker(["build", "--tag", reference, earlier.path], { timeout: 120 });
      const progress: string[] = [];
      ids.unshift(
        (await tree.image("master", { ...quietOptions, onProgress: (line) => void progress.push(line) })).id,
      );
      assert.notEqual(ids[0], id, "the rebuilt image has a new id");
      assert.match(progress.join(), /only root can use .*--refresh-images/);
      ids.unshift((await tree.image("master", { ...quietOptions, refresh: true })).id);
      assert.match(await asNobody(), /says 42/);
    } finally {
      for (const one of ids) await docker(["rmi", "--force", one]).catch(() => undefined);
    }
  });

  it("fails early with a list of missing libraries and the files that need them", async () => {
    using tree = new SmallTree();
    rmSync(path.join(tree.folder, "usr/local/lib/libown.so.1"));
    rmSync(path.join(tree.borrowed, "libborrowed.so.1"));
    const { env, called } = forbidDocker(tree);
    using _ = withEnv(env);
    await assert.rejects(tree.image(), (error: Error) => {
      assert.match(
        error.message,
        /libborrowed\.so\.1 \(usr\/local\/sbin\/mesos-agent, usr\/local\/sbin\/mesos-master\)/,
      );
      assert.match(error.message, /libown\.so\.1 \(/);
      assert.match(error.message, /install the packages that provide them/);
      return true;
    });
    await assert.rejects(docker(["version"]), "the stand-in for docker is asked");
    rmSync(tree.at("called"));
    await assert.rejects(tree.image());
    assert.equal(called(), false);
  });

  it("fails if the folder is missing or contains no Mesos", async () => {
    using tree = new SmallTree();
    rmSync(path.join(tree.folder, "usr/local/sbin/mesos-master"));
    await assert.rejects(tree.image(), /has no mesos-master in sbin or bin\n.*make install DESTDIR/);
    rmSync(tree.folder, { recursive: true });
    await assert.rejects(tree.image(), /there is no folder .*tree\ncreate it with make install DESTDIR=/);
  });
});
