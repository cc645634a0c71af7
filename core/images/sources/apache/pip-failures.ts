/** Maps output from pip or its container to an explanation and remedy. The first match wins. */
const known: readonly (readonly [RegExp, string])[] = [
  [/no space left on device/i, "the engine's disk is full\ndocker system df shows what uses it"],
  [
    /do not match the hashes/i,
    "its library is not the one that was published (the checksum differs)\ncheck whether a proxy or mirror alters downloads",
  ],
  [
    /CERTIFICATE_VERIFY_FAILED/,
    "the package index has a certificate that this machine does not trust\nset pip's cert option to the file of its certificate authority",
  ],
  [
    /ProxyError|407 Proxy Authentication/,
    "pip cannot get through the proxy\ncheck the address and login in https_proxy, or in pip's proxy option",
  ],
  [
    /no matching distribution found/i,
    "the package index does not answer, or does not have mesos.scheduler\npip config list shows which index is used",
  ],
];

/**
 * Explains why the library could not be fetched. For an unknown failure, returns the last lines of output.
 */
export function pipFailure(output: string): string {
  return (
    known.find(([pattern]) => pattern.test(output))?.[1] ?? output.trim().split("\n").slice(-3).join("\n")
  );
}
