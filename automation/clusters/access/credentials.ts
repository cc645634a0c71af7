import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { MountSpec } from "../../../core/model/spec/spec";
import { fileText } from "../../../core/engine/container-log";
import { linkOf, withHosts } from "../../../core/connection/host-links";
import { schedulerSslVariables, sslSetting, sslVariables } from "../../../core/mesos/flags/ssl";
import { usesTls } from "../../../core/model/scheme";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { located } from "../../../core/records/host-record";
import { accessFolder } from "../../../core/records/program-record";
import { guardedFolder } from "../../../core/system/temp-folders";
import type { Endpoints } from "./endpoints";
import { hasGeneratedLogins, passwordsIn } from "../../../core/security/passwords";
import { flagFilePath } from "../../../core/model/node-paths";

type Variables = Readonly<Record<string, string>>;
type Reader = (file: string) => Promise<string>;

/** A test's certificates and credentials for a secured cluster. Disposing of it deletes its files. */
interface TestCredentials extends Disposable {
  readonly variables: Variables;
  /** The folder with the files that the variables name, if there are any. */
  readonly mounts: readonly MountSpec[];
}

/** The variable with the test's password, which must stay out of command lines. */
export const passwordVariable = "MESOS_MATRIX_SECRET";

/** These are set for every cluster, so that one test command serves all values of an axis. */
const unsecured: Variables = {
  MESOS_MATRIX_SCHEME: "http",
  MESOS_MATRIX_CA_FILE: "",
  MESOS_MATRIX_PRINCIPAL: "",
  [passwordVariable]: "",
};

/** Copies the credentials for a test that ends before this process. No file is written into a run's folder. */
export async function testCredentials(plan: ClusterPlan, { leader }: Endpoints): Promise<TestCredentials> {
  const parent = usesTls(plan) ? guardedFolder("access") : undefined;
  const remove = (): void => parent?.[Symbol.dispose]();
  const folder = path.join(parent?.path ?? "", "tls");
  try {
    return {
      variables: await credentialVariables(plan, leader.key, folder, true),
      mounts: parent === undefined ? [] : [{ source: folder, target: folder, readOnly: true }],
      [Symbol.dispose]: remove,
    };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Copies the credentials for a shell. Its files stay until the cluster is removed, so it gets a key only if it needs one. */
export function shellCredentials(plan: ClusterPlan, { leader }: Endpoints): Promise<Variables> {
  const parent = accessFolder(plan.cluster);
  if (usesTls(plan)) mkdirSync(parent, { recursive: true, mode: 0o700 });
  const needsKey =
    plan.libmesos !== undefined || plan.readiness.nodes.some(({ tls }) => tls?.key !== undefined);
  return credentialVariables(plan, leader.key, path.join(parent, "tls"), needsKey);
}

async function credentialVariables(
  plan: ClusterPlan,
  leader: string,
  folder: string,
  withKey: boolean,
): Promise<Variables> {
  const master = plan.containers.find(({ key }) => key === leader);
  const hasLogin = master !== undefined && hasGeneratedLogins(master);
  if (master === undefined || !(hasLogin || usesTls(plan))) return unsecured;
  const hosts = located(plan).hosts.filter(({ key }) => key === master.host);
  return withHosts(hosts, async (links) => {
    const read: Reader = (file) => fileText(master.name, file, linkOf(links, master.host).engine);
    const [tls, passwords] = await Promise.all([
      usesTls(plan) ? tlsVariables(master, read, folder, withKey) : {},
      hasLogin ? read(flagFilePath("credentials")).then(passwordsIn) : undefined,
    ]);
    const login = passwords && { MESOS_MATRIX_PRINCIPAL: "test", [passwordVariable]: passwords.test ?? "" };
    const { version = "" } = plan.readiness.nodes.find(({ key }) => key === leader) ?? {};
    const legacy = usesTls(plan) && withKey ? schedulerSslVariables(version) : {};
    return { ...unsecured, ...tls, ...legacy, ...login };
  });
}

/** Gives the test the master's own TLS settings, because libmesos is both a client and a server. */
async function tlsVariables(
  { env }: ContainerPlan,
  read: Reader,
  folder: string,
  withKey: boolean,
): Promise<Variables> {
  // The parent folder keeps other users out. These modes let in the user of a test's container.
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o755);
  const copy = async (name: string, source: string | undefined): Promise<string> => {
    const file = path.join(folder, name);
    writeFileSync(file, await read(source ?? ""));
    chmodSync(file, 0o644);
    return file;
  };
  const certificate = sslSetting(env, "CERT_FILE");
  const authority = await copy("ca.pem", sslSetting(env, "CA_FILE") ?? certificate);
  const always = { MESOS_MATRIX_SCHEME: "https", MESOS_MATRIX_CA_FILE: authority };
  if (!withKey) return always;
  const settings = Object.entries(sslVariables(env)).filter(([name]) => !/_(?:FILE|DIR)$/.test(name));
  return {
    ...always,
    ...Object.fromEntries(settings),
    LIBPROCESS_SSL_CA_FILE: authority,
    LIBPROCESS_SSL_CERT_FILE: await copy("cert.pem", certificate),
    LIBPROCESS_SSL_KEY_FILE: await copy("key.pem", sslSetting(env, "KEY_FILE")),
  };
}
