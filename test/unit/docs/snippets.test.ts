import assert from "node:assert/strict";
import * as path from "node:path";
import { parse } from "yaml";
import { usageError } from "../../helpers/advice";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import { reviewCluster } from "../../../core/config/compatibility/review";
import type { ComposeProject } from "../../../core/config/compose/request";
import { clusterReader, stackKey } from "../../../core/config/files/load";
import { parseMatrix } from "../../../core/config/matrix/matrix";
import { codeBlocks, inlineCode, pages, read } from "../../helpers/docs/pages";
import { root } from "../../helpers/harness";

describe("examples/ci/gitlab-docker.yml", () => {
  it("installs mesos-matrix with the lines in docs/ci.md", () => {
    const lines = codeBlocks(read("docs/ci.md"), "sh").find((block) => block.startsWith("git clone"));
    assert.ok(lines !== undefined);
    const workflow = read("examples/ci/gitlab-docker.yml").replaceAll(/^.*cache\.js.*\n|^ +- /gm, "");
    assert.ok(workflow.includes(lines));
  });
});

describe("examples/walkthrough", () => {
  it("has the program and the config that the walkthrough shows", () => {
    const page = read("docs/walkthrough.md");
    assert.equal(codeBlocks(page, "ts")[0], read("examples/walkthrough/index.ts"));
    assert.equal(codeBlocks(page, "yaml")[0], read("examples/walkthrough/Pulumi.dev.yaml"));
  });
});

describe("the example CI jobs that run a matrix", () => {
  for (const file of ["github-matrix.yml", "gitlab-docker.yml", "gitlab-matrix.yml"]) {
    const text = read(`examples/ci/${file}`);

    // Jest and Vitest search hidden folders too, and would run our tests.
    if (text.includes("git clone")) {
      it(`${file} restores its cache before the set-up, and saves it after the run`, () => {
        assert.match(
          text,
          /cache\.js" restore (\S+)\n.*setup\.js"\n[^]* run matrix\.yaml.*\n.*cache\.js" save \1\n/,
        );
      });

      it(`${file} clones mesos-matrix outside the project`, () => {
        assert.match(text, /git clone .* "\$RUNNER_TEMP\/[^"]+"$/m);
      });
    }

    // setuptools would take any other folder for a second package, and refuse to build the project.
    it(`${file} keeps its reports in the hidden folder`, () => {
      const folders = [...text.matchAll(/(?:--out |paths?: \[?|junit: )([^\s,\]]+)/g)].map(
        ([, at = ""]) => at,
      );
      assert.notDeepEqual(folders, []);
      for (const folder of folders) assert.match(folder, /^\.mesos-matrix\//);
    });
  }
});

for (const page of pages) {
  describe(page, () => {
    const text = read(page);
    const scripts = [...codeBlocks(text, "sh"), ...codeBlocks(text, "yaml")].map((code) =>
      code.replaceAll("\\\n", " ").replaceAll(/(^|\s)#.*/gm, ""),
    );

    const workflows = codeBlocks(text, "yaml").filter((block) => /^jobs:$/m.test(block));
    const isPulumiProject = (block: string) => /^runtime: nodejs$/m.test(block);
    const configs = codeBlocks(text, "yaml").filter(
      (block) => !workflows.includes(block) && !isPulumiProject(block),
    );

    if (workflows.length > 0) {
      it("shows only the workflow in examples/ci/github.yml", () => {
        const example = read("examples/ci/github.yml").replaceAll(/^#.*\n/gm, "");
        for (const block of workflows) assert.equal(block, example);
      });
    }

    if (configs.length > 0) {
      it("has YAML examples that load without an error or a warning", () => {
        for (const block of configs) assert.deepEqual(problemsOf(block), [], block);
      });
    }

    if ([...scripts, ...inlineCode(text)].flatMap(commandLines).length > 0) {
      it("shows only command lines that the CLI accepts", async () => {
        for (const args of scripts.flatMap(commandLines))
          assert.equal(await usageError(args), undefined, args.join(" "));
        for (const args of inlineCode(text).flatMap(commandLines)) {
          // Tolerate missing arguments, because the docs may mention a command without them.
          const error = (await usageError(args))?.code;
          assert.ok(
            error === undefined || error.startsWith("commander.missing"),
            `${args.join(" ")}: ${error}`,
          );
        }
      });
    }
  });
}

/**
 * Returns the problems in a YAML block. If the block is a stack's config, or only a fragment of a matrix or a
 * cluster, the missing required keys are added first.
 */
function problemsOf(block: string): string[] {
  const parsed = parse(block) as { config?: Record<string, Record<string, unknown>> };
  const written: Record<string, unknown> = parsed.config?.[stackKey] ?? parsed;
  const whole = "apiVersion" in written ? written : completed(written);
  const file = whole === written ? block : JSON.stringify(whole);
  try {
    const reviews =
      whole.kind === "Matrix"
        ? parseMatrix(file, "block", {
            compose: oneService,
            readCluster: clusterReader(path.join(root, "block")),
          }).cells
        : [reviewCluster(parseCluster(file, "block", { defaultName: "block" }))];
    // An example cannot settle a warning that depends on the host, such as on its version of cgroups.
    return reviews
      .flatMap(({ refused, warnings }) => [
        ...refused,
        ...warnings.filter(({ verdict }) => verdict !== "unknown"),
      ])
      .map(({ rule }) => rule);
  } catch (error) {
    return [String(error)];
  }
}

/** Stands in for the reader's Compose file. */
function oneService(): ComposeProject {
  const model = { services: { db: { image: "postgres:16" } } };
  return {
    model,
    texts: new Map([["compose.yaml", JSON.stringify(model)]]),
    files: [],
    values: {},
    remarks: [],
    configsIn: () => [],
  };
}

function completed(fragment: Record<string, unknown>): Record<string, unknown> {
  const apiVersion = "mesos-matrix/v1";
  if (["cluster", "axes", "test", "runOn"].some((key) => key in fragment)) {
    const required = { cluster: {}, axes: { mesos: ["1.11.0"] }, test: { command: ["true"] } };
    return { apiVersion, kind: "Matrix", ...required, ...fragment };
  }
  const marathon = "loadBalancer" in fragment || "apps" in fragment ? { marathon: "1.7.216" } : {};
  // Mesos-DNS 0.6.0 needs Mesos 1.7 or older.
  const mesos = "mesosDns" in fragment ? "1.7.3" : "1.11.0";
  return { apiVersion, kind: "Cluster", cluster: { mesos, ...marathon, ...fragment } };
}

/** Returns the arguments of every mesos-matrix command in a piece of shell code. */
function commandLines(code: string): string[][] {
  const word = `(?:'[^'\\n]*'|"[^"\\n]*"|[^\\s'"|&;)>])+`;
  const call = new RegExp(`(?:^|\\$\\(|[&|;] |-- |bin/)mesos-matrix"?((?: +${word})+)`, "gm");
  return [...code.matchAll(call)]
    .map(([, args = ""]) =>
      (args.match(new RegExp(word, "g")) ?? []).map((arg) => arg.replaceAll(/['"]/g, "")),
    )
    .filter(([command]) => command !== "COMMAND");
}
