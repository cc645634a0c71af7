import type { ClusterSpec, JsonObject, MesosDnsSpec } from "../../model/spec/spec";
import { requiresClientCertificates } from "../../mesos/flags/ssl";
import {
  isPatchedMesosDns,
  mesosDnsImages,
  mesosDnsKeyType,
  mesosDnsRelease,
} from "../../mesos/services/mesos-dns";
import { imageOf, type ResolvedImage } from "../../model/inputs";
import { nodeKey, type NodePlace } from "../../placement/addresses-and-ports";
import { common, type Planned, published, type ServiceContext } from "./container";
import { authorityUpload, withCertificate } from "./security";
import { authorityFile, certificateFile, keyFile } from "../../model/tls-settings";
import { credentialOf, generatedUpload } from "../generated";
import { shortDigest } from "../../base/short-digest";
import { logToStderr, patchedMesosDnsProgram } from "../../model/node-settings";

/** The config file's path. Mesos-DNS images look for the file in their working directory. */
const configFile = "/config.json";
/** The path of the Mesos-DNS binary in the image that images/mesos-dns/Dockerfile builds. */
const builtProgram = "/mesos-dns";

/** Plans the Mesos-DNS container. The readiness check asks it to resolve the leading master. */
export function planMesosDns(spec: ClusterSpec, dns: MesosDnsSpec, around: ServiceContext): Planned {
  const place = around.places.mesosDns();
  const port = place.ports[1] ?? 53;
  const image = imageOf(around.images, "mesosDns");
  const config = `${JSON.stringify(mesosDnsConfig(spec, dns, place, around), null, 2)}\n`;
  // Our build has both binaries, so the only upgrade that replaces Mesos-DNS is one that reaches Mesos 1.8.
  const entrypoint = isPatchedMesosDns(dns, spec.masters.version)
    ? [patchedMesosDnsProgram]
    : mesosDnsEntrypoint(dns.image, image);
  const planned: Planned = {
    volume: undefined,
    version: undefined,
    dns: { name: `leader.${dns.domain}`, port },
    container: {
      ...common(spec, nodeKey.mesosDns, "mesos-dns", image, place, around.labels),
      entrypoint,
      argv: entrypoint.length === 0 ? [] : [`-config=${configFile}`, logToStderr],
      env: image.env,
      publish: [
        ...published(place),
        // Publish the DNS port for UDP only. If a port is published for two protocols, the Docker provider reads them
        // back in random order and recreates the container. Publishing TCP on another port would not help, because DNS
        // clients fall back to TCP on the same port number.
        ...(place.network === "host" ? [] : [{ port, protocol: "udp" as const }]),
      ],
      mounts: [],
      uploads: [
        spec.authentication === true
          ? // Plans are compared by the names of their secrets, so the name has to change with the template.
            generatedUpload(configFile, `config of Mesos-DNS ${shortDigest(config)}`, {
              kind: "text",
              template: config,
            })
          : { path: configFile, content: config },
        ...(spec.tls === true && !needsCertificate(spec) ? [authorityUpload()] : []),
      ],
    },
  };
  return needsCertificate(spec) ? { ...planned, container: withCertificate(planned.container) } : planned;
}

function needsCertificate({ tls, masters }: ClusterSpec): boolean {
  return tls === true && requiresClientCertificates(masters.env);
}

/**
 * Builds the Mesos-DNS configuration, using only the keys that this version supports. A task's name resolves to its
 * agent's address, where the task's ports are published. The address in a Docker task's NetworkInfo is not used,
 * because it is unreachable (mesosphere/mesos-dns docs, IPSources). Queries for other domains are forwarded only to
 * servers that the user lists.
 */
function mesosDnsConfig(
  spec: ClusterSpec,
  dns: MesosDnsSpec,
  { address, ports }: NodePlace,
  { zookeeper, masters }: ServiceContext,
): JsonObject {
  const { timings, tls, authentication } = spec;
  const knows = (key: string): boolean =>
    mesosDnsRelease(dns.version) === undefined || mesosDnsKeyType(dns.version, key) !== undefined;
  const forwards = dns.config.resolvers !== undefined;
  const wanted: JsonObject = {
    ...(knows("zk") ? { zk: zookeeper } : { masters }),
    domain: dns.domain,
    port: ports[1] ?? 53,
    httpport: ports[0],
    listener: address,
    httpListener: address,
    dnson: true,
    httpon: true,
    externalon: forwards,
    recurseon: forwards,
    IPSources: ["host"],
    ...(tls === true ? { mesosHTTPSOn: true, CACertFile: authorityFile } : {}),
    ...(needsCertificate(spec) ? { certFile: certificateFile, keyFile } : {}),
    ...(authentication === true
      ? { mesosAuthentication: "basic", mesosCredentials: credentialOf("mesos-matrix") }
      : {}),
    ...(timings === "fast" ? { refreshSeconds: 1 } : {}),
  };
  const ours = Object.entries(wanted).filter(([key]) => knows(key));
  return { ...Object.fromEntries(ours), ...dns.config };
}

/** Returns the Mesos-DNS entrypoint. It is empty for a custom image, which defines its own entrypoint. */
function mesosDnsEntrypoint(wanted: MesosDnsSpec["image"], { source }: ResolvedImage): string[] {
  if (wanted !== undefined && wanted.kind !== "go" && wanted.kind !== "mesosphere") return [];
  return [source === "build" ? builtProgram : mesosDnsImages.program];
}
