import assert from "node:assert/strict";
import { withLink } from "../../core/connection/host-links";
import { announcedPorts, announcePorts } from "../../core/hosts/neighbours";
import { needsLab } from "../helpers/needs";
import { until } from "../helpers/until";
import { Lab } from "../lab/lab";

needsLab.describe("the ports that a cell announces on a host", () => {
  let lab: Lab;
  const { signal } = new AbortController();
  const as = (user: string) => {
    const { address, hostKey } = lab.host(1);
    return {
      key: "h1",
      login: { address, port: 22, user, identity: lab.identity, hostKey, knownHosts: undefined },
    };
  };
  const seen = () => withLink(as("jane"), (link) => announcedPorts(link, "reader"));

  before(async () => (lab = await Lab.start([{ docker: false, user: "jane" }])));
  after(() => lab[Symbol.asyncDispose]());

  it("are seen by another user, and contested only by an overlap, until they are withdrawn", async () => {
    {
      await using first = await announcePorts(as("root"), "first", [[31_000, 31_099]], signal);
      assert.deepEqual(await seen(), [{ range: [31_000, 31_099], holder: "first" }]);
      await using beside = await announcePorts(as("jane"), "beside", [[80, 80]], signal);
      await using second = await announcePorts(as("jane"), "second", [[31_099, 31_099]], signal);
      assert.deepEqual([first.isContested, beside.isContested, second.isContested], [false, false, true]);
    }
    assert.deepEqual(await seen(), []);
  });

  it("end with the connection", async () => {
    await using _notice = await announcePorts(as("root"), "first", [[80, 80]], signal);
    const pid = await lab
      .host(1)
      .must("sh", "-c", "grep -la 'ports:[f]irst' /proc/[0-9]*/cmdline | head -n 1");
    const session = (await lab.host(1).must("cat", pid.trim())).split("\0").at(-2)!;
    await lab.host(1).must("sh", "-c", `kill ${session}`);
    await until("the notice has ended", async () => (await seen()).length === 0 || undefined, 30);
  });
});
