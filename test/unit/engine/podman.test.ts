import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { hostname } from "node:os";
import {
  inspectContainers,
  inspectImages,
  listContainers,
  liveStates,
} from "../../../core/engine/docker-queries";
import { podmanFacts } from "../../../core/engine/podman";
import { useScratch } from "../../helpers/scratch";

const row = (name: string, State: string, Created: number): object => ({
  Names: [`/${name}`],
  State,
  Created,
});
const stopped = (Id: string, policy: string): object => ({
  Id,
  State: { Status: "exited", ExitCode: 137 },
  HostConfig: { Runtime: "oci", RestartPolicy: { Name: policy } },
});

const answers: Readonly<Record<string, unknown>> = {
  "/containers/json": [row("a", "running", 1), row("b", "stopped", 2), row("c", "stopping", 3)],
  "/containers/crashed/json": stopped("crashed", "on-failure"),
  "/containers/killed/json": stopped("killed", "on-failure"),
  "/containers/job/json": stopped("job", "no"),
  "/v4.0.0/libpod/containers/crashed/json": { State: { Status: "stopped" } },
  "/containers/over/json": stopped("over", "on-failure"),
  "/v4.0.0/libpod/containers/over/json": { State: { Status: "exited" } },
  "/v4.0.0/libpod/containers/killed/json": { State: { Status: "stopped", StoppedByUser: true } },
  "/v4.0.0/libpod/containers/job/json": { State: { Status: "stopped" } },
  "/images/debian/json": {
    RepoTags: [
      "docker.io/library/debian:12",
      "docker.io/mesos-matrix/debian:bookworm",
      "quay.io/library/a:1",
    ],
    RepoDigests: ["docker.io/library/debian@sha256:00"],
  },
};

describe("queries to an engine that answers like Podman", () => {
  const server = createServer(({ url = "" }, response) => {
    if (url.includes("restarting")) response.writeHead(500).end("unknown container state: restarting");
    else response.end(JSON.stringify(answers[url.split("?")[0] ?? ""]));
  });
  const scratch = useScratch("suite");
  let engine = "";

  before(async () => {
    engine = `unix://${scratch.at("socket")}`;
    await once(server.listen(scratch.at("socket")), "listening");
  });
  after(() => {
    server.close().closeAllConnections();
  });

  it("lists the live containers, newest first", async () => {
    const live = await listContainers({ status: liveStates }, { engine });
    assert.deepEqual(
      live.map(({ name }) => name),
      ["c", "a"],
    );
  });

  it("calls a stopped container restarting only if the engine will restart it", async () => {
    const found = await inspectContainers(["crashed", "killed", "job", "over"], { engine });
    assert.deepEqual(
      found.map(({ State }) => State.Status),
      ["restarting", "exited", "exited", "exited"],
    );
  });

  it("gives images the names that Docker gives them", async () => {
    assert.deepEqual(await inspectImages(["debian"], { engine }), [
      {
        RepoTags: ["debian:12", "mesos-matrix/debian:bookworm", "quay.io/library/a:1"],
        RepoDigests: ["debian@sha256:00"],
      },
    ]);
  });
});

describe("whether Podman runs health checks", () => {
  const version = {
    Version: "5.8.6",
    ApiVersion: "1.44",
    Os: "linux",
    Arch: "amd64",
    Components: [{ Name: "Podman Engine" }],
  };
  const runs = (info: object, ...files: string[]) =>
    podmanFacts(version, { CgroupDriver: "cgroupfs", Name: hostname(), ...info }, (file) =>
      files.some((end) => file.endsWith(end)),
    )?.systemd;
  const booted = "/run/systemd/system";

  it("depends on whether its machine has booted with systemd, not on its cgroup driver", () => {
    assert.deepEqual([runs({}, booted), runs({}), runs({ CgroupDriver: "systemd" })], [true, false, true]);
  });

  it("depends on the user's systemd too without root", () => {
    const rootless = { SecurityOptions: ["name=rootless"] };
    assert.deepEqual([runs(rootless, booted), runs(rootless, booted, "/systemd/private")], [false, true]);
  });

  it("does not depend on this machine if Podman is on another", () => {
    assert.equal(runs({ Name: `not-${hostname()}` }, booted), false);
  });
});
