import { fileText } from "../../engine/container-log";
import { linkOf, withHosts } from "../../engine/hosts";
import { sslSetting } from "../../mesos/flags/ssl";
import { tokenKeyFile } from "../../plan/containers/security";
import { flagFilePath } from "../../plan/containers/user-flags";
import { usesTls } from "../../plan/scheme";
import type { ClusterPlan, ContainerPlan } from "../../plan/types";
import { located } from "../inventory/host-addresses";
import { generatedSecrets } from "../system/secrets";
import { passwordsIn } from "./passwords";

/**
 * Reads what to hide in a test's output: the masters' TLS key, the key that signs the executors' tokens, and the
 * generated passwords. They come from the running containers, which is also where the test gets them from.
 */
export async function secretsToHide(plan: ClusterPlan): Promise<string[]> {
  const master = usesTls(plan) ? plan.containers.find(({ role }) => role === "master") : undefined;
  const agent = plan.containers.find(({ uploads }) => uploads.some(({ path }) => path === tokenKeyFile));
  const credentials = flagFilePath("credentials");
  const withLogins = plan.containers.find(({ uploads }) =>
    uploads.some((one) => one.path === credentials && "generated" in one),
  );
  const [pem, tokenKey, logins] = await Promise.all([
    read(plan, master, sslSetting(master?.env ?? {}, "KEY_FILE")),
    read(plan, agent, tokenKeyFile),
    read(plan, withLogins, credentials),
  ]);
  // The BEGIN and END lines are the same in every key, and the file may contain certificates too.
  const bodies = [...pem.matchAll(/-----BEGIN [A-Z ]*PRIVATE KEY-----([^]*?)-----END/g)];
  const keys = [...bodies.map(([, body = ""]) => body.trim()), tokenKey].filter((key) => key !== "");
  return [...keys, ...generatedSecrets({ passwords: passwordsIn(logins) })];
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
