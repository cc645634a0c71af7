import assert from "node:assert/strict";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { dependingOnlyOn, knownValue, unknownOutput } from "../../../components/known-value";

describe("an output that is to depend on one resource alone", () => {
  let container: pulumi.Resource;
  let last: pulumi.Resource;

  before(async () => {
    await pulumi.runtime.setMocks({ newResource: ({ name }) => ({ id: name, state: {} }), call: () => ({}) });
    container = new pulumi.ComponentResource("test:index:Part", "container");
    last = new pulumi.ComponentResource("test:index:Part", "last");
  });
  afterEach(() => mock.reset());
  after(() => pulumi.runtime.resetOptions("project", "stack", -1, "", "", false, ""));

  async function factsOf(value: pulumi.Input<string>): Promise<unknown[]> {
    const output = await dependingOnlyOn(
      last,
      container.urn.apply(() => pulumi.output(value)),
    );
    const names = [...(await pulumi.getAllResources(output))].map((one) =>
      one === last ? "last" : "container",
    );
    return [await knownValue(output), await pulumi.isSecret(output), names];
  }

  async function assertDependsOn(name: string): Promise<void> {
    assert.deepEqual(await factsOf("text"), ["text", false, [name]]);
    assert.deepEqual(await factsOf(pulumi.secret("text")), ["text", true, [name]]);
    assert.deepEqual(await factsOf(unknownOutput<string>()), [undefined, false, [name]]);
    assert.deepEqual(await factsOf(pulumi.secret(unknownOutput<string>())), [undefined, true, [name]]);
  }

  it("does so, and stays secret or unknown", () => assertDependsOn("last"));

  const changes: Readonly<Record<string, () => unknown>> = {
    throws: () => assert.fail("takes other arguments"),
    "returns no output": () => ({}),
    "ignores the dependencies": () => pulumi.output("carrier"),
    "loses the value": () => last.urn,
    "makes it secret": () => pulumi.secret(last.urn.apply(() => "carrier")),
  };
  for (const [change, construct] of Object.entries(changes))
    it(`keeps its own dependencies if Pulumi's private constructor ${change}`, () => {
      const changed = new Proxy(pulumi.Output, { construct: () => construct() as object });
      mock.property(pulumi, "Output", changed);
      return assertDependsOn("container");
    });
});
