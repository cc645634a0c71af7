import assert from "node:assert/strict";
import { read } from "../helpers/docs/pages";
import { root, Scratch, uniqueName } from "../helpers/harness";
import { outside } from "../helpers/outside";

/** Turns the page into a shell script that saves its files and runs its commands, in the reader's order. */
function scriptOf(page: string): string {
  const blocks = page.matchAll(/(?:Save\sthis\sas\s`(\S+)`:\n\n```\w+|```sh)\n([^]*?)^```$/gm);
  return [...blocks]
    .map(([, file, code = ""]) => (file === undefined ? code : `cat > ${file} <<'END'\n${code}END\n`))
    .join("");
}

describe("docs/walkthrough.md", () => {
  it("deploys a small cluster, grows it, fails its script with a test, and previews and applies an upgrade", async () => {
    using scratch = new Scratch();
    const project = scratch.at("project");
    // A tarball is quicker than the git URL, which test/soak/install covers.
    const packed = await outside(root, ["npm", "pack", "--silent", "--pack-destination", scratch.path]);
    assert.equal(packed.code, 0, packed.stderr);
    const stack = uniqueName("dev");
    const steps = scriptOf(read("docs/walkthrough.md"))
      .replaceAll(/\bdev\b/g, stack)
      .replace("cd ~/my-cluster", `$& && mv Pulumi.dev.yaml Pulumi.${stack}.yaml`)
      .replaceAll("~/my-cluster", project)
      .replace("git+<repository>#<commit>", scratch.at(packed.stdout.trim()))
      // Fail on one version, so that a single run shows both verdicts.
      .replace(
        "node matrix.mjs",
        `echo '[ "$MESOS_MATRIX_MESOS_VERSION" = 1.11.0 ]' >> test.sh\n$& || echo "exit code $?"`,
      );
    const script = `trap 'pulumi destroy --yes --skip-preview --stack ${stack}' ERR
      export PATH="$PWD/bin:$PATH"
      ${steps}`;

    const gitConfig = "[user]\nname = t\nemail = t@localhost\n";
    const env = {
      PULUMI_HOME: process.env.PULUMI_HOME ?? "",
      PULUMI_BACKEND_URL: `file://${scratch.path}`,
      GIT_CONFIG_GLOBAL: scratch.file("gitconfig", gitConfig),
    };
    const { code, stdout, stderr } = await outside(root, ["bash", "-ec", script], env, 1800);
    assert.equal(code, 0, stdout + stderr);
    for (const expected of [
      /with 1 master and 2 agents$[^]*\+ 25 created$[^]*: 8 changes; 1 ends tasks$[^]*\+ 35 created$/m,
      /^Hello from web\./m,
      /^master-\d was killed; master-\d leads after/m,
      /mesos=1\.11\.0-rc1 +failed/,
      /mesos=1\.11\.0 +passed/,
      /^exit code 5$[^]*1\.10\.0 -> 1\.11\.0[^]*Previewing update/m,
      /version *: "1\.10\.0" => "1\.11\.0"/,
    ])
      assert.match(stdout, expected, `${String(expected)} is not in:\n${stdout}${stderr}`);
  }).timeout(2_100_000);
});
