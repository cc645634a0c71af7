// Pulumi runs this program when a cluster no longer needs our copies of its private keys (see key-removal.ts).
import { forgetHosts, recordedHosts } from "../inventory/host-record";
import { removeUnusedLoginFiles, usesCopiedKey } from "../inventory/login-files";

const cluster = process.argv[2] ?? "";
const hosts = recordedHosts(cluster).filter(({ login }) => usesCopiedKey(login));
if (hosts.length > 0)
  forgetHosts(
    cluster,
    hosts.map(({ key }) => key),
  );
removeUnusedLoginFiles();
