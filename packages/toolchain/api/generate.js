// @ts-check
// Writes docs/api from the compiled declarations: TypeDoc's reference, and API Extractor's report of each module.
// With --check, it fails if docs/api is out of date instead.
"use strict";
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { CompilerState, Extractor, ExtractorConfig } = require("@microsoft/api-extractor");
const { addMentionedTypes, hideBases, keepInputTypes } = require("./adjustments");
const { arrangePages } = require("./layout");

const root = path.resolve(__dirname, "../../..");
const published = path.join(root, "docs", "api");
/** The declarations of each entry point, by the name of its report. */
const entries = { program: "components/index", automation: "automation/library/automation" };

/** @param {string} out */
async function writeReference(out) {
  const td = await import("typedoc");
  const typedoc = await td.Application.bootstrapWithPlugins({
    options: path.join(__dirname, "typedoc.json"),
    out,
  });
  for (const adjust of [keepInputTypes, hideBases, addMentionedTypes]) adjust(td, typedoc.converter);
  const project = await typedoc.convert();
  if (project === undefined) throw new Error("TypeDoc could not read the declarations");
  arrangePages(td, project);
  await typedoc.generateOutputs(project);
}

/** @param {string} out */
function writeReports(out) {
  /** @type {CompilerState | undefined} */
  let compilerState;
  for (const [entry, file] of Object.entries(entries)) {
    const config = ExtractorConfig.prepare({
      configObjectFullPath: undefined,
      packageJsonFullPath: path.join(root, "package.json"),
      configObject: {
        projectFolder: root,
        mainEntryPointFilePath: path.join(root, "dist", `${file}.d.ts`),
        compiler: { tsconfigFilePath: path.join(__dirname, "tsconfig.json"), skipLibCheck: true },
        newlineKind: "lf",
        // Users also depend on the types that an export only mentions.
        apiReport: {
          enabled: true,
          includeForgottenExports: true,
          reportFileName: entry,
          reportFolder: out,
          reportTempFolder: out,
        },
      },
    });
    compilerState ??= CompilerState.create(config);
    const { succeeded } = Extractor.invoke(config, {
      compilerState,
      localBuild: true,
      messageCallback: (message) => {
        message.handled = message.logLevel !== "error";
      },
    });
    if (!succeeded) throw new Error(`API Extractor could not read ${entry}.d.ts`);
  }
}

/** @param {string} out */
async function write(out) {
  await writeReference(out);
  writeReports(path.join(out, "reports"));
}

async function check() {
  const fresh = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-api-"));
  try {
    await write(fresh);
    const diff = ["--no-pager", "diff", "--no-index", "--unified=2", published, fresh];
    if (spawnSync("git", diff, { stdio: "inherit" }).status === 0) return;
    console.error(
      "the public API differs from docs/api\nif CHANGELOG.md has an upgrade step for each break, accept it with: npm run docs",
    );
    process.exitCode = 1;
  } finally {
    fs.rmSync(fresh, { recursive: true, force: true });
  }
}

void (process.argv.includes("--check") ? check() : write(published));
