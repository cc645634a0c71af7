import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { stateDir } from "../../core/system/paths";
import { docker } from "../../core/engine/docker";
import { overlaps } from "../../core/model/subnet-choice";
import { cli, reportOf, root, succeeds, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { useScratch } from "../helpers/scratch";
import { beforeEachPulumi } from "../helpers/wrapped-pulumi";

describe("a new cluster whose subnet is taken twice, just before Pulumi creates its network", () => {
  const scratch = useScratch();
  let rival: string;
  let env: Record<string, string>;
  const noted = (name: string): string => scratch.at(name);
  const linesOf = (name: string): string[] => readFileSync(noted(name), "utf8").split("\n").slice(0, -1);
  const command = (): string[] => [
    ...["sh", "-c", 'echo "${MESOS_MATRIX_MASTER%:*}" >"$0" && node "$1" 1'],
    ...[noted("master"), path.join(root, "examples/node-framework/main.js")],
  ];

  beforeEach(() => {
    rival = uniqueName("rival");
    const steal = `if [ "$1" = up ] && n=$(wc -l <'${scratch.file("taken", "")}') && [ $n -lt 2 ]; then
  stack=$(echo "$*" | sed 's/.*--stack \\([^ ]*\\).*/\\1/; s,.*/,,')
  basename "$(grep -lxF "$stack" '${stateDir()}'/subnets/*)" | tr _ / >>'${noted("taken")}'
  docker network create --subnet "$(tail -n 1 '${noted("taken")}')" ${rival}-$n >/dev/null
fi`;
    env = beforeEachPulumi(noted("pulumi"), steal);
  });
  afterEach(async () => {
    for (const i of linesOf("taken").keys()) await docker(["network", "rm", `${rival}-${i}`]);
  });

  const assertMoved = (): void => {
    const [master = ""] = linesOf("master");
    assert.equal(new Set(linesOf("taken")).size, 2);
    for (const taken of linesOf("taken")) {
      assert.match(taken, /^[\d.]+\/20$/);
      assert.equal(overlaps(taken, master), false, `${master} in ${taken}`);
    }
  };

  it("gets another subnet in up", async () => {
    const up = ["up", "--mesos", "1.11.0", "--image", "apache", "--name", uniqueName("race")];
    const { code, stderr } = await cli([...up, "--", ...command()], { env });
    assert.equal(code, 0, stderr);
    assert.match(stderr, /another network has taken \S+; choosing another subnet/);
    assertMoved();
  });

  it("gets another subnet in a cell, which passes at its first attempt @soak", async () => {
    const file = scratch.file("matrix.yaml", matrixFile({ command: command() }));
    const stdout = await succeeds(cli(["run", file, "--out", noted("runs"), "--json"], { env }));
    const [cell] = reportOf(stdout).cells;
    assert.deepEqual([cell?.verdict, cell?.attempts, cell?.warnings], ["passed", [], []]);
    assertMoved();
  });
});
