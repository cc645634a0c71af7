import { assertRefused, type Expected, fileKinds } from "./problems";

type Case = readonly [title: string, keys: string, expected: Expected & { readonly path: string }];

const mesos = (version: string): string => `mesos: { version: ${version}, image: simulator }`;

const names: readonly Case[] = [
  [
    "an unknown flag and suggests a similar one",
    `${mesos("1.11.0")}\nagents: [{ flags: { «isolator: posix/cpu } }]`,
    {
      path: "agents[0].flags.isolator",
      kind: "unknown-key",
    },
  ],
  [
    "a misspelled agent flag under masters",
    `${mesos("1.11.0")}\nmasters: { flags: { «isolator: posix/cpu } }`,
    {
      path: "masters.flags.isolator",
      kind: "unknown-key",
    },
  ],
  [
    "a misspelling of a flag that exists only in other Mesos versions",
    `${mesos("1.11.0")}\nagents: [{ flags: { «check-point: true } }]`,
    {
      path: "agents[0].flags.check-point",
      kind: "unknown-key",
    },
  ],
  [
    "a name that resembles no flag",
    `${mesos("1.11.0")}\nflags: { «xyzzy: 1 }`,
    {
      path: "flags.xyzzy",
      kind: "unknown-key",
    },
  ],
  [
    "the name of an Object.prototype member",
    `${mesos("1.11.0")}\nflags: { «constructor: 1 }`,
    { path: "flags.constructor", kind: "unknown-key" },
  ],
  [
    "a flag name written with dashes, as on a command line",
    `${mesos("1.11.0")}\nflags: { «--zk-session-timeout: 2secs }`,
    {
      path: "flags.--zk-session-timeout",
      kind: "unknown-key",
    },
  ],
  [
    "the negation of a flag",
    `${mesos("1.11.0")}\nagents: [{ flags: { «no-switch_user: true } }]`,
    { path: "agents[0].flags.no-switch_user", kind: "unknown-key" },
  ],
  [
    "a libprocess setting given as a flag",
    `${mesos("1.11.0")}\nflags: { «libprocess_num_worker_threads: 2 }`,
    {
      path: "flags.libprocess_num_worker_threads",
      message: /libprocess reads it from the environment only/,
      remedy: /env:, as LIBPROCESS_NUM_WORKER_THREADS/,
    },
  ],
  [
    "a TLS setting given as a flag instead of an environment variable",
    `${mesos("0.28.3")}\nflags: { «ssl_enabled: true }`,
    { path: "flags.ssl_enabled", message: /libprocess reads it/, remedy: /env:, as SSL_ENABLED/ },
  ],
  [
    "an agent flag under masters",
    `${mesos("1.11.0")}\nmasters: { flags: { «isolation: posix/cpu } }`,
    {
      path: "masters.flags.isolation",
      message: /"isolation" is a flag of agents, not of masters/,
      remedy: /in a group below agents:/,
    },
  ],
  [
    "a master flag under agents",
    `${mesos("1.11.0")}\nagents: [{ flags: { «offer_timeout: 1mins } }]`,
    {
      path: "agents[0].flags.offer_timeout",
      message: /"offer_timeout" is a flag of masters, not of agents/,
      remedy: /below masters:/,
    },
  ],
  [
    "a flag that was added later",
    `${mesos("1.4.3")}\nagents: [{ flags: { «zk_session_timeout: 2secs } }]`,
    {
      path: "agents[0].flags.zk_session_timeout",
      message: /agents of 1\.4\.3 do not have it yet \(it was added in 1\.5\.0-rc1\)/,
      remedy: /such as 1\.5\.0-rc1/,
    },
  ],
  [
    "a flag that was added in a later release candidate",
    `${mesos("1.6.1-rc1")}\nmasters: { flags: { «min_allocatable_resources: "cpus:0.1" } }`,
    {
      path: "masters.flags.min_allocatable_resources",
      message: /masters of 1\.6\.1-rc1 do not have it \(1\.5\.3 has it, and then 1\.6\.1-rc2\)/,
      remedy: /such as 1\.5\.3 or 1\.6\.1-rc2/,
    },
  ],
  [
    "a flag that was removed",
    `${mesos("0.22.0")}\nflags: { «checkpoint: true }`,
    {
      path: "flags.checkpoint",
      message: /agents of 0\.22\.0 no longer have it \(the last version with it is 0\.21\.2\)/,
      remedy: /remove it, or use a version that has it, such as 0\.21\.2/,
    },
  ],
  [
    "a cluster-wide flag that neither role has in this version",
    `${mesos("0.22.2")}\nflags: { «modules_dir: /m }`,
    {
      path: "flags.modules_dir",
      message: /masters of 0\.22\.2 do not have it yet .*, agents of 0\.22\.2 do not have it yet/,
      remedy: /such as 1\.0\.0-rc1/,
    },
  ],
  [
    "a flag's old name on a version that uses the new name",
    `${mesos("1.11.0")}\nmasters: { flags: { «slave_ping_timeout: 2secs } }`,
    {
      path: "masters.flags.slave_ping_timeout",
      message: /the old name of agent_ping_timeout, and masters of 1\.11\.0 want agent_ping_timeout/,
      remedy: /^write agent_ping_timeout, or give both names/,
    },
  ],
  [
    "a flag's new name on a version that uses the old name",
    `${mesos("0.28.3")}\nflags: { «agent_ping_timeout: 2secs }`,
    {
      path: "flags.agent_ping_timeout",
      message: /the later name of slave_ping_timeout, and masters of 0\.28\.3 want slave_ping_timeout/,
      remedy: /^write slave_ping_timeout, or give both names/,
    },
  ],
  [
    "different values for a flag's old and new names",
    `${mesos("1.11.0")}\nflags: { slave_ping_timeout: «2secs, agent_ping_timeout: 3secs }`,
    {
      path: "flags.slave_ping_timeout",
      message: /two names of one flag, with two values/,
      remedy: /same value/,
    },
  ],
];

const values: readonly Case[] = [
  [
    "a duration without a unit",
    `${mesos("1.11.0")}\nflags: { zk_session_timeout: «2 }`,
    {
      path: "flags.zk_session_timeout",
      message: /"2" is not a duration with a unit \(ns, us, ms, secs/,
    },
  ],
  [
    "a duration with an unknown unit",
    `${mesos("1.11.0")}\nagents: [{ flags: { gc_delay: «2 hours } }]`,
    {
      path: "agents[0].flags.gc_delay",
      message: /"2 hours" is not a duration/,
    },
  ],
  [
    "a size in lower case",
    `${mesos("1.11.0")}\nagents: [{ flags: { fetcher_cache_size: «2gb } }]`,
    {
      path: "agents[0].flags.fetcher_cache_size",
      message: /"2gb" is not a whole number with a size unit/,
    },
  ],
  [
    "a fractional size",
    `${mesos("1.11.0")}\nagents: [{ flags: { fetcher_cache_size: «1.5 GiB } }]`,
    {
      path: "agents[0].flags.fetcher_cache_size",
      message: /"1\.5 GiB"/,
    },
  ],
  [
    "a YAML 1.1-style boolean",
    `${mesos("1.11.0")}\nflags: { quiet: «no }`,
    { path: "flags.quiet", message: /"no" is neither true nor false/ },
  ],
  [
    "a fraction for an integer flag",
    `${mesos("1.11.0")}\nflags: { logbufsecs: «1.5 }`,
    { path: "flags.logbufsecs", message: /"1\.5" is not a whole number/ },
  ],
  [
    "a word instead of a number",
    `${mesos("1.11.0")}\nagents: [{ flags: { gc_disk_headroom: «much } }]`,
    {
      path: "agents[0].flags.gc_disk_headroom",
      message: /"much" is not a number/,
    },
  ],
  [
    "an unquoted value such as 1.10, which YAML reads as 1.1",
    `${mesos("1.11.0")}\nmasters: { flags: { weights: «1.10 } }`,
    {
      path: "masters.flags.weights",
      message: /1\.10 is a number, which YAML reads as 1\.1$/,
    },
  ],
  [
    "a role with a space",
    `${mesos("0.28.3")}\nmasters: { flags: { roles: «"swarm, public" } }`,
    {
      path: "masters.flags.roles",
      message: /" public" is not a role/,
      remedy: /write roles: "swarm,public"/,
    },
  ],
  [
    "a nested role on a version that does not support nested roles",
    `${mesos("1.2.3")}\nmasters: { flags: { weights: «"a/b=2" } }`,
    { path: "masters.flags.weights", message: /"a\/b" is not a role/, remedy: /weights: web=2/ },
  ],
  [
    "ACLs that lock out the cluster's own agents",
    `${mesos("1.11.0")}\nmasters: { flags: { acls: «'{"permissive": false, "get_endpoints": []}' } }`,
    { path: "masters.flags.acls", message: /no agent may register/, remedy: /add "register_agents"/ },
  ],
  [
    "truncated JSON",
    `${mesos("1.11.0")}\nflags: { acls: «'{"permissive": false' }`,
    {
      path: "flags.acls",
      message: /is neither JSON nor the path of a file with JSON/,
    },
  ],
  [
    "a local file name instead of JSON or a path in the container",
    `${mesos("1.11.0")}\nflags: { acls: «acls.json }`,
    {
      path: "flags.acls",
      message: /"acls\.json" is neither/,
    },
  ],
  [
    "a local file name instead of a path in the container",
    `${mesos("0.20.1")}\nflags: { whitelist: «agents.txt }`,
    {
      path: "flags.whitelist",
      message: /not an absolute path in the container/,
      remedy: /\{ file: agents\.txt \}/,
    },
  ],
  [
    "a password instead of a credentials file, without printing the password",
    `${mesos("1.11.0")}\nmasters: { flags: { credentials: «hunter2 } }`,
    {
      path: "masters.flags.credentials",
      message: /^the value is not an absolute path/,
    },
  ],
  [
    "a file for a flag that takes a plain value",
    `${mesos("1.11.0")}\nflags: { logging_level: «{ file: level.txt } }`,
    { path: "flags.logging_level", message: /takes a value, not a file/, remedy: /write the value/ },
  ],
  [
    "a secret for a flag that takes a plain value",
    `${mesos("1.11.0")}\nmasters: { flags: { zk_session_timeout: «{ secret: { env: T } } } }`,
    {
      path: "masters.flags.zk_session_timeout",
      message: /takes a value, not a file/,
      remedy: /zk_session_timeout: 10secs/,
    },
  ],
  [
    "a flag value that specifies both a file and a secret",
    `${mesos("1.11.0")}\nflags: { acls: «{ file: a, secret: { env: A } } }`,
    { path: "flags.acls", message: /two values/, remedy: /either file: PATH or secret/ },
  ],
  [
    "a list as a flag value",
    `${mesos("1.11.0")}\nflags: { roles: «[a, b] }`,
    { path: "flags.roles", kind: "wrong-type" },
  ],
  [
    "an empty flag value",
    `${mesos("1.11.0")}\nflags: { quiet: «~ }`,
    { path: "flags.quiet", kind: "wrong-type" },
  ],
  [
    "flags that are not a mapping",
    `${mesos("1.11.0")}\nmasters: { flags: «[quiet] }`,
    {
      path: "masters.flags",
      kind: "wrong-type",
    },
  ],
  [
    "registry_strict on Mesos 1.0 and newer",
    `${mesos("1.0.0")}\nmasters: { flags: { registry_strict: «true } }`,
    { path: "masters.flags.registry_strict", message: /makes masters of 1\.0\.0 exit/, remedy: /remove it/ },
  ],
];

const together: readonly Case[] = [
  ...(
    [
      ["zk", "zk://x/y", /ZooKeeper addresses/],
      ["quorum", "1", /masters: \{ count/],
      ["cluster", "mine", /write name:/],
      ["ip", "10.0.0.1", /an address of its own/],
      ["hostname", "me", /an address of its own/],
      ["work_dir", "/tmp", /a volume/],
      ["port", "1", /5050/],
      ["resources", '"cpus:1"', /resources: in the group below agents/],
      ["attributes", '"rack:a"', /attributes: in the group below agents/],
      ["master", "zk://x/y", /ZooKeeper addresses/],
      ["advertise_ip", "10.0.0.1", /an address of its own/],
    ] as const
  ).map(([name, value, remedy]): Case => [
    `--${name}, which mesos-matrix sets itself`,
    `${mesos("1.11.0")}\nflags: { «${name}: ${value} }`,
    { path: `flags.${name}`, message: /is set by mesos-matrix itself/, remedy },
  ]),
  [
    "--version, after which Mesos exits",
    `${mesos("1.11.0")}\nflags: { «version: true }`,
    { path: "flags.version", message: /print something and exit/, remedy: /a version goes under mesos/ },
  ],
  [
    "--help, after which Mesos exits",
    `${mesos("1.11.0")}\nagents: [{ flags: { «help: true } }]`,
    { path: "agents[0].flags.help", message: /print something and exit/, remedy: /remove it/ },
  ],
  [
    "framework authentication without credentials",
    `${mesos("0.28.3")}\nmasters: { flags: { «authenticate: true } }`,
    {
      path: "masters.flags.authenticate",
      message: /--authenticate needs --credentials/,
      remedy: /add credentials:/,
    },
  ],
  [
    "HTTP framework authentication without an authenticator",
    `${mesos("1.11.0")}\nflags: { «authenticate_http_frameworks: true, credentials: { file: c } }`,
    {
      path: "flags.authenticate_http_frameworks",
      message: /needs --http_framework_authenticators/,
      remedy: /add http_framework_authenticators:/,
    },
  ],
  [
    "basic HTTP framework authentication without credentials",
    `${mesos("1.11.0")}\nflags: { «authenticate_http_frameworks: true, http_framework_authenticators: basic }`,
    {
      path: "flags.authenticate_http_frameworks",
      message: /needs --credentials/,
      remedy: /add credentials:/,
    },
  ],
  [
    "agent endpoint authentication without credentials",
    `${mesos("1.11.0")}\nagents: [{ flags: { «authenticate_http_readonly: true } }]`,
    {
      path: "agents[0].flags.authenticate_http_readonly",
      message: /needs --http_credentials/,
      remedy: /add http_credentials:/,
    },
  ],
  [
    "executor authentication without a secret key",
    `${mesos("1.4.3")}\nagents: [{ flags: { «authenticate_http_executors: true, http_authenticators: jwt } }]`,
    {
      path: "agents[0].flags.authenticate_http_executors",
      message: /needs --executor_secret_key/,
      remedy: /add executor_secret_key:/,
    },
  ],
  [
    "executor authentication without --http_credentials",
    `${mesos("1.11.0")}\nagents: [{ flags: { «authenticate_http_executors: true, jwt_secret_key: { file: key } } }]`,
    {
      path: "agents[0].flags.authenticate_http_executors",
      message: /needs --http_credentials/,
      remedy: /add http_credentials:/,
    },
  ],
  [
    "modules together with modules_dir",
    `${mesos("1.11.0")}\nmasters: { flags: { «modules: '{"libraries": []}', modules_dir: /modules } }`,
    { path: "masters.flags.modules", message: /cannot be used with --modules_dir/, remedy: /keep one/ },
  ],
  [
    "an agent group without credentials if the masters require them",
    `${mesos("1.11.0")}\nmasters: { flags: { «authenticate_agents: true, credentials: { file: c } } }\nagents: [{ flags: { credential: { file: c } } }, { count: 1 }]`,
    {
      path: "masters.flags.authenticate_agents",
      message: /requires agents to have --credential, but agents\[1\] has none/,
      remedy: /add credential:/,
    },
  ],
  [
    "a flag whose required build option may be missing from a published image",
    `mesos: { version: 1.11.0, image: mesosphere }\nagents: [{ flags: { «jwt_secret_key: { file: key } } }]`,
    {
      path: "agents[0].flags.jwt_secret_key",
      message:
        /--jwt_secret_key needs a Mesos configured with --enable-ssl, and mesosphere's image may lack it/,
    },
  ],
  [
    "a flag that is also set in the environment",
    `${mesos("0.28.3")}\nmasters: { flags: { quiet: true }, env: { «MESOS_QUIET: "true" } }`,
    { path: "masters.env.MESOS_QUIET", message: /given by flags: too/, remedy: /keep the one under flags/ },
  ],
  [
    "a flag that is set both by a dedicated config key and in the environment",
    `${mesos("0.28.3")}\nagents: [{ containerizers: mesos, env: { «MESOS_CONTAINERIZERS: mesos } }]`,
    {
      path: "agents[0].env.MESOS_CONTAINERIZERS",
      message: /given by containerizers: too/,
      remedy: /keep the one under containerizers:/,
    },
  ],
  [
    "a flag whose alias is set in the environment",
    `${mesos("1.11.0")}\nflags: { agent_ping_timeout: 2secs }\nmasters: { env: { «MESOS_SLAVE_PING_TIMEOUT: 3secs } }`,
    {
      path: "masters.env.MESOS_SLAVE_PING_TIMEOUT",
      message: /given by flags: too/,
      remedy: /keep the one under/,
    },
  ],
  [
    "a secret variable for a flag that the agent cannot read from a file",
    `${mesos("1.11.0")}\nagents: [{ env: { AWS_SECRET_ACCESS_KEY: «{ secret: { env: HOME } } } }]`,
    {
      path: "agents[0].env.AWS_SECRET_ACCESS_KEY",
      message: /would hold the name of a file, not the secret: agents of 1\.11\.0 do not read it from one/,
      remedy: /docker inspect shows/,
    },
  ],
  [
    "an empty mapping as a variable's value",
    `${mesos("1.11.0")}\nmasters: { env: { «A: {} } }`,
    { path: "masters.env.A.secret", kind: "missing" },
  ],
  [
    "a secret in LIBPROCESS_SSL_KEY_FILE, which expects a path",
    `${mesos("1.11.0")}\nmasters: { env: { LIBPROCESS_SSL_KEY_FILE: «{ secret: { file: key.pem } } } }`,
    {
      path: "masters.env.LIBPROCESS_SSL_KEY_FILE",
      message: /would hold the name of a file/,
      remedy: /into the image/,
    },
  ],
  [
    "a secret variable for a flag that an old master cannot read from a file",
    `${mesos("0.21.2")}\nmasters: { env: { MESOS_ROLES: «{ secret: { env: HOME } } } }`,
    {
      path: "masters.env.MESOS_ROLES",
      message: /masters of 0\.21\.2 do not read it/,
      remedy: /write the text/,
    },
  ],
  [
    "a variable for a flag that mesos-matrix sets",
    `${mesos("1.11.0")}\nagents: [{ env: { «MESOS_HOSTNAME: me } }]`,
    {
      path: "agents[0].env.MESOS_HOSTNAME",
      message: /which mesos-matrix itself sets/,
      remedy: /an address of its own/,
    },
  ],
];

for (const [name, prefix, wrap, read] of fileKinds) {
  describe(`Mesos flag validation in ${name}`, () => {
    for (const [title, keys, expected] of [...names, ...values, ...together]) {
      it(`rejects ${title}`, () => {
        assertRefused(read, wrap(keys), { ...expected, path: `${prefix}.${expected.path}` });
      });
    }
  });
}
