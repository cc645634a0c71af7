import { Argument, type Command, Option } from "commander";
import { type Act, collect, json, on, schemaNames } from "../options";
import { completion, shells, type Shell } from "./completion";
import type { InitCommandOptions } from "./init";
import type { SchemaName } from "./schema";
import type { VersionsCommandOptions } from "./versions";

interface Json {
  readonly json?: boolean;
}

/** Adds the commands that only print information and start nothing. */
export function addInfoCommands(root: Command, act: Act): void {
  root
    .command("check")
    .description("show every error in a file, or what it describes; nothing is started")
    .argument("<file>", "matrix file, cluster file or Pulumi.<stack>.yaml")
    .addOption(on)
    .addOption(json)
    .action((file: string, options: Json & { on?: string }) =>
      act(async () => (await import("./check.js")).checkCommand(file, options)),
    );
  root
    .command("plan")
    .description("show every container that a file would create; needs neither Docker nor a registry")
    .argument("<file>", "matrix file, cluster file or Pulumi.<stack>.yaml")
    .addOption(json)
    .action((file: string, options: Json) =>
      act(async () => (await import("./plan.js")).planCommand(file, options)),
    );
  root
    .command("init")
    .description("write a starter file, with the common keys, their defaults and comments")
    .argument("[file]", "new file, such as matrix.yaml (default: cluster.yaml)")
    .addOption(
      new Option("--kind <kind>", "what it describes (default: taken from the file name)").choices([
        "cluster",
        "matrix",
      ]),
    )
    .option(
      "--compose <file>",
      "take Mesos' settings and the other services from this Compose file; repeat it to merge files (default: search this folder)",
      collect,
    )
    .addOption(json)
    .action((file: string | undefined, options: InitCommandOptions) =>
      act(async () => (await import("./init.js")).initCommand(file, options)),
    );
  root
    .command("doctor")
    .description(
      "check this machine by building, starting and reaching a small container; exit code 3 if no cluster can start",
    )
    .addOption(json)
    .action((options: Json) => act(async (i) => (await import("./doctor.js")).doctorCommand(options, i)));
  root
    .command("explain")
    .description(
      "explain a term, flag, field, rule, version, image or endpoint: what it is, which versions have it, and the source",
    )
    // Accept search terms that look like options, such as `--work_dir`.
    .allowUnknownOption()
    .argument(
      "<word...>",
      "such as cell, zk_session_timeout, TASK_GONE, agent-ignored, 1.8.0-rc3, 1.7.3..1.9.0, mesosphere, /state",
    )
    .addOption(json)
    .action((words: string[], options: Json) =>
      act(async () => (await import("./explain.js")).explainCommand(words.join(" "), options)),
    );
  root
    .command("versions")
    .description("list the known versions of Mesos, and where a real image of each comes from")
    .option("--since <version>", "only this version and newer ones")
    .option("--rc", "also list release candidates")
    .addOption(
      new Option("--vendor <name>", "only those with an image from this source").choices([
        "apache",
        "clusterd",
        "mesosphere",
        "redjack",
        "mesos",
      ]),
    )
    .addOption(json)
    .action((options: VersionsCommandOptions) =>
      act(async () => (await import("./versions.js")).versionsCommand(options)),
    );
  root
    .command("schema")
    .description("print the JSON Schema of a file, for editors")
    .addArgument(new Argument("<name>").choices(schemaNames))
    .action((name: SchemaName) => act(async () => (await import("./schema.js")).schemaCommand(name)));
  root
    .command("completion")
    .description("print what your shell needs to complete commands, options and names")
    .addArgument(new Argument("<shell>").choices(shells))
    .action((shell: Shell) =>
      act(() => {
        process.stdout.write(completion(root, shell));
        return Promise.resolve(0);
      }),
    );
}
