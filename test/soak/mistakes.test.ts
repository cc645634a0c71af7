// Mistakes whose reports depend on what Mesos, Docker and Pulumi really do. Marathon is the simulator.
import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import { readableLines, stackWith, unreadableLines } from "../fixtures/pulumi-yaml";
import { cli, clusterText, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { useScratch } from "../helpers/scratch";
import { shellContainer } from "../helpers/shell-containers";
import { TestStack } from "../helpers/stack";

describe("an update with a command that cannot run", function () {
  inOrder(this);
  const name = uniqueName("typo");
  const scratch = useScratch("suite");
  after(() => cli(["down", name]));

  const up = async (
    change: object,
  ): Promise<{ code: number | undefined; stderr: string; seconds: number }> => {
    const cluster = {
      mesos: { version: "1.7.3", image: "apache" },
      agents: [{ resources: "cpus:1;mem:512" }],
      marathon: { version: "1.7.216", image: "simulator" },
      ...change,
    };
    const text = clusterText(cluster, name);
    const began = performance.now();
    const { code, stderr } = await cli(["up", scratch.file("c.yaml", text), "--keep", "--yes"]);
    return { code: code ?? undefined, stderr, seconds: (performance.now() - began) / 1000 };
  };
  const withApp = (app: object): ReturnType<typeof up> =>
    up({ apps: [{ id: "/w", cpus: 0.1, mem: 32, ...app }] });

  it("starts from a healthy cluster", async () => {
    const { code, stderr } = await up({});
    assert.equal(code, 0, stderr);
  });

  const apps = [
    [{ cmd: "pyhton3 w.py" }, /is missing: pyhton3 w\.py\n.*\n.*pyhton3.*not found\ncorrect the command/],
    [{ cmd: "/etc/passwd" }, /is not executable: \/etc\/passwd\n.*\n.*Permission denied\nmake the file/],
    [{ args: ["pyhton3", "w.py"] }, /is missing: pyhton3 w\.py\n.*\n.*No such file or directory\n/],
  ] as const;
  for (const [app, message] of apps)
    it(`fails long before appsTimeout for ${JSON.stringify(app)}`, async () => {
      const { code, stderr, seconds } = await withApp(app);
      assert.equal(code, 4, stderr);
      assert.match(stderr, message);
      assert.doesNotMatch(stderr, /ask for less/);
      assert.ok(seconds < 100, `${seconds} s`);
    });

  it("waits for an app that exits for another reason, and shows its last line", async () => {
    const cmd =
      'test -e /tmp/t || date +%s >/tmp/t; test $(($(date +%s) - $(cat /tmp/t))) -gt 20 && exec sleep 600; echo "no db yet"; exit 1';
    const { code, stderr } = await withApp({ cmd });
    assert.equal(code, 0, stderr);
    assert.match(stderr, /waiting for \/w, whose last line is: no db yet/);
  });

  it("fails long before readyTimeout for a container, and succeeds once its script is repaired", async () => {
    const script = scratch.file("w.sh", "#!/bin/sh\nexec sleep 600\n");
    const w = await shellContainer("/w.sh", { restart: "always", volumes: [`${script}:/w.sh:ro`] });
    const failed = await up({ containers: { w }, readyTimeout: "5m" });
    assert.equal(failed.code, 4, failed.stderr);
    assert.match(
      failed.stderr,
      /w keeps exiting, .* not executable\n.*\n.*Permission denied \(\d+ times\)\n/,
    );
    assert.ok(failed.seconds < 100, `${failed.seconds} s`);
    chmodSync(script, 0o755);
    const repaired = await up({ containers: { w }, readyTimeout: "5m" });
    assert.equal(repaired.code, 0, repaired.stderr);
  });

  it("waits for a container that exits for another reason, and shows its last line", async () => {
    const script = 'echo >>/tmp/n; test $(wc -l </tmp/n) -gt 8 && exec sleep 600; echo "no db yet"; exit 1';
    const { code, stderr } = await up({
      containers: { w: await shellContainer(script, { restart: "always" }) },
    });
    assert.equal(code, 0, stderr);
    assert.match(stderr, /waiting for w, whose last line is: no db yet/);
  });
});

describe("Pulumi's reader of a stack's file", () => {
  it("refuses the files that check refuses for its sake, and reads those that resemble them", async () => {
    await using stack = new TestStack();
    await stack.init();
    for (const lines of [...unreadableLines.map(([text]) => text), ...readableLines]) {
      stack.configureText(stackWith(lines));
      const { code, stderr } = await stack.pulumi("config");
      assert.equal(code === 0, readableLines.includes(lines), `${encodeURI(lines)}: ${stderr}`);
    }
  });
});
