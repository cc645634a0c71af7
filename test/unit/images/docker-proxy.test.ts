import assert from "node:assert/strict";
import { getServers } from "node:dns";
import type { Container, CreateRequest } from "../../../images/docker-tasks/docker-proxy/engine-types";
import {
  withLegacyContainerFields,
  withLegacyImageFields,
} from "../../../images/docker-tasks/docker-proxy/older-answers";
import {
  withConnectionClose,
  atLeastApi,
  atMostApi,
  kindOf,
  onlyTasksOf,
} from "../../../images/docker-tasks/docker-proxy/request-head";
import type { ProxySettings } from "../../../images/docker-tasks/docker-proxy/settings";
import {
  asRequested,
  onClusterNetwork,
  orphansOf,
  portsOf,
  taskRequest,
} from "../../../images/docker-tasks/docker-proxy/tasks";

const settings: ProxySettings = {
  agent: "c-agent-1",
  proxy: "c-agent-1-docker",
  address: "10.0.1.1",
  gateway: "10.0.0.1",
  engine: "/var/run/docker.sock",
  folder: "/run/mesos-matrix",
  folderOnHost: "/data/volumes/c/_data",
};
const bridge = (HostConfig: CreateRequest["HostConfig"]): CreateRequest =>
  taskRequest({ HostConfig: { NetworkMode: "bridge", ...HostConfig } }, settings, ["80/tcp", "90/tcp"])
    .request;

/**
 * Returns what `docker inspect` would show for a container created by this request. The container's ports are
 * published on 40001, 40002 and so on.
 */
function createdContainer({ HostConfig, Labels }: CreateRequest): Container {
  const ports = Object.entries(HostConfig?.PortBindings ?? {}).map(([name, of], i) => [
    name,
    [{ HostIp: of?.[0]?.HostIp, HostPort: String(40_001 + i) }],
  ]);
  return {
    ...{
      Id: "def",
      Name: "/mesos-1",
      State: { Running: true, Status: "running", StartedAt: "" },
      Mounts: [],
    },
    Config: { Labels: Labels ?? null },
    HostConfig: HostConfig ?? {},
    NetworkSettings: {
      Ports: Object.fromEntries(ports) as Container["NetworkSettings"]["Ports"] & object,
      Networks: { bridge: { IPAddress: "172.17.0.2" } },
    },
  };
}

describe("Docker proxy task rewriting", () => {
  it("moves a task that requests host networking onto its agent's network", () => {
    const asked = {
      Image: "web",
      Hostname: "",
      ExposedPorts: { "80/tcp": {} },
      NetworkingConfig: { EndpointsConfig: { host: {} } },
      Labels: { own: "1" },
      HostConfig: {
        ...{
          NetworkMode: "host",
          Memory: 5,
          PublishAllPorts: true,
          Dns: ["10.0.0.41"],
          DnsSearch: ["mesos"],
        },
        ExtraHosts: ["db:10.0.0.9", "machine:host-gateway"],
      },
    };
    const { request, files } = taskRequest(asked, settings);
    assert.deepEqual(request, {
      Image: "web",
      Labels: { own: "1", "mesos-matrix.task-of": "c-agent-1", "mesos-matrix.task-network": "host" },
      HostConfig: { NetworkMode: "container:c-agent-1-docker", Memory: 5 },
    });
    assert.deepEqual(files, [
      { path: "/etc/resolv.conf", content: "nameserver 10.0.0.41\nsearch mesos\n" },
      {
        path: "/etc/hosts",
        content: "127.0.0.1 localhost\n::1 localhost\n10.0.1.1 c-agent-1\n10.0.0.9 db\n10.0.0.1 machine\n",
      },
    ]);
  });

  it("keeps the agent's nameservers for a HOST task that sets only a search domain", () => {
    const { files } = taskRequest({ HostConfig: { NetworkMode: "host", DnsSearch: ["mesos"] } }, settings);
    assert.equal(
      files[0]?.content,
      `${getServers()
        .map((one) => `nameserver ${one}\n`)
        .join("")}search mesos\n`,
    );
  });

  it("moves a BRIDGE task to the cluster's network, and shows Mesos its address on `bridge`", () => {
    const proxy = { HostConfig: { Dns: ["10.0.0.42"] }, NetworkSettings: { Networks: { "c-net": {} } } };
    const moved = onClusterNetwork(bridge({}), proxy, "10.0.15.1");
    assert.deepEqual(moved.HostConfig, { NetworkMode: "c-net", Dns: ["10.0.0.42"] });
    assert.deepEqual(onClusterNetwork(bridge({ Dns: ["10.9.9.9"] }), proxy, "").HostConfig?.Dns, [
      "10.9.9.9",
    ]);
    const NetworkSettings = { IPAddress: "", Networks: { "c-net": { IPAddress: "10.0.15.1" } } };
    const shown = asRequested({ ...createdContainer(moved), NetworkSettings }, settings);
    assert.equal(shown.HostConfig.NetworkMode, "bridge");
    assert.deepEqual(shown.NetworkSettings, {
      IPAddress: "10.0.15.1",
      Networks: { bridge: { IPAddress: "10.0.15.1" } },
    });
  });

  it("publishes a bridge-mode task's ports on the gateway, so that the agent can forward to them", () => {
    const task = createdContainer(
      bridge({
        PortBindings: {
          "80/tcp": [{ HostIp: "", HostPort: "31000" }, { HostPort: "31001" }],
          "53/udp": [{ HostPort: "31000" }],
        },
      }),
    );
    assert.deepEqual(task.HostConfig.PortBindings, {
      "80/tcp": [{ HostIp: "10.0.0.1", HostPort: "" }],
      "53/udp": [{ HostIp: "10.0.0.1", HostPort: "" }],
    });
    assert.deepEqual(
      portsOf(task).map(({ protocol, address, port, containerPort }) => [
        protocol,
        address,
        port,
        containerPort,
      ]),
      [
        ["tcp", "0.0.0.0", 31000, "80/tcp"],
        ["tcp", "0.0.0.0", 31001, "80/tcp"],
        ["udp", "0.0.0.0", 31000, "53/udp"],
      ],
    );
  });

  it("publishes a port on loopback if the task does not request a specific host port", () => {
    const request = bridge({ PublishAllPorts: true, PortBindings: { "80/tcp": [{ HostPort: "" }] } });
    assert.equal(request.HostConfig?.PublishAllPorts, false);
    const loopback = [{ HostIp: "127.0.0.1", HostPort: "" }];
    assert.deepEqual(request.HostConfig.PortBindings, { "80/tcp": loopback, "90/tcp": loopback });
    assert.deepEqual(portsOf(createdContainer(request)), []);
  });

  it("changes only the labels of a task that uses a user-defined network", () => {
    const asked = { Image: "web", Cmd: ["a"], HostConfig: { NetworkMode: "own", Binds: ["/a:/b"] } };
    const { request } = taskRequest(asked, settings);
    assert.deepEqual(request, { ...asked, Labels: { "mesos-matrix.task-of": "c-agent-1" } });
  });

  it("mounts the agent's proxy socket into a containerised executor", () => {
    const Binds = ["/run/mesos-matrix/docker.sock:/run/mesos-matrix/docker.sock", "/run/mesos:/x"];
    assert.deepEqual(bridge({ Binds }).HostConfig?.Binds, [
      "/data/volumes/c/_data/docker.sock:/run/mesos-matrix/docker.sock",
      "/run/mesos:/x",
    ]);
  });

  it("shows the originally requested network settings when a task is inspected", () => {
    const host = createdContainer(taskRequest({ HostConfig: { NetworkMode: "host" } }, settings).request);
    const { HostConfig, NetworkSettings } = asRequested(host, settings);
    assert.equal(HostConfig.NetworkMode, "host");
    assert.equal(NetworkSettings.Networks?.host?.IPAddress, "");
    const published = asRequested(
      createdContainer(bridge({ PortBindings: { "80/tcp": [{ HostPort: "31000" }] } })),
      settings,
    );
    assert.deepEqual(published.NetworkSettings.Ports, {
      "80/tcp": [{ HostIp: "10.0.1.1", HostPort: "31000" }],
    });
    assert.equal(published.NetworkSettings.Networks?.bridge?.IPAddress, "172.17.0.2");
    const other = createdContainer({});
    assert.equal(asRequested(other, settings), other);
  });
});

/**
 * The inspect response in each API version for an image that sets only a command. Source: moby/moby
 * api/docs/CHANGELOG.md.
 */
const answers = {
  "Engine 20.10": {
    Config: { Cmd: ["sh"], Entrypoint: null, Env: null },
    ContainerConfig: { Cmd: ["/bin/sh", "-c", "#(nop) "], Entrypoint: ["in"], Env: ["A=1"] },
  },
  "Engine 26, API 1.45": { Config: { Cmd: ["sh"], Entrypoint: null, Env: null } },
  "Engine 29, API 1.44, image not of the old builder": {
    Config: { Cmd: ["sh"], Entrypoint: null, Env: null },
    ContainerConfig: null,
  },
  "Engine 29, API 1.52": { Config: { Cmd: ["sh"] } },
};

describe("Docker proxy inspect response rewriting", () => {
  it("adds the image fields that Mesos needs to responses from Docker Engine 20.10 to 29", () => {
    const config = { Cmd: ["sh"], Entrypoint: null, Env: null };
    for (const [engine, image] of Object.entries(answers)) {
      const ContainerConfig = engine === "Engine 20.10" ? answers[engine].ContainerConfig : config;
      assert.deepEqual(withLegacyImageFields(image), { Config: config, ContainerConfig }, engine);
    }
    const nothing = { Cmd: null, Entrypoint: null, Env: null };
    assert.deepEqual(withLegacyImageFields({ Config: null }), { Config: nothing, ContainerConfig: nothing });
  });

  it("fills in a container's IP address on the default network", () => {
    const settings = (container: Container): unknown => withLegacyContainerFields(container).NetworkSettings;
    const reported = createdContainer({}).NetworkSettings;
    assert.deepEqual(settings(createdContainer({})), {
      ...reported,
      IPAddress: "172.17.0.2",
      GlobalIPv6Address: "",
    });
    const older = {
      ...createdContainer({}),
      NetworkSettings: { ...reported, IPAddress: "", GlobalIPv6Address: "f::1" },
    };
    assert.deepEqual(settings(older), older.NetworkSettings);
  });
});

describe("orphaned task detection after an agent exits", () => {
  it("treats a task container as orphaned unless its executor runs in a container", () => {
    const one = (name: string, ...Env: string[]): Pick<Container, "Name" | "Config"> => ({
      Name: `/mesos-${name}`,
      Config: { Labels: {}, Env },
    });
    const all = [one("1"), one("2"), one("2.executor"), one("3", "MESOS_EXECUTOR_ID=e"), one("4", "A=b")];
    assert.deepEqual(
      orphansOf(all).map(({ Name }) => Name),
      ["/mesos-1", "/mesos-4"],
    );
  });
});

describe("Docker proxy request handling", () => {
  it("classifies a request correctly regardless of its API version", () => {
    const kind = (line: string): string => kindOf(`${line} HTTP/1.1\r\n\r\n`);
    assert.equal(kind("POST /v1.18/containers/create?name=x"), "create");
    assert.equal(kind("POST /containers/create"), "create");
    assert.equal(kind("POST /v1.43/containers/mesos-1/start"), "start");
    assert.equal(kind("GET /v1.24/containers/mesos-1/json"), "inspect");
    assert.equal(kind("GET /v1.24/containers/json?all=1"), "list");
    assert.equal(kind("GET /v1.41/images/registry.example:5000/my/web:1/json"), "image");
    assert.equal(kind("GET /v1.41/images/json?all=1"), "pass");
    assert.equal(kind("POST /v1.18/containers/mesos-1/attach?stdout=1"), "hijack");
    assert.equal(kind("POST /v1.43/exec/1/start"), "hijack");
    assert.equal(kind("GET /v1.43/containers/mesos-1/logs?follow=1"), "pass");
    assert.equal(kind("POST /v1.43/images/create?fromImage=containers"), "pass");
  });

  it("lowers the API version of a request if it is newer than the engine supports", () => {
    const lowered = (newest: string | undefined, path: string): string =>
      atMostApi(newest, `GET ${path} HTTP/1.1\r\n\r\n`).split(" ")[1] ?? "";
    assert.equal(lowered("1.41", "/v1.53/info"), "/v1.41/info");
    assert.equal(lowered("1.52", "/v1.41/info"), "/v1.41/info");
    assert.equal(lowered(undefined, "/v1.53/info"), "/v1.53/info");
  });

  it("raises the API version of a request if it is slightly below the engine's minimum", () => {
    const raised = (oldest: string | undefined, path: string): string =>
      atLeastApi(oldest, `GET ${path} HTTP/1.1\r\n\r\n`).split(" ")[1] ?? "";
    assert.equal(raised("1.44", "/v1.41/info"), "/v1.44/info");
    assert.equal(raised("1.40", "/v1.41/info"), "/v1.41/info");
    assert.equal(
      raised("1.44", "/v1.29/info"),
      "/v1.29/info",
      "requests for such an old API version are unchanged",
    );
    assert.equal(raised("1.44", "/_ping"), "/_ping");
    assert.equal(raised(undefined, "/v1.41/info"), "/v1.41/info");
  });

  it('adds "Connection: close", so that the proxy sees every request', () => {
    const head = "GET /_ping HTTP/1.1\r\nHost: docker\r\nConnection: keep-alive\r\n\r\n";
    assert.equal(
      withConnectionClose(head),
      "GET /_ping HTTP/1.1\r\nConnection: close\r\nHost: docker\r\n\r\n",
    );
  });

  it("filters container lists to the agent's own tasks", () => {
    const filters = (query: string): unknown => {
      const [line = "", host] = onlyTasksOf(
        "a",
        `GET /v1.24/containers/json${query} HTTP/1.1\r\nHost: d\r\n\r\n`,
      ).split("\r\n");
      assert.equal(host, "Host: d");
      const url = new URL(line.split(" ")[1] ?? "", "http://d");
      assert.equal(url.searchParams.get("all"), query === "" ? null : "1");
      return JSON.parse(url.searchParams.get("filters") ?? "");
    };
    const own = "mesos-matrix.task-of=a";
    assert.deepEqual(filters(""), { label: { [own]: true } });
    assert.deepEqual(filters(`?all=1&filters=${encodeURIComponent('{"name":["mesos-"]}')}`), {
      name: ["mesos-"],
      label: [own],
    });
    assert.deepEqual(filters(`?all=1&filters=${encodeURIComponent('{"label":{"x=1":true}}')}`), {
      label: { "x=1": true, [own]: true },
    });
  });
});
