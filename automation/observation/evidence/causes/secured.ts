// An encrypted exchange is not recorded, so these causes read the test's output and the masters' logs.
import { usesTls } from "../../../../plan/scheme";
import { oneLine } from "../../../report/text";
import type { Evidence } from "../evidence";
import { type Cause, firstLine, firstMatch, nodesWithRole } from "./cause";

/** How Node, OpenSSL (Python, curl, libmesos), Java, Go and rustls report a certificate that they do not trust. */
const untrusted =
  /unable to verify the first certificate|self[- ]signed certificate|unable to get local issuer certificate|certificate verify failed|PKIX path building failed|certificate signed by unknown authority|UnknownIssuer/i;
const unauthorized = /\b(?:HTTP|status|error|code)\W{1,3}401\b|\b401\W{1,3}(?:Unauthorized|Client Error)/i;

export const securedCauses: readonly Cause[] = [
  {
    id: "tls-untrusted",
    title: "a test that does not trust the cluster's certificate authority",
    source: "apache/mesos 3rdparty/libprocess/src/process.cpp; the messages of OpenSSL, Java and Go",
    find: overTls((evidence) => {
      const seen = printed(evidence, untrusted) ?? refusedHandshake(evidence, /alert unknown ca/);
      return (
        seen &&
        `the test does not trust the cluster's certificate authority (${seen})\n  give its client the file in MESOS_MATRIX_CA_FILE`
      );
    }),
  },
  {
    id: "tls-not-used",
    title: "a test that speaks plain HTTP to masters that speak only TLS",
    source: "apache/mesos docs/ssl.md",
    find: overTls((evidence) => {
      const seen = refusedHandshake(evidence, /http request/);
      return (
        seen &&
        `the test speaks plain HTTP, but the masters speak only TLS (${seen})\n  write "\${MESOS_MATRIX_SCHEME}://\${MESOS_MATRIX_MASTER}", and trust the file in MESOS_MATRIX_CA_FILE`
      );
    }),
  },
  {
    id: "not-authenticated",
    title: "a test that sends no credentials, or wrong ones, over TLS",
    source: "apache/mesos docs/authentication.md, src/master/master.cpp",
    find: overTls((evidence) => {
      const refusal =
        /(?:Refusing subscription of framework .* is not authenticated|Failed to authenticate scheduler)/;
      const driver = firstLine(nodesWithRole(evidence, "master"), refusal);
      const seen =
        printed(evidence, unauthorized) ?? (driver && `${driver.node.plan.key} refused its scheduler driver`);
      const isGenerated = evidence.plan.containers.some(({ uploads }) =>
        uploads.some((upload) => "generated" in upload && upload.generated.kind === "text"),
      );
      const remedy = isGenerated
        ? "give its client MESOS_MATRIX_PRINCIPAL and MESOS_MATRIX_SECRET"
        : "give its client a principal and a secret from the masters' credentials";
      return seen && `the test did not authenticate (${seen})\n  ${remedy}`;
    }),
  },
];

function overTls(find: Cause["find"]): Cause["find"] {
  return (evidence) => (evidence.test !== undefined && usesTls(evidence.plan) ? find(evidence) : undefined);
}

function printed({ test }: Evidence, pattern: RegExp): string | undefined {
  const match = firstMatch(test?.lines ?? [], pattern);
  return match && `it printed "${oneLine(match[0], 80)}"`;
}

function refusedHandshake(evidence: Evidence, reason: RegExp): string | undefined {
  const found = firstLine(
    nodesWithRole(evidence, "master"),
    new RegExp(`Failed to accept socket: .*(${reason.source})`),
  );
  return found && `${found.node.plan.key} logged "${found.match[1] ?? ""}"`;
}
