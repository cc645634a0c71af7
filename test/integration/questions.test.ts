import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { answerOf } from "../../engine/questions";
import { LABEL } from "../../plan/labels";
import { localBase } from "../../automation/images/debian-base";
import { uniqueName } from "../e2e/harness";

/** What the docker client itself says. */
const client = (...args: readonly string[]): string => execFileSync("docker", args, { encoding: "utf8" });
/** The client tells of fractions of a second, which nobody needs. */
const withoutFractions = (text: string): string => text.replace(/(:\d\d)\.\d+ /g, "$1 ");

describe("questions to the engine that are asked without a docker client", () => {
  const name = uniqueName("asked");
  const label = `${LABEL.cluster}=${name}`;
  const words = ["--label", label, "--label", `${LABEL.role}=a b`];
  const filter = ["--filter", `label=${label}`];
  const parts = `{{.Label "${LABEL.cluster}"}}\t{{.Label "${LABEL.role}"}}\t{{.Label "none"}}\t{{.CreatedAt}}`;

  before(() => {
    client("network", "create", ...words, name);
    client("volume", "create", ...words, name);
    for (const one of ["a", "b"])
      client("create", "--name", `${name}-${one}`, "--network", name, ...words, localBase, "true");
  });
  after(() => {
    client("rm", "--force", `${name}-a`, `${name}-b`);
    client("network", "rm", name);
    client("volume", "rm", name);
  });

  const lists: readonly (readonly string[])[] = [
    ["version", "--format", "{{.Server.Version}}"],
    ["container", "ls", "--all", ...filter, "--format", "{{.Names}}"],
    ["container", "ls", ...filter, "--format", "{{.Names}}"],
    ["container", "ls", "--all", ...filter, "--format", `${parts}\t{{.State}}\t{{.Networks}}\t{{.Image}}`],
    ["container", "ls", "--all", "--no-trunc", "--filter", `name=^/?${name}-`, "--format", "{{.ID}}"],
    ["container", "ls", "--all", "--quiet", ...filter, "--filter", "status=created"],
    ["network", "ls", ...filter, "--format", `{{.Name}}\t${parts}`],
    ["network", "ls", "--quiet", "--filter", `name=^${name}$`],
    ["volume", "ls", ...filter, "--format", '{{.Name}}\t{{.Label "mesos-matrix.role"}}'],
    ["volume", "ls", "--filter", "label=mesos-matrix.cluster=nobody", "--format", "{{.Name}}"],
  ];
  for (const args of lists) {
    it(`have the client's answer: docker ${args.join(" ").replaceAll(name, "NAME")}`, async () => {
      const answer = await answerOf(args, {});
      assert.ok(answer !== undefined);
      assert.equal(answer, withoutFractions(client(...args)));
    });
  }

  it("have the client's answer where things are inspected, of those that are there", async () => {
    for (const args of [
      ["container", "inspect", `${name}-a`, `${name}-b`],
      ["network", "inspect", name],
      ["image", "inspect", localBase],
    ]) {
      assert.deepEqual(
        JSON.parse((await answerOf(args, {})) ?? ""),
        JSON.parse(client(...args)),
        args.join(" "),
      );
    }
    const some = ["container", "inspect", `${name}-a`, `${name}-c`];
    assert.equal(await answerOf(some, {}), undefined, "the client says best what is missing");
    const despite = /no such container/i;
    assert.equal((JSON.parse((await answerOf(some, { despite })) ?? "") as unknown[]).length, 1);
  });

  it("are left to the client where they are others, or an engine is reached in another way", async () => {
    const ls = ["container", "ls", "--all", "--format"];
    for (const args of [
      ["info", "--format", "{{json .}}"],
      ["container", "rm", name],
      ["container", "inspect", "--format", "{{.Id}}", `${name}-a`],
      [...ls, "{{json .}}"],
      [...ls, "{{.Ports}}"],
    ])
      assert.equal(await answerOf(args, {}), undefined, args.join(" "));
    for (const engine of ["ssh://nobody@127.0.0.1", "unix:///nowhere/docker.sock"])
      assert.equal(await answerOf([...ls, "{{.Names}}"], { engine }), undefined, engine);
  });
});
