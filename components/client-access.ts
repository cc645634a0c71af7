import * as pulumi from "@pulumi/pulumi";
import { parseCredentials } from "../core/mesos/flags/credentials";
import { sslSetting } from "../core/mesos/flags/ssl";
import { schemeOf } from "../core/model/scheme";
import type { ClusterPlan, UploadPlan } from "../core/model/plan";
import { contentOf } from "./container";
import type { ClusterInfrastructure } from "./infrastructure";
import { flagFilePath } from "../core/model/node-paths";

/** A credential in Mesos' own form. */
export interface Login {
  /** The user name for HTTP, and a framework's principal. */
  readonly principal: string;
  /** The password. */
  readonly secret: string;
}

/** A client certificate for masters that require mutual TLS. */
export interface ClientCertificate {
  /** The certificate, as PEM. */
  readonly certificate: string;
  /** The private key, as PEM. */
  readonly key: string;
}

/** The outputs that a client needs besides the nodes' URLs. The library's `Cluster` documents each property. */
export interface ClientAccess {
  readonly scheme: "http" | "https";
  readonly caCertificate: pulumi.Output<string> | undefined;
  readonly clientCertificate: pulumi.Output<ClientCertificate> | undefined;
  readonly login: pulumi.Output<Login> | undefined;
  readonly containerAddresses: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/** Gives a client the same certificates and login as a test gets, from the files of the first master. */
export function clientAccess(plan: ClusterPlan, infrastructure: ClusterInfrastructure): ClientAccess {
  const { nodes } = plan.readiness;
  const node = nodes.find(({ role }) => role === "master");
  const master = plan.containers.find(({ key }) => key === node?.key);
  const upload = (file: string | undefined): UploadPlan | undefined =>
    master?.uploads.find(({ path }) => path === file);
  const text = (file: UploadPlan): pulumi.Output<string> => pulumi.output(contentOf(file, infrastructure));

  const certificate = upload(node?.tls?.certificate);
  const key = upload(node?.tls?.key);
  const ca = node?.tls && upload(sslSetting(master?.env ?? {}, "CA_FILE") ?? node.tls.certificate);
  const credentials = upload(flagFilePath("credentials"));
  return {
    scheme: schemeOf(node),
    // A file that the user gave as a secret stays one, because it may hold a key too.
    caCertificate: ca && ("generated" in ca ? pulumi.unsecret(text(ca)) : text(ca)),
    clientCertificate:
      certificate && key && pulumi.secret({ certificate: text(certificate), key: text(key) }),
    login: credentials && "generated" in credentials ? text(credentials).apply(testLogin) : undefined,
    containerAddresses: Object.fromEntries(
      nodes.flatMap(({ key: name, address, user }) =>
        user === undefined
          ? []
          : [[name, Object.fromEntries(user.ports.map(([port, at]) => [port, `${address}:${at}`]))]],
      ),
    ),
  };
}

function testLogin(credentials: string): Login {
  const found = parseCredentials(credentials).find(({ principal }) => principal === "test");
  if (found === undefined) throw new Error("the generated credentials lack the principal test");
  return found;
}
