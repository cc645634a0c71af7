// Fake hosts on which several clusters are planned.
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import type { Ownership } from "../../../core/model/inputs";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { cluster, clusterFile } from "../config/problems";
import type { FakeObject } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";

export const writtenRange = 'agents: [{ count: 1, resources: "cpus:1;ports:[31000-31099]" }]';

export function withBalancer({ port = 0, image = "haproxy", flags = "{}" } = {}): string {
  return `marathon: { version: "1.7.216", image: simulator, flags: ${flags} }
loadBalancer: { image: ${image} }
apps: [{ id: /web, labels: { HAPROXY_GROUP: external }, portDefinitions: [{ port: ${port} }] }]`;
}

/** @param hosts as in the file, or their number. Host n is at 192.0.2.n. */
export function onHosts(name: string, hosts: number | readonly object[], settings = ""): ClusterSpec {
  const given = typeof hosts === "number" ? Array.from({ length: hosts }, () => ({})) : hosts;
  const listed = given.map((host, i) => ({ address: `192.0.2.${i + 1}`, user: "root", port: 22, ...host }));
  const text = `target: { kind: ssh, hosts: ${JSON.stringify(listed)} }
mesos: { version: "1.7.3", image: apache }
${settings}`;
  return { ...cluster(clusterFile(text.trim())), name };
}

export function containersOf(spec: ClusterSpec, ownership: Partial<Ownership> = {}): FakeObject[] {
  const inputs = unresolvedInputs(spec);
  const { containers } = planCluster(spec, { ...inputs, ownership: { ...inputs.ownership, ...ownership } });
  return containers.map(({ name, labels, argv }) => ({ kind: "container", id: name, name, labels, argv }));
}

/** Like `useFakeMachine`, with hosts on which ports can be in use. */
export function useSharedHosts(): ReturnType<typeof useFakeMachine> & {
  listening: Record<string, number[]>;
} {
  const listening: Record<string, number[]> = {};
  const machines = Object.assign(useFakeMachine(), { listening });
  beforeEach(() => {
    machines.listening = {};
    machines.onHost = (host, command) => {
      const ports = command.includes("/proc/net/tcp") ? (machines.listening[host] ?? []) : [];
      return { stdout: ports.map((port) => `0: 00000000:${port.toString(16)} 00000000:0000 0A`).join("\n") };
    };
  });
  return machines;
}
