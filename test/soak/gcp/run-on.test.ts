import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import * as path from "node:path";
import { prepareRecorder } from "../../../automation/observation/recorder/image";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { docker } from "../../../core/engine/docker";
import { localBase } from "../../../core/images/debian-base";
import { apacheImage, programsImage } from "../../../core/images/sources/apache/apache";
import { zookeeperImage } from "../../../core/images/sources/zookeeper";
import { killTree } from "../../helpers/borrower";
import { quietOptions } from "../../helpers/harness";
import { deleteInstance, type Instance } from "./api/instances";
import { nameOf, pathOf, projectId, region } from "./api/project";
import { inserts, start, testBegins } from "./matrix";
import { exits, Rig, target } from "./rig";

const versions = ["1.8.1", "1.11.0"];
const lifeOf = ({ scheduling }: Instance): number =>
  Number((scheduling as { maxRunDuration: { seconds: string } }).maxRunDuration.seconds);

describe("runOn with Google Cloud", () => {
  const rig = new Rig();
  const runOn = { ...target, spot: true, count: 1 };
  before(async () => {
    const recorder = await prepareRecorder(undefined, quietOptions);
    assert.ok("image" in recorder);
    const images = [
      ...(await Promise.all(versions.map((version) => apacheImage(version, quietOptions)))),
      ...[
        await zookeeperImage({ version: undefined }, quietOptions),
        await programsImage(quietOptions),
        recorder.image,
      ],
    ];
    const { folder } = rig.user();
    const references = [localBase, ...images.map(({ reference }) => reference)];
    await docker(["save", "--output", path.join(folder, "images.tar"), ...references], { timeout: 300 });
    rig.api.project.preload = folder;
  });
  beforeEach(() => rig.api.writes.splice(0));
  afterEach(async () => {
    rig.api.project.restrictions = {};
    assert.deepEqual(await rig.inventory(), []);
  });

  it("replaces a machine that is deleted or hangs, and gives every cell its verdict", async () => {
    const user = rig.user();
    const { project } = rig.api;
    const begun = path.join(user.folder, "begun");
    const hold = user.file("hold", "");
    const run = start(user, "run", { runOn }, versions, "--concurrency=1");
    await testBegins(user, run);
    const first = rig.instances[0]!;

    project.restrictions = { exhaustedZones: [nameOf(first.zone)] };
    await deleteInstance(project, pathOf(first.selfLink));
    rmSync(begun);
    await testBegins(user, run);
    const second = rig.instances[0]!;
    assert.equal(nameOf(second.zone), `${region}-c`);
    assert.ok(lifeOf(second) < lifeOf(first), "the new machine outlives the pool's ttl");

    project.restrictions = {};
    await project.machines.get(pathOf(second.selfLink))?.host.powerOff();
    rmSync(begun);
    await testBegins(user, run);
    assert.notEqual(rig.instances[0]?.id, second.id);

    rmSync(hold);
    const output = await exits(0, run.ended);
    const { cells } = readRunReport(path.dirname(/^report: (.+)$/m.exec(output)?.[1] ?? assert.fail(output)));
    assert.deepEqual(
      cells.map(({ verdict }) => verdict),
      ["passed", "passed"],
    );
    assert.doesNotMatch(output, /could not be removed|is back/);
    assert.doesNotMatch(await exits(0, user.cli("ls")), /hosts-|h1/);
  });

  it("keeps one machine for all steps of bisect", async () => {
    const search = start(rig.user(), "bisect", { runOn }, versions, "--good=1.8.1", "--bad=1.11.0");
    assert.match(await exits(1, search.ended), /1\.8\.1 +passed[^]*1\.11\.0 +passed/);
    assert.equal(inserts(rig), 1);
  });

  it("leaves nothing after SIGKILL and a gc from a new state folder, and no record after a gc here", async () => {
    const user = rig.user();
    user.file("hold", "");
    const run = start(user, "run", { runOn }, ["1.11.0"]);
    await testBegins(user, run);
    killTree(run.child.pid!);
    const { stderr } = await run.ended;
    await exits(0, rig.user().cli("gc", "--project", projectId));
    assert.deepEqual(await rig.inventory(), []);
    await exits(0, user.cli("gc", /hosts-\w+/.exec(stderr)?.[0] ?? ""));
    assert.doesNotMatch(await exits(0, user.cli("ls")), /hosts-|h1/);
  });
});
