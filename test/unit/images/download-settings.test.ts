import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { mesosDnsBuilt } from "../../../core/mesos/services/mesos-dns";
import { builtZookeepers } from "../../../core/mesos/services/zookeeper-jars";
import { useEnv } from "../../helpers/scratch";
import { withEnv } from "../../helpers/with-env";
import { json } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";
import { imagesOf } from "./resolved";

/** The settings that were passed to a failed download's container, and the error shown to the user. */
interface Download {
  readonly files: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly hasHostNetwork: boolean;
  readonly error: string;
}

/** For each package manager, the keys of a cluster that needs it, and the image that the engine lacks. */
const clusters = {
  maven: [`zookeeper: { version: "${builtZookeepers()[0]}", image: apache }`, /zookeeper:\d\./],
  go: [`mesosDns: { version: "${mesosDnsBuilt}", image: go }`, /mesos-dns:/],
  conda: ["agents: [{ java: 8 }]", /openjdk:/],
} as const;

describe("a download in a container", () => {
  const machine = useFakeMachine();
  useEnv(() => {
    const settings = Object.keys(process.env).filter((name) =>
      /_proxy$|^(?:GO|CONDA|NETRC|XDG_CONFIG)/i.test(name),
    );
    return {
      ...Object.fromEntries(settings.map((name) => [name, undefined])),
      HOME: machine.path,
      DOCKER_CONFIG: machine.path,
    };
  });

  async function download(
    tool: keyof typeof clusters,
    variables = {},
    stderr = "offline",
  ): Promise<Download> {
    using _ = withEnv(variables);
    const [keys, missing] = clusters[tool];
    let job: Omit<Download, "error"> | undefined;
    machine.hasImages = true;
    machine.on(new RegExp(`image inspect mesos-matrix/${missing.source}`), json([]));
    machine.on(/^docker run /, ({ args, env, input }) => {
      const files = input.split("\n").map((line) => line.split(" "));
      job = {
        files: Object.fromEntries(files.map(([name = "", text = ""]) => [name, atob(text)])),
        env: Object.fromEntries(
          args.filter((_, i) => args[i - 1] === "--env").map((name) => [name, env[name]]),
        ),
        hasHostNetwork: args.join(" ").includes("--network host"),
      };
      return { code: 1, stderr };
    });
    const error = await imagesOf(`mesos: { version: 1.8.1, image: "my/mesos:1" }\n${keys}`).then(
      () => "",
      String,
    );
    return { ...(job ?? assert.fail(`nothing was downloaded: ${error}`)), error };
  }

  describe("with Maven", () => {
    it("has the proxy of the environment, with its login as text", async () => {
      const proxy = { https_proxy: "http://jane:a%3Cb@c@proxy.example:3128", no_proxy: ".corp" };
      assert.match(
        (await download("maven", proxy)).files["proxies.xml"] ?? "",
        /<host>proxy\.example<\/host><port>3128<\/port><username>jane<\/username><password>a&#60;b@c<\/password><nonProxyHosts>corp\|\*\.corp\|/,
      );
    });

    for (const encoding of ["utf8", "utf16le"] as const)
      it(`gets only the variables that its settings name, and hides passwords, in ${encoding}`, async () => {
        const text =
          "\uFEFF<password>${env.LOGIN}</password>${env.HOME}<!-- <host>localhost</host> ${env.OLD} -->";
        writeFileSync(machine.file(".m2/settings.xml", ""), text, encoding);
        const variables = { LOGIN: "long-password", OLD: "1" };
        const { env, hasHostNetwork, error } = await download("maven", variables, "sent long-password");
        assert.deepEqual([env, hasHostNetwork], [{ LOGIN: "long-password" }, false]);
        assert.match(error, /sent \[secret\]/);
      });

    for (const tag of ["password", "passphrase", "value"])
      it(`hides the text of <${tag}> in an error`, async () => {
        machine.file(".m2/settings.xml", `<${tag}>long-secret</${tag}>`);
        assert.match((await download("maven", {}, "sent long-secret")).error, /sent \[secret\]/);
      });
  });

  describe("with Go", () => {
    it("uses the module proxy of the environment, or else the saved one", async () => {
      machine.file(".config/go/env", "GOPROXY=http://localhost:3000,direct\r\n");
      const { env, hasHostNetwork } = await download("go");
      assert.deepEqual([env.GOPROXY, hasHostNetwork], ["http://localhost:3000,direct", true]);
      assert.equal(
        (await download("go", { GOPROXY: "https://go.example" })).env.GOPROXY,
        "https://go.example",
      );
    });

    it("gets the module proxy's login, and no other", async () => {
      const login = "machine go.example\n  login jane password one\n";
      machine.file(".netrc", `${login}machine git.example login jane password two\n`);
      assert.equal((await download("go", { GOPROXY: "https://go.example/all,direct" })).files.netrc, login);
    });

    it("names a module with another checksum", async () => {
      const output = "verifying github.com/miekg/dns@v1.0.15: checksum mismatch\n\nSECURITY ERROR\n";
      assert.match(
        (await download("go", {}, output)).error,
        /cannot be built: \S+dns@v1\.0\.15 is not the published module.*\ncheck whether/,
      );
    });
  });

  describe("of a version of Java", () => {
    const alias = "channel_alias: https://a.example";
    for (const [what, condarc, channel, variables = {}] of [
      ["conda-forge by default", undefined, "conda-forge"],
      ["conda-forge if .condarc is broken", "channels: [broken", "conda-forge"],
      ["the mirror in .condarc", `${alias}/conda/`, "https://a.example/conda/conda-forge"],
      [
        "the variable's mirror first",
        alias,
        "https://b.example/conda-forge",
        { CONDA_CHANNEL_ALIAS: "https://b.example" },
      ],
      [
        "the channel's own mirror first",
        `${alias}\ncustom_channels: { conda-forge: https://c.example }`,
        "https://c.example/conda-forge",
      ],
    ] as const)
      it(`uses ${what}`, async () => {
        if (condarc !== undefined) machine.file(".condarc", condarc);
        const { files } = await download("conda", variables);
        assert.partialDeepStrictEqual(JSON.parse(files["request.json"] ?? ""), { channel });
      });
  });
});
