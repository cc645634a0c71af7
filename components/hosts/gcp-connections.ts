import * as pulumi from "@pulumi/pulumi";
import type { HostConnection } from "./connection";
import type { GcpHosts, MadeHost } from "./gcp-hosts";
import type { LoginFiles, StoredHost } from "../../core/ssh/stored-login";
import { portableLogin } from "../../core/model/logins";
import type { StoredIn } from "../../core/model/plan";
import { writeLoginFile } from "../../core/records/login-files";
import { ownStack } from "../../core/pulumi/program-state";
import { engineUrl, providerOptions } from "../../core/hosts/provider-connections";
import { recordMadeHost, relyOnRecordedHosts } from "../../core/records/host-record";
import { usableLogin } from "../../core/hosts/logins";

/**
 * Builds the connections to the machines that this stack creates. Resources that use such a connection are created
 * after the machine and are deleted along with it.
 */
export function gcpConnections(cluster: string, made: GcpHosts): Record<string, HostConnection> {
  const stored = { stack: ownStack(), cluster };
  const files = made.privateKey.apply((privateKey) => JSON.stringify({ privateKey } satisfies LoginFiles));
  return Object.fromEntries(
    made.hosts.map((machine): [string, HostConnection] => {
      const host = recordedHost(machine, made.privateKey, stored);
      return [
        machine.name,
        {
          engine: host.apply(engineUrl),
          sshOptions: host.apply((known) => providerOptions(cluster, known)),
          login: host.login,
          shell: {
            host: host.login.address,
            port: machine.port,
            user: machine.user,
            privateKey: undefined,
            hostKey: machine.hostKey,
            stored,
            outputs: { host, files },
          },
          dependsOn: [machine.prepared],
          onMachine: machine.onMachine,
        },
      ];
    }),
  );
}

/**
 * Records a machine and a copy of its key here, because ssh reads keys only from private files.
 * @returns the machine as the stack stores it
 */
function recordedHost(
  { name, address, port, user, hostKey, privateAddress, until }: MadeHost,
  privateKey: pulumi.Output<string>,
  stored: StoredIn,
): pulumi.Output<StoredHost["host"]> {
  const { cluster } = stored;
  const identity = pulumi.unsecret(privateKey.apply((text) => writeLoginFile("keys", cluster, text)));
  return pulumi.all([address, hostKey, identity, until]).apply(([at, pinned, file, end]) => {
    const login = usableLogin({
      name,
      login: { address: at, port, user, identity: file, hostKey: pinned, knownHosts: undefined },
      privateAddress,
      roles: [],
    });
    const host = { kind: "ssh", key: name, ip: privateAddress, login } as const;
    // Record the machine's address for `logs`, `connect` and `ls`. The plan does not include the address,
    // because the plan was written before the machine existed.
    if (pulumi.runtime.isDryRun()) relyOnRecordedHosts(cluster);
    else recordMadeHost(cluster, host, end);
    return { ...host, login: portableLogin(login, stored), until: end };
  });
}
