// A fake client stands in for Docker here. The soak suite `docker-29` runs the wrapper on the real engine.
import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { writeFileSync } from "node:fs";
import { wrapperScript } from "../../../core/plan/containers/docker-wrapper";
import { useScratch } from "../../helpers/scratch";

/** Prints $REFUSAL for `version` and $ANSWER for `inspect`. Other commands print their settings and arguments. */
const fakeClient = `#!/bin/sh
case $1 in
  version) echo "Client: 20.10.24"; [ -z "$REFUSAL" ] || { echo "$REFUSAL" >&2; exit 1; } ;;
  inspect) [ -n "$ANSWER" ] || { echo "[]"; echo "No such object" >&2; exit 1; }; printf '%s\\n' "$ANSWER" ;;
  *) printf '%s\\n' "$DOCKER_HOST" "\${DOCKER_API_VERSION-default}" "$@" ;;
esac
`;

const tooOld =
  "Error response from daemon: client version 1.41 is too old. Minimum supported API version is 1.44, please upgrade your client to a newer version";
const tooNew =
  "Error response from daemon: client version 1.53 is too new. Maximum supported API version is 1.41";
const uuid = "0b1e6c3a-52f1-4d0c-9a77-3f6e2d8c41b5";

describe("the wrapper around an agent's Docker client", () => {
  const scratch = useScratch("suite");
  let client: string;
  let wrapper: string;

  before(() => {
    client = scratch.at("client");
    wrapper = scratch.at("wrapper");
    writeFileSync(client, fakeClient, { mode: 0o755 });
    writeFileSync(wrapper, wrapperScript({ client, socket: undefined, oldVersion: false }), { mode: 0o755 });
  });

  const call = (args: string[], env = {}): SpawnSyncReturns<string> =>
    spawnSync(wrapper, ["-H", "unix:///engine", ...args], {
      encoding: "utf8",
      env: { PATH: process.env.PATH, ...env },
    });
  const lines = (args: string[], env = {}): string[] => call(args, env).stdout.split("\n").slice(0, -1);
  const printed = (object: object): string => JSON.stringify([object], undefined, 4);
  const inspected = (object: object): unknown =>
    (JSON.parse(call(["inspect", "x"], { ANSWER: printed(object) }).stdout) as unknown[])[0];

  for (const [options, added] of [
    [["--net", "host"], true],
    [["--net", "bridge", "-e", "A=--dns"], true],
    [["--net=bridge"], true],
    [["--net", "bridge", "--dns=10.0.0.53"], false],
    [["--dns", "10.0.0.53", "--net", "host"], false],
    [["--net", "none"], false],
    [["--net", "overlay"], false],
    [["--net", "bridge", "--network=container:other"], false],
  ] as const)
    it(`${added ? "gives" : "does not give"} the resolver to a task with ${options.join(" ")}`, () => {
      const script = wrapperScript({
        client,
        socket: undefined,
        oldVersion: false,
        resolver: "169.254.32.1",
      });
      const { stdout } = spawnSync("sh", ["-c", script, wrapper, "run", ...options, "image"], {
        encoding: "utf8",
      });
      const dns = added ? ["--dns=169.254.32.1"] : [];
      assert.deepEqual(stdout.split("\n").slice(2, -1), ["run", ...dns, ...options, "image"]);
    });

  it("passes a task's arguments on unchanged", () => {
    const args = ["run", "-e", "A=b  c", "image", "", "-c", "echo '*' \"$HOME\""];
    assert.deepEqual(lines(args), ["unix:///engine", "default", ...args]);
  });

  it("uses the nearest API version if the engine refuses the client's", () => {
    assert.equal(lines(["stop", "x"], { REFUSAL: tooOld })[1], "1.44");
    assert.equal(lines(["stop", "x"], { REFUSAL: tooNew })[1], "1.41");
  });

  it("lists only containers that are named as Mesos names them", () => {
    const filter = new RegExp(
      lines(["ps", "-a"])
        .at(-1)!
        .replace(/^name=/, ""),
    );
    const tasks = [`/mesos-${uuid}`, `mesos-${uuid}.executor`, `mesos-${uuid}-S0.${uuid}`];
    const others = [
      "mesos-dev-agent-1",
      `mesos-matrix-copy-${uuid}`,
      `mesos-${uuid}-agent-1`,
      `a-mesos-${uuid}`,
    ];
    assert.deepEqual(
      [...tasks, ...others].filter((name) => filter.test(name)),
      tasks,
    );
  });

  it("adds the fields that Mesos requires of an image", () => {
    const complete = { Id: "a", RepoTags: [], ContainerConfig: { Entrypoint: null, Env: null } };
    assert.deepEqual(inspected({ Id: "a", RepoTags: [] }), complete);
    assert.deepEqual(inspected({ ...complete, ContainerConfig: null }), complete);
  });

  it("adds a container's address on the default network, which may be empty", () => {
    const other = { IPAddress: "10.0.0.2" };
    const bridge = { IPAMConfig: { IPv4Address: "" }, IPAddress: "172.17.0.2" };
    for (const [Networks, IPAddress] of [
      [{ a: other, bridge, c: other }, "172.17.0.2"],
      [{ other }, ""],
      [{}, ""],
    ] as const) {
      assert.deepEqual(inspected({ NetworkSettings: { Networks } }), {
        NetworkSettings: { IPAddress, Networks },
      });
    }
  });

  it("leaves complete answers as they are", () => {
    const image = { RepoTags: [], ContainerConfig: { Entrypoint: ["a\\nb"], Env: [] } };
    const container = { Args: ['"ContainerConfig": null'], NetworkSettings: { IPAddress: "" } };
    for (const ANSWER of [image, container].map(printed))
      assert.equal(call(["inspect", "x"], { ANSWER }).stdout, `${ANSWER}\n`);
  });

  it("fails with the client's message if the object does not exist", () => {
    const { status, stderr } = call(["inspect", "x"]);
    assert.deepEqual([status, stderr], [1, "No such object\n"]);
  });

  it("gives an executor in a container the real client and the API version", () => {
    assert.deepEqual(lines(["run", "mesos", `--docker=${wrapper}`], { REFUSAL: tooOld }).slice(2), [
      "run",
      "--env=DOCKER_API_VERSION=1.44",
      "mesos",
      `--docker=${client}`,
    ]);
  });
});
