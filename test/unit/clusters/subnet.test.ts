import assert from "node:assert/strict";
import { routesOf } from "../../../core/system/routes";
import {
  candidates,
  obstacles,
  overlaps,
  privateRanges,
  type UsedRange,
} from "../../../core/model/subnet-choice";

/**
 * The contents of /proc/net/fib_trie on a machine with a full-tunnel VPN route, a split-tunnel route, and a
 * separate routing table like Tailscale's.
 */
const trie = `\
Id 52:
  +-- 0.0.0.0/0 2 0 2
     |-- 10.0.0.0
        /8 link UNICAST
     |-- 192.168.0.0
        /16 universe THROW
Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /1 universe UNICAST
     |-- 172.16.0.0
        /12 universe UNICAST
     |-- 198.18.0.4
        /30 link UNICAST
Local:
  +-- 0.0.0.0/0 2 0 2
     +-- 127.0.0.0/8 2 0 2
        +-- 127.0.0.0/31 1 0 0
           |-- 127.0.0.0
              /8 host LOCAL
           |-- 127.0.0.1
              /32 host LOCAL
        |-- 127.255.255.255
           /32 link BROADCAST
     +-- 198.18.0.6/31 1 0 0
        |-- 198.18.0.6
           /32 host LOCAL
        |-- 198.18.0.7
           /32 link BROADCAST
`;

const used = (kind: UsedRange["kind"], ...cidrs: string[]): UsedRange[] =>
  cidrs.map((cidr) => ({ cidr, name: cidr, kind }));

const best = (ranges: readonly UsedRange[]): ReturnType<typeof candidates>[number] =>
  candidates(privateRanges, ranges, "a")[0] ?? assert.fail("no subnet is available");

describe("routesOf", () => {
  it("reads the routes from all routing tables, except for throw and broadcast entries", () => {
    assert.deepEqual(
      routesOf(trie).map(({ name, kind }) => `${kind}: ${name}`),
      [
        "policy: the route 10.0.0.0/8 in table 52",
        "route: the route 0.0.0.0/1",
        "route: the route 172.16.0.0/12",
        "route: the route 198.18.0.4/30",
        "route: the route 127.0.0.0/8",
        "route: this machine's address 127.0.0.1",
        "route: this machine's address 198.18.0.6",
      ],
    );
    assert.match(best(routesOf(trie)).subnet, /^192\.168\./);
  });
});

describe("subnet selection for a new cluster", () => {
  it("ignores default routes, including a VPN's split default routes", () => {
    const vpn = used("route", "0.0.0.0/0", "0.0.0.0/1", "128.0.0.0/1", "8.0.0.0/6");
    assert.deepEqual(best(vpn), best([]));
    assert.ok(overlaps(best([]).subnet, "10.192.0.0/10"));
  });

  it("prefers an address range that no existing route covers", () => {
    const { subnet, inside } = best(used("route", "10.0.0.0/8"));
    assert.ok(overlaps(subnet, "172.16.0.0/12"), subnet);
    assert.equal(inside, undefined);
  });

  it("picks a subnet within the least specific route if every private range is already routed", () => {
    const vpn = used("route", "10.0.0.0/8", "10.192.0.0/11", "172.16.0.0/12", "192.168.0.0/16");
    assert.equal(best(vpn).inside?.cidr, "10.0.0.0/8");
    assert.ok(overlaps(best(vpn).subnet, "10.224.0.0/11"));
  });

  it("overlaps an ordinary route rather than a policy route if no address range is free", () => {
    const vpn = [...used("policy", "10.0.0.0/8", "172.16.0.0/12"), ...used("route", "192.168.0.0/16")];
    assert.equal(best(vpn).inside?.cidr, "192.168.0.0/16");
  });

  it("never overlaps a Docker network, a name server or a LAN", () => {
    const taken = [...used("fixed", "10.99.0.0/19", "10.99.40.53/32"), ...used("route", "10.99.130.0/24")];
    const subnets = candidates(["10.99.0.0/18", "10.99.128.0/20"], taken, "a").map(({ subnet }) => subnet);
    assert.deepEqual(subnets, ["10.99.48.0/20"]);
    assert.deepEqual(obstacles(["10.99.128.0/20"], taken), used("route", "10.99.130.0/24"));
  });
});
