import assert from "node:assert/strict";
import {
  appendFileSync,
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import * as path from "node:path";
import type { Ended } from "../../helpers/harness";
import { load } from "../../helpers/load";
import { debianUser, Machine, root } from "./machine";

const { isSuitable } = load("packages/toolchain/set-up/pulumi.js") as {
  isSuitable: (version: string) => boolean;
};
const { goBinaryPath } = load("packages/toolchain/pulumi-builds/go-build.js") as {
  goBinaryPath: (binary: { name: string; module: string; package: string; flags: string[] }) => string;
};
const { versions } = load("core/launch/layout.js") as {
  versions: Record<"pulumi" | "docker" | "command", string>;
};

const allPlugins = [
  { name: "docker", kind: "resource", version: versions.docker },
  { name: "command", kind: "resource", version: versions.command },
];

describe("Pulumi setup", () => {
  let machine: Machine;
  beforeEach(() => {
    machine = new Machine();
    machine.program("curl", "");
  });
  afterEach(() => machine[Symbol.dispose]());

  /** Runs the Pulumi step of the setup. The fake machine has no npm unless a test adds one. */
  const provide = (env: Readonly<Record<string, string>> = {}, full = false): Promise<Ended> => {
    const code = `
      require("./packages/toolchain/set-up/pulumi").providePulumi(console.log, { full: ${String(full)} }).catch((error) => {
        console.error(error.message, error.commands);
        process.exitCode = 1;
      });`;
    return machine.script(debianUser, code, env);
  };
  /** Simulates a Pulumi CLI that the user has installed, and returns its bin folder for use in PATH. */
  const pulumi = (
    name: string,
    version: string,
    plugins: readonly object[] = allPlugins,
    place = "opt",
  ): string => {
    const folder = path.join(place, name, "bin");
    machine.write(path.join(folder, "pulumi-language-nodejs"), "");
    const answers = `case "$1" in version) echo '${version}';; plugin) echo '${JSON.stringify(plugins)}';; esac`;
    return path.dirname(machine.program("pulumi", answers, folder));
  };
  /** Installs a fake `go` command. Its builds succeed instantly, except in the folder named by `refuses`. */
  const fakeGo = (refuses = "nowhere"): string =>
    machine.program(
      "go",
      `[ "$1" = version ] && exit
      if [ "$1" = mod ]; then
        sed -nE 's|^(require)?[[:space:]]+([^ ]+) v.*|{"Path": "\\2", "Dir": "${machine.make("modules")}"\\n}|p' go.mod
        exit
      fi
      case $PWD in */${refuses}) echo "undefined: name"; exit 1;; esac
      while [ "$1" != -o ]; do shift; done; echo "built in $PWD" > "$2"`,
    );
  const decision = (): { pulumiRoot: string; pulumiHome: string | null } =>
    JSON.parse(readFileSync(path.join(machine.cache, "toolchain.json"), "utf8")) as ReturnType<
      typeof decision
    >;
  const builds = (): number => machine.calls().filter((call) => call.startsWith("go build")).length;

  it("accepts CLI versions from 3.207.0 up to the next major version", () => {
    for (const version of ["v3.207.0", "v3.259.1", "3.300.0", "v3.260.0-alpha.x1"])
      assert.ok(isSuitable(version), version);
    for (const version of ["v3.206.9", "v3.9.0", "v2.250.0", "v4.0.0", "", "unknown"])
      assert.ok(!isSuitable(version), version);
  });

  it("has the same minimum for the CLI as package.json has for the SDK", () => {
    const { oldestPulumi } = load("core/launch/layout.js") as { oldestPulumi: string };
    const { dependencies } = load("package.json") as { dependencies: Record<string, string> };
    assert.equal(dependencies["@pulumi/pulumi"], `^${oldestPulumi}`);
  });

  it("uses the first suitable CLI on PATH together with the user's own plugins", async () => {
    const PATH = [
      pulumi("old", "v3.99.0"),
      pulumi("good", "v3.250.0"),
      pulumi("newer", "v3.259.0"),
      machine.bin,
    ].join(":");
    const { code, stderr, stdout } = await provide({ PATH });
    assert.deepEqual({ code, stderr }, { code: 0, stderr: "" });
    assert.match(
      stdout,
      /^not using \S+old\/bin\/pulumi: it is v3\.99\.0\nusing Pulumi v3\.250\.0 in \S+good\/bin\n$/,
    );
    const { pulumiRoot, pulumiHome } = decision();
    assert.deepEqual(
      { pulumiRoot, pulumiHome },
      { pulumiRoot: path.join(machine.folder, "opt/good"), pulumiHome: null },
    );
    assert.ok(!existsSync(path.join(machine.cache, "pulumi-home")));
  });

  it("skips a newer CLI with --pinned-pulumi", async () => {
    const PATH = [pulumi("runner", "v3.300.0"), pulumi("pinned", `v${versions.pulumi}`), machine.bin].join(
      ":",
    );
    const code = `process.argv = ["", "", "--only=pulumi", "--pinned-pulumi"]; require("./packages/toolchain/setup");`;
    await machine.script(debianUser, code, { PATH });
    assert.equal(decision().pulumiRoot, path.join(machine.folder, "opt/pinned"));
  });

  it("uses the CLI that pulumi/actions puts first on PATH, in a folder that is not called bin", async () => {
    const pinned = path.join(machine.make("tools/pulumi/3.280.0"), "x64");
    cpSync(pulumi("pinned", "v3.280.0"), pinned, { recursive: true });
    const PATH = [pinned, pulumi("runner", "v3.280.0"), machine.bin].join(":");
    assert.equal((await provide({ PATH })).stdout, `using Pulumi v3.280.0 in ${realpathSync(pinned)}\n`);
    assert.equal((await provide({ PATH })).code, 0);
    assert.equal(realpathSync(path.join(decision().pulumiRoot, "bin")), realpathSync(pinned));
  });

  it("names curl if Pulumi's installer would fail without it", async () => {
    rmSync(path.join(machine.bin, "curl"));
    machine.program("npm", "exit 1");
    const { code, stderr } = await provide();
    assert.equal(code, 1);
    assert.match(stderr, /^Pulumi's installer needs curl, which is not on PATH.*install curl/s);
    assert.deepEqual(machine.calls(), []);
  });

  it("shows the installer's own error, which is not its last line", async () => {
    machine.program(
      "npm",
      "echo 'curl: (22) returned error: 403' >&2; echo 'Command failed: /bin/sh' >&2; exit 1",
    );
    const { code, stderr } = await provide();
    assert.equal(code, 1);
    assert.match(stderr, /cannot download the Pulumi CLI:\n {2}curl: \(22\) returned error: 403\n/);
  });

  it("shows why a plugin cannot be downloaded", async () => {
    const folder = pulumi("good", "v3.250.0", []);
    const refusal = `[ "$2" != install ] || { printf 'error: rate limit exceeded\\nsee above\\n' >&2; exit 1; }`;
    appendFileSync(path.join(folder, "pulumi"), refusal);
    const { code, stderr } = await provide({ PATH: `${folder}:${machine.bin}` });
    assert.equal(code, 1);
    assert.match(stderr, /cannot download its docker plugin [\d.]+:\n {2}error: rate limit exceeded\n/);
  });

  it("uses the newest CLI in ~/.pulumi/versions if none is on PATH", async () => {
    const place = "home/.pulumi/versions";
    for (const version of ["3.99.0", "3.250.0", "3.208.0"]) pulumi(version, `v${version}`, allPlugins, place);
    assert.equal((await provide()).code, 0);
    assert.equal(decision().pulumiRoot, path.join(machine.folder, place, "3.250.0"));
  });

  it("skips the repository's own bin/pulumi and any CLI that has no Node language host", async () => {
    fakeGo();
    machine.program("pulumi", "echo v3.250.0", "opt/bare/bin");
    await provide({
      PATH: [path.join(root, "bin"), path.join(machine.folder, "opt/bare/bin"), machine.bin].join(":"),
    });
    assert.ok(decision().pulumiRoot.startsWith(machine.cache), decision().pulumiRoot);
  });

  it('uses the "pulumi" npm package to download the CLI and plugins if no CLI is installed', async () => {
    // The fake npm installs into PULUMI_HOME/versions/VERSION/bin, as the real package does (npm pulumi
    // 3.265.0, lib/cache.js and lib/resolve.js).
    machine.program(
      "npm",
      `folder=$PULUMI_HOME/versions/$PULUMI_VERSION/bin; mkdir -p "$folder"
      printf '#!/bin/sh\\n[ "$2" != ls ] || echo []; [ "$2" != install ] || { d=$PULUMI_HOME/plugins/resource-$4-v$5; mkdir -p "$d"; echo official > "$d/pulumi-resource-$4"; }\\n' > "$folder/pulumi"
      chmod +x "$folder/pulumi"; : > "$folder/pulumi-language-nodejs"`,
    );
    const { code, stderr, stdout } = await provide({ PATH: `${machine.bin}:/usr/bin:/bin` });
    assert.equal(code, 0, stderr);
    assert.match(
      stdout,
      /^getting the Pulumi CLI .*\ninstalling .*docker plugin .*\ninstalling .*command plugin .*\n$/,
    );
    const home = path.join(machine.cache, "pulumi-home");
    assert.equal(decision().pulumiRoot, path.join(home, "versions", versions.pulumi));
    assert.equal(decision().pulumiHome, home);
    assert.match(machine.calls().join("\n"), /^npm exec --yes --package=pulumi@[\d.]+ -- pulumi version$/m);
    assert.match((await machine.setup(debianUser, ["--only", "pulumi"])).stderr, /already there: pulumi/);
  });

  it("builds the CLI and plugins from Go modules if Pulumi's download server is unreachable", async () => {
    fakeGo();
    machine.program("npm", "echo 'pulumi: fetch failed' >&2; exit 1");
    const { code, stderr, stdout } = await provide();
    assert.equal(code, 0, stderr);
    assert.match(
      stdout,
      /getting the Pulumi CLI 3.*\nnpm's pulumi@.* cannot download the Pulumi CLI:\n {2}pulumi: fetch failed\nbuilding what we use of it from Go modules/,
    );
    assert.match(
      stdout,
      /docker plugin .* cannot be downloaded either\nbuilding the same provider, bridged by us/,
    );
    const { pulumiRoot, pulumiHome } = decision();
    assert.deepEqual(readdirSync(path.join(pulumiRoot, "bin")), ["pulumi", "pulumi-language-nodejs"]);
    assert.equal(pulumiHome, path.join(machine.cache, "pulumi-home"));
    assert.deepEqual(readdirSync(path.join(pulumiHome, "plugins")), [
      `resource-command-v${versions.command}`,
      `resource-docker-v${versions.docker}`,
    ]);
    assert.equal(builds(), 4);
  });

  it("builds the full Pulumi CLI if the user asks for it or the slim build fails", async () => {
    const cli = (): string => readFileSync(path.join(decision().pulumiRoot, "bin/pulumi"), "utf8");
    fakeGo("slim-pulumi");
    const { code, stdout } = await provide();
    assert.equal(code, 0);
    assert.match(stdout, /undefined: name\nbuilding all of it instead/);
    assert.match(cli(), /pulumi-builds\/full-pulumi$/m);
    fakeGo();
    await provide();
    assert.match(cli(), /pulumi-builds\/slim-pulumi$/m);
    assert.match((await machine.setup(debianUser, ["--only", "pulumi"])).stderr, /already there: pulumi/);
    await provide({}, true);
    assert.match(cli(), /pulumi-builds\/full-pulumi$/m);
    const again = await machine.setup(debianUser, ["--only", "pulumi", "--full-pulumi"]);
    assert.match(again.stderr, /already there: pulumi/);
  });

  it("does not rebuild when setup runs again, even if toolchain.json is corrupt", async () => {
    fakeGo();
    await provide();
    assert.match((await machine.setup(debianUser, ["--only", "pulumi"])).stderr, /already there: pulumi/);
    machine.write("home/.cache/mesos-matrix/toolchain.json", "{ cut sho");
    assert.equal((await provide()).stdout, "");
    assert.equal(builds(), 4);
  });

  it("builds only the plugins if the user's CLI is suitable but a plugin is missing", async () => {
    fakeGo();
    const folder = pulumi("good", "v3.250.0", allPlugins.slice(1));
    assert.equal((await provide({ PATH: `${folder}:${machine.bin}` })).code, 0);
    assert.equal(decision().pulumiRoot, path.dirname(folder));
    assert.equal(decision().pulumiHome, path.join(machine.cache, "pulumi-home"));
    assert.equal(builds(), 2);
  });

  it("prints the install commands instead of changing the user's own PULUMI_HOME", async () => {
    fakeGo();
    const PULUMI_HOME = machine.make("own-home");
    const folder = pulumi("good", "v3.250.0", allPlugins.slice(1));
    const { code, stderr } = await provide({ PATH: `${folder}:${machine.bin}`, PULUMI_HOME });
    assert.equal(code, 1);
    assert.match(stderr, /PULUMI_HOME is .*own-home, which lacks Pulumi's plugins docker/);
    assert.match(stderr, new RegExp(`good/bin/pulumi plugin install resource docker ${versions.docker}`));
    assert.deepEqual(readdirSync(PULUMI_HOME), []);
  });

  it("prints download links for Go and Pulumi if neither is available", async () => {
    const { code, stderr } = await provide();
    assert.equal(code, 1);
    assert.match(stderr, /cannot download the Pulumi CLI.*pulumi\.com\/docs.*https:\/\/go\.dev\/dl/s);
    assert.ok(!existsSync(path.join(machine.cache, "toolchain.json")), "no decision was recorded");
  });

  it("looks for a CLI again if the chosen one has been removed", async () => {
    const folder = pulumi("good", "v3.250.0");
    const PATH = `${folder}:${machine.bin}`;
    await provide({ PATH });
    chmodSync(path.join(folder, "pulumi"), 0o755);
    machine.write(
      "home/.cache/mesos-matrix/toolchain.json",
      JSON.stringify({ ...decision(), pulumiRoot: "/gone" }),
    );
    assert.equal((await machine.setup(debianUser, ["--only", "pulumi"], { PATH })).code, 0);
    assert.equal(decision().pulumiRoot, path.dirname(folder));
  });

  it("looks for a CLI again if the required versions change", async () => {
    const PATH = `${pulumi("good", "v3.250.0")}:${machine.bin}`;
    await provide({ PATH });
    machine.write(
      "home/.cache/mesos-matrix/toolchain.json",
      JSON.stringify({ ...decision(), from: "versions of last year" }),
    );
    const { stderr } = await machine.setup(debianUser, ["--only", "pulumi"], { PATH });
    assert.match(stderr, /pulumi: the Pulumi CLI and its plugins.*\n.*using Pulumi.*\n.*done in/);
  });
});

describe("Go build cache", () => {
  let machine: Machine;
  beforeEach(() => (machine = new Machine()));
  afterEach(() => machine[Symbol.dispose]());

  const binary = (module: string, flags: string[] = ["-tags", "a"]) => ({
    name: "program",
    module,
    package: ".",
    flags,
  });
  const sources = (): string => {
    for (const name of ["go.mod", "go.sum", "main.go", "inner/part.go", "main_test.go"])
      machine.write(`module/${name}`, name);
    return path.join(machine.folder, "module");
  };

  it("reuses the cached binary as long as the source files are unchanged", () => {
    const module = sources();
    const before = goBinaryPath(binary(module));
    utimesSync(path.join(module, "main.go"), 1, 1);
    writeFileSync(path.join(module, "main_test.go"), "other tests");
    const copy = path.join(machine.folder, "another-clone");
    cpSync(module, copy, { recursive: true });
    assert.equal(goBinaryPath(binary(module)), before);
    assert.equal(goBinaryPath(binary(copy)), before);
  });

  it("rebuilds after any change to a source, the locked modules or the flags", () => {
    const module = sources();
    const seen = new Set([goBinaryPath(binary(module)), goBinaryPath(binary(module, ["-tags", "b"]))]);
    for (const name of ["go.mod", "go.sum", "main.go", "inner/part.go"]) {
      writeFileSync(path.join(module, name), "changed");
      seen.add(goBinaryPath(binary(module)));
    }
    mkdirSync(path.join(module, "new"));
    writeFileSync(path.join(module, "new/file.go"), "");
    seen.add(goBinaryPath(binary(module)));
    assert.equal(seen.size, 7);
  });

  it("does not cache the output of a failed build", async () => {
    machine.program("go", '[ "$1" = version ] && exit\necho "main.go:1: mistake"; exit 1');
    const code = `
      const binary = ${JSON.stringify(binary(sources()))};
      const { buildGoBinary, goBinaryPath } = require("./packages/toolchain/pulumi-builds/go-build");
      buildGoBinary(binary).catch((error) => console.log(error.message, require("node:fs").existsSync(goBinaryPath(binary))));`;
    assert.match((await machine.script(debianUser, code)).stdout, /main\.go:1: mistake false\n$/);
  });
});
