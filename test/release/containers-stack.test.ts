import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { exampleContainers } from "../helpers/containers-example";
import { cli, root, Scratch } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { TestStack } from "../helpers/stack";

describe("the user's containers in a Pulumi stack", function () {
  this.timeout(600_000);
  inOrder(this);
  let stack: TestStack;
  before(async () => {
    stack = new TestStack();
    await stack.init();
  });
  after(() => stack[Symbol.asyncDispose]());

  function configure(variables: object, change: object = {}): void {
    const { db, scheduler } = exampleContainers();
    const environment = { ...scheduler.environment, ...variables };
    const containers = { db, scheduler: { ...scheduler, environment, ...change } };
    stack.configure({ name: stack.name, mesos: { version: "1.11.0", image: "apache" }, containers });
  }
  const sql = async (statement: string): Promise<string> =>
    (await docker(["exec", `${stack.name}-db`, "psql", "--tuples-only", "--command", statement])).trim();
  const inspect = async (key: string, format = "{{.Id}}"): Promise<string> =>
    (await docker(["inspect", "--format", format, `${stack.name}-${key}`])).trim();
  const ids = (): Promise<string[]> =>
    Promise.all(["scheduler", "db", "master-1", "agent-1", "zookeeper-1"].map((key) => inspect(key)));

  it("are healthy when pulumi up returns, with their ports on loopback", async () => {
    configure({ FRAMEWORK_NAME: "first-name" });
    await stack.must("up", "--yes", "--skip-preview");
    assert.equal(await inspect("scheduler", "{{.State.Health.Status}}"), "healthy");
    assert.match(await docker(["port", `${stack.name}-db`]), /^5432\/tcp -> 127\.0\.0\.1:\d+\n$/);
  });

  it("replaces only the scheduler when its environment changes, as the preview says, and keeps the rows", async () => {
    const framework = await sql("SELECT id FROM framework");
    const [old, ...others] = await ids();
    configure({ FRAMEWORK_NAME: "second-name" });
    const { stdout, stderr } = await cli(["preview", `${root}/Pulumi.${stack.name}.yaml`, "--json"]);
    const operations = [
      ...stdout.matchAll(/"kind": "(?:container|volume)",\s*"key": "(.*)",\s*"operation": "(.*)"/g),
    ];
    assert.deepEqual(
      new Set(operations.map(([, key, how]) => `${how} ${key}`)),
      new Set(["replace scheduler"]),
      stdout + stderr,
    );
    assert.match(stdout, /containers\.scheduler\.environment\.FRAMEWORK_NAME/);
    assert.doesNotMatch(stdout, /first-name|second-name/);

    await stack.must("up", "--yes", "--skip-preview");
    const [now, ...kept] = await ids();
    assert.notEqual(now, old);
    assert.deepEqual(kept, others);
    assert.match(framework, /-0000$/);
    assert.equal(await sql("SELECT id FROM framework"), framework);
    assert.match(await docker(["logs", `${stack.name}-scheduler`]), new RegExp(`subscribed as ${framework}`));
  });

  describe("later @soak", function () {
    inOrder(this);

    it("take a secret variable, keep it encrypted, and show no change after a refresh", async () => {
      using scratch = new Scratch();
      configure({ TOKEN: { secret: { file: scratch.file("token", "zq9-kept-secret") } } });
      await stack.must("up", "--yes", "--skip-preview");
      assert.equal(
        await docker(["exec", `${stack.name}-scheduler`, "printenv", "TOKEN"]),
        "zq9-kept-secret\n",
      );
      const state = await stack.must("stack", "export");
      assert.doesNotMatch(state, /zq9-kept-secret/);
      await stack.must("up", "--yes", "--skip-preview", "--refresh", "--expect-no-changes");
    });

    it("fail pulumi up if one crashes, and take new ports and a new health check", async () => {
      configure({}, { command: "sh -c 'echo no config; exit 3'" });
      const { code, stdout } = await stack.pulumi("up", "--yes", "--skip-preview");
      assert.notEqual(code, 0);
      assert.match(stdout, /-scheduler exited with code 3; its last lines:\s+\| no config/);
      configure({}, { ports: ["9000", "8080"], healthcheck: { test: "true" } });
      await stack.must("up", "--yes", "--skip-preview");
      assert.match(await docker(["port", `${stack.name}-scheduler`]), /^9000\/tcp -> 127\.0\.0\.1:/m);
      assert.equal(await inspect("scheduler", "{{.Config.Healthcheck.Test}}"), "[CMD-SHELL true]");
    });
  });
});
