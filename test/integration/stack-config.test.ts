import assert from "node:assert/strict";
import { Scratch, vendorMesos } from "../helpers/harness";
import { TestStack } from "../helpers/stack";

const key = "mesos-matrix:cluster";

describe("the config of a stack", () => {
  const stack = new TestStack();
  const scratch = new Scratch();
  const cluster = async (count: number): Promise<Record<string, unknown>> => ({
    mesos: await vendorMesos("1.11.0"),
    agents: [{ count }],
  });
  before(async () => {
    stack.configure(await cluster(1));
    await stack.init();
  });
  after(async () => {
    await stack[Symbol.asyncDispose]();
    scratch[Symbol.dispose]();
  });

  it("is read from --config-file, and its secrets stay hidden", async () => {
    const file = scratch.file("other.yaml", JSON.stringify({ config: { [key]: await cluster(2) } }));
    const secret = "tester planted-in-another-file";
    await stack.must(
      "config",
      "set",
      "--config-file",
      file,
      "--secret",
      "--path",
      `${key}.masters.env.MESOS_CREDENTIALS`,
      secret,
    );
    const preview = await stack.must("preview", "--diff", `--config-file=${file}`);
    assert.match(preview, /agent-2/);
    assert.ok(!preview.includes(secret));
  });

  it("may be JSON text, as the config-map of pulumi/actions sets it @soak", async () => {
    await stack.must("config", "set-all", "--plaintext", `${key}=${JSON.stringify(await cluster(3))}`);
    assert.match(await stack.must("preview"), /agent-3/);
  });
});
