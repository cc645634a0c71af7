import assert from "node:assert/strict";
import { typeAndName } from "../../core/model/logical-names";
import { simulatorImage } from "../../core/images/sources/simulator";
import { docker } from "../../core/engine/docker";
import { refreshVariable } from "../../core/model/update-variables";
import { quietOptions, Scratch, uniqueName } from "../helpers/harness";
import { addressOf } from "../helpers/mesos";
import { LocalRegistry } from "../helpers/registry";
import { TestStack } from "../helpers/stack";
import { inOrder } from "../helpers/in-order";

describe("a stack with images from a registry", function () {
  inOrder(this);
  const stack = new TestStack();
  let registry: LocalRegistry;
  const createdImages: string[] = [];

  /**
   * Pushes Mesos 1.7.1 images to the test registry under the vendor's image names. A different `mark`
   * produces a different image.
   */
  async function publish(mark: string): Promise<void> {
    using scratch = new Scratch();
    const { id } = await simulatorImage("1.7.1", quietOptions);
    scratch.file("Dockerfile", `FROM ${id}\nENV SIMULATED_MESOS=1.7.1\nLABEL mark=${mark}\n`);
    const name = `mesos-matrix-test/${mark}`;
    await docker(["build", "--quiet", "--tag", name, scratch.path], { timeout: 120 });
    createdImages.push(name);
    for (const role of ["mesos-master", "mesos-slave"]) await registry.push(`mesosphere/${role}:1.7.1`, name);
  }

  /** Returns the names of the containers that a preview would change. */
  async function touched(): Promise<string[]> {
    const preview = JSON.parse(await stack.must("preview", "--json")) as {
      steps: { op: string; urn: string }[];
    };
    return preview.steps
      .filter(({ op, urn }) => op !== "same" && urn.includes("docker:index/container"))
      .map(({ urn }) => typeAndName(urn)[1])
      .sort();
  }

  async function withRefresh<T>(work: () => Promise<T>): Promise<T> {
    process.env[refreshVariable] = "true";
    try {
      return await work();
    } finally {
      Reflect.deleteProperty(process.env, refreshVariable);
    }
  }

  before(async () => {
    registry = await LocalRegistry.start();
    await publish(uniqueName("first"));
    stack.configure({
      mesos: { version: "1.7.1", image: "mesosphere" },
      registry: registry.address,
      timings: "fast",
      readyTimeout: "4m",
    });
    await stack.init();
  });
  after(async () => {
    await stack[Symbol.asyncDispose]();
    await registry[Symbol.asyncDispose]();
    for (const name of createdImages) await docker(["rmi", "--force", name]).catch(() => undefined);
  });

  it("starts from vendor images in a registry mirror", async () => {
    await stack.must("up", "--yes", "--skip-preview");
    const master = `${stack.name}-master-1`;
    const text = await (await fetch(`http://${await addressOf(master, 5050)}/version`)).text();
    assert.equal((JSON.parse(text) as { version: string }).version, "1.7.1");
    const label = await docker([
      "inspect",
      "--format",
      '{{index .Config.Labels "mesos-matrix.image"}}',
      master,
    ]);
    assert.equal(label.trim(), `${registry.address}/mesosphere/mesos-master:1.7.1`);
  });

  it("ignores a moved tag until the images are refreshed", async () => {
    await publish(uniqueName("second"));
    // A manual pull must not affect the stack's pinned image.
    await docker(["pull", "--quiet", `${registry.address}/mesosphere/mesos-master:1.7.1`]);
    await registry.stop();
    assert.deepEqual(await touched(), []);
    await registry.start();
    assert.deepEqual(await withRefresh(touched), ["agent-1", "master-1"]);
    await withRefresh(() => stack.must("up", "--yes", "--skip-preview"));
    assert.deepEqual(await touched(), []);
  });
});
