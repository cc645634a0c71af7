// A test command for a matrix cell. It runs one Docker task in the image given as its argument, and fails
// unless the task finishes.
import { Framework } from "../helpers/framework";

async function main(image: string): Promise<void> {
  const framework = new Framework((process.env.MESOS_MATRIX_MASTERS ?? "").split(","));
  await framework.subscribe();
  const amounts = Object.entries({ cpus: 0.1, mem: 32 });
  await framework.launch(({ agent_id }) => {
    const task = {
      ...{ name: "docker", task_id: { value: "docker" }, agent_id },
      resources: amounts.map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } })),
      // Only the agent's image contains mesos-agent, so this command succeeds only if the task runs in its
      // own container.
      command: { value: "! command -v mesos-agent" },
      container: { type: "DOCKER", docker: { image, network: "BRIDGE" } },
    };
    return { type: "LAUNCH", launch: { task_infos: [task] } };
  });
  await framework.reached("docker", "TASK_FINISHED");
  await framework.close();
  process.stdout.write("the Docker task finished\n");
}

void main(process.argv[2] ?? "");
