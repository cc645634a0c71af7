import assert from "node:assert/strict";
import type { DownloadEnvironment } from "../../../core/images/proxy/machine";
import { plannedRun, plannedRunText } from "../../../automation/runs/selection/dry-run";
import { pipSettingsWithProxy } from "../../../core/images/sources/apache/pip-settings";
import { apacheLibrary, apacheVersions } from "../../../core/mesos/images/apache";
import {
  nearestVersionsOf,
  realSources,
  sourceHas,
  defaultSource,
} from "../../../core/mesos/images/availability";
import { vendorVersions } from "../../../core/mesos/images/images";
import { allVersions, findVersion } from "../../../core/mesos/versions";
import { cluster, clusterFile, refusals } from "../config/problems";
import { parseMatrix } from "../../../core/config/matrix/matrix";
import { proxySettings } from "../../../core/images/proxy/settings";

const matrix = (mesos: string, source: string): string =>
  `apiVersion: mesos-matrix/v1\nkind: Matrix\ncluster: { ${source} }\naxes: { mesos: ${mesos} }\ntest: { command: [x] }\n`;

describe('the list of releases available as "image: apache"', () => {
  it("lists only known versions, in release order and with distinct checksums", () => {
    const versions = apacheVersions();
    const order = allVersions().map(({ tag }) => tag);
    assert.deepEqual(
      versions,
      [...versions].sort((a, b) => order.indexOf(a) - order.indexOf(b)),
    );
    const checksums = versions.map((version) => apacheLibrary(version)?.sha256 ?? "");
    assert.equal(new Set(checksums).size, 14);
    for (const checksum of checksums) assert.match(checksum, /^[0-9a-f]{64}$/);
    for (const version of versions) assert.ok(findVersion(version) !== undefined, version);
  });

  it('does not mistake "constructor" for a version', () => {
    assert.equal(apacheLibrary("constructor"), undefined);
  });
});

describe("default image source", () => {
  it('prefers Clusterd packages to registry images, and registry images to "image: apache"', () => {
    const kinds = (version: string): string[] => {
      const { masters, agents } = cluster(clusterFile(`mesos: "${version}"`));
      return [masters, ...agents].map(({ image }) => image.kind);
    };
    for (const version of vendorVersions("mesosphere")) assert.equal(defaultSource(version), "mesosphere");
    assert.deepEqual(kinds("1.7.1"), ["mesosphere", "mesosphere"]);
    assert.deepEqual(kinds("1.11.0"), ["apache", "apache"]);
    assert.deepEqual(kinds("1.8.0-rc3"), ["apache", "apache"]);
    assert.deepEqual(kinds("1.8.0-rc2"), ["mesosphere", "mesosphere"]);
    assert.deepEqual(kinds("1.11.0-0.9.0"), ["clusterd", "clusterd"]);
  });

  it('offers every release that is available from a registry or as "image: apache"', () => {
    assert.equal(sourceHas(undefined, "1.4.1"), true);
    assert.equal(sourceHas(undefined, "1.4.3"), true);
    assert.equal(sourceHas(undefined, "1.4.2"), false);
    assert.deepEqual(realSources("1.7.1"), ["mesosphere", "mesos", "apache"]);
    assert.deepEqual(nearestVersionsOf("apache", "1.3.0", 1), ["1.4.3"]);
    assert.deepEqual(nearestVersionsOf("apache", "1.11.0-rc1", 1), ["1.11.0"]);
  });
});

describe("version range filtering by image source", () => {
  const versionsOf = (text: string): string[] =>
    parseMatrix(text, "m.yaml").cells.map(({ coordinates }) => coordinates.mesos ?? "");

  it("skips versions that the image source lacks, and lists them in a note", () => {
    const spec = parseMatrix(matrix('">=1.4 <1.6"', "mesos: { image: apache }"), "m.yaml");
    assert.deepEqual(
      spec.cells.map(({ displayName }) => displayName),
      ["mesos=1.4.3", "mesos=1.5.2", "mesos=1.5.3"],
    );
    assert.deepEqual(spec.notes, [
      "mesos: the range skips versions that image: apache does not have: 1.4.0, 1.4.1, 1.4.2, 1.5.0, 1.5.1",
    ]);
  });

  it("names the skipped versions in a dry run", async () => {
    const spec = parseMatrix(matrix('">=1.4 <1.6"', "mesos: { image: apache }"), "m.yaml");
    assert.match(plannedRunText(await plannedRun(spec, {})), /^mesos: the range skips .*: 1\.4\.0, /m);
  });

  it("selects the newest patch release that the image source provides", () => {
    const latest = '">=1.4 <1.8 latest-patch"';
    assert.deepEqual(versionsOf(matrix(latest, "mesos: { image: apache }")), [
      "1.4.3",
      "1.5.3",
      "1.6.2",
      "1.7.3",
    ]);
    assert.deepEqual(versionsOf(matrix(latest, "mesos: { image: mesosphere }")), [
      "1.4.1",
      "1.5.0",
      "1.6.2",
      "1.7.1",
    ]);
  });

  it("keeps every release if it is not known which versions the image source provides", () => {
    for (const source of [
      "mesos: { image: simulator }",
      'mesos: { image: { archive: "m-{version}.tar" } }',
      "mesos: { image: mesosphere }, registry: r.example.com",
    ]) {
      const spec = parseMatrix(matrix('">=1.4 <1.5"', source), "m.yaml");
      assert.equal(spec.cells.length, 4, source);
      assert.deepEqual(spec.notes, []);
    }
  });

  it("ignores the image source of an agent group that sets its own version", () => {
    const text = matrix(
      '">=1.4 <1.5"',
      'mesos: { image: apache }, agents: [{ version: "1.3.0", image: mesosphere }]',
    );
    assert.deepEqual(versionsOf(text), ["1.4.3"]);
  });

  it("suggests the nearest release if no available image matches the range", () => {
    const [problem] = refusals(
      () => parseMatrix(matrix('">=1.2 <1.4"', "mesos: { image: apache }"), "m.yaml"),
      "axes.mesos: invalid",
    );
    assert.match(problem?.message ?? "", /image: apache.*range/);
    assert.match(problem?.cure ?? "", /1\.4\.3/);
  });
});

describe("the user's settings for pip", () => {
  const machine = (
    files: Readonly<Record<string, string>>,
    env: DownloadEnvironment["env"] = {},
  ): DownloadEnvironment => ({
    env,
    home: "/home/jane",
    read: (file) => (files[file] === undefined ? undefined : Buffer.from(files[file])),
  });
  const settingsOf = (files: Record<string, string>, env: Record<string, string>) =>
    pipSettingsWithProxy(machine(files, env), proxySettings(env));

  it("merges pip's config files in order before applying the environment variables", () => {
    const files = {
      "/etc/pip.conf": "[global]\nindex-url = http://a.example/simple\ntimeout = 5\n",
      "/home/jane/.config/pip/pip.conf":
        "\uFEFF[global]\r\nindex_url: http://b.example/simple\r\n# no\r\nextra-index-url =\r\n  http://c.example\r\n  http://d.example\r\n[install]\r\nproxy = x\r\n",
    };
    const { env } = settingsOf(files, { PIP_TIMEOUT: "7", PIP_TARGET: "/x", HTTPS_PROXY: "http://p:1" });
    assert.deepEqual(env, {
      PIP_INDEX_URL: "http://b.example/simple",
      PIP_EXTRA_INDEX_URL: "http://c.example http://d.example",
      PIP_TIMEOUT: "7",
      ...proxySettings({ HTTPS_PROXY: "http://p:1" }).env,
    });
  });

  it("includes the trusted certificates and a client certificate", () => {
    const files = { "/etc/ssl/cert.pem": "SYSTEM", "/own.pem": "OWN", "/me.pem": "ME" };
    const settings = settingsOf(files, { PIP_CERT: "/own.pem", PIP_CLIENT_CERT: "/me.pem" });
    assert.equal(settings.env.PIP_CERT, "{files}/cert");
    assert.match(settings.files.cert?.toString() ?? "", /SYSTEM\nOWN/);
    assert.equal(settings.files["client-cert"]?.toString(), "ME");
  });

  it("detects a package index or proxy on a loopback address", () => {
    const at = (url: string): boolean => settingsOf({}, { PIP_INDEX_URL: url }).loopback;
    assert.ok(at("http://127.0.0.1:3141/root/pypi"));
    assert.ok(at("https://user:word@localhost/simple"));
    assert.equal(at("https://localhost.example.com/simple"), false);
    assert.equal(settingsOf({}, { NO_PROXY: "127.0.0.1,localhost" }).loopback, false);
  });
});
