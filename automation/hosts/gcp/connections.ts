import * as pulumi from "@pulumi/pulumi";
import type { HostConnection } from "../../../components/hosts/connection";
import type { GcpHosts, MadeHost } from "../../../components/hosts/gcp-hosts";
import type { SshLogin } from "../../../config/spec";
import { writeLoginFile } from "../../inventory/login-files";
import { directOptions, engineUrl } from "../provider-connections";
import { recordMadeHost, relyOnRecordedHosts } from "../../inventory/host-record";
import { usableLogin } from "../logins";

/**
 * Builds the connections to the machines that this stack creates. Resources that use such a connection are created
 * after the machine and are deleted along with it.
 */
export function gcpConnections(cluster: string, made: GcpHosts): Record<string, HostConnection> {
  return Object.fromEntries(
    made.hosts.map((host): [string, HostConnection] => {
      const login = loginOf(cluster, host, made.privateKey);
      const reachable = login.apply((known) => ({ key: host.name, login: known }));
      return [
        host.name,
        {
          engine: reachable.apply(engineUrl),
          sshOptions: reachable.apply((known) => directOptions(known, cluster)),
          login,
          shell: {
            host: host.address,
            port: host.port,
            user: host.user,
            privateKey: undefined,
            identity: login.identity,
            hostKey: host.hostKey,
          },
          dependsOn: [host.prepared],
          onMachine: host.onMachine,
        },
      ];
    }),
  );
}

/**
 * Builds the ssh login for a machine. The login contains the path of a key file rather than the key itself, because
 * ssh reads keys only from private files.
 */
function loginOf(
  cluster: string,
  { name, address, port, user, hostKey, privateAddress, until }: MadeHost,
  privateKey: pulumi.Output<string>,
): pulumi.Output<SshLogin> {
  const identity = pulumi.unsecret(privateKey.apply((text) => writeLoginFile("keys", cluster, text)));
  return pulumi.all([address, hostKey, identity, until]).apply(([at, pinned, file, end]) => {
    const login = usableLogin({
      name,
      login: { address: at, port, user, identity: file, hostKey: pinned, knownHosts: undefined },
      privateAddress,
      roles: [],
    });
    // Record the machine's address for `logs`, `connect` and `ls`. The plan does not include the address,
    // because the plan was written before the machine existed.
    if (pulumi.runtime.isDryRun()) relyOnRecordedHosts(cluster);
    else recordMadeHost(cluster, { kind: "ssh", key: name, ip: privateAddress, login }, end);
    return login;
  });
}
