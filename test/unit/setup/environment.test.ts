import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { userInfo } from "node:os";
import * as path from "node:path";
import { type Ended, succeeds } from "../../helpers/harness";
import { load } from "../../helpers/load";
import { Machine, root, run } from "./machine";

const { needsPulumi } = load("core/launch/start.js") as { needsPulumi: (args: readonly string[]) => boolean };

describe("the Pulumi environment for a repository clone", () => {
  let machine: Machine;
  beforeEach(() => (machine = new Machine()));
  afterEach(() => machine[Symbol.dispose]());

  /**
   * Creates the files that a successful setup leaves behind, with a fake Pulumi CLI that prints its arguments
   * and environment.
   */
  const ready = (pulumiHome: string | null = path.join(machine.cache, "pulumi-home")): string => {
    const pulumiRoot = machine.make("opt/pulumi");
    machine.program("pulumi", 'printf "<%s>" "$@"; echo; PATH=$KEEP env', "opt/pulumi/bin");
    machine.write(
      "home/.cache/mesos-matrix/toolchain.json",
      JSON.stringify({ pulumiRoot, pulumiHome, from: "test" }),
    );
    return pulumiRoot;
  };
  const environment = async (
    env: Readonly<Record<string, string>> = {},
    name = "toolchainEnvironment",
  ): Promise<Record<string, string>> => {
    const code = `console.log(JSON.stringify(require("./core/launch/environment").${name}() ?? null))`;
    const { stdout, stderr } = await machine.node(["-e", code], env);
    assert.equal(stderr, "");
    return JSON.parse(stdout) as Record<string, string>;
  };

  it("points Pulumi at its CLI, plugins, state folder and passphrase file", async () => {
    const pulumiRoot = ready();
    const { NODE_COMPILE_CACHE, ...rest } = await environment();
    assert.deepEqual(rest, {
      MESOS_MATRIX_PULUMI_ROOT: pulumiRoot,
      PULUMI_BACKEND_URL: `file://${machine.home}/.local/state/mesos-matrix/pulumi?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE_FILE: machine.passphrase,
      PULUMI_HOME: path.join(machine.cache, "pulumi-home"),
      PULUMI_SKIP_UPDATE_CHECK: "true",
      USER: userInfo().username,
    });
    assert.ok(NODE_COMPILE_CACHE?.startsWith(machine.cache));
  });

  it("does not override variables that the user has set", async () => {
    ready();
    const own = {
      PULUMI_BACKEND_URL: "s3://bucket",
      PULUMI_CONFIG_PASSPHRASE_FILE: "/own/passphrase",
      PULUMI_SKIP_UPDATE_CHECK: "false",
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "false",
      NODE_COMPILE_CACHE: "/own/cache",
    };
    const given = await environment(own);
    for (const name of Object.keys(own)) assert.ok(!(name in given), name);
    assert.ok(!("PATH" in given), "test commands run with the user's own programs");
  });

  it("bypasses the proxy only for Pulumi's local gRPC connections", async () => {
    ready();
    const proxied = await environment({ https_proxy: "http://proxy.example:3128", no_proxy: ".example" });
    assert.equal(proxied.no_grpc_proxy, ".example,127.0.0.1,localhost");
    assert.deepEqual(
      Object.keys(proxied).filter((name) => /proxy/i.test(name)),
      ["no_grpc_proxy"],
    );
    const own = await environment({ grpc_proxy: "http://proxy.example:3128", no_grpc_proxy: "db" });
    assert.equal(own.no_grpc_proxy, "db,127.0.0.1,localhost");
  });

  it("sets USER and HOME for a uid that has no passwd entry", async () => {
    const code = `
      const os = require("node:os");
      os.userInfo = os.homedir = () => { throw new Error("ENOENT"); };
      process.getuid = () => 4242;
      const { USER, HOME } = require("./core/launch/environment").environmentOf(undefined);
      console.log(USER, HOME);`;
    assert.equal((await machine.node(["-e", code], { HOME: "" })).stdout, "uid-4242 /\n");
  });

  it("percent-encodes special characters in the backend URL", async () => {
    ready();
    const { PULUMI_BACKEND_URL } = await environment({ XDG_STATE_HOME: "/a%2Fb/c#/why?/50% ü" });
    assert.equal(PULUMI_BACKEND_URL, "file:///a%252Fb/c%23/why%3F/50%25 ü/mesos-matrix/pulumi?metadata=skip");
  });

  it('finds stacks that an earlier release misplaced because the state path contains a "#"', async () => {
    ready();
    const env = { XDG_STATE_HOME: path.join(machine.folder, "job#12") };
    const stack = machine.write("job/.pulumi/stacks/mesos-matrix/old.json", "{}");
    assert.equal((await environment(env)).PULUMI_BACKEND_URL, `file://${machine.folder}/job?metadata=skip`);
    rmSync(stack);
    assert.match((await environment(env)).PULUMI_BACKEND_URL ?? "", /job%2312\/mesos-matrix\/pulumi\?/);
  });

  it("adds no passphrase file if the user has set a passphrase, even an empty one", async () => {
    ready();
    for (const PULUMI_CONFIG_PASSPHRASE of ["mine", ""]) {
      assert.ok(!("PULUMI_CONFIG_PASSPHRASE_FILE" in (await environment({ PULUMI_CONFIG_PASSPHRASE }))));
    }
  });

  it("leaves PULUMI_HOME unset if the user's own plugins are used", async () => {
    ready(null);
    assert.ok(!("PULUMI_HOME" in (await environment())));
  });

  it("is undefined if setup has not run or the selected Pulumi CLI has been removed", async () => {
    assert.equal(await environment(), null);
    machine.write(
      "home/.cache/mesos-matrix/toolchain.json",
      JSON.stringify({ pulumiRoot: "/gone", pulumiHome: null }),
    );
    assert.equal(await environment(), null);
  });

  it("puts Pulumi at the front of PATH, without duplicates", async () => {
    const bin = path.join(ready(), "bin");
    const PATH = async (own: string): Promise<string | undefined> =>
      (await environment({ PATH: own }, "pulumiEnvironment")).PATH;
    assert.equal(await PATH("/usr/bin:/bin"), `${bin}:/usr/bin:/bin`);
    assert.equal(await PATH(`${bin}:/bin`), `${bin}:/bin`);
    // If setup selected the user's own Pulumi CLI, its folder is already on the PATH and is not moved.
    assert.equal(await PATH(`/bin:${bin}`), `/bin:${bin}`);
  });

  describe("bin/pulumi", () => {
    const tools = (): string => [machine.bin, path.dirname(process.execPath), "/usr/bin", "/bin"].join(":");

    it("passes its arguments to the CLI unchanged, even if run from another folder or through a symlink", async () => {
      ready();
      symlinkSync(path.join(root, "bin", "pulumi"), path.join(machine.bin, "one"));
      symlinkSync("one", path.join(machine.bin, "two"));
      const env = machine.environment({
        PATH: tools(),
        KEEP: "/usr/bin:/bin",
        XDG_STATE_HOME: `${machine.home}/it's $mine *`,
        XDG_CONFIG_HOME: `${machine.home}/two\nlines`,
      });
      const { code, stdout, stderr } = await run(
        [path.join(machine.bin, "two"), "up", "a b", "*", ""],
        env,
        machine.home,
      );
      assert.equal(code, 0, stderr);
      assert.match(stdout, /^<up><a b><\*><>\n/);
      const url = `file://${machine.home}/it's $mine */mesos-matrix/pulumi?metadata=skip`;
      assert.ok(stdout.includes(`\nPULUMI_BACKEND_URL=${url}\n`), stdout);
      assert.match(stdout, /^PULUMI_CONFIG_PASSPHRASE_FILE=.*\/two\nlines\/mesos-matrix\/passphrase$/m);
    });

    it("gives Pulumi the user's login, which our PULUMI_HOME would hide, and never logs in to our backend", async () => {
      ready();
      const account = machine.make("account");
      const preload = machine.write(
        "account.js",
        `require("node:os").userInfo = () => (${JSON.stringify({ username: "ann", homedir: account })});`,
      );
      const env = machine.environment({
        PATH: tools(),
        KEEP: "/usr/bin:/bin",
        NODE_OPTIONS: `-r "${preload}"`,
      });
      const variables = async (command: string): Promise<string> =>
        (await run([path.join(root, "bin", "pulumi"), command], env)).stdout;
      const login = `\nPULUMI_CREDENTIALS_PATH=${account}/.pulumi\n`;
      assert.doesNotMatch(await variables("up"), /PULUMI_CREDENTIALS_PATH/);
      const loggingIn = await variables("login");
      assert.ok(loggingIn.includes(login) && !loggingIn.includes("PULUMI_BACKEND_URL"), loggingIn);
      machine.write("account/.pulumi/credentials.json", '{ "current": "http://127.0.0.1:1" }');
      assert.ok((await variables("up")).includes(login));
    });

    it("creates the state folder and the passphrase if they are missing", async () => {
      ready();
      const env = machine.environment({ PATH: tools(), KEEP: "/usr/bin:/bin" });
      const { code, stderr } = await run([path.join(root, "bin", "pulumi"), "up"], env);
      assert.deepEqual([code, stderr], [0, ""]);
      assert.ok(existsSync(path.join(machine.home, ".local/state/mesos-matrix/pulumi")));
      assert.equal(statSync(machine.passphrase).mode & 0o777, 0o600);
    });

    it("names the variable to set if the state folder cannot be created", async () => {
      ready();
      const env = machine.environment({ PATH: tools(), XDG_STATE_HOME: machine.write("a-file", "") });
      const { code, stderr } = await run([path.join(root, "bin", "pulumi"), "up"], env);
      assert.equal(code, 3);
      assert.match(stderr, /^cannot create \S+ for Pulumi's state \(ENOTDIR\)\npoint XDG_STATE_HOME .*\n$/);
    });

    it("works on old systems whose readlink accepts no options", async () => {
      ready();
      tools();
      machine.program(
        "links/readlink",
        '[ $# = 1 ] || { echo "illegal option" >&2; exit 1; }\nreadlink "$1"',
      );
      symlinkSync(path.join(root, "bin", "pulumi"), path.join(machine.bin, "linked"));
      const env = machine.environment({ PATH: `${machine.bin}/links:${tools()}`, KEEP: "/usr/bin:/bin" });
      await succeeds(run([path.join(machine.bin, "linked"), "version"], env));
    });

    it("exits with code 3 and suggests running setup.js if setup has not run", async () => {
      const { code, stderr } = await run(
        [path.join(root, "bin", "pulumi"), "up"],
        machine.environment({ PATH: tools() }),
      );
      assert.equal(code, 3);
      assert.match(stderr, /not set up\. Run: node '.*packages\/toolchain\/setup\.js'\n$/);
    });

    it("exits with code 3 and suggests running setup.js if the packages are not installed", async () => {
      for (const name of ["pulumi", "mesos-matrix"]) {
        const script = machine.write(
          `clone/bin/${name}`,
          readFileSync(path.join(root, "bin", name), "utf8"),
          0o755,
        );
        const { code, stderr } = await run([script], machine.environment({ PATH: tools() }));
        assert.equal(code, 3);
        assert.match(
          stderr,
          /packages are not installed\. Run: node '.*clone\/packages\/toolchain\/setup\.js'/,
        );
      }
    });

    it('allows "mesos-matrix --help" and "--version" to run before setup', async () => {
      machine.write("clone/package.json", readFileSync(path.join(root, "package.json"), "utf8"));
      const script = readFileSync(path.join(root, "bin/mesos-matrix"), "utf8");
      const bare = machine.write("clone/bin/mesos-matrix", script, 0o755);
      const env = machine.environment({ PATH: tools() });
      const help = await run([bare, "--help"], env);
      assert.equal(help.code, 0);
      assert.match(help.stdout, /^Usage: mesos-matrix [^]* Run: node '.*setup\.js'$/m);
      assert.match((await run([bare, "--version"], env)).stdout, /^\d+\.\d+\.\d+\n$/);
      for (const args of ["", "--help", "help up", "up -h", "-V", "merge a b"])
        assert.ok(!needsPulumi(args.split(" ").filter(Boolean)), args);
      for (const args of ["up", "up -- npm test --help"]) assert.ok(needsPulumi(args.split(" ")), args);
    });
  });
});

describe("an older Node", () => {
  const sentence = "mesos-matrix needs Node 26 or newer, but this is Node 25.9.0";
  const onOldNode = async (...args: string[]): Promise<Ended> => {
    using machine = new Machine();
    const pretend = 'Object.defineProperty(process.versions, "node", { value: "25.9.0" });';
    const flags = ["--no-experimental-require-module", "--require", machine.write("old.js", pretend)];
    return await machine.node([...flags, ...args]);
  };

  for (const program of [
    ...["bin/main.js", "bin/program.js", "core/launch/environment.js", "core/launch/prepare.js"],
    ...["setup", "test", "cache"].map((name) => `packages/toolchain/${name}.js`),
    ...["dist/automation/cli/main.js", "dist/readiness/main.js"],
  ])
    it(`gets one sentence from ${program}`, async () => {
      assert.deepEqual(await onOldNode(program), { code: 3, stdout: "", stderr: `${sentence}\n` });
    });

  it("makes the library throw, so that a user's program can go on", async () => {
    for (const library of ["components/index", "automation/library/automation"]) {
      const code = `try { require("./dist/${library}"); } catch ({ message }) { console.log(message); }`;
      assert.equal((await onOldNode("-e", code)).stdout, `${sentence}\n`);
    }
  });

  it("can stay on PATH if MESOS_MATRIX_NODE names another", async () => {
    using machine = new Machine();
    machine.real("dirname");
    const command = [path.join(root, "bin", "mesos-matrix"), "--version"];
    assert.match((await run(command, machine.environment())).stderr, /^mesos-matrix needs Node 26.*\n$/);
    machine.program("node", "exit 9");
    await succeeds(run(command, machine.environment({ MESOS_MATRIX_NODE: process.execPath })));
  });
});
