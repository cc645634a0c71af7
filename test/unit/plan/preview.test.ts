import assert from "node:assert/strict";
import type { ImageSource } from "../../../core/model/spec/spec";
import { hasFixedPorts, withFixedPorts } from "../../../core/placement/fixed-ports";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { cluster, clusterFile } from "../config/problems";
import { agentGroup, clusterSpec, samplePlan } from "../fixtures";

describe("planning without a Docker engine", () => {
  it("uses the expected image name for every image source", () => {
    const nameOf = (image: ImageSource, version: string): string | undefined =>
      unresolvedInputs(clusterSpec({ agents: [agentGroup({ image, version })] })).images["agents[0]"]
        ?.reference;
    assert.equal(nameOf({ kind: "mesosphere" }, "1.7.1"), "mesosphere/mesos-slave:1.7.1");
    assert.equal(nameOf({ kind: "mesosphere" }, "1.8.0"), "mesosphere (no tag is known)");
    assert.equal(nameOf({ kind: "custom", repository: "my/mesos", tag: "x" }, "1.8.0"), "my/mesos:x");
    assert.equal(nameOf({ kind: "simulator" }, "1.8.0"), "simulator of 1.8.0");
  });

  it("uses placeholders for the images and the network", () => {
    const spec = cluster(
      clusterFile(
        'mesos: { version: "1.7.1", image: simulator }\nmasters: { count: 3 }\nagents: [{ count: 2 }]',
      ),
    );
    const { containers, network } = samplePlan(spec);
    assert.deepEqual(
      containers.map(({ key }) => key),
      ["zookeeper-1", "master-1", "master-2", "master-3", "agent-1", "agent-2"],
    );
    assert.ok(containers.every(({ image }) => image === "zookeeper:3.8" || image === "simulator of 1.7.1"));
    assert.equal(network?.subnet, "10.192.0.0/20");
    const master = containers.find(({ key }) => key === "master-1");
    assert.ok(master?.argv.includes("--quorum=2") === true);
    assert.equal(master.labels["mesos-matrix.image"], "simulator of 1.7.1");
    assert.deepEqual(samplePlan(spec), samplePlan(spec));
  });

  it("gives each node a distinct, predictable port if fixed ports are requested", () => {
    const keys =
      'mesos: "1.11.0"\nmasters: { count: 3 }\nloadBalancer: { image: haproxy }\nmarathon: "1.8.244"';
    const plan = samplePlan(cluster(clusterFile(keys)));
    const { containers } = withFixedPorts(plan);
    const at = containers.flatMap(({ key, publish }) =>
      publish.map((port) => `${key} ${port.port} ${port.at}`),
    );
    assert.deepEqual(at, [
      ...["master-1 5050 5050", "master-2 5050 5150", "master-3 5050 5250", "agent-1 5051 5051"],
      ...["marathon-1 8080 8080", "load-balancer 9091 9091"],
      ...["load-balancer 80 undefined", "load-balancer 9090 9090"],
    ]);
    assert.deepEqual([hasFixedPorts(plan), hasFixedPorts({ containers })], [false, true]);
  });

  it("gives agents on the same host different ports", () => {
    const keys =
      'mesos: "1.11.0"\nagents: [{ count: 3 }]\ntarget: { kind: ssh, hosts: [10.0.0.11, 10.0.0.12] }';
    const places = samplePlan(cluster(clusterFile(keys))).containers.map(
      (one) => `${one.address}:${one.listen[0]}`,
    );
    assert.equal(new Set(places).size, places.length, places.join());
  });

  it("prefixes image names with the configured registry mirror", () => {
    const keys = 'mesos: "1.7.1"\nregistry: mirror.example:5000\nagents: [{ image: simulator }]';
    const { images } = unresolvedInputs(cluster(clusterFile(`${keys}\nallow: [simulator-mixed]`)));
    assert.deepEqual(
      Object.values(images).map(({ reference }) => reference),
      [
        "mirror.example:5000/library/zookeeper:3.8",
        "mirror.example:5000/mesosphere/mesos-master:1.7.1",
        "simulator of 1.7.1",
      ],
    );
  });

  it("includes a placeholder image for every component that a config file can enable", () => {
    const spec = cluster(
      clusterFile(
        'mesos: { version: "1.7.1", image: mesosphere }\nmarathon: "1.7.189"\nmesosDns: "0.6.0"\nloadBalancer: { image: haproxy }\nallow: [marathon-untested]',
      ),
    );
    assert.deepEqual(Object.keys(unresolvedInputs(spec).images), [
      "zookeeper",
      "masters",
      "agents[0]",
      "resolver",
      "marathon",
      "mesosDns",
      "loadBalancer",
    ]);
    samplePlan(spec);
  });
});
