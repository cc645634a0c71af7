// Node can create keys and read certificates, but it cannot create a certificate. That is left to node-forge.
import { generateKeyPair, randomBytes } from "node:crypto";
import { isIP } from "node:net";
import { promisify } from "node:util";

/** A certificate authority, in PEM format. */
export interface Authority {
  readonly certificate: string;
  readonly key: string;
}

const day = 86_400_000;

/** The tags of the kinds of alternative names, from RFC 5280, section 4.2.1.6. */
const nameTags = { dns: 2, ip: 7 };

/** Creates a private key. It is an RSA key, because all of Mesos' default ciphers need one. */
export async function newPrivateKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)("rsa", { modulusLength: 2048 });
  return privateKey.export({ type: "pkcs8", format: "pem" });
}

/** Returns the self-signed certificate of a new authority. */
export function authorityCertificate(cluster: string, key: string): Promise<string> {
  const extensions = [
    { name: "basicConstraints", critical: true, cA: true, pathLenConstraint: 0 },
    { name: "keyUsage", critical: true, keyCertSign: true },
  ];
  return sign(`mesos-matrix ${cluster}`, key, extensions, undefined);
}

/** Returns a certificate for a server and client with these host names and addresses. The first is its subject. */
export function nodeCertificate(names: readonly string[], key: string, issuer: Authority): Promise<string> {
  const extensions = [
    { name: "basicConstraints", critical: true, cA: false },
    { name: "keyUsage", critical: true, digitalSignature: true, keyEncipherment: true },
    { name: "extKeyUsage", serverAuth: true, clientAuth: true },
    alternativeNames(names),
  ];
  return sign(names[0] ?? "", key, extensions, issuer);
}

/** Returns the extension that lists a certificate's host names and addresses. */
export function alternativeNames(names: readonly string[]): object {
  const altNames = names.map((name) =>
    isIP(name) === 0 ? { type: nameTags.dns, value: name } : { type: nameTags.ip, ip: name },
  );
  return { name: "subjectAltName", altNames };
}

/**
 * Creates a certificate for a key, valid for ten years.
 * @param extensions in node-forge's format. The key identifiers are added.
 * @param issuer undefined for a self-signed certificate
 */
export async function sign(
  subject: string,
  key: string,
  extensions: readonly object[],
  issuer: Authority | undefined,
): Promise<string> {
  // Loading it takes 20 ms, and most commands sign nothing.
  const { asn1, md, pki } = (await import("node-forge")).default;
  const ownKey = pki.privateKeyFromPem(key);
  const certificate = pki.createCertificate();
  certificate.publicKey = pki.setRsaPublicKey(ownKey.n, ownKey.e);
  // The first byte keeps the number positive, and its length constant.
  certificate.serialNumber = `40${randomBytes(15).toString("hex")}`;
  // A host's clock may be behind this machine's.
  certificate.validity.notBefore = new Date(Date.now() - day);
  certificate.validity.notAfter = new Date(Date.now() + 3650 * day);
  // The typings declare the wrong enum for `valueTagClass`.
  certificate.setSubject([{ name: "commonName", value: subject, valueTagClass: asn1.Type.UTF8 as number }]);

  const signer = issuer === undefined ? certificate : pki.certificateFromPem(issuer.certificate);
  // Copy the attributes with their string types, because Go compares the bytes of the two names.
  certificate.setIssuer(signer.subject.attributes);
  const keyIdentifier = signer.generateSubjectKeyIdentifier().getBytes();
  certificate.setExtensions([
    { name: "subjectKeyIdentifier" },
    ...(issuer === undefined ? [] : [{ name: "authorityKeyIdentifier", keyIdentifier }]),
    ...extensions,
  ]);
  certificate.sign(pki.privateKeyFromPem(issuer?.key ?? key), md.sha256.create());
  return pki.certificateToPem(certificate).replaceAll("\r\n", "\n");
}
