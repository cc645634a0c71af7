import assert from "node:assert/strict";
import * as fs from "node:fs";
import * as path from "node:path";
import fc from "fast-check";
import { isEmpty, type PreviewReport } from "../../../automation/preview/report";
import { appText, type ConfigKind, configNames, configText, Repository } from "./repository";

const parts = ["app", "resources", "flag", "mount", "context"] as const;
type Part = (typeof parts)[number];
const actions = ["change", "move", "link", "link folder", "delete", "delete inside", "move config"] as const;

/** A cluster's files in a repository. Each part has its own folder, so that the folder can become a link. */
class Project {
  config: string;
  readonly paths = new Map<Part, string>(parts.map((part) => [part, `files/${part}/it`]));
  #counter = 100;

  /** @param fromTop whether the config names files relative to the working directory, rather than to itself */
  constructor(
    readonly repository: Repository,
    readonly kind: ConfigKind,
    readonly fromTop: boolean,
  ) {
    this.config = `deploy/${configNames[kind]}`;
    for (const part of parts) this.apply(["change", part]);
  }

  apply([action, part]: readonly [(typeof actions)[number], Part]): void {
    const { repository } = this;
    const n = this.#counter++;
    const file = this.paths.get(part);
    const isFolder = part === "mount" || part === "context";
    if (action === "move config") {
      repository.remove(this.config);
      this.config = `place ${n}/deeper/${configNames[this.kind]}`;
    } else if (file === undefined) return;
    else if (action === "change") {
      const texts = { app: appText(n), resources: `cpus:1;mem:${n}\n`, flag: `{ "permissive": ${n} }` };
      if (!isFolder) repository.write(file, texts[part]);
      else
        for (const name of ["Dockerfile", `sub/${n % 2}.txt`])
          repository.write(`${file}/${name}`, `FROM x:${n}`);
    } else if (action === "delete inside") {
      if (isFolder) repository.remove(`${file}/sub`);
    } else if (action === "delete") {
      fs.rmSync(fs.realpathSync(repository.at(file)), { recursive: true });
      this.paths.delete(part);
    } else if (action === "move") {
      repository.move(fs.realpathSync(repository.at(file)), `files/moved ${n}/it`);
      this.paths.set(part, `files/moved ${n}/it`);
    } else {
      const real = fs.realpathSync(repository.at(action === "link" ? file : path.dirname(file)));
      const target = path.join(path.dirname(real), `linked ${n}`);
      repository.move(real, target);
      repository.link(real, action === "link" ? `linked ${n}` : `../files/linked ${n}`);
    }
  }

  commit(): string {
    const named = <T>(part: Part, keys: (file: string) => T): T | undefined => {
      const file = this.paths.get(part);
      return file === undefined
        ? undefined
        : keys(this.fromTop ? file : path.relative(path.dirname(this.config), file));
    };
    const agents = {
      count: 1,
      resources: named("resources", (file) => `file://${file}`),
      mounts: named("mount", (source) => [{ source, target: "/shared" }]),
      image: named("context", (context) => ({ build: { context, args: { V: "{version}" } } })),
    };
    const keys = {
      apps: named("app", (file) => [{ file }]),
      masters: { flags: named("flag", (file) => ({ acls: { file } })) },
      agents: [agents],
    };
    this.repository.write(this.config, configText(this.kind, keys));
    return this.repository.commit().git("rev-parse", "HEAD");
  }

  /** What the cluster would get from its files, read without the code under test. */
  contents(): string {
    const read = (file: string): unknown =>
      fs.statSync(file).isFile()
        ? fs.readFileSync(file, "utf8")
        : fs.readdirSync(file).map((name) => [name, read(path.join(file, name))]);
    return JSON.stringify([...this.paths].map(([part, file]) => [part, read(this.repository.at(file))]));
  }

  /** The paths whose change is a change of the cluster. A matrix also shows those that only the config sees. */
  places(): string {
    const shown: readonly Part[] = this.kind === "matrix" ? ["flag", "mount", "context"] : ["mount"];
    return JSON.stringify(shown.map((part) => this.paths.get(part)));
  }
}

function withoutBaseline(report: PreviewReport): unknown {
  return JSON.parse(JSON.stringify(report).replaceAll(report.against, "BASE"));
}

describe("preview against a revision, with random changes to a cluster's files", () => {
  const step = fc.tuple(fc.constantFrom(...actions), fc.constantFrom(...parts));

  for (const kind of ["cluster", "matrix", "stack"] as const) {
    it(`gives the same report for a ${kind} as two separate checkouts do`, async () => {
      const history = [
        fc.array(step, { maxLength: 3 }),
        fc.array(step, { minLength: 1, maxLength: 3 }),
      ] as const;
      const property = fc.property(fc.boolean(), ...history, async (fromTop, earlier, later) => {
        using repository = new Repository();
        const project = new Project(repository, kind, fromTop);
        for (const one of earlier) project.apply(one);
        const base = project.commit();
        const oldConfig = project.config;
        const old = project.contents() + project.places();
        repository.git("clone", "--quiet", ".", "../old");
        for (const one of later) project.apply(one);
        project.commit();
        repository.git("clone", "--quiet", ".", "../new");

        const report = await repository.preview(project.config, base);
        const expected = await repository.preview(project.config, `../old/${oldConfig}`, "../new");
        assert.deepEqual([report.problems, report.doubts], [[], []]);
        assert.deepEqual(withoutBaseline(report), withoutBaseline(expected));
        assert.equal(isEmpty(report), old === project.contents() + project.places());
      });
      await fc.assert(property, { numRuns: 10 });
    });
  }
});
