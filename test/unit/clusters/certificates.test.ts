import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import fs from "node:fs";
import { mock } from "node:test";
import { asn1, pki } from "node-forge";
import { type Authority, authorityCertificate, nodeCertificate } from "../../../core/security/authority";
import * as deployed from "../../../core/inventory/deployed";
import { type Generated, generatedInProgram } from "../../../core/security/generated";
import { checkCertificates } from "../../../core/security/certificates";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { replace } from "../../helpers/replace";
import { root } from "../../helpers/harness";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";
import { ownCertificate } from "../own-certificates";
import { useScratch } from "../../helpers/scratch";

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

  /** Runs the program of a stack that has these values. */
  async function generate(
    prepared: ReturnType<typeof cluster>,
    stored: Generated["values"],
  ): Promise<Generated> {
    replace(deployed, "readGenerated", () => stored);
    return (await generatedInProgram(prepared).finally(() => mock.reset()))!;
  }

  it("stay the same when an agent is added, whose certificate comes from the same authority", async () => {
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
  });
});

describe("a new certificate", () => {
  const stored = JSON.parse(fs.readFileSync(`${root}/test/fixtures/openssl-certificates.json`, "utf8")) as {
    authority: Authority;
    names: string[];
    node: string;
    nodeKey: string;
  };
  const { authority, names } = stored;

  /** Lists the encoded fields of a certificate, except for its serial number and dates. */
  function fieldsOf(pem: string): string[] {
    const fields = pki.certificateFromPem(pem).tbsCertificate.value as asn1.Asn1[];
    return fields.filter((_, index) => index !== 1 && index !== 4).map((field) => asn1.toDer(field).toHex());
  }

  it("of a CA has the same bytes as openssl gave it", async () => {
    assert.deepEqual(
      fieldsOf(await authorityCertificate("stored", authority.key)),
      fieldsOf(authority.certificate),
    );
  });

  it("of a node has the same bytes as openssl gave it, and verifies with a CA that an earlier release stored", async () => {
    const pem = await nodeCertificate(names, stored.nodeKey, authority);
    assert.deepEqual(fieldsOf(pem), fieldsOf(stored.node));
    const issuer = new X509Certificate(authority.certificate);
    assert.ok(new X509Certificate(pem).checkIssued(issuer));
    assert.ok(new X509Certificate(pem).verify(issuer.publicKey));
  });

  it("is valid from yesterday for ten years", async () => {
    const { validFrom, validTo } = new X509Certificate(
      await nodeCertificate(names, authority.key, authority),
    );
    const daysUntil = (date: string): number => Math.round((Date.parse(date) - Date.now()) / 86_400_000);
    assert.deepEqual([validFrom, validTo].map(daysUntil), [-1, 3650]);
  });
});

describe("the check of the user's own certificates", function () {
  this.timeout(120_000);
  const scratch = useScratch("suite");
  before(async () => {
    await ownCertificate(scratch.path, "authority");
    await ownCertificate(scratch.path, "node", "authority");
    await ownCertificate(scratch.path, "other");
    scratch.file("empty.pem", "");
  });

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
    Date.now = () => now() + 3651 * 86_400_000;
    try {
      assert.throws(() => check({}), /node\.pem expired on \d{4}-\d\d-\d\d\n {2}renew it/);
    } finally {
      Date.now = now;
    }
  });
});
