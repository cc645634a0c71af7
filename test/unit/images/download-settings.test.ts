import assert from "node:assert/strict";
import * as debian from "../../../core/images/debian-base";
import type { DownloadEnvironment } from "../../../core/images/proxy/machine";
import { proxySettings } from "../../../core/images/proxy/settings";
import { goSettings, mesosDnsImage } from "../../../core/images/sources/mesos-dns";
import { mavenSettings } from "../../../core/images/sources/maven/settings";
import { mesosDnsBuilt } from "../../../core/mesos/services/mesos-dns";
import { replace } from "../../helpers/replace";
import { useEnv } from "../../helpers/scratch";
import { useFakeMachine } from "../fake/machine";

const direct = proxySettings({});

function machine(
  files: Readonly<Record<string, Buffer>>,
  env: DownloadEnvironment["env"] = {},
): DownloadEnvironment {
  return { env, home: "/home", read: (file) => files[file] };
}

describe("Maven's settings in a container", () => {
  it("have the proxy of the environment, with its login as text", () => {
    const proxy = proxySettings({ https_proxy: "http://jane:a%3Cb@c@proxy.example:3128", no_proxy: ".corp" });
    assert.match(
      String(mavenSettings(machine({}), proxy).files["proxies.xml"]),
      /<host>proxy\.example<\/host><port>3128<\/port><username>jane<\/username><password>a&#60;b@c<\/password><nonProxyHosts>corp\|\*\.corp\|/,
    );
  });

  it("get only the variables that they name, and hide passwords, in UTF-8 and UTF-16", () => {
    const text =
      "\uFEFF<password>${env.LOGIN}</password>${env.HOME}<!-- <host>localhost</host> ${env.OLD} -->";
    for (const encoding of ["utf8", "utf16le"] as const) {
      const files = { "/home/.m2/settings.xml": Buffer.from(text, encoding) };
      const variables = { LOGIN: "long-password", HOME: "/home", OLD: "1" };
      const { env, loopback, redact } = mavenSettings(machine(files, variables), direct);
      assert.deepEqual([env, loopback], [{ LOGIN: "long-password" }, false]);
      assert.doesNotMatch(redact("sent long-password"), /long-password/);
    }
  });

  for (const tag of ["password", "passphrase", "value"])
    it(`hide the text of <${tag}> in Maven's output`, () => {
      const files = { "/home/.m2/settings.xml": Buffer.from(`<${tag}>long-secret</${tag}>`) };
      assert.doesNotMatch(mavenSettings(machine(files), direct).redact("sent long-secret"), /long-secret/);
    });
});

describe("Go in a container", () => {
  it("uses the module proxy of the environment, or else the saved one", () => {
    const files = { "/home/.config/go/env": Buffer.from("GOPROXY=http://localhost:3000,direct\r\n") };
    const { env, loopback } = goSettings(machine(files), direct);
    assert.deepEqual([env.GOPROXY, loopback], ["http://localhost:3000,direct", true]);
    const own = { GOPROXY: "https://go.example" };
    assert.deepEqual(goSettings(machine(files, own), direct).env.GOPROXY, own.GOPROXY);
  });

  it("gets the module proxy's login, and no other", () => {
    const login = "machine go.example\n  login jane password one\n";
    const files = { "/home/.netrc": Buffer.from(`${login}machine git.example login jane password two\n`) };
    assert.equal(
      goSettings(machine(files, { GOPROXY: "https://go.example/all,direct" }), direct).files.netrc,
      login,
    );
  });
});

describe("a failed build of Mesos-DNS", () => {
  const fake = useFakeMachine();
  useEnv(() => ({ HOME: fake.path }));

  it("names a module with another checksum", async () => {
    replace(debian, "baseImage", () => "sha256:1");
    fake.fail(
      /^docker run /,
      "verifying github.com/miekg/dns@v1.0.15: checksum mismatch\n\nSECURITY ERROR\n",
    );
    const options = { onProgress: () => undefined, signal: undefined, registry: undefined, refresh: false };
    await assert.rejects(
      mesosDnsImage({ version: mesosDnsBuilt, image: { kind: "go" } }, "1.11.0", options),
      /cannot be built: \S+dns@v1\.0\.15 is not the published module.*\ncheck whether/,
    );
  });
});
