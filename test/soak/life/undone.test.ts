// Each update here fails at the same point, after it has stopped nodes and before Pulumi has deleted them.
import assert from "node:assert/strict";
import { debian } from "../../helpers/containers-example";
import { succeeds } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { fill } from "../../helpers/losses/contents";
import { db, smallCluster } from "../../helpers/losses/edits/small-cluster";
import { fatesOf, label, type Thing } from "../../helpers/losses/judge";
import { observe } from "../../helpers/losses/observer";
import { Site } from "../../helpers/losses/site";
import { TestStack } from "../../helpers/stack";

describe("a plain pulumi up after an update that did not finish", function () {
  this.timeout(900_000);
  inOrder(this);
  const stack = new TestStack(600);
  const site = new Site(stack.name);
  const sized = (count: number): object => ({
    zookeeper: { count },
    masters: { ...smallCluster.masters, count },
  });
  const up = (edit: object) => {
    stack.configure({ ...smallCluster, ...sized(3), ...edit });
    return stack.pulumi("up", "--yes", "--skip-preview");
  };
  const running = async (): Promise<string[]> => (await site.nodes()).map(({ key }) => key);
  const failAfterStopping = async (edit: object, node: string): Promise<void> => {
    const broken = { image: debian, command: ["false"] };
    assert.notEqual((await up({ ...edit, containers: { db, broken } })).code, 0);
    assert.ok(!(await running()).includes(node));
  };
  const succeed = async (edit: object): Promise<string> => {
    const stdout = await succeeds(up(edit));
    return stdout;
  };
  const lostData = async (before: readonly Thing[]): Promise<string[]> =>
    fatesOf(before, await observe(site))
      .filter(
        ({ what, isLost }) =>
          isLost && ["registry", "zookeeper-data", "volume", "persistent-volumes"].includes(what),
      )
      .map(label);

  before(async () => {
    await stack.init();
    await succeed({});
  });
  after(() => stack[Symbol.asyncDispose]());

  it("starts the masters and servers again if the edit is undone, and then counts as finished", async () => {
    const nodes = await running();
    const things = await fill(site);
    await failAfterStopping(sized(1), "zookeeper-3");
    await succeed({});
    assert.deepEqual([await running(), await lostData(things)], [nodes, []]);
    assert.doesNotMatch(await succeed({}), /did not finish/);
  });

  it("brings back a Marathon with its apps if its removal is undone", async () => {
    await failAfterStopping({ marathon: undefined, apps: undefined }, "marathon-1");
    await succeed({});
    assert.equal((await observe(site)).filter(({ app }) => app !== undefined).length, 1);
  });

  it("goes on without the servers that have left if the edit is repeated", async () => {
    const things = await fill(site);
    await failAfterStopping(sized(1), "zookeeper-3");
    await succeed(sized(1));
    assert.deepEqual(await lostData(things), []);
  });
});
