import { assertRefused, type Expected, fileKinds } from "./problems";

type Case = readonly [title: string, keys: string, expected: Expected];

const MESOS = 'mesos: "1.11.0"';

const cases: readonly Case[] = [
  ["a misspelled cluster key", `${MESOS}\n«agnets: [{ count: 2 }]`, { path: "agnets", kind: "unknown-key" }],
  ["a key in snake case", `${MESOS}\n«ready_timeout: 2m`, { path: "ready_timeout", kind: "unknown-key" }],
  [
    "a key in the wrong section",
    `${MESOS}\n«resources: "cpus:1"`,
    { path: "resources", kind: "unknown-key" },
  ],
  [
    "a key that resembles no known key",
    `${MESOS}\nzookeeper: { «xyz: 1 }`,
    { path: "zookeeper.xyz", kind: "unknown-key" },
  ],
  [
    "a key written twice",
    `${MESOS}\nmasters: { count: 1, «count: 1 }`,
    { path: "masters.count", kind: "invalid", message: /"count".*written/ },
  ],
  [
    "an unquoted Mesos version such as 1.10, which YAML reads as 1.1",
    "mesos: «1.10",
    { path: "mesos", kind: "wrong-type" },
  ],
  [
    "an unquoted number under mesos.version",
    "mesos: { version: «1.9 }",
    { path: "mesos.version", kind: "wrong-type" },
  ],
  [
    "a ZooKeeper version that is a number",
    `${MESOS}\nzookeeper: «3.10`,
    { path: "zookeeper", kind: "wrong-type" },
  ],
  [
    "a Mesos version that never existed",
    'mesos: «"1.8.7"',
    { path: "mesos", kind: "invalid", message: /"1\.8\.7".*known Mesos/, remedy: /1\.8\.1/ },
  ],
  [
    "a Mesos version with only two components",
    'mesos: «"1.8"',
    { path: "mesos", kind: "invalid", message: /"1\.8".*Mesos version/ },
  ],
  [
    "a cluster without a Mesos version",
    "mesos: «{ image: simulator }\nmasters: { version: 1.11.0 }\nagents: [{ version: 1.11.0 }, { count: 2 }]".replace(
      "mesos: «",
      "«mesos: ",
    ),
    { path: "mesos.version", kind: "missing" },
  ],
  [
    "an invalid ZooKeeper version",
    `${MESOS}\nzookeeper: «latest`,
    { path: "zookeeper", kind: "invalid", message: /"latest".*ZooKeeper/, remedy: /"3\.6"/ },
  ],
  [
    "a master count of 0",
    `${MESOS}\nmasters: { count: «0 }`,
    { path: "masters.count", kind: "invalid", message: /0 masters.*run/, remedy: /1, 3.*5/ },
  ],
  [
    "a ZooKeeper count of 0",
    `${MESOS}\nzookeeper: { count: «0 }`,
    { path: "zookeeper.count", kind: "invalid", message: /0 ZooKeeper/, remedy: /1, 3.*5/ },
  ],
  [
    "too many masters",
    `${MESOS}\nmasters: { count: «7 }`,
    { path: "masters.count", kind: "invalid", message: /7.*many/, remedy: /write 5/ },
  ],
  [
    "a number of ZooKeeper servers instead of a mapping",
    `${MESOS}\nzookeeper: «3`,
    { path: "zookeeper", kind: "wrong-type" },
  ],
  [
    "a number of masters instead of a mapping",
    `${MESOS}\nmasters: «3`,
    { path: "masters", kind: "wrong-type" },
  ],
  ["a number of agents instead of a list", `${MESOS}\nagents: «3`, { path: "agents", kind: "wrong-type" }],
  [
    "a mapping of agents instead of a list",
    `${MESOS}\nagents: «{ count: 2 }`,
    { path: "agents", kind: "wrong-type" },
  ],
  ["an empty list of agents", `${MESOS}\nagents: «[]`, { path: "agents", kind: "invalid", message: /empty/ }],
  [
    "a number instead of an agent group",
    `${MESOS}\nagents: [{ count: 1 }, «2]`,
    { path: "agents[1]", kind: "wrong-type" },
  ],
  [
    "a fractional agent count",
    `${MESOS}\nagents: [{ count: «1.5 }]`,
    { path: "agents[0].count", kind: "wrong-type" },
  ],
  [
    "a negative count",
    `${MESOS}\nagents: [{ count: «-1 }]`,
    { path: "agents[0].count", kind: "invalid", message: /-1 agents/, remedy: /write 1/ },
  ],
  [
    "a huge count",
    `${MESOS}\nagents: [{ count: «100000 }]`,
    { path: "agents[0].count", kind: "invalid", message: /100000.*250/, remedy: /250/ },
  ],
  [
    "more agent groups than the subnet can hold",
    `${MESOS}\nagents: «[${"{ count: 1 }, ".repeat(16)}]`,
    { path: "agents", kind: "invalid", message: /16.*15/, remedy: /write 15/ },
  ],
  [
    "an infinite count",
    `${MESOS}\nagents: [{ count: «1e999 }]`,
    { path: "agents[0].count", kind: "wrong-type" },
  ],
  ["an empty count", `${MESOS}\nmasters:\n  count: «~`, { path: "masters.count", kind: "wrong-type" }],
  [
    "an unknown image source",
    "mesos: { version: 1.11.0, image: «simulatr }",
    { path: "mesos.image", kind: "unknown-value" },
  ],
  [
    "a custom image without a tag",
    `${MESOS}\nmasters: { image: { «custom: { repository: my/mesos } } }`,
    { path: "masters.image.custom.tag", kind: "missing" },
  ],
  [
    "a tag that YAML reads as a mapping",
    `${MESOS}\nmasters: { image: { custom: { repository: my/mesos, tag: «{version} } } }`,
    { path: "masters.image.custom.tag", kind: "wrong-type" },
  ],
  [
    "a repository that Docker refuses",
    `${MESOS}\nmasters: { image: { custom: { repository: «My/Mesos, tag: x } } }`,
    { path: "masters.image.custom.repository", kind: "invalid", message: /valid repository/ },
  ],
  [
    "a name that Docker refuses",
    `name: «My_Cluster\n${MESOS}`,
    { path: "name", kind: "invalid", message: /"My_Cluster".*Docker/, remedy: /my-cluster/ },
  ],
  [
    "an ssh target without hosts",
    `target: «ssh\n${MESOS}`,
    { path: "target", kind: "invalid", message: /target ssh/, remedy: /hosts: \[/ },
  ],
  [
    "an invalid firewall mode",
    `target: { kind: ssh, hosts: [192.0.2.1], firewall: «none }\n${MESOS}`,
    { path: "target.firewall", kind: "invalid", message: /firewall mode/, remedy: /unmanaged/ },
  ],
  [
    "an empty list of hosts",
    `target: «{ kind: ssh, hosts: [] }\n${MESOS}`,
    { path: "target", kind: "invalid", message: /target ssh/, remedy: /hostsFrom/ },
  ],
  [
    "both hosts and hostsFrom",
    `target: «{ kind: ssh, hosts: [10.0.0.1], hostsFrom: pool }\n${MESOS}`,
    { path: "target", kind: "invalid", message: /given twice/ },
  ],
  [
    "an address that ssh would parse as an option",
    `target: { kind: ssh, hosts: [«-oProxyCommand=x] }\n${MESOS}`,
    { path: "target.hosts[0]", kind: "invalid", message: /host's name/, remedy: /192\.0\.2\.10/ },
  ],
  [
    "an address with a port that does not exist",
    `target: { kind: ssh, hosts: [«root@a:70000] }\n${MESOS}`,
    { path: "target.hosts[0]", kind: "invalid", message: /70000.*port/, remedy: /65535/ },
  ],
  [
    "an address with a user that ssh would parse as an option",
    `target: { kind: ssh, hosts: [«-oProxyCommand=x@a] }\n${MESOS}`,
    { path: "target.hosts[0]", kind: "invalid", message: /valid user/, remedy: /root/ },
  ],
  [
    "a host with two different users",
    `target: { kind: ssh, hosts: [{ address: ann@a, user: «jane }] }\n${MESOS}`,
    { path: "target.hosts[0].user", kind: "invalid", message: /already/ },
  ],
  [
    "a user name with shell syntax",
    `target: { kind: ssh, hosts: [10.0.0.1], user: «"$(id)" }\n${MESOS}`,
    { path: "target.user", kind: "invalid", message: /valid user/ },
  ],
  [
    "a host key that is a fingerprint",
    `target: { kind: ssh, hosts: [{ address: a, hostKey: «"SHA256:abc" }] }\n${MESOS}`,
    { path: "target.hosts[0].hostKey", kind: "invalid", message: /public key/ },
  ],
  [
    "two hosts with the same address",
    `target: { kind: ssh, hosts: [10.0.0.1, «10.0.0.1] }\n${MESOS}`,
    { path: "target.hosts[1]", kind: "invalid", message: /hosts\[0\].*hosts\[1\]/ },
  ],
  [
    "a host list in which no host may run a master",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper] }] }\n${MESOS}`,
    { path: "target.hosts", kind: "invalid", message: /master/ },
  ],
  [
    "a host list in which no host may run Marathon",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper, master] }] }\n${MESOS}\nmarathon: "1.8.222"`,
    { path: "target.hosts", kind: "invalid", message: /run Marathon/ },
  ],
  [
    "a host list in which no host may run Mesos-DNS",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper, master] }] }\n${MESOS}\nmesosDns: "0.6.0"`,
    { path: "target.hosts", kind: "invalid", message: /run Mesos-DNS/ },
  ],
  [
    "a host list in which no host may run the load balancer",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper, master, marathon] }] }\n${MESOS}\nmarathon: "1.8.222"\nloadBalancer: { image: haproxy }`,
    { path: "target.hosts", kind: "invalid", message: /load balancer/ },
  ],
  [
    "an unknown role",
    `target: { kind: ssh, hosts: [{ address: a, roles: [«slave] }] }\n${MESOS}`,
    { path: "target.hosts[0].roles[0]", kind: "unknown-value" },
  ],
  [
    "settings that belong to another kind of target",
    `target: { kind: local, «hosts: [10.0.0.1] }\n${MESOS}`,
    { path: "target.hosts", kind: "invalid", message: /local takes/ },
  ],
  ...(
    [
      ["10.99.0.0/24", /small.*\/20/, /write 10\.99\.0\.0\/20/],
      ["10.99.17.1/20", /start/, /write 10\.99\.16\.0\/20/],
      ["10.99.0.0", /no prefix length/, /write 10\.99\.0\.0\/20/],
      ["10.0.0.0/4", /\/8/, /write 10\.0\.0\.0\/8/],
      ["10.299.0.0/16", /IPv4 range/, /10\.99\.0\.0\/16/],
      ["010.9.0.0/16", /IPv4 range/, /10\.99\.0\.0\/16/],
      ["fd00::/64", /IPv6/, /10\.99\.0\.0\/16/],
      ["127.1.0.0/16", /reserved/, /10\.99\.0\.0\/16/],
    ] as const
  ).map(([subnet, message, remedy]): Case => [
    `the subnet ${subnet}`,
    `target: { kind: local, subnet: «"${subnet}" }\n${MESOS}`,
    { path: "target.subnet", kind: "invalid", message, remedy },
  ]),
  [
    "a subnet for SSH hosts, which use host networking",
    `target: { kind: ssh, hosts: [a], «subnet: 10.99.0.0/16 }\n${MESOS}`,
    { path: "target.subnet", kind: "invalid", message: /no subnet/ },
  ],
  ['an unknown "timings" value', `${MESOS}\ntimings: «fats`, { path: "timings", kind: "unknown-value" }],
  ["a time without a unit", `${MESOS}\nreadyTimeout: «120`, { path: "readyTimeout", kind: "wrong-type" }],
  [
    "a ttl that is too short",
    `${MESOS}\nttl: «30s`,
    { path: "ttl", kind: "invalid", message: /"30s".*shorter/, remedy: /1m/ },
  ],
  [
    "a ttl that is too long",
    `${MESOS}\nttl: «721h`,
    { path: "ttl", kind: "invalid", message: /"721h".*thirty/, remedy: /720h/ },
  ],
  [
    "an unquoted variable value such as 022, which YAML reads as 22",
    `${MESOS}\nmasters: { env: { UMASK: «022 } }`,
    { path: "masters.env.UMASK", kind: "wrong-type" },
  ],
  [
    "an unquoted variable value such as True, which YAML reads as a boolean",
    `${MESOS}\nagents: [{ env: { MESOS_STRICT: «True } }]`,
    { path: "agents[0].env.MESOS_STRICT", kind: "wrong-type" },
  ],
  [
    "a variable that Mesos would misread as a flag, such as MESOS_VERSION",
    `${MESOS}\nagents: [{ env: { «MESOS_VERSION: "1.7.1" } }]`,
    { path: "agents[0].env.MESOS_VERSION", kind: "invalid", message: /--version/ },
  ],
  [
    "a partly lower-case variable that Mesos would read as --help",
    `${MESOS}\nmasters: { env: { «MESOS_help: x } }`,
    { path: "masters.env.MESOS_help", kind: "invalid", message: /--help/ },
  ],
  [
    "an invalid variable name",
    `${MESOS}\nmasters: { env: { «my-var: x } }`,
    { path: "masters.env.my-var", kind: "invalid", message: /valid variable/ },
  ],
  [
    "a secret in clear text",
    `${MESOS}\nmasters: { env: { MESOS_CREDENTIALS: { secret: { «value: hunter2 } } } }`,
    { path: "masters.env.MESOS_CREDENTIALS.secret.value", kind: "unknown-key" },
  ],
  [
    "a secret with two sources",
    `${MESOS}\nmasters: { env: { MESOS_CREDENTIALS: { secret: «{ env: A, file: b } } } }`,
    {
      path: "masters.env.MESOS_CREDENTIALS.secret",
      kind: "invalid",
      message: /given twice/,
      remedy: /env: NAME.*file: PATH/,
    },
  ],
  [
    "a resource amount that has a unit",
    `${MESOS}\nagents: [{ resources: «"cpus:1;mem:2GB" }]`,
    { path: "agents[0].resources", kind: "invalid", message: /"2GB".*megabytes/ },
  ],
  [
    "an unquoted attribute value that YAML would read as a different number",
    `${MESOS}\nagents: [{ attributes: { rack: «01 } }]`,
    { path: "agents[0].attributes.rack", kind: "wrong-type" },
  ],
  [
    "an attribute name that contains a colon",
    `${MESOS}\nagents: [{ attributes: { «"a:b": x } }]`,
    { path: "agents[0].attributes.a:b", kind: "invalid", message: /"a:b"/ },
  ],
  [
    "terminal escapes in a key",
    `${MESOS}\n«"\\e[31mred\\u202e": 1`,
    { path: '["\\u001b[31mred\\u{202e}"]', kind: "unknown-key" },
  ],
  [
    "terminal escapes in a value",
    `name: «"\\e]0;x\\a"\n${MESOS}`,
    { path: "name", kind: "invalid", message: /"\\u001b\]0;x\\u0007"/, remedy: /write 0-x/ },
  ],
  [
    "an invalid agent group that a YAML alias repeats, without duplicating the error",
    `${MESOS}\nagents:\n  - &group { count: «0 }\n  - *group`,
    { path: "agents[0].count", kind: "invalid", message: /group.*0/, remedy: /write 1/ },
  ],
  [
    "a NUL character in a variable",
    `${MESOS}\nmasters: { env: { A: «"a\\0b" } }`,
    { path: "masters.env.A", kind: "invalid", message: /"a\\u0000b".*NUL/, remedy: /NUL/ },
  ],
  [
    "a __proto__ key",
    `${MESOS}\n«__proto__: { count: 1 }`,
    { path: "__proto__", kind: "invalid", message: /"__proto__"/ },
  ],
  [
    "a merge of something other than mappings",
    `${MESOS}\nmasters: { «<<: 1 }`,
    { path: 'masters["<<"]', kind: "invalid", message: /mappings/, remedy: /<<: \*name/ },
  ],
  [
    "an alias without an anchor",
    "mesos: «*version",
    { path: "", kind: "syntax", message: /\*version.*anchor/, remedy: /write &version/ },
  ],
];

for (const [name, prefix, wrap, read] of fileKinds) {
  describe(`cluster validation in ${name}`, () => {
    for (const [title, keys, expected] of cases) {
      it(`rejects ${title}`, () => {
        assertRefused(read, wrap(keys), { ...expected, path: below(prefix, expected.path) });
      });
    }
  });
}

/**
 * Converts a config path relative to the cluster into a path relative to the document root. The empty path stands
 * for the whole document and is returned unchanged.
 */
function below(prefix: string, path: string): string {
  if (path === "" || path.startsWith("[")) return path === "" ? "" : prefix + path;
  return `${prefix}.${path}`;
}
