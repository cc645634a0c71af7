// A worker loads these patches, one of which keeps secrets out of the events.
import "../../core/system/patches";
// These tests cover the Pulumi internals that mesos-matrix uses (see docs/contributing/outside-services.md). They fail if
// a new Pulumi release changes those internals.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { Stack } from "@pulumi/pulumi/automation";
import { backendOf, localBackend } from "../../core/pulumi/backend-choice";
import { StateFiles } from "../../core/pulumi/state-files";
import { ownState } from "../../core/pulumi/program-state";
import { openStack, skipOutputs } from "../../core/pulumi/stack";
import { tryReadText } from "../../core/system/try-read";
import { forgetStack } from "../helpers/forget-stack";
import type { StackState } from "../../core/pulumi/state";
import { ImageDelivery } from "../../components/hosts/image-delivery";
import { useScratch } from "../helpers/scratch";
import { withEnv } from "../helpers/with-env";
import { uniqueName } from "../helpers/harness";

const filesOf = (name: string): StateFiles =>
  StateFiles.of(backendOf(name), name) ?? assert.fail("not a folder");
const lockHolder = (name: string): number | undefined => filesOf(name).locks()[0]?.holder?.pid;
const readStateFile = (name: string): StackState | undefined =>
  filesOf(name).read() as StackState | undefined;

describe("Pulumi (internals that mesos-matrix relies on)", () => {
  const name = uniqueName("internals");
  const [imageHere, imageThere] = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`) as [string, string];
  let environment: Disposable;
  const scratch = useScratch("suite");
  let stack: Stack;
  /** What the program observed in each of its three runs: a preview, an update and another preview. */
  const runs: { image?: string; holder: string; types: string[] }[] = [];

  const program = async (): Promise<void> => {
    const pid = lockHolder(name);
    const run: (typeof runs)[number] = {
      holder: pid === undefined ? "" : readFileSync(`/proc/${pid}/cmdline`, "utf8"),
      types: (await ownState())
        .filter(({ outputs }) => outputs?.stdout === imageThere)
        .map(({ type }) => type),
    };
    runs.push(run);
    const login = {
      address: "127.0.0.1",
      port: 22,
      user: "jane",
      identity: undefined,
      hostKey: undefined,
      knownHosts: undefined,
    };
    const { id } = new ImageDelivery("image", {
      id: imageHere,
      reference: "example",
      // This stub replaces the image upload, which is not under test here.
      program: scratch.file("deliver.js", `console.log("${imageThere}");`),
      registry: undefined,
      host: { kind: "ssh", key: "h1", ip: "127.0.0.1", login },
      connection: { engine: undefined },
    });
    pulumi.output(id).apply((image) => (run.image = image));
  };

  before(async () => {
    environment = withEnv({ XDG_STATE_HOME: scratch.path, PULUMI_BACKEND_URL: undefined });
    process.env.PULUMI_BACKEND_URL = localBackend();
    assert.equal(filesOf(name).read(), "absent");
    ({ stack } = await openStack(name, program));
    await stack.preview();
    await stack.up({ showSecrets: false });
    await stack.preview();
  });
  after(async () => {
    await forgetStack(name);
    environment[Symbol.dispose]();
  });

  it("exposes `Output.isKnown`, which shows whether a value is known during a preview", () => {
    assert.deepEqual(
      runs.map(({ image }) => image),
      [imageHere, imageThere, imageThere],
    );
  });

  it("lets a program read the outputs of its own stack's resources", () => {
    assert.deepEqual(
      runs.map(({ types }) => types),
      [[], [], ["command:local:Command"]],
    );
  });

  it("writes a lock file that identifies the process running an update", () => {
    assert.match(runs[1]?.holder ?? "", /pulumi\0up\0/);
    assert.equal(lockHolder(name), undefined);
  });

  it("keeps a state file whose resources match the output of `pulumi stack export`", async () => {
    const { resources = [] } = (await stack.exportStack()).deployment as StackState;
    assert.ok(resources.length > 2);
    assert.deepEqual(readStateFile(name)?.resources, resources);
  });

  it("reads an update's outputs and summary through public methods, which we override", async () => {
    const other = uniqueName("skipped");
    const { stack: quiet } = await openStack(other, () => Promise.resolve({ word: "kept" }));
    skipOutputs(quiet);
    const { outputs, summary } = await quiet.up();
    assert.deepEqual({ outputs, summary }, { outputs: {}, summary: undefined });
    assert.deepEqual(readStateFile(other)?.resources?.[0]?.outputs, { word: "kept" });
    await forgetStack(other);
  });

  it("runs every command through `PulumiCommand.run`", async () => {
    await assert.rejects(stack.getConfig("absent"), { message: /^pulumi config failed: [^\n]*absent/ });
  });

  it("leaves no files behind after mesos-matrix removes a stack", async () => {
    const traces = (): string[] =>
      readdirSync(filesOf(name).root, { recursive: true, encoding: "utf8" }).filter((file) =>
        file.includes(name),
      );
    const workspaces = path.join(process.env.PULUMI_HOME ?? path.join(os.homedir(), ".pulumi"), "workspaces");
    const selections = readdirSync(workspaces)
      .map((file) => path.join(workspaces, file))
      .filter((file) => mentions(file, name));
    assert.notDeepEqual(traces(), []);
    assert.equal(selections.length, 1);
    await forgetStack(name);
    assert.deepEqual([...traces(), ...selections.filter((file) => existsSync(file))], []);
  });
});

/**
 * Whether a file contains the text. Read errors are ignored, because other tests may remove their files at
 * any time.
 */
function mentions(file: string, text: string): boolean {
  return tryReadText(file)?.includes(text) === true;
}

describe("the Pulumi update event stream", () => {
  it("omits secret resource outputs", async () => {
    const name = uniqueName("events");
    const secret = "correct-horse-battery";
    const { stack } = await openStack(name, () => {
      const printed = new command.local.Command(
        "print",
        { create: "printenv WORD", environment: { WORD: pulumi.secret(secret) }, logging: "none" },
        { additionalSecretOutputs: ["stdout"] },
      );
      return Promise.resolve({ word: printed.stdout });
    });
    try {
      const events: string[] = [];
      const { outputs } = await stack.up({ onEvent: (event) => events.push(JSON.stringify(event)) });
      assert.equal(outputs.word?.value, secret);
      assert.ok(events.some((event) => event.includes("resOutputsEvent")));
      assert.deepEqual(
        events.filter((event) => event.includes(secret)),
        [],
      );
    } finally {
      await stack.destroy();
      await forgetStack(name);
    }
  });
});
