import assert from "node:assert/strict";
import { engineChoice } from "../../../core/engine/engine-choice";
import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import { quoteLines } from "../../../core/engine/container-log";
import { docker, dockerStream, NoEngineError } from "../../../core/engine/docker";
import { dockerSource } from "../../../core/engine/docker-source";
import { expectedFailure } from "../../../core/connection/failure";
import type { ReadinessNode } from "../../../core/model/plan";
import { matrixFile } from "../../helpers/matrix-file";
import { useFakeMachine } from "../fake/machine";

describe("Docker API version fallback", () => {
  const machine = useFakeMachine();
  /** The client cannot negotiate with the engine, as version 29.2.1 cannot with 20.10. `docker info` exits with 0 even so. */
  function requireApi(engine: string, version: string, refusal: string): void {
    machine.on(new RegExp(`^${engine}`), ({ args: [verb], env }) =>
      env.DOCKER_API_VERSION === version
        ? { stdout: `${verb} worked\n` }
        : {
            code: verb === "info" ? 0 : 1,
            stderr: `Error response from daemon: ${refusal} supported API version is ${version}`,
          },
    );
  }
  beforeEach(() => requireApi("old", "1.41", "client version 1.53 is too new. Maximum"));

  it("retries a command with the engine's API version if the client's API version is too new", async () => {
    assert.equal(await docker(["exec"], { engine: "unix:///old/1" }), "exec worked\n");
    assert.equal(await docker(["info"], { engine: "unix:///old/2" }), "info worked\n");
    assert.equal(await text(dockerSource(["save"], { engine: "unix:///old/3" }).output), "save worked\n");
    assert.equal(await dockerStream(["pull"], { engine: "unix:///old/4", timeout: 20 }), "pull worked\n");
  });

  it("retries a command with the engine's oldest API version if the client's is too old", async () => {
    requireApi("new", "1.44", "client version 1.41 is too old. Minimum");
    assert.equal(await docker(["ps"], { engine: "unix:///new" }), "ps worked\n");
  });

  it("does not apply the fallback to other engines", async () => {
    await docker(["exec"], { engine: "unix:///old" });
    machine.on(/^new/, ({ env }) => ({ stdout: `<${env.DOCKER_API_VERSION ?? ""}>` }));
    assert.equal(await docker(["exec"], { engine: "unix:///new" }), "<>");
  });
});

describe("docker command error handling", () => {
  const machine = useFakeMachine();
  for (const errorText of [
    "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?",
    "failed to connect to the docker API at unix:///x.sock; check if the path is correct and if the daemon is running",
    "permission denied while trying to connect to the docker API at unix:///var/run/docker.sock",
    'Failed to initialize: unable to resolve docker endpoint: context "gone": context not found',
  ]) {
    it(`throws NoEngineError for "${errorText.slice(0, 40)}..."`, async () => {
      machine.fail(/docker/, errorText);
      await assert.rejects(docker(["ps"]), NoEngineError);
    });
  }

  it("names the setting that chose an engine which does not answer", async () => {
    machine.fail(/docker/, "Cannot connect to the Docker daemon");
    const messageFor = (engine?: string): Promise<string> =>
      docker(["ps"], { engine }).catch((error: unknown) => (error as Error).message);
    assert.match(await messageFor(), /^no Docker engine answers: DOCKER_HOST is tcp:.*\n.*unset DOCKER_HOST/);
    assert.doesNotMatch(await messageFor("unix:///other"), /DOCKER_HOST|set-up/);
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
    machine.fail(/docker/, "Error response from daemon: permission denied: /var/lib/docker/volumes/a");
    await assert.rejects(docker(["cp"]), (error) => !(error instanceof NoEngineError));
  });

  it("omits the command line and Docker's --help hint from the error", async () => {
    machine.on(/exec/, { code: 7 });
    await assert.rejects(docker(["exec", "a", "b"]), { message: "docker exec: exited with code 7" });
    machine.fail(/run/, "docker: no such image\n\nRun 'docker run --help' for more information");
    await assert.rejects(docker(["run"]), { message: "docker run: docker: no such image" });
    machine.on(/stop/, () => new Promise(() => undefined));
    await assert.rejects(docker(["stop"], { timeout: 0.05 }), {
      message: "docker stop: timed out after 0.05 s",
    });
  });

  it("prints Docker's error message without a stack trace", async () => {
    machine.fail(/docker/, "Error response from daemon: layer store is corrupt");
    const { stderr } = await machine.run("logs", "any");
    assert.match(stderr, /^docker \w+: Error response from daemon: layer store is corrupt\n$/);
  });

  it("returns a placeholder instead of throwing if a container's log cannot be read", async () => {
    machine.fail(/docker/, "Error response from daemon: configured logging driver does not support reading");
    const [line] = await quoteLines({ container: "a-agent-1" } as ReadinessNode, 5);
    assert.match(line ?? "", /^\(not available: .* no readable logs; set log-driver/);
  });
});

describe("the engine check for Podman", () => {
  const machine = useFakeMachine();
  it("refuses Podman's own client as the docker command", async () => {
    machine.dockerInfo = { host: { buildahVersion: "1.43.0" } };
    const { stderr } = await machine.run("up", "--mesos", "1.11.0", "--image", "apache");
    assert.match(stderr, /^the docker command is Podman's own client.*\nput Docker's client first on PATH/m);
  });

  it("refuses a matrix with leader-freezes if a rootless Podman has no cgroups", async () => {
    machine.dockerVersion = { Components: [{ Name: "Podman Engine" }] };
    machine.dockerInfo = { SecurityOptions: ["name=rootless"], CgroupDriver: "cgroupfs" };
    const drill = { test: { drill: "leader-freezes", timeout: "5m" }, cluster: { masters: { count: 3 } } };
    const file = machine.file("m.yaml", matrixFile({ command: ["true"], ...drill }));
    const { code, stderr } = await machine.run("run", file);
    assert.match(stderr, /^the drill leader-freezes pauses a container, .*\nstart the engine in a systemd/m);
    assert.equal(code, 3);
  });
});

describe("the engine check for rootless Docker without cgroups", () => {
  const machine = useFakeMachine();
  it("refuses agents that use the Docker containerizer", async () => {
    machine.dockerInfo = { CgroupDriver: "none" };
    const cluster = { mesos: "1.11.0", agents: [{ containerizers: "docker,mesos" }] };
    const file = machine.file("c.yaml", { apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster });
    assert.match((await machine.run("up", file)).stderr, /rootless engine without cgroups\nremove docker/);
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
