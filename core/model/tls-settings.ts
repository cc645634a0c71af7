/** The container path of the CA certificate that `tls: true` creates. */
export const authorityFile = "/etc/mesos-matrix/tls/ca.pem";
export const keyFile = "/etc/mesos-matrix/tls/key.pem";
export const certificateFile = "/etc/mesos-matrix/tls/cert.pem";

/**
 * The variables of `tls: true`. They are the same for all releases, because a change would keep an upgrade from
 * reusing the container. A release ignores the settings that it does not know. Source: apache/mesos docs/ssl.md.
 */
export const tlsVariables: Readonly<Record<string, string>> = {
  LIBPROCESS_SSL_ENABLED: "true",
  LIBPROCESS_SSL_KEY_FILE: keyFile,
  LIBPROCESS_SSL_CERT_FILE: certificateFile,
  LIBPROCESS_SSL_CA_FILE: authorityFile,
  LIBPROCESS_SSL_VERIFY_CERT: "true",
  // Nodes know each other by address.
  LIBPROCESS_SSL_VERIFY_IPADD: "true",
  LIBPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME: "openssl",
  // Mesos' default ciphers are too old for current Go and Python. Releases before 1.4 need the last two.
  LIBPROCESS_SSL_CIPHERS: "ECDHE-RSA-AES128-GCM-SHA256:ECDHE-RSA-AES256-GCM-SHA384:AES128-SHA:AES256-SHA",
};
