import assert from "node:assert/strict";
import * as path from "node:path";
import { read } from "../../helpers/docs/pages";
import { root, Scratch, start, uniqueName } from "../../helpers/harness";
import { succeeds } from "../../helpers/library-project";
import { checkOut } from "../../helpers/released-tree";
import { changes } from "../../helpers/stack";

const releases = [
  { release: "459712c7", tag: " @soak" },
  { release: "ce47dd5c", tag: " @soak" },
  { release: "2c877740", tag: " @soak" },
  { release: "817ba83a", tag: " @soak" },
  { release: "6c02ebd3", tag: "" },
];

for (const { release, tag } of releases)
  describe(`the dev stack as the index.ts of ${release} created it${tag}`, () => {
    it("keeps its resources and outputs, and has a short diff for a new version", async () => {
      using scratch = new Scratch();
      const old = checkOut(release, scratch);
      const name = uniqueName("dev");
      const pulumi = (tree: string, ...args: string[]): Promise<string> =>
        succeeds(
          start([path.relative(root, path.join(tree, "bin/pulumi")), ...args, "--stack", name], {
            cwd: tree,
            seconds: 600,
          }),
        );
      const config = (version: string): string => {
        const text = `${read("Pulumi.dev.yaml").replace("1.11.0", version)}    tls: true\n    authentication: true\n    ttl: 8h\n`;
        return `--config-file=${scratch.file("config.yaml", `${text}  mesos-matrix:run: ${name}\n`)}`;
      };
      const outputs = (): Promise<string> => pulumi(old, "stack", "output", "--json", "--show-secrets");
      const up = ["up", "--yes", "--skip-preview", config("1.8.1")];
      await pulumi(old, "stack", "init");
      try {
        await pulumi(old, ...up);
        const before = await outputs();
        // The Docker provider changes in place, so that it ignores Docker's variables, and the plan gets its settings.
        // The stack's guards are new, and the command `retired` goes.
        const events = await pulumi(root, ...up, "--json");
        assert.deepEqual({ ...changes(events), same: 0 }, { same: 0, update: 2, create: 2, delete: 1 });
        assert.match(events, /"op":"update","urn":"[^"]*pulumi:providers:docker::/);
        assert.match(events, /"op":"update","urn":"[^"]*applied-plan"/);
        await pulumi(root, ...up, "--expect-no-changes");
        const connect = `mesos-matrix connect ${name} --open`;
        assert.deepEqual(JSON.parse(await outputs()), { ...(JSON.parse(before) as object), connect });

        const diff = await pulumi(root, "preview", "--diff", config("1.11.0"));
        assert.match(diff, /"1\.8\.1" => "1\.11\.0"/);
        assert.ok(diff.split("\n").length <= 150, diff);
        await pulumi(root, ...up);
        await pulumi(root, ...up, "--expect-no-changes");
      } finally {
        await pulumi(root, "destroy", "--yes", "--skip-preview", "--remove", config("1.11.0"));
      }
    }).timeout(1_200_000);
  });
