import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import * as path from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import { root, Scratch } from "./harness";

interface Note {
  readonly id: number;
  readonly author: { readonly id: number };
  body: string;
}

/** The id of the token's user. */
const bot = 1;

/** A merge request on an imitation of GitLab, which runs the `after_script` of the job that posts the note. */
export class MergeRequest implements Disposable {
  notes: Note[] = [];
  readonly #scratch = new Scratch();
  readonly #script: string;
  readonly #server = createServer((request, response) => {
    let text = "";
    request.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
    request.on("end", () => {
      const { method, url = "" } = request;
      const note = this.notes.find(({ id }) => url.endsWith(`/notes/${id}`));
      const { body } = JSON.parse(text || "{}") as { body: string };
      if (method === "POST") this.notes.push({ id: this.notes.length + 1, author: { id: bot }, body });
      if (method === "PUT" && note?.author.id === bot) note.body = body;
      if (method === "DELETE") this.notes = this.notes.filter((one) => one !== note);
      response.end(JSON.stringify(url === "/user" ? { id: bot } : this.notes));
    });
  });
  readonly #listening = new Promise<void>((resolve) => this.#server.listen(0, "127.0.0.1", resolve));

  /** @param folder the folder of gitlab-preview.yml, relative to our repository */
  constructor(folder: string) {
    const jobs = parse(readFileSync(path.join(root, folder, "gitlab-preview.yml"), "utf8")) as Record<
      string,
      { after_script?: string[] }
    >;
    this.#script = Object.values(jobs)
      .flatMap((job) => job.after_script ?? [])
      .join("\n");
  }

  /**
   * Ends a job, and returns the visible text of the token's notes.
   * @param preview the text of preview.md, or undefined if the job could not install mesos-matrix
   */
  async job(pipeline: number, config: string, preview: string | undefined, total = 1): Promise<string> {
    await this.#listening;
    const cwd = mkdtempSync(this.#scratch.at("job-"));
    if (preview !== undefined) {
      // The workflows of earlier releases have the script and the preview in other places.
      for (const folder of ["node_modules", `previews/${config}`])
        mkdirSync(path.join(cwd, folder), { recursive: true });
      for (const link of ["mesos-matrix", "node_modules/mesos-matrix"])
        symlinkSync(root, path.join(cwd, link));
      for (const file of ["preview.md", `previews/${config}/preview.md`])
        writeFileSync(path.join(cwd, file), preview);
    }
    const env = {
      PATH: `${path.dirname(process.execPath)}:/usr/bin:/bin`,
      CI_API_V4_URL: `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`,
      CI_PROJECT_ID: "12",
      CI_MERGE_REQUEST_IID: "7",
      CI_PIPELINE_ID: String(pipeline),
      CI_COMMIT_SHA: `c0ffee${pipeline}`,
      CI_JOB_NAME: `mesos-matrix-preview: [${config}]`,
      CI_NODE_TOTAL: String(total),
      CONFIG: config,
      PREVIEW_TOKEN: "the-token",
    };
    await promisify(execFile)("bash", ["-eo", "pipefail", "-c", this.#script], { cwd, env, timeout: 60_000 });
    const own = this.notes.filter(({ author }) => author.id === bot);
    return own.map(({ body }) => body.replaceAll(/^<!--.*-->$/gm, "").trim()).join("\n");
  }

  [Symbol.dispose](): void {
    this.#server.close();
    this.#scratch[Symbol.dispose]();
  }
}
