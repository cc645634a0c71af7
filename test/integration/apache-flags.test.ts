import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import type { MesosRole } from "../../core/mesos/flags/flags";
import { presets } from "../../core/plan/containers/presets";
import { cli, clusterText, Scratch, uniqueName } from "../helpers/harness";
import { addressOf } from "../helpers/mesos";

describe("the flags of a cluster on image: apache", function () {
  this.timeout(900_000);
  const name = uniqueName("it");
  const scratch = new Scratch();
  const version = "1.11.0";
  const asked = { memory_profiling: true, registry: "log_storage" };
  const nodes = { master: [`${name}-master-1`, 5050], agent: [`${name}-agent-1`, 5051] } as const;
  const get = async (role: MesosRole, endpoint: string): Promise<Response> =>
    fetch(`http://${await addressOf(nodes[role][0], nodes[role][1])}${endpoint}`);
  const logOf = (role: MesosRole): Promise<string> =>
    cli(["logs", name, nodes[role][0].slice(name.length + 1)]).then(({ stdout, stderr }) => stdout + stderr);

  before(async () => {
    const cluster = {
      mesos: { version, image: "apache" },
      masters: { flags: asked, env: { MESOS_SLAVE_REMOVAL_RATE_LIMIT: "1/7mins" } },
      agents: [{ flags: { memory_profiling: true } }],
    };
    const file = clusterText(cluster, name);
    const { code, stderr } = await cli(["up", scratch.file("c.yaml", file)], {
      seconds: 800,
    });
    assert.equal(code, 0, stderr);
  });

  after(async () => {
    const { code, stderr } = await cli(["down", name]);
    scratch[Symbol.dispose]();
    assert.equal(code, 0, stderr);
  });

  it("have Mesos' defaults, apart from the listed presets", async () => {
    const preset = presets.flatMap(({ names }) =>
      names.map((one) => one.replace("MESOS_", "").toLowerCase()),
    );
    const listed = new Set([...Object.keys(asked), ...preset]);
    for (const role of ["master", "agent"] as const) {
      const { flags } = (await (await get(role, "/flags")).json()) as { flags: Record<string, string> };
      const help = await docker(["exec", nodes[role][0], `mesos-${role}`, "--help"]);
      const defaults = help.split(/\n {2}--(?:\[no-\])?/).flatMap((text) => {
        const [, flag = "", value] = /^(\w+).*\(default: (.*)\)\s*$/s.exec(text) ?? [];
        return value === undefined ? [] : [{ flag, value }];
      });
      assert.ok(defaults.length > 30, help);
      const changed = defaults.filter(({ flag, value }) => !listed.has(flag) && flags[flag] !== value);
      assert.deepEqual(changed, []);
    }
  });

  it("take effect, also under a deprecated name", async () => {
    assert.equal((await get("master", "/memory-profiler/state")).status, 200);
    assert.equal((await get("agent", "/memory-profiler/state")).status, 200);
    assert.match(await logOf("master"), /Agent removal is rate limited to 1\/7mins/);
  });

  it("are preceded in the log by the build, version and commit", async () => {
    for (const role of ["master", "agent"] as const) {
      assert.match(
        await logOf(role),
        /\] Build: 20.*\n.*\] Version: 1\.11\.0\n.*\] Git tag: 1\.11\.0\n.*\] Git SHA: 04bc7ee/,
      );
    }
  });
});
