import assert from "node:assert/strict";
import type { PreviewOptions, Stack } from "@pulumi/pulumi/automation";
import { annotationLines } from "../../../automation/preview/formats/github-annotations";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { textPreview } from "../../../automation/preview/formats/text";
import { combine } from "../../../automation/preview/program-changes";
import { pulumiSteps } from "../../../automation/preview/pulumi";
import { previewExitCode } from "../../../automation/preview/report";
import { clusterType } from "../../../core/model/logical-names";
import { loadMatrixFile } from "../../../core/config/files/load";
import { withEnv } from "../../helpers/with-env";
import { configNames, configText, programRepository, Repository } from "./repository";

const { stack } = configNames;

describe("a comparison of a stack's configs", () => {
  it("says that an upgrade to 1.11 may recreate an agent whose credential is in a variable", async () => {
    const text = (version: string): string =>
      configText("stack", {
        mesos: { version, image: "apache" },
        marathon: undefined,
        agents: [{ env: { MESOS_CREDENTIAL: { secret: { env: "LOGIN" } } } }],
      });
    using repository = new Repository({ "Pulumi.dev.yaml": text("1.10.0") }).commit();
    repository.write("Pulumi.dev.yaml", text("1.11.0"));
    assert.match(
      textPreview(await repository.preview("Pulumi.dev.yaml")),
      /MESOS_CREDENTIAL: if mesos-matrix 0\.8/,
    );
  });
});

describe("a comparison of a stack's programs", () => {
  it("compares the settings that the program adds to the config, with the earlier files of its workspace", async () => {
    using repository = programRepository(
      'new Cluster("ci", { ...readStackSettings(), ...require("@shop/sizes") });',
      { "libs/sizes/index.js": "exports.agents = [{ count: 2 }];" },
    );
    repository.link("node_modules/@shop/sizes", "../../libs/sizes");
    repository.write("libs/sizes/index.js", "exports.agents = [{ count: 1 }];");
    const report = await repository.preview(stack);
    assert.match(textPreview(report), /^Pulumi\.dev\.yaml: 1 change; it ends tasks.*\n! Remove agent-2/);
    assert.equal(previewExitCode(report, true), 11);
    assert.equal(repository.git("status", "--porcelain"), "M libs/sizes/index.js");
  });

  it("says first, in every format, that a program has failed, and compares the configs", async () => {
    using repository = programRepository('throw new Error("no luck");');
    const report = await repository.preview(stack);
    for (const output of [textPreview(report), markdownPreview(report), annotationLines(report)]) {
      assert.match(output.split("\n")[0] ?? "", /program (could )?not (be )?evaluated/);
      assert.match(output, /no luck/);
      assert.doesNotMatch(output, /no change|nothing is lost/);
    }
    assert.equal(previewExitCode(report, true), 10);
    repository.write(stack, configText("stack", { agents: [{ resources: "cpus:2;mem:512" }] }));
    assert.match(
      textPreview(await repository.preview(stack)),
      /^\S+ program not evaluated; 1 change; it ends tasks/,
    );
  });

  it("asks for the program's packages if one is missing", async () => {
    using repository = programRepository('require("@shop/absent");');
    assert.match(
      textPreview(await repository.preview(stack)),
      /'@shop\/absent'; fix the program, or install its packages$/m,
    );
  });

  it("runs no program in a job that has a repository's secrets", async () => {
    using repository = programRepository('require("node:fs").writeFileSync("ran", "");');
    using _env = withEnv({ GITHUB_EVENT_NAME: "pull_request_target" });
    assert.match((await repository.preview(stack)).notEvaluated ?? "", /has secrets/);
    assert.equal(repository.git("status", "--porcelain"), "");
  });

  it("gives a matrix the settings of its stack's program", () => {
    using repository = programRepository(
      'new Cluster("ci", { ...readStackSettings(), tls: true, marathon: undefined });',
      {
        "matrix.yaml": configText("matrix", {}, { cluster: stack }),
      },
    );
    assert.equal(loadMatrixFile(repository.at("matrix.yaml")).cells[0]?.cluster.tls, true);
  });
});

describe("a preview of a program whose cluster has unknown inputs", () => {
  const urnOf = (types: string, name: string): string => `urn:pulumi:dev::shop::${types}::${name}`;
  const step = (op: string, urn: string, parent = ""): object => {
    const type = urn.split("::")[2]?.split("$").at(-1);
    return { op, urn, type, old: { urn, parent } };
  };
  const stepsOf = (name: string, op: string): object[] => {
    const top = urnOf(clusterType, name);
    const master = urnOf(`${clusterType}$mesos:cluster:Master`, `${name}-1a/m`);
    const container = `${clusterType}$mesos:cluster:Master$docker:index/container:Container`;
    return [
      step(op, top),
      step("delete", master, top),
      step("delete", urnOf(container, `${name}-1a/master-1`), master),
    ];
  };

  it("reports it as unknown, and still reports a cluster that is removed", async () => {
    const preview = ({ onEvent }: PreviewOptions): void => {
      for (const metadata of [...stepsOf("waiting", "update"), ...stepsOf("gone", "delete")])
        onEvent?.({ resourcePreEvent: { metadata } } as never);
    };
    const options = { refresh: false, signal: new AbortController().signal };
    const { cluster, doubts } = combine(
      [],
      await pulumiSteps({ preview } as unknown as Stack, options),
      false,
    );
    assert.deepEqual(cluster.unknown, ["waiting"]);
    assert.match(doubts.join("\n"), /^the cluster waiting is unknown until the update[^\n]*$/);
    assert.deepEqual(
      cluster.changes.map(({ subject, reasons }) => [subject, reasons[0]?.what]),
      [["gone-1a", "the cluster is removed or renamed"]],
    );
  });
});
