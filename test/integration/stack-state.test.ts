// The contract of stack-state.ts, which every backend must keep.
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { mkdirSync, readdirSync, renameSync, truncateSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { text } from "node:stream/consumers";
import * as pulumi from "@pulumi/pulumi";
import { refreshAndRepair } from "../../automation/clusters/removal/deleted-machines";
import { useBackend } from "../../core/pulumi/backend-choice";
import { openStack, skipOutputs } from "../../core/pulumi/stack";
import { stackFolder } from "../../core/pulumi/stack-folder";
import { StackLockedError } from "../../core/pulumi/stack-lock";
import * as state from "../../core/pulumi/stack-state";
import { guardsIn, type StackState } from "../../core/pulumi/state";
import { packageRoot } from "../../core/system/paths";
import { runProgram, startProgram } from "../../core/system/program";
import { Scratch } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { PulumiCloud, tokenOf } from "../helpers/pulumi-cloud";
import { pulumiVariant } from "../helpers/pulumi-variant";
import { until } from "../helpers/until";
import { withEnv } from "../helpers/with-env";

interface Backend {
  readonly url: string;
  readonly env: Readonly<Record<string, string>>;
  /** Lists the names of its files. */
  readonly files: () => Promise<string[]> | string[];
  /** Replaces the state of its only stack, without the checks of an import. */
  readonly overwrite?: (deployment: StackState) => void;
  /** Makes it unreachable. */
  readonly stop: () => Promise<unknown> | undefined;
}

function folder(scratch: Scratch, isCompressed: boolean): Backend {
  const root = scratch.at("backend");
  mkdirSync(root);
  return {
    url: `file://${root}?metadata=skip`,
    env: { PULUMI_DIY_BACKEND_GZIP: String(isCompressed) },
    files: () =>
      readdirSync(root, { recursive: true, withFileTypes: true })
        .filter((one) => one.isFile())
        .map((one) => path.join(one.parentPath, one.name)),
    stop: () => {
      if (readdirSync(scratch.path).includes("backend")) renameSync(root, `${root}-away`);
      return undefined;
    },
  };
}

/** Starts moto on loopback, and uses the slim CLI that has Pulumi's S3 driver. */
async function s3(scratch: Scratch): Promise<Backend> {
  const load = (name: string): unknown =>
    createRequire(__filename)(path.join(packageRoot, "packages/toolchain/rigs", name));
  const { toolPrograms } = load("build-tools.js") as { toolPrograms: (name: string) => string };
  const server = startProgram(path.join(toolPrograms("moto"), "moto_server"), ["-H", "127.0.0.1", "-p", "0"]);
  let log = "";
  server.child.stderr?.on("data", (chunk: Buffer) => (log += chunk.toString()));
  const endpoint = await until("moto listens", () => /http:\/\/127\.0\.0\.1:\d+/.exec(log)?.[0]);
  assert.ok((await fetch(`${endpoint}/team`, { method: "PUT" })).ok);
  const login = {
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
    AWS_EC2_METADATA_DISABLED: "true",
  };
  return {
    url: `s3://team?region=us-east-1&use_path_style=true&endpoint=${endpoint}`,
    env: {
      ...login,
      AWS_MAX_ATTEMPTS: "1",
      MESOS_MATRIX_PULUMI_ROOT: pulumiVariant("s3Pulumi", scratch.path),
    },
    files: async () => (await text((await fetch(`${endpoint}/team`)).body!)).match(/(?<=<Key>)[^<]+/g) ?? [],
    stop: () => (server.child.kill(), server.ended),
  };
}

/** Starts the imitation of Pulumi Cloud, and uses the slim CLI that has Pulumi's client for it. */
async function service(scratch: Scratch): Promise<Backend> {
  const cloud = await PulumiCloud.start();
  let stopped: Promise<void> | undefined;
  return {
    url: cloud.url,
    env: {
      ...cloud.fence,
      PULUMI_ACCESS_TOKEN: tokenOf("ann"),
      PULUMI_CREDENTIALS_PATH: scratch.at("login"),
      MESOS_MATRIX_PULUMI_ROOT: pulumiVariant("cloudPulumi", scratch.path),
    },
    files: () => [...cloud.stacks.keys()],
    overwrite: (deployment) => cloud.stacks.forEach((stack) => (stack.deployment = deployment)),
    stop: () => (stopped ??= cloud[Symbol.asyncDispose]()),
  };
}

const backends: Record<string, (scratch: Scratch) => Backend | Promise<Backend>> = {
  "a folder": (scratch) => folder(scratch, false),
  "a compressed folder @long": (scratch) => folder(scratch, true),
  "S3 @long": s3,
  "Pulumi Cloud @long": service,
};

for (const [kind, start] of Object.entries(backends))
  describe(`a stack's state in ${kind}`, function () {
    this.timeout(180_000);
    inOrder(this);
    const name = "contract";
    const isCloud = start === service;
    let scratch: Scratch;
    let backend: Backend;
    let environment: Disposable;
    const onMachine = (machine: string, passphrase = "team"): Disposable =>
      withEnv({ XDG_STATE_HOME: scratch.at(machine), PULUMI_CONFIG_PASSPHRASE: passphrase });
    const read = async (): Promise<state.KnownStack> => {
      const answer = await state.readStack(name, backend.url);
      assert.ok(answer.kind === "found" && answer.copy === undefined, JSON.stringify(answer));
      return { name, state: answer.state };
    };

    before(async () => {
      scratch = new Scratch();
      backend = await start(scratch);
      environment = withEnv({
        ...backend.env,
        PULUMI_BACKEND_URL: backend.url,
        XDG_STATE_HOME: scratch.at("ann"),
        PULUMI_CONFIG_PASSPHRASE: "team",
        PULUMI_CONFIG_PASSPHRASE_FILE: undefined,
      });
    });
    after(async () => {
      using _ = scratch;
      environment[Symbol.dispose]();
      useBackend(name, undefined);
      await backend.stop();
    });

    it("is absent until it is created, and is then listed and read", async () => {
      assert.deepEqual(await state.readStack(name, backend.url), { kind: "absent" });
      const { stack } = await openStack(name, () => {
        new pulumi.ComponentResource("test:index:Data", "data", {}, { protect: true });
        return Promise.resolve({});
      });
      skipOutputs(stack);
      await stack.up();
      const listed = isCloud ? `ann/mesos-matrix/${name}` : name;
      assert.deepEqual(await state.listStacks(backend.url), [{ name: listed, current: false }]);
      assert.deepEqual(guardsIn((await read()).state.resources), [{ name: "data data", option: "protect" }]);
      assert.equal(
        (await backend.files()).some((file) => file.endsWith(".gz")),
        kind.includes("compressed"),
      );
    });

    if (isCloud)
      it("keeps the service's key on a colleague's machine, whatever the passphrase", async () => {
        const before = await read();
        assert.match(JSON.stringify(before.state.secrets_providers), /"type":"service"/);
        using _ = onMachine("bob", "wrong");
        const { stack } = await openStack(name, () => {
          new pulumi.ComponentResource("test:index:Data", "data", {}, { protect: true });
          return Promise.resolve({ word: pulumi.secret("swordfish") });
        });
        assert.equal((await stack.up()).outputs.word?.value, "swordfish");
        const after = (await read()).state;
        assert.deepEqual(after.secrets_providers, before.state.secrets_providers);
        assert.ok(!JSON.stringify(after).includes("swordfish"));
      });
    else
      it("is never re-keyed, although it has no secret yet, and a wrong passphrase leaves no trace", async () => {
        const before = await read();
        {
          using _ = onMachine("bob", "wrong");
          const { stack } = await openStack(name, () => Promise.resolve());
          await assert.rejects(stack.up(), /incorrect passphrase/);
          assert.deepEqual(await read(), before);
          // An earlier release left the salt of a wrong passphrase here.
          writeFileSync(path.join(stackFolder(name), `Pulumi.${name}.yaml`), "encryptionsalt: v1:other\n");
        }
        using _ = onMachine("bob");
        await state.claimStack(before);
        assert.deepEqual((await read()).state.secrets_providers, before.state.secrets_providers);
      });

    if (isCloud)
      it("stays locked after its update is killed, until the user runs the command that we print", async () => {
        const known = await read();
        const events = new EventEmitter();
        const { stack } = await openStack(name, async () => {
          events.emit("running");
          await once(events, "killed");
        });
        const update = assert.rejects(stack.up(), /SIGKILL/);
        await once(events, "running");
        process.kill(Number(/pulumi-(\d+)/.exec(readdirSync(stackFolder(name)).join())?.[1]), "SIGKILL");
        events.emit("killed");
        await update;
        const error = await state.claimStack(known).catch((thrown: unknown) => thrown);
        assert.ok(error instanceof StackLockedError, String(error));
        const command = error.message.split("\n").at(-1) ?? "";
        assert.match(command, / cancel --yes .* --stack ann\/mesos-matrix\/contract$/);
        const env = { PULUMI_ACCESS_TOKEN: undefined, PULUMI_CREDENTIALS_PATH: undefined };
        const { code, stderr } = await runProgram("sh", ["-c", command], { env, timeout: 60 });
        assert.equal(code, 0, stderr);
        await state.claimStack(known);
      });
    else
      it("stays locked while its update runs, and after that is killed, only its own machine releases it", async () => {
        const known = await read();
        const events = new EventEmitter();
        const { stack } = await openStack(name, async () => {
          events.emit("running");
          await once(events, "killed");
        });
        const update = assert.rejects(stack.up(), /SIGKILL/);
        // If the update ends before it runs the program, fail with its error.
        await Promise.race([once(events, "running"), update]);
        const refusal = async (machine: string): Promise<string> => {
          using _ = onMachine(machine);
          const error = await state.claimStack(known).catch((thrown: unknown) => thrown);
          assert.ok(error instanceof StackLockedError, String(error));
          return error.message;
        };
        process.kill(Number(/process (\d+)/.exec(await refusal("ann"))?.[1]), "SIGKILL");
        events.emit("killed");
        await update;
        assert.match(await refusal("bob"), /is working on the stack contract\n.*\n.* cancel --yes /);
        await state.claimStack(known);
      });

    if (kind.includes("folder"))
      it("gives its newest copy if it was cut off, and takes that back", async () => {
        const { resources } = (await read()).state;
        const file = (await backend.files()).find((one) => /stacks\/.*\.json(?:\.gz)?$/.test(one));
        truncateSync(file ?? "", 100);
        const answer = await state.readStack(name, backend.url);
        assert.ok(answer.kind === "found" && answer.copy !== undefined, JSON.stringify(answer));
        await state.restoreState({ name, state: answer.state });
        assert.deepEqual((await read()).state.resources, resources);
      });

    if (isCloud)
      it("is refreshed although an older CLI has left a dangling replaceWith in it", async () => {
        const known = await read();
        const gone = `urn:pulumi:${name}::mesos-matrix::test:index:Machine::gone`;
        const resources = known.state.resources!.map((one) =>
          one.protect ? { ...one, replaceWith: [gone] } : one,
        );
        backend.overwrite?.({ ...known.state, resources });
        await assert.rejects(state.claimStack(known), /integrity/);
        await refreshAndRepair(known, "**::no-such-resource");
        assert.equal((await read()).state.resources?.length, resources.length);
        await state.claimStack(known);
      });

    it("is not destroyed while a resource is protected, and afterwards leaves no file", async () => {
      const known = await read();
      await assert.rejects(state.destroyStack(known, true), /cannot be deleted\s+because it is protected/);
      await state.editState(known, (all) => ({
        ...all,
        resources: all.resources!.map((one) => ({ ...one, protect: false })),
      }));
      if (!(await state.destroyStack(known, !kind.includes("compressed")))) await state.removeStack(known);
      assert.deepEqual(await state.readStack(name, backend.url), { kind: "absent" });
      assert.deepEqual(
        (await backend.files()).filter((file) => file.includes(name)),
        [],
      );
    });

    it("is unknown, and not absent, while the backend is away", async () => {
      await backend.stop();
      for (const answer of [await state.readStack(name, backend.url), await state.listStacks(backend.url)])
        assert.match(JSON.stringify(answer), /"kind":"unknown","why":"cannot read the stack/);
    });
  });
