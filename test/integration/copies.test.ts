// The scripts behind the copies on another machine. They work the same on this machine's engine.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { chmodSync, rmSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { RunSources } from "../../automation/runs/prepare/run-sources";
import { bindMountArgs, docker } from "../../core/engine/docker";
import { listContainers, listVolumes } from "../../core/engine/docker-queries";
import { fillCopy, planCopies, type PlannedCopy, restoreCopies } from "../../core/images/copies/cluster-copy";
import { removeSent, senderFor, sendFolder } from "../../core/images/copies/send";
import { removeVolumes } from "../../core/images/copies/volumes";
import { watchCopy } from "../../core/images/copies/watch";
import { localBase } from "../../core/images/debian-base";
import { LABEL } from "../../core/model/labels";
import { quietOptions, uniqueName } from "../helpers/harness";
import { eventually } from "../helpers/mesos";
import { useScratch } from "../helpers/scratch";
import { clusterSpec } from "../unit/fixtures";

describe("a cluster's copy of a folder", function () {
  this.timeout(180_000);
  const project = useScratch();
  let name: string;
  let lines: string[];
  const options = { ...quietOptions, onProgress: (line: string) => void lines.push(line) };
  const ofCluster = () => listVolumes({ label: [`${LABEL.cluster}=${name}`] });

  beforeEach(() => ([name, lines] = [uniqueName("copies"), []]));
  afterEach(async () => {
    await removeSent(name);
    await removeVolumes((await ofCluster()).map(({ Name }) => Name));
  });

  /** Does what a run does for a warm cluster. */
  async function provide(top = project.path): Promise<PlannedCopy> {
    await using sources = new RunSources();
    const [copy] = planCopies({ ...clusterSpec(), name }, [
      await sendFolder(top, sources.folder(top, []), senderFor(name), options),
    ]);
    await fillCopy(copy!, { labels: { [LABEL.cluster]: name }, isRestorable: true }, options);
    await removeSent(name);
    return copy!;
  }
  const inContainer = (source: string, script: string, readOnly = false): Promise<string> =>
    docker(
      [
        "run",
        "--rm",
        "--network",
        "none",
        ...bindMountArgs({ source, target: "/m", readOnly }),
        localBase,
        "sh",
        "-ec",
        script,
      ],
      {
        timeout: 120,
      },
    );
  const listing = (source: string): Promise<string> =>
    inContainer(
      source,
      "cd /m; find . -printf '%p %y %m %l\\n' | sort; find . -type f -exec md5sum {} + | sort",
    );

  it("follows edits by sending only those, and loses a test's writes in a reset", async () => {
    project.file("large", randomBytes(3e6));
    for (const file of ["edited", "gone/a", "kind", "-odd\n name", `${"long/".repeat(40)}a`])
      project.file(file, "1");
    symlinkSync("copy", project.at("link"));
    const first = await provide();
    assert.equal(await listing(first.path), await listing(project.path));

    chmodSync(project.file("edited", "2"), 0o700);
    for (const file of ["gone", "kind", "link"]) rmSync(project.at(file), { recursive: true });
    project.file("kind/now a folder", "2");
    symlinkSync("copy/other", project.at("link"));
    const second = await provide();
    const expected = await listing(project.path);
    assert.deepEqual([second.path, await listing(second.path)], [first.path, expected]);
    assert.deepEqual(
      lines.map((line) => /^sending (\d+) MB/.exec(line)?.[1]),
      ["3", "0"],
    );

    const inode = (): Promise<string> => inContainer(second.path, "stat -c '%i %z' /m/large");
    const untouched = await inode();
    for (const script of [
      "rm edited; touch written; tee ./-odd* <large >/dev/null; chmod 700 long/long; ln -sfn other link",
      "mv kind swapped; mv long kind; mv swapped long; cp -p edited old; echo 3 >edited; touch -r old edited",
    ]) {
      await inContainer(second.path, `cd /m; ${script}`);
      await restoreCopies(
        (await ofCluster()).map(({ Name, Labels }) => ({ name: Name, labels: Labels! })),
        options,
      );
      assert.equal(await listing(second.path), expected);
    }
    assert.equal(await inode(), untouched);
  });

  it("shares its unchanged files with the next upload, which leaves its own files as they are", async () => {
    for (const file of ["same", "edited"]) project.file(file, "1");
    const original = path.join((await provide()).path, "..", "original");
    const before = await listing(original);

    chmodSync(project.file("edited", "2"), 0o700);
    await using sources = new RunSources();
    const sent = await sendFolder(project.path, sources.folder(project.path, []), senderFor(name), options);
    const upload = path.join(sent.mountpoint, "copy");
    assert.equal(await inContainer(upload, "cd /m; stat -c '%n %h' same edited"), "same 2\nedited 1\n");
    assert.deepEqual([await listing(upload), await listing(original)], [await listing(project.path), before]);
  });

  it("shows what containers read through a read-only mount, and what they write", async () => {
    for (const file of ["read", "unread", "alone", "listed/a", "deleted"]) project.file(file, "1");
    const copy = await provide();
    const end = await watchCopy(copy, options);
    await inContainer(copy.path, "cat /m/read; ls /m/listed", true);
    await inContainer(`${copy.path}/alone`, "cat /m", true);
    await inContainer(copy.path, "rm /m/deleted; mkdir /m/new; echo >/m/new/file");
    assert.deepEqual(await end(), {
      seen: { read: new Set(["read", "alone"]), listed: new Set(["listed"]) },
      written: ["new/file"],
      changedFolders: ["", "new"],
      deleted: ["deleted"],
    });
  });

  it("can be a single file @long", async () => {
    const file = project.file("conf", "1");
    await provide(file);
    project.file("conf", "2");
    const copy = await provide(file);
    const end = await watchCopy(copy, options);
    assert.equal(await inContainer(copy.path, "cat /m", true), "2");
    assert.deepEqual((await end()).seen?.read, new Set([""]));
  });

  it("leaves no volume if its upload is interrupted @long", async () => {
    project.file("large", randomBytes(100e6));
    const stop = new AbortController();
    await using sources = new RunSources();
    const sending = sendFolder(project.path, sources.folder(project.path, []), senderFor(name), {
      ...options,
      signal: stop.signal,
    });
    const isOurs = { label: [`mesos-matrix.sent-by=${name}`] };
    await eventually("the upload", 60, async () => {
      const volume = (await listVolumes(isOurs)).map(({ Name }) => Name);
      return volume.length > 0 ? (await listContainers({ volume, status: ["running"] }))[0] : undefined;
    });
    stop.abort();
    await assert.rejects(sending);
    await removeSent(name);
    assert.deepEqual(await listVolumes(isOurs), []);
  });
});
