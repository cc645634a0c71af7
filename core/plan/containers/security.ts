import type { AgentGroupSpec, ClusterSpec, MastersSpec } from "../../model/spec/spec";
import { acceptsFlag } from "../../mesos/flags/flags";
import {
  requiresClientCertificates,
  sourcesWithTokens,
  sslSetting,
  sslVariables,
  tlsMode,
} from "../../mesos/flags/ssl";
import { credentialFile, credentialsFile, generatedUpload, passwordIn } from "../generated";
import { Addresses } from "../../model/subnet";
import type { ContainerPlan, NodeTls, UploadPlan } from "../../model/plan";
import type { Planned } from "./container";
import { authorityFile, certificateFile, keyFile, tlsVariables } from "../../model/tls-settings";
import type { Flag, UserFlags } from "./user-flags";
import { parseJson } from "../../base/json";
import { flagFilePath, tokenKeyFile } from "../../model/node-paths";

type Part = MastersSpec | AgentGroupSpec;

/** The master flags that `authentication: true` sets. Source: apache/mesos docs/authentication.md. */
export function masterSecurityFlags({ authentication }: ClusterSpec): Flag[] {
  if (authentication !== true) return [];
  return [
    ["credentials", flagFilePath("credentials")],
    ["authenticate_agents", "true"],
    ["authenticate_frameworks", "true"],
    ["authenticate_http_frameworks", "true"],
    ["http_framework_authenticators", "basic"],
    ["authenticate_http_readonly", "true"],
    ["authenticate_http_readwrite", "true"],
  ];
}

/** Returns the flags that TLS and authentication add to an agent, and the user's flags with any additions. */
export function agentSecurityFlags(
  spec: ClusterSpec,
  group: AgentGroupSpec,
  user: UserFlags["values"],
): { readonly ours: Flag[]; readonly user: UserFlags["values"] } {
  const ours = spec.authentication === true ? agentAuthentication(spec, group) : [];
  if (!speaksOnlyTls(spec, group)) return { ours, user };
  // Executors do not inherit the agent's environment, and cannot reach it without these variables.
  const flag = "executor_environment_variables";
  const variables = sslVariables(environmentOf(spec, group));
  const own = inlineObject(user[flag]);
  return own === undefined
    ? { ours: [...ours, [flag, JSON.stringify(variables)]], user }
    : { ours, user: { ...user, [flag]: JSON.stringify({ ...variables, ...own }) } };
}

/**
 * Adds the variables and files that a master or an agent needs for TLS and authentication.
 * @param otherNames further names and addresses at which clients reach it
 */
export function secured(
  node: Planned,
  spec: ClusterSpec,
  part: Part,
  subnet: string | undefined,
  otherNames: readonly string[] = [],
): Planned {
  const container = withAuthentication(withTls(node.container, spec, subnet, otherNames), spec, part);
  if (!speaksOnlyTls(spec, part)) return { ...node, container };
  // Before 1.9, Mesos stops to look up the name of every client, which takes seconds without a name server.
  const named = subnet !== undefined && container.networkOf === undefined;
  const extraHosts = named ? { extraHosts: { gateway: new Addresses(subnet).gateway() } } : {};
  return { ...node, container: { ...container, ...extraHosts }, tls: nodeTls(container.env) };
}

/** Gives a program that is built on libprocess a certificate, if the cluster has `tls: true`. */
export function withTls(
  container: ContainerPlan,
  { tls }: ClusterSpec,
  subnet?: string,
  otherNames: readonly string[] = [],
): ContainerPlan {
  if (tls !== true) return container;
  return withCertificate({ ...container, env: { ...tlsVariables, ...container.env } }, subnet, otherNames);
}

/** Adds the files of the authority, the key and the container's own certificate. */
export function withCertificate(
  container: ContainerPlan,
  subnet?: string,
  otherNames: readonly string[] = [],
): ContainerPlan {
  // A test with libmesos is a server too, and uses a master's certificate.
  const outside = subnet === undefined ? [] : [new Addresses(subnet).gateway(), new Addresses(subnet).test()];
  const names = [container.key, "localhost", container.address, "127.0.0.1", ...outside, ...otherNames];
  // A generated value is kept as long as its name stays the same.
  const places = [container.address, ...otherNames].join(", ");
  return {
    ...container,
    uploads: [
      ...container.uploads,
      authorityUpload(),
      generatedUpload(keyFile, "key", { kind: "key" }),
      generatedUpload(certificateFile, `certificate of ${container.key} at ${places}`, {
        kind: "certificate",
        names,
      }),
    ],
  };
}

export function authorityUpload(): UploadPlan {
  return generatedUpload(authorityFile, "authority", { kind: "authority" });
}

function withAuthentication(container: ContainerPlan, spec: ClusterSpec, part: Part): ContainerPlan {
  if (spec.authentication !== true) return container;
  const text = (path: string, name: string, template: string): UploadPlan =>
    generatedUpload(path, name, { kind: "text", template });
  const ours =
    container.role === "master"
      ? [text(flagFilePath("credentials"), "credentials", credentialsFile())]
      : [
          text(flagFilePath("credential"), "credential of the agents", credentialFile("agent")),
          text(flagFilePath("http_credentials"), "credentials", credentialsFile()),
          ...(issuesTokens(spec, part) ? [text(tokenKeyFile, "token key", passwordIn("tokens"))] : []),
        ];
  const isFree = ({ path }: UploadPlan): boolean => container.uploads.every((own) => own.path !== path);
  return { ...container, uploads: [...container.uploads, ...ours.filter(isFree)] };
}

function agentAuthentication(spec: ClusterSpec, group: AgentGroupSpec): Flag[] {
  const always: Flag[] = [
    ["credential", flagFilePath("credential")],
    ["http_credentials", flagFilePath("http_credentials")],
    ["authenticate_http_readonly", "true"],
  ];
  // Task groups and checks use the agent's operator API, which an executor without a token could no longer call.
  if (!issuesTokens(spec, group)) return always;
  return [
    ...always,
    ["authenticate_http_readwrite", "true"],
    ["authenticate_http_executors", "true"],
    [["jwt_secret_key", "executor_secret_key"], tokenKeyFile],
  ];
}

/** Whether agents can give their executors tokens. That needs 1.3, and a build that is known to include OpenSSL. */
function issuesTokens(spec: ClusterSpec, part: Part): boolean {
  const hasSsl = sourcesWithTokens.includes(part.image.kind) || speaksOnlyTls(spec, part);
  return hasSsl && acceptsFlag("agent", part.version, "authenticate_http_executors");
}

/** The simulator ignores the TLS settings. */
function speaksOnlyTls(spec: ClusterSpec, part: Part): boolean {
  return part.image.kind !== "simulator" && tlsMode(environmentOf(spec, part)) === "only";
}

function environmentOf({ tls }: ClusterSpec, { env }: Part): Record<string, string> {
  const own = Object.entries(env).filter((entry): entry is [string, string] => typeof entry[1] === "string");
  return { ...(tls === true ? tlsVariables : {}), ...Object.fromEntries(own) };
}

function nodeTls(env: ContainerPlan["env"]): NodeTls {
  const certificate = sslSetting(env, "CERT_FILE") ?? "";
  return requiresClientCertificates(env)
    ? { certificate, key: sslSetting(env, "KEY_FILE") ?? "" }
    : { certificate };
}

function inlineObject(text: string | undefined): object | undefined {
  const value = parseJson(text ?? "");
  return typeof value === "object" && value !== null ? value : undefined;
}
