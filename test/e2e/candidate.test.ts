import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../../core/images/debian-base";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { readRunReport } from "../../automation/runs/results/run-folder";
import { docker } from "../../core/engine/docker";
import { inOrder } from "../helpers/in-order";
import { addressOf } from "../helpers/mesos";
import { clusterdPackage, PackageRepository } from "../helpers/package-repository";
import { TestStack } from "../helpers/stack";
import { derived, derivedContext, derivedTree, releaseCommit } from "../helpers/derived-candidate";
import {
  cli,
  labelled,
  quietOptions,
  Scratch,
  uniqueName,
  vendorMesos,
  type Ended,
} from "../helpers/harness";
import { needsClusters } from "../helpers/needs";

needsClusters(2).describe(
  "a candidate that is newer than the table, derived from real Mesos 1.11.0",
  function () {
    this.timeout(1_200_000);
    const scratch = new Scratch();
    const repository = `mesos-matrix-test/${uniqueName("derived")}`;
    const reference = `${repository}:${derived.tag}`;
    const candidate = { version: derived.tag, image: { custom: { repository, tag: derived.tag } } };

    before(async () => {
      await docker(["build", "--quiet", "--tag", reference, await derivedContext(scratch)], { timeout: 300 });
    });
    after(async () => {
      await docker(["rmi", reference], { ignoreError: /no such image/i });
      scratch[Symbol.dispose]();
    });

    /** Runs the sample framework, and returns the run's folder too. */
    const run = async (
      mesos: readonly unknown[],
      cluster = {},
      test = {},
    ): Promise<Ended & { folder: string }> => {
      const name = uniqueName("vote");
      const matrix = {
        ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix" },
        cluster: { mesos: { image: "apache" }, timings: "fast", ...cluster },
        axes: { mesos },
        test: { command: ["node", "examples/node-framework/main.js"], ...test },
      };
      const out = scratch.at(name);
      const ended = await cli(["run", scratch.file(`${name}.yaml`, JSON.stringify(matrix)), "--out", out], {
        seconds: 900,
      });
      return {
        ...ended,
        folder: path.join(out, readdirSync(out).find((one) => /^[0-9a-f]{8}$/.test(one)) ?? ""),
      };
    };

    it("passes beside 1.11.0 in one run, whose report names both commits", async () => {
      const { code, stdout, stderr, folder } = await run(["1.11.0", candidate]);
      assert.equal(code, 0, stdout + stderr);
      assert.match(stdout, /mesos=1\.12\.0-rc1 +passed/);
      assert.equal(stderr.match(/is not in our tables, so the rules of master/g)?.length, 1, stderr);
      const report = readFileSync(path.join(folder, "report.md"), "utf8");
      for (const commit of [releaseCommit, derived.commit]) assert.ok(report.includes(commit), report);
      assert.match(report, /^### What changed\n\n`mesos=1\.12\.0-rc1`\n\n```text\n.* mesos=1\.11\.0/m);
    });

    it("is not started with a misspelt flag, and the message has the name from its --help", async () => {
      const { code, stdout, stderr } = await run([candidate], { flags: { max_concluded_framework: 7 } });
      assert.equal(code, 3, stdout + stderr);
      assert.match(
        stdout,
        new RegExp(`no flag --max_concluded_framework\\s+did you mean ${derived.flag}\\?`),
      );
      assert.doesNotMatch(stderr, /: create$/m);
    });

    it("fails the readiness check under another version's name, with both in the message @soak", async () => {
      const { code, stdout, stderr } = await run([{ ...candidate, version: "1.11.1" }]);
      assert.equal(code, 1, stdout + stderr);
      assert.match(stdout, /(?:master|agent)-1 runs Mesos 1\.12\.0, but 1\.11\.1 was requested/);
    });

    it("is quoted if it exits on a value or an isolator @soak", async () => {
      const value = await run([candidate], { masters: { flags: { offer_timeout: "soon" } } });
      assert.match(value.stdout, /Mesos says: .*'soon'/);
      const isolator = await run([candidate], { agents: [{ flags: { isolation: "posix/cpu,brand/new" } }] });
      assert.match(isolator.stdout, /Unknown or unsupported isolator 'brand\/new'/);
    });

    it("comes from an archive, a Dockerfile, an install tree or Clusterd's packages @soak", async () => {
      const archive = scratch.at("rc.tar");
      await docker(["save", "--output", archive, reference], { timeout: 300 });
      const context = scratch.at("context");
      scratch.file("context/Dockerfile", `FROM ${reference}\n`);
      await using packages = await PackageRepository.start();
      await packages.key("publisher");
      const release = "1.11.0-0.99.0";
      const deb = await clusterdPackage(
        (await apacheImage("1.11.0", quietOptions)).id,
        release,
        scratch.path,
      );
      const clusterd = {
        key: scratch.file("publisher.asc", packages.keyText("publisher")),
        packages: await packages.publish("noble", {
          deb,
          release,
          processor: "amd64",
          signedBy: "publisher",
        }),
        base: localBase,
      };
      const installTree = await derivedTree(reference, scratch);
      const { code, stdout, stderr, folder } = await run(
        [
          { version: "1.12.0-rc1", image: { archive } },
          { version: "1.12.0-rc2", image: { build: { context } } },
          { commit: derived.commit, base: "1.12.0-rc1", image: { installTree } },
          { version: release, image: { clusterd } },
        ],
        {},
        { command: ["true"], framework: false },
      );
      const { cells } = readRunReport(folder);
      const built = cells.flatMap(({ images }) => images.filter(({ role }) => role === "masters"));
      for (const image of built.filter((one) => one.reference !== reference))
        await docker(["rmi", image.reference]);
      assert.equal(code, 0, stdout + stderr);
      assert.deepEqual(
        cells.map(({ builds }) => builds?.[0]?.commit),
        [derived.commit, derived.commit, derived.commit, "f".repeat(40)],
      );
    });

    describe("in a Pulumi stack @soak", function () {
      inOrder(this);
      const stack = new TestStack();
      after(async () => {
        await stack[Symbol.asyncDispose]();
      });

      it("is shown by a preview as a change from 1.11.0", async () => {
        stack.configure({ mesos: await vendorMesos("1.11.0"), timings: "fast" });
        await stack.init();
        await stack.must("up", "--yes", "--skip-preview");
        stack.configure({ mesos: candidate, timings: "fast", flags: { [derived.flag]: 7 } });
        const { code, stdout, stderr } = await cli([
          "preview",
          "--stack",
          stack.name,
          "--detailed-exitcode",
          "--verbose",
        ]);
        assert.equal(code, 11, stdout + stderr);
        assert.match(stdout, /the rules of master/);
        assert.match(stdout, /1\.11\.0 -> 1\.12\.0-rc1/);
      });

      it("comes up through pulumi up, with a flag that only its image has", async () => {
        assert.match(await stack.must("up", "--yes", "--skip-preview"), /the rules of master/);
        const response = await fetch(`http://${await addressOf(`${stack.name}-master-1`, 5050)}/state`);
        const state = (await response.json()) as {
          git_sha: string;
          flags: Record<string, string>;
          slaves: { version: string }[];
        };
        assert.deepEqual(
          [state.git_sha, state.flags[derived.flag], state.slaves.map(({ version }) => version)],
          [derived.commit, "7", [derived.reports]],
        );
      });

      it("leaves nothing behind after destroy", async () => {
        await stack.must("destroy", "--yes", "--skip-preview");
        assert.deepEqual(await labelled(`mesos-matrix.cluster=${stack.name}`), []);
      });
    });
  },
);
