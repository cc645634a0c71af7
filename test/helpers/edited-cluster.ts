import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { cli, clusterText, type Ended, patient, Scratch, uniqueName } from "./harness";

/** A Dockerfile that declares its data folder as a volume, as those of postgres, mysql, mongo and redis do. */
export const withDeclaredVolume = {
  context: ".",
  dockerfile_inline: "FROM mesos-matrix/debian:bookworm\nRUN install -d -o nobody /srv/db\nVOLUME /srv/db\n",
};

/** A cluster of real Mesos whose file a test edits. */
export class EditedCluster implements AsyncDisposable {
  readonly name = uniqueName("edit");
  readonly scratch = new Scratch();
  readonly file = this.scratch.at("cluster.yaml");

  write(settings: object): void {
    const cluster = {
      mesos: { version: "1.11.0", image: "apache" },
      masters: { flags: patient },
      ...settings,
    };
    const config = clusterText(cluster, this.name);
    this.scratch.file("cluster.yaml", config);
  }

  /** Runs `up` or `preview` on the file, and checks the exit code. Returns all that it printed. */
  async expect(code: number, command: "up" | "preview", ...options: string[]): Promise<string> {
    const detailed = command === "preview" ? ["--detailed-exitcode"] : [];
    const ended: Ended = await cli([command, this.file, ...detailed, ...options], { seconds: 600 });
    assert.equal(ended.code, code, ended.stdout + ended.stderr);
    return ended.stdout + ended.stderr;
  }

  async exec(node: string, script: string): Promise<string> {
    return (await docker(["exec", `${this.name}-${node}`, "sh", "-c", script])).trim();
  }

  async idOf(node: string): Promise<string> {
    return (await docker(["container", "inspect", "--format", "{{.Id}}", `${this.name}-${node}`])).trim();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await cli(["down", this.name]);
    this.scratch[Symbol.dispose]();
  }
}
