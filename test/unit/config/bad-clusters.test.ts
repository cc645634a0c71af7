import { assertRefused, type Expected, fileKinds } from "./problems";

type Case = readonly [title: string, keys: string, expected: Expected & { readonly path: string }];

const MESOS = 'mesos: "1.11.0"';

const cases: readonly Case[] = [
  [
    "a misspelled cluster key",
    `${MESOS}\n«agnets: [{ count: 2 }]`,
    {
      path: "agnets",
      kind: "unknown-key",
    },
  ],
  ["a key in snake case", `${MESOS}\n«ready_timeout: 2m`, { path: "ready_timeout", kind: "unknown-key" }],
  [
    "a key in the wrong section",
    `${MESOS}\n«resources: "cpus:1"`,
    { path: "resources", kind: "unknown-key" },
  ],
  [
    "a key that resembles no known key",
    `${MESOS}\nzookeeper: { «xyz: 1 }`,
    {
      path: "zookeeper.xyz",
      kind: "unknown-key",
    },
  ],
  [
    "a key written twice",
    `${MESOS}\nmasters: { count: 1, «count: 1 }`,
    { path: "masters.count", message: /"count" is written twice/, remedy: /keep one/ },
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
    {
      path: "zookeeper",
      kind: "wrong-type",
    },
  ],
  [
    "a Mesos version that never existed",
    'mesos: «"1.8.7"',
    { path: "mesos", message: /"1\.8\.7" is not a known Mesos version/, remedy: /the nearest are .*1\.8\.1/ },
  ],
  [
    "a Mesos version with only two components",
    'mesos: «"1.8"',
    { path: "mesos", message: /"1\.8" is not a Mesos version/ },
  ],
  [
    "a cluster without a Mesos version",
    "mesos: «{ image: simulator }\nmasters: { version: 1.11.0 }\nagents: [{ version: 1.11.0 }, { count: 2 }]".replace(
      "mesos: «",
      "«mesos: ",
    ),
    {
      path: "mesos.version",
      kind: "missing",
    },
  ],
  [
    "an invalid ZooKeeper version",
    `${MESOS}\nzookeeper: «latest`,
    { path: "zookeeper", message: /"latest" is not a release of ZooKeeper/, remedy: /"3\.6"/ },
  ],
  [
    "a master count of 0",
    `${MESOS}\nmasters: { count: «0 }`,
    { path: "masters.count", message: /0 masters cannot run/, remedy: /write 1, 3 or 5/ },
  ],
  [
    "a ZooKeeper count of 0",
    `${MESOS}\nzookeeper: { count: «0 }`,
    { path: "zookeeper.count", message: /0 ZooKeeper servers cannot run/, remedy: /write 1, 3 or 5/ },
  ],
  [
    "too many masters",
    `${MESOS}\nmasters: { count: «7 }`,
    { path: "masters.count", message: /7 masters are too many/, remedy: /write 5/ },
  ],
  [
    "a number of ZooKeeper servers instead of a mapping",
    `${MESOS}\nzookeeper: «3`,
    { path: "zookeeper", kind: "wrong-type" },
  ],
  [
    "a number of masters instead of a mapping",
    `${MESOS}\nmasters: «3`,
    {
      path: "masters",
      kind: "wrong-type",
    },
  ],
  [
    "a number of agents instead of a list",
    `${MESOS}\nagents: «3`,
    {
      path: "agents",
      kind: "wrong-type",
    },
  ],
  [
    "a mapping of agents instead of a list",
    `${MESOS}\nagents: «{ count: 2 }`,
    {
      path: "agents",
      kind: "wrong-type",
    },
  ],
  [
    "an empty list of agents",
    `${MESOS}\nagents: «[]`,
    { path: "agents", message: /list of agents is empty/, remedy: /leave agents out for one agent/ },
  ],
  [
    "a number instead of an agent group",
    `${MESOS}\nagents: [{ count: 1 }, «2]`,
    { path: "agents[1]", kind: "wrong-type" },
  ],
  [
    "a fractional agent count",
    `${MESOS}\nagents: [{ count: «1.5 }]`,
    {
      path: "agents[0].count",
      kind: "wrong-type",
    },
  ],
  [
    "a negative count",
    `${MESOS}\nagents: [{ count: «-1 }]`,
    { path: "agents[0].count", message: /-1 agents/, remedy: /write 1 or more/ },
  ],
  [
    "a huge count",
    `${MESOS}\nagents: [{ count: «100000 }]`,
    {
      path: "agents[0].count",
      message: /100000 agents exceed the limit of 250/,
      remedy: /write 250 or less, and/,
    },
  ],
  [
    "more agent groups than the subnet can hold",
    `${MESOS}\nagents: «[${"{ count: 1 }, ".repeat(16)}]`,
    {
      path: "agents",
      message: /16 groups of agents exceed the network's limit of 15/,
      remedy: /write 15 groups or less/,
    },
  ],
  [
    "an infinite count",
    `${MESOS}\nagents: [{ count: «1e999 }]`,
    {
      path: "agents[0].count",
      kind: "wrong-type",
    },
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
    {
      path: "masters.image.custom.repository",
      message: /is not a valid (?:repository name|tag)/,
    },
  ],
  [
    "a name that Docker refuses",
    `name: «My_Cluster\n${MESOS}`,
    { path: "name", message: /"My_Cluster" is not a valid name for Docker/, remedy: /write my-cluster/ },
  ],
  [
    "an ssh target without hosts",
    `target: «ssh\n${MESOS}`,
    { path: "target", message: /target ssh names no hosts/, remedy: /hosts: \[/ },
  ],
  [
    "an invalid firewall mode",
    `target: { kind: ssh, hosts: [192.0.2.1], firewall: «none }\n${MESOS}`,
    { path: "target.firewall", message: /is not a firewall mode/, remedy: /unmanaged/ },
  ],
  [
    "an empty list of hosts",
    `target: «{ kind: ssh, hosts: [] }\n${MESOS}`,
    { path: "target", message: /target ssh names no hosts/, remedy: /hostsFrom/ },
  ],
  [
    "both hosts and hostsFrom",
    `target: «{ kind: ssh, hosts: [10.0.0.1], hostsFrom: pool }\n${MESOS}`,
    { path: "target", message: /given twice/, remedy: /one of the two/ },
  ],
  [
    "an address that ssh would parse as an option",
    `target: { kind: ssh, hosts: [«-oProxyCommand=x] }\n${MESOS}`,
    { path: "target.hosts[0]", message: /neither a host's name nor/, remedy: /192\.0\.2\.10/ },
  ],
  [
    "an address with a port that does not exist",
    `target: { kind: ssh, hosts: [«root@a:70000] }\n${MESOS}`,
    { path: "target.hosts[0]", message: /70000 is not a port/, remedy: /65535/ },
  ],
  [
    "an address with a user that ssh would parse as an option",
    `target: { kind: ssh, hosts: [«-oProxyCommand=x@a] }\n${MESOS}`,
    { path: "target.hosts[0]", message: /not a valid user name/, remedy: /root/ },
  ],
  [
    "a host with two different users",
    `target: { kind: ssh, hosts: [{ address: ann@a, user: «jane }] }\n${MESOS}`,
    { path: "target.hosts[0].user", message: /already has another user/, remedy: /remove the user/ },
  ],
  [
    "a user name with shell syntax",
    `target: { kind: ssh, hosts: [10.0.0.1], user: «"$(id)" }\n${MESOS}`,
    { path: "target.user", message: /not a valid user name/, remedy: /such as root/ },
  ],
  [
    "a host key that is a fingerprint",
    `target: { kind: ssh, hosts: [{ address: a, hostKey: «"SHA256:abc" }] }\n${MESOS}`,
    { path: "target.hosts[0].hostKey", message: /not a public key of a host/, remedy: /first two fields/ },
  ],
  [
    "two hosts with the same address",
    `target: { kind: ssh, hosts: [10.0.0.1, «10.0.0.1] }\n${MESOS}`,
    {
      path: "target.hosts[1]",
      message: /hosts\[0\] and hosts\[1\] have the same address/,
      remedy: /its own address/,
    },
  ],
  [
    "a host list in which no host may run a master",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper] }] }\n${MESOS}`,
    { path: "target.hosts", message: /no host may run a master/, remedy: /add master/ },
  ],
  [
    "a host list in which no host may run Marathon",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper, master] }] }\n${MESOS}\nmarathon: "1.8.222"`,
    { path: "target.hosts", message: /no host may run Marathon/, remedy: /add marathon to the roles/ },
  ],
  [
    "a host list in which no host may run Mesos-DNS",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper, master] }] }\n${MESOS}\nmesosDns: "0.6.0"`,
    { path: "target.hosts", message: /no host may run Mesos-DNS/, remedy: /add mesos-dns to the roles/ },
  ],
  [
    "a host list in which no host may run the load balancer",
    `target: { kind: ssh, hosts: «[{ address: a, roles: [agent, zookeeper, master, marathon] }] }\n${MESOS}\nmarathon: "1.8.222"\nloadBalancer: { image: haproxy }`,
    { path: "target.hosts", message: /no host may run the load balancer/, remedy: /add load-balancer/ },
  ],
  [
    "an unknown role",
    `target: { kind: ssh, hosts: [{ address: a, roles: [«slave] }] }\n${MESOS}`,
    { path: "target.hosts[0].roles[0]", kind: "unknown-value" },
  ],
  [
    "settings that belong to another kind of target",
    `target: { kind: local, «hosts: [10.0.0.1] }\n${MESOS}`,
    { path: "target.hosts", message: /local takes no hosts/, remedy: /remove this key/ },
  ],
  ...(
    [
      ["10.99.0.0/24", /too small: a cluster takes a \/20/, /write 10\.99\.0\.0\/20/],
      ["10.99.17.1/20", /does not start at the first address/, /write 10\.99\.16\.0\/20/],
      ["10.99.0.0", /no prefix length/, /write 10\.99\.0\.0\/20/],
      ["10.0.0.0/4", /larger than a \/8/, /write 10\.0\.0\.0\/8/],
      ["10.299.0.0/16", /not an IPv4 range/, /10\.99\.0\.0\/16/],
      ["010.9.0.0/16", /not an IPv4 range/, /10\.99\.0\.0\/16/],
      ["fd00::/64", /IPv6/, /10\.99\.0\.0\/16/],
      ["127.1.0.0/16", /reserved/, /10\.99\.0\.0\/16/],
    ] as const
  ).map(([subnet, message, remedy]): Case => [
    `the subnet ${subnet}`,
    `target: { kind: local, subnet: «"${subnet}" }\n${MESOS}`,
    { path: "target.subnet", message, remedy },
  ]),
  [
    "a subnet for SSH hosts, which use host networking",
    `target: { kind: ssh, hosts: [a], «subnet: 10.99.0.0/16 }\n${MESOS}`,
    { path: "target.subnet", message: /ssh takes no subnet/, remedy: /remove this key/ },
  ],
  ['an unknown "timings" value', `${MESOS}\ntimings: «fats`, { path: "timings", kind: "unknown-value" }],
  [
    "a time without a unit",
    `${MESOS}\nreadyTimeout: «120`,
    {
      path: "readyTimeout",
      kind: "wrong-type",
    },
  ],
  [
    "a ttl that is too short",
    `${MESOS}\nttl: «30s`,
    { path: "ttl", message: /"30s" is shorter than a minute/, remedy: /write at least 1m/ },
  ],
  [
    "a ttl that is too long",
    `${MESOS}\nttl: «721h`,
    { path: "ttl", message: /"721h" is longer than thirty days/, remedy: /write 720h or less/ },
  ],
  [
    "an unquoted variable value such as 022, which YAML reads as 22",
    `${MESOS}\nmasters: { env: { UMASK: «022 } }`,
    { path: "masters.env.UMASK", kind: "wrong-type" },
  ],
  [
    "an unquoted variable value such as True, which YAML reads as a boolean",
    `${MESOS}\nagents: [{ env: { MESOS_STRICT: «True } }]`,
    {
      path: "agents[0].env.MESOS_STRICT",
      kind: "wrong-type",
    },
  ],
  [
    "a variable that Mesos would misread as a flag, such as MESOS_VERSION",
    `${MESOS}\nagents: [{ env: { «MESOS_VERSION: "1.7.1" } }]`,
    {
      path: "agents[0].env.MESOS_VERSION",
      message: /fatal: Mesos reads it as the flag --version/,
      remedy: /remove it/,
    },
  ],
  [
    "a partly lower-case variable that Mesos would read as --help",
    `${MESOS}\nmasters: { env: { «MESOS_help: x } }`,
    { path: "masters.env.MESOS_help", message: /--help/, remedy: /remove it/ },
  ],
  [
    "an invalid variable name",
    `${MESOS}\nmasters: { env: { «my-var: x } }`,
    { path: "masters.env.my-var", message: /is not a valid variable name/ },
  ],
  [
    "a secret in clear text",
    `${MESOS}\nmasters: { env: { MESOS_CREDENTIALS: { secret: { «value: hunter2 } } } }`,
    {
      path: "masters.env.MESOS_CREDENTIALS.secret.value",
      kind: "unknown-key",
    },
  ],
  [
    "a secret with two sources",
    `${MESOS}\nmasters: { env: { MESOS_CREDENTIALS: { secret: «{ env: A, file: b } } } }`,
    {
      path: "masters.env.MESOS_CREDENTIALS.secret",
      message: /given twice/,
      remedy: /either env: NAME or file: PATH/,
    },
  ],
  [
    "a resource amount that has a unit",
    `${MESOS}\nagents: [{ resources: «"cpus:1;mem:2GB" }]`,
    {
      path: "agents[0].resources",
      message: /"2GB" is not an amount of mem: Mesos counts megabytes/,
    },
  ],
  [
    "an unquoted attribute value that YAML would read as a different number",
    `${MESOS}\nagents: [{ attributes: { rack: «01 } }]`,
    { path: "agents[0].attributes.rack", kind: "wrong-type" },
  ],
  [
    "an attribute name that contains a colon",
    `${MESOS}\nagents: [{ attributes: { «"a:b": x } }]`,
    {
      path: "agents[0].attributes.a:b",
      message: /"a:b" is not a valid attribute name/,
      remedy: /write it like rack/,
    },
  ],
  [
    "terminal escapes in a key",
    `${MESOS}\n«"\\e[31mred\\u202e": 1`,
    {
      path: '["\\u001b[31mred\\u{202e}"]',
      kind: "unknown-key",
    },
  ],
  [
    "terminal escapes in a value",
    `name: «"\\e]0;x\\a"\n${MESOS}`,
    { path: "name", message: /^"\\u001b\]0;x\\u0007" is not a valid name/, remedy: /write 0-x/ },
  ],
  [
    "an invalid agent group that a YAML alias repeats, without duplicating the error",
    `${MESOS}\nagents:\n  - &group { count: «0 }\n  - *group`,
    { path: "agents[0].count", message: /a group of 0 agents/, remedy: /write 1 or more/ },
  ],
  [
    "a NUL character in a variable",
    `${MESOS}\nmasters: { env: { A: «"a\\0b" } }`,
    {
      path: "masters.env.A",
      message: /^"a\\u0000b" contains a NUL character/,
      remedy: /remove the NUL character/,
    },
  ],
  [
    "a __proto__ key",
    `${MESOS}\n«__proto__: { count: 1 }`,
    { path: "__proto__", message: /"__proto__" is not allowed as a key/, remedy: /remove it/ },
  ],
  [
    "a merge of something other than mappings",
    `${MESOS}\nmasters: { «<<: 1 }`,
    { path: 'masters["<<"]', message: /can merge only mappings/, remedy: /<<: \*name/ },
  ],
  [
    "an alias without an anchor",
    "mesos: «*version",
    { path: "", kind: "syntax", message: /the alias \*version has no anchor/, remedy: /write &version/ },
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
