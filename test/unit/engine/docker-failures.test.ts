import assert from "node:assert/strict";
import { engineChoice } from "../../../core/engine/engine-choice";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import { quoteLines } from "../../../core/engine/container-log";
import { docker, dockerStream, NoEngineError } from "../../../core/engine/docker";
import { dockerSource } from "../../../core/engine/docker-source";
import { expectedFailure } from "../../../core/engine/failure";
import type { ReadinessNode } from "../../../core/plan/types";
import { matrixFile } from "../../helpers/matrix-file";
import { FakeDocker } from "../fake-docker";

const failing = (errorText: string, code = 1): FakeDocker =>
  new FakeDocker(`cat >&2 <<'END'\n${errorText}\nEND\nexit ${code}`);

/** A fake docker client that behaves like version 29.2.1, which cannot negotiate an API version with engine 20.10. */
const client29 = `
[ "$DOCKER_API_VERSION" = 1.41 ] && exec echo "$3 worked"
echo "Error response from daemon: client version 1.53 is too new. Maximum supported API version is 1.41" >&2
[ "$3" = info ]`;

describe("Docker API version fallback", () => {
  it("retries a command with the engine's API version if the client's API version is too new", async () => {
    using fake = new FakeDocker(client29);
    await fake.here(async () => {
      assert.equal(await docker(["exec"], { engine: "unix:///old/1" }), "exec worked\n");
      assert.equal(await docker(["info"], { engine: "unix:///old/2" }), "info worked\n");
      assert.equal(await text(dockerSource(["save"], { engine: "unix:///old/3" }).output), "save worked\n");
      assert.equal(await dockerStream(["load"], { engine: "unix:///old/5", timeout: 20 }), "load worked\n");
    });
  });

  it("retries a command with the engine's oldest API version if the client's is too old", async () => {
    using fake = new FakeDocker(`
[ "$DOCKER_API_VERSION" = 1.44 ] && exec echo "$3 worked"
echo "Error response from daemon: client version 1.41 is too old. Minimum supported API version is 1.44" >&2
false`);
    await fake.here(async () =>
      assert.equal(await docker(["ps"], { engine: "unix:///new/1" }), "ps worked\n"),
    );
  });

  it("does not apply the fallback to other engines", async () => {
    using old = new FakeDocker(client29);
    await old.here(() => assert.doesNotReject(docker(["exec"], { engine: "unix:///old/4" })));
    using current = new FakeDocker('echo "<$DOCKER_API_VERSION>"');
    await current.here(async () => assert.equal(await docker(["exec"], { engine: "unix:///new" }), "<>\n"));
  });
});

describe("docker command error handling", () => {
  for (const errorText of [
    "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?",
    "failed to connect to the docker API at unix:///x.sock; check if the path is correct and if the daemon is running",
    "permission denied while trying to connect to the docker API at unix:///var/run/docker.sock",
    'Failed to initialize: unable to resolve docker endpoint: context "gone": context not found',
  ]) {
    it(`throws NoEngineError for "${errorText.slice(0, 40)}..."`, async () => {
      using fake = failing(errorText);
      await fake.here(() => assert.rejects(docker(["ps"]), NoEngineError));
    });
  }

  it("names the setting that chose an engine which does not answer", async () => {
    using fake = failing("Cannot connect to the Docker daemon");
    const messageFor = (engine?: string): Promise<string> =>
      docker(["ps"], { engine }).catch((error: unknown) => (error as Error).message);
    const { env } = process;
    process.env = { ...env, DOCKER_HOST: "unix:///gone" };
    try {
      await fake.here(async () => {
        assert.match(
          await messageFor(),
          /^no Docker engine answers: DOCKER_HOST is unix:.*\n.*unset DOCKER_HOST/,
        );
        assert.doesNotMatch(await messageFor("unix:///other"), /DOCKER_HOST|set-up/);
      });
    } finally {
      process.env = env;
    }
  });

  it("finds that setting among the variables and contexts, and hides a password", () => {
    assert.equal(engineChoice({ DOCKER_HOST: "" }, "default"), undefined);
    assert.equal(engineChoice({}, "colima")?.undo, "docker context use default");
    assert.deepEqual(engineChoice({ DOCKER_HOST: "ssh://me:pw@box", DOCKER_TLS_VERIFY: "1" }, "colima"), {
      text: "DOCKER_HOST is ssh://me:***@box and DOCKER_TLS_VERIFY is 1",
      undo: "unset DOCKER_HOST DOCKER_TLS_VERIFY",
    });
  });

  it("does not mistake a file permission error for an unreachable engine", async () => {
    using fake = failing("Error response from daemon: permission denied: /var/lib/docker/volumes/a");
    await fake.here(() => assert.rejects(docker(["cp"]), (error) => !(error instanceof NoEngineError)));
  });

  it("omits the command line and Docker's --help hint from the error", async () => {
    using silent = failing("", 7);
    await silent.here(() =>
      assert.rejects(docker(["exec", "a", "b"]), { message: "docker exec: exited with code 7" }),
    );
    using wordy = failing("docker: no such image\n\nRun 'docker run --help' for more information", 125);
    await wordy.here(() => assert.rejects(docker(["run"]), { message: "docker run: docker: no such image" }));
    using slow = new FakeDocker("exec sleep 20");
    await slow.here(() =>
      assert.rejects(docker(["stop"], { timeout: 0.05 }), { message: "docker stop: timed out after 0.05 s" }),
    );
  });

  it("prints Docker's error message without a stack trace", async () => {
    using fake = failing("Error response from daemon: layer store is corrupt");
    const { stderr } = await fake.run("logs", "any");
    assert.match(stderr, /^docker \w+: Error response from daemon: layer store is corrupt\n$/);
  });

  it("returns a placeholder instead of throwing if a container's log cannot be read", async () => {
    using fake = failing("Error response from daemon: configured logging driver does not support reading");
    await fake.here(async () => {
      const [line] = await quoteLines({ container: "a-agent-1" } as ReadinessNode, 5);
      assert.match(line ?? "", /^\(not available: .* no readable logs; set log-driver/);
    });
  });
});

describe("the engine check for Podman", () => {
  it("refuses Podman's own client as the docker command", async () => {
    using fake = new FakeDocker(
      `[ "$2" = ls ] && exit\n[ "$1" = info ] && echo '{"host":{"buildahVersion":"1.43.0"}}'`,
    );
    const { stderr } = await fake.run("up", "--mesos", "1.11.0", "--image", "apache");
    assert.match(stderr, /^the docker command is Podman's own client.*\nput Docker's client first on PATH/m);
  });

  it("refuses a matrix with leader-freezes if a rootless Podman has no cgroups", async () => {
    const answer = {
      ...{ Components: [{ Name: "Podman Engine" }], Os: "linux", Arch: "amd64" },
      ...{ SecurityOptions: ["name=rootless"], CgroupDriver: "cgroupfs" },
    };
    using fake = new FakeDocker(`[ "$2" = ls ] || echo '${JSON.stringify(answer)}'`);
    const file = `${fake.folder}/m.yaml`;
    const drill = { test: { drill: "leader-freezes", timeout: "5m" }, cluster: { masters: { count: 3 } } };
    writeFileSync(file, matrixFile({ command: ["true"], ...drill }));
    const { code, stderr } = await fake.run("run", file);
    assert.match(stderr, /^the drill leader-freezes pauses a container, .*\nstart the engine in a systemd/m);
    assert.equal(code, 3);
  });
});

describe("the engine check for rootless Docker without cgroups", () => {
  it("refuses agents that use the Docker containerizer", async () => {
    using fake = new FakeDocker(`[ "$2" = ls ] || echo '{"CgroupDriver":"none"}'`);
    const file = `${fake.folder}/c.yaml`;
    const cluster = { mesos: "1.11.0", agents: [{ containerizers: "docker,mesos" }] };
    writeFileSync(file, JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster }));
    assert.match((await fake.run("up", file)).stderr, /rootless engine without cgroups\nremove docker/);
  });
});

describe("expectedFailure", () => {
  it("reports the path and suggests a fix for a file system error", () => {
    assert.throws(
      () => mkdirSync(`${__filename}/state`, { recursive: true }),
      (error) => {
        assert.equal(expectedFailure(error)?.kind, "precondition");
        assert.match(
          expectedFailure(error)?.message ?? "",
          /^cannot create \S+\/state: .*\nremove that file/,
        );
        return true;
      },
    );
  });

  it("suggests setting TMPDIR if the temporary folder is missing", () => {
    assert.throws(
      () => mkdtempSync(`${tmpdir()}/no-such-folder/x-`),
      (error) =>
        /^cannot create a temporary folder .*\npoint TMPDIR/.test(expectedFailure(error)?.message ?? ""),
    );
  });

  it("returns undefined for a programming error, so that the stack trace is shown", () => {
    assert.equal(expectedFailure(new TypeError("x is not a function")), undefined);
  });
});
