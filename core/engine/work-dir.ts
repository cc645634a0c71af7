import { LABEL } from "../model/labels";
import { runAsRoot } from "./docker";
import { listContainers, listVolumes } from "./docker-queries";

/**
 * Runs a shell script in an agent's work_dir. It gets a container of its own, because the agent's may be stopped or missing.
 * @param agent the name of the agent's container
 * @returns the script's output, or undefined if the agent has no work_dir, or no container shows an image to run
 */
export async function runInWorkDir(
  cluster: string,
  agent: string,
  script: string,
  engine: string | undefined,
): Promise<string | undefined> {
  const label = [`${LABEL.cluster}=${cluster}`];
  const [volumes, containers] = await Promise.all([
    listVolumes({ label }, { engine }),
    listContainers({ label: [...label, LABEL.node] }, { engine }),
  ]);
  // The planned image may not be on the host yet, and the image of a user's container may lack a shell.
  const image = containers.find(({ labels }) =>
    /^(?:agent|master|zookeeper)$/.test(labels[LABEL.role] ?? ""),
  );
  // An unfinished update may have left the agent with two.
  const workDirs = volumes.filter(({ Name }) => Name.startsWith(`${agent}-work`));
  if (image === undefined || workDirs.length === 0) return undefined;
  const outputs: string[] = [];
  for (const { Name } of workDirs) {
    const options = ["--pull", "never", "--volume", `${Name}:/work`, "--workdir", "/work"];
    outputs.push(await runAsRoot(image.imageId, ["sh", "-c", script], options, engine));
  }
  return outputs.join("\n").trim();
}
