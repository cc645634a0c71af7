import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import fs from "node:fs";
import { mock } from "node:test";
import { generate } from "../../../core/security/generated";
import { checkCertificates } from "../../../core/system/certificates";
import type { ClusterSpec } from "../../../core/config/spec";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { Scratch } from "../../helpers/harness";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";
import { ownCertificate } from "../own-certificates";
import { needsProgram } from "../../helpers/needs";

describe("a cluster's generated keys and passwords", function () {
  this.timeout(120_000);
  const cluster = (count: number, password: string): ReturnType<typeof preparedCluster> =>
    preparedCluster(
      clusterSpec({
        tls: true,
        authentication: true,
        passwords: { test: password },
        agents: [agentGroup({ count })],
      }),
      planInputs(),
    );

  needsProgram("openssl").it(
    "stay the same when an agent is added, whose certificate comes from the same authority",
    async () => {
      const before = await generate(cluster(1, "first"), {});
      const after = await generate(cluster(2, "second"), before.values);
      const [[name, pem] = ["", ""], ...others] = Object.entries(after.secrets).filter(
        ([key, text]) => before.secrets[key] !== text,
      );
      assert.deepEqual([others, after.fresh], [[], [name]]);
      assert.deepEqual(before.fresh, Object.keys(before.secrets));
      assert.match(after.secrets["generated credentials"] ?? "", /"test","secret":"first"/);
      const added = new X509Certificate(pem);
      assert.ok(added.verify(new X509Certificate(before.secrets["generated authority"] ?? "").publicKey));
      assert.ok(added.checkIP(name.split(" ").at(-1) ?? "") !== undefined);
    },
  );
});

needsProgram("openssl").describe("the check of the user's own certificates", function () {
  this.timeout(120_000);
  let scratch: Scratch;
  before(() => {
    scratch = new Scratch();
    ownCertificate(scratch.path, "authority");
    ownCertificate(scratch.path, "node", "authority");
    ownCertificate(scratch.path, "other");
    scratch.file("empty.pem", "");
  });
  after(() => scratch[Symbol.dispose]());

  function check(change: Readonly<Record<string, string>>): string[] {
    const files = { KEY_FILE: "/tls/node.key", CERT_FILE: "/tls/node.pem", CA_FILE: "/tls/authority.pem" };
    const settings = Object.entries({ ENABLED: "true", VERIFY_CERT: "true", ...files, ...change });
    const masters: ClusterSpec["masters"] = {
      ...clusterSpec().masters,
      image: { kind: "apache" },
      env: Object.fromEntries(settings.map(([name, value]) => [`LIBPROCESS_SSL_${name}`, value])),
      mounts: [{ source: scratch.path, target: "/tls", readOnly: true }],
    };
    return checkCertificates([clusterSpec({ masters })]);
  }

  it("accepts a certificate of the named authority, and a self-signed one", () => {
    check({});
    check({ KEY_FILE: "/tls/other.key", CERT_FILE: "/tls/other.pem", CA_FILE: "/tls/other.pem" });
  });

  const mistakes: readonly (readonly [string, Readonly<Record<string, string>>, RegExp])[] = [
    [
      "a missing file",
      { KEY_FILE: "/tls/gone.key" },
      /masters\.env\.LIBPROCESS_SSL_KEY_FILE: .*gone\.key cannot be read/,
    ],
    [
      "a file that is not mounted",
      { CERT_FILE: "/tls2/node.pem" },
      /tls2\/node\.pem is in none of the mounts/,
    ],
    ["an empty certificate", { CERT_FILE: "/tls/empty.pem" }, /empty\.pem is not a TLS certificate/],
    ["a certificate given as the key", { KEY_FILE: "/tls/node.pem" }, /node\.pem is not a TLS key/],
    [
      "another certificate's key",
      { KEY_FILE: "/tls/other.key" },
      /node\.pem does not belong to the key .*other\.key/,
    ],
    [
      "another authority",
      { CA_FILE: "/tls/other.pem" },
      /node\.pem was not issued by an authority in .*other\.pem/,
    ],
  ];
  for (const [mistake, change, message] of mistakes)
    it(`names ${mistake}`, () => assert.throws(() => check(change), message));

  it("warns about a key that only root can read, and still checks the other files", () => {
    const { readFileSync } = fs;
    // File modes do not stop a test that runs as root.
    const reading = mock.method(fs, "readFileSync", (file: string, encoding: BufferEncoding) => {
      if (file.endsWith("node.key")) throw Object.assign(new Error("permission denied"), { code: "EACCES" });
      return readFileSync(file, encoding);
    });
    try {
      assert.match(check({}).join(), /^warning: masters\.env\.\w+KEY_FILE: .*node\.key is not checked/);
      assert.throws(() => check({ CA_FILE: "/tls/other.pem" }), /was not issued by/);
    } finally {
      reading.mock.restore();
    }
  });

  it("names a missing CERT_FILE or KEY_FILE with any image, unless the node also speaks plain HTTP", () => {
    const checkOwn = (settings: Readonly<Record<string, string>>): unknown => {
      const env = { LIBPROCESS_SSL_ENABLED: "true", ...settings };
      return checkCertificates([
        clusterSpec({ masters: { ...clusterSpec().masters, image: { kind: "mesosphere" }, env } }),
      ]);
    };
    assert.throws(() => checkOwn({}), /masters\.env\.LIBPROCESS_SSL_CERT_FILE is not set/);
    assert.throws(() => checkOwn({ LIBPROCESS_SSL_CERT_FILE: "/own.pem" }), /KEY_FILE is not set/);
    checkOwn({ LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "true" });
  });

  it("names an expired certificate", () => {
    const { now } = Date;
    Date.now = () => now() + 3 * 86_400_000;
    try {
      assert.throws(() => check({}), /node\.pem expired on \d{4}-\d\d-\d\d\n {2}renew it/);
    } finally {
      Date.now = now;
    }
  });
});
