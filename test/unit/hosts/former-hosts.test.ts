import assert from "node:assert/strict";
import { hostCalled } from "../../../automation/clusters/removal/plan-forgetting";
import { cleanHostCommand } from "../../../core/model/host-remedies";
import type { SshLogin } from "../../../core/model/spec/spec";
import { host } from "../removal/fixtures";

describe("a host that comes back after the cluster was updated without it", () => {
  const loginFor = (wanted: string, other = host(1)): SshLogin =>
    hostCalled(wanted, { name: "c", recorded: [other], planned: [other] }).login;

  it("is found by a name without a domain, but not by a name that we gave it", () => {
    assert.deepEqual(loginFor("lab2"), host(2).login);
    for (const wanted of ["h2", "-v", "a b", "lab2:99999", ""])
      assert.throws(() => loginFor(wanted), /does not name one host of c/, wanted);
  });

  it("is reached with its own user and port by the command that we print", () => {
    const former = host(2, { address: "192.0.2.2", user: "admin" });
    const wanted = cleanHostCommand("c", former).split(" ").at(-1)!;
    assert.deepEqual(loginFor(wanted, host(1, { port: 2222 })), former.login);
  });

  it("is checked against the user's known hosts if the other hosts have pinned keys", () => {
    const { hostKey, knownHosts } = loginFor("192.0.2.2", host(1, { hostKey: "ssh-ed25519 AAAA" }));
    assert.deepEqual([hostKey, knownHosts], [undefined, undefined]);
  });
});
