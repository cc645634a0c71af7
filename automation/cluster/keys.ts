import { fileText } from "../../engine/container-log";
import { linkOf, withHosts } from "../../engine/hosts";
import { sslSetting } from "../../mesos/flags/ssl";
import { tokenKeyFile } from "../../plan/containers/security";
import { usesTls } from "../../plan/scheme";
import type { ClusterPlan, ContainerPlan } from "../../plan/types";
import { located } from "../inventory/host-addresses";

/**
 * Reads the keys to hide in a test's output: the masters' TLS key, which the test gets, and the key that signs the
 * executors' tokens. Outside Pulumi's state, only the containers have them.
 */
export async function keysToHide(plan: ClusterPlan): Promise<string[]> {
  const master = usesTls(plan) ? plan.containers.find(({ role }) => role === "master") : undefined;
  const agent = plan.containers.find(({ uploads }) => uploads.some(({ path }) => path === tokenKeyFile));
  const [pem, tokenKey] = await Promise.all([
    read(plan, master, sslSetting(master?.env ?? {}, "KEY_FILE")),
    read(plan, agent, tokenKeyFile),
  ]);
  // The BEGIN and END lines are the same in every key, and the file may contain certificates too.
  const bodies = [...pem.matchAll(/-----BEGIN [A-Z ]*PRIVATE KEY-----([^]*?)-----END/g)];
  return [...bodies.map(([, body = ""]) => body.trim()), tokenKey].filter((key) => key !== "");
}

async function read(
  plan: ClusterPlan,
  from: ContainerPlan | undefined,
  file: string | undefined,
): Promise<string> {
  if (from === undefined || file === undefined) return "";
  const hosts = located(plan).hosts.filter(({ key }) => key === from.host);
  return withHosts(hosts, (links) => fileText(from.name, file, linkOf(links, from.host).engine));
}
