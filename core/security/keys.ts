import { sslSetting } from "../mesos/flags/ssl";
import { usesTls } from "../model/scheme";
import type { ClusterPlan } from "../model/plan";
import { generatedSecrets } from "../system/secrets";
import { fileOfNode, hasGeneratedLogins, passwordsIn } from "./passwords";
import { flagFilePath, tokenKeyFile } from "../model/node-paths";

/**
 * Reads what to hide in a test's output: the masters' TLS key, the key that signs the executors' tokens, and the
 * generated passwords. They come from the running containers, which is also where the test gets them from.
 */
export async function secretsToHide(plan: ClusterPlan): Promise<string[]> {
  const master = usesTls(plan) ? plan.containers.find(({ role }) => role === "master") : undefined;
  const agent = plan.containers.find(({ uploads }) => uploads.some(({ path }) => path === tokenKeyFile));
  const [pem, tokenKey, logins] = await Promise.all([
    fileOfNode(plan, master, sslSetting(master?.env ?? {}, "KEY_FILE")),
    fileOfNode(plan, agent, tokenKeyFile),
    fileOfNode(plan, plan.containers.find(hasGeneratedLogins), flagFilePath("credentials")),
  ]);
  // The BEGIN and END lines are the same in every key, and the file may contain certificates too.
  const bodies = [...pem.matchAll(/-----BEGIN [A-Z ]*PRIVATE KEY-----([^]*?)-----END/g)];
  const keys = [...bodies.map(([, body = ""]) => body.trim()), tokenKey].filter((key) => key !== "");
  return [...keys, ...generatedSecrets({ passwords: passwordsIn(logins) })];
}
