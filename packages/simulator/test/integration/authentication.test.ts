import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { servesEndpoint } from "../../../../core/mesos/api/endpoints";
import { ForeignClient, goDriver } from "../../../../test/helpers/foreign-client";
import { exitOf, needsZooKeeper, Programs, read, zooKeeper, type Program } from "./programs";
import { until } from "../../../../test/helpers/until";

const SECRET = "s3cret-of-ops";

needsZooKeeper();

describe("a simulated cluster in which everybody must authenticate", function () {
  this.timeout(900_000);

  for (const tag of ["0.22.1", "1.11.0"]) {
    it(`takes mesos-go's driver and agents that know their secret, and refuses the others (${tag})`, async () => {
      await using programs = new Programs();
      const cluster = new Cluster(programs, tag);
      const leader = await cluster.master();
      const agent = await cluster.agent("right", SECRET);
      await until("the agent is registered", () => cluster.agents(leader, 1), 150);

      await using driver = cluster.driver(SECRET);
      await driver.until("a running task", () => driver.running().size > 0);
      const state = await read(leader, servesEndpoint("master", tag, "/state") ? "/state" : "/state.json");
      const [framework] = state!.frameworks as { name: string }[];
      assert.equal(framework?.name, goDriver.name);

      for (const [secret, why] of [
        ["wrong", /master master@127\.0\.0\.1:\d+ refused authentication/],
        [undefined, /Framework at scheduler\(1\)@.* is not authenticated/],
      ] as const) {
        await using stranger = cluster.driver(secret);
        const heard = (): string => [stranger.log(), ...stranger.said("error")].join("\n");
        await until("the driver is refused", () => why.test(heard()) || undefined, 150);
        assert.deepEqual(stranger.said("subscribed"), []);
      }

      const wrong = await cluster.agent("wrong", "wrong");
      const old = tag === "0.22.1";
      assert.equal(await exitOf(wrong, 150), old ? 0 : 1, "older agents shut down");
      assert.match(wrong.log(), /Master master@127\.0\.0\.1:\d+ refused authentication/);
      const without = await cluster.agent("without");
      await until("the master refuses it", () => leader.log().includes(refusal(without)) || undefined, 150);
      if (old) assert.equal(await exitOf(without, 150), 0);
      else assert.equal((await read(without, "/metrics/snapshot"))?.["slave/registered"], 0);
      assert.ok(await cluster.agents(leader, 1), "only the first agent is registered");

      for (const one of [leader, agent, wrong])
        assert.ok(!one.log().includes(SECRET), "a secret is in a log");
    });
  }
});

function refusal({ port }: Program): string {
  return `registration of agent at slave(1)@127.0.0.1:${port} because it is not authenticated`;
}

class Cluster {
  constructor(
    private readonly programs: Programs,
    private readonly tag: string,
  ) {}

  master(): Promise<Program> {
    const list = this.file("list", { credentials: [{ principal: "ops", secret: SECRET }] });
    const flags = [`--credentials=${list}`, "--authenticate=true", "--authenticate_slaves=true"];
    return this.programs.master({ tag: this.tag, flags });
  }

  agent(name: string, secret?: string): Promise<Program> {
    const flags =
      secret === undefined ? [] : [`--credential=${this.file(name, { principal: "ops", secret })}`];
    return this.programs.agent({ tag: this.tag, flags });
  }

  /** Whether a leader has this many active agents. */
  async agents(leader: Program, count: number): Promise<true | undefined> {
    return (await read(leader, "/metrics/snapshot"))?.["master/slaves_active"] === count || undefined;
  }

  driver(secret: string | undefined): ForeignClient {
    const kind =
      secret === undefined
        ? goDriver
        : { ...goDriver, argv: [...goDriver.argv, "-principal=ops"], env: { SECRET: secret } };
    const { folder, path } = this.programs;
    return new ForeignClient(kind, {
      cwd: folder,
      fifo: "/dev/null",
      masters: `zk://${zooKeeper()}${path}`,
    });
  }

  private file(name: string, content: object): string {
    const path = join(this.programs.folder, name);
    writeFileSync(path, JSON.stringify(content), { mode: 0o600 });
    return path;
  }
}
