/** Marks our own requests, which the record of a cell's exchange leaves out. */
export const ownUserAgent = "mesos-matrix";

/** Marks our own TLS connections. Their headers are encrypted, but the server name in the handshake is not. */
export const ownServerName = "mesos-matrix.invalid";
