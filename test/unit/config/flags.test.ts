import { assertRefused, type Expected, fileKinds } from "./problems";

type Case = readonly [title: string, keys: string, expected: Expected & { readonly path: string }];

const mesos = (version: string): string => `mesos: { version: ${version}, image: simulator }`;

const names: readonly Case[] = [
  [
    "an unknown flag and suggests a similar one",
    `${mesos("1.11.0")}\nagents: [{ flags: { «isolator: posix/cpu } }]`,
    { path: "agents[0].flags.isolator", kind: "unknown-key" },
  ],
  [
    "a misspelled agent flag under masters",
    `${mesos("1.11.0")}\nmasters: { flags: { «isolator: posix/cpu } }`,
    { path: "masters.flags.isolator", kind: "unknown-key" },
  ],
  [
    "a misspelling of a flag that exists only in other Mesos versions",
    `${mesos("1.11.0")}\nagents: [{ flags: { «check-point: true } }]`,
    { path: "agents[0].flags.check-point", kind: "unknown-key" },
  ],
  [
    "a name that resembles no flag",
    `${mesos("1.11.0")}\nflags: { «xyzzy: 1 }`,
    { path: "flags.xyzzy", kind: "unknown-key" },
  ],
  [
    "the name of an Object.prototype member",
    `${mesos("1.11.0")}\nflags: { «constructor: 1 }`,
    { path: "flags.constructor", kind: "unknown-key" },
  ],
  [
    "a flag name written with dashes, as on a command line",
    `${mesos("1.11.0")}\nflags: { «--zk-session-timeout: 2secs }`,
    { path: "flags.--zk-session-timeout", kind: "unknown-key" },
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
      kind: "invalid",
      message: /libprocess reads/,
      remedy: /env:, as LIBPROCESS_NUM_WORKER_THREADS/,
    },
  ],
  [
    "a TLS setting given as a flag instead of an environment variable",
    `${mesos("0.28.3")}\nflags: { «ssl_enabled: true }`,
    {
      path: "flags.ssl_enabled",
      kind: "invalid",
      message: /libprocess reads it/,
      remedy: /env:, as SSL_ENABLED/,
    },
  ],
  [
    "an agent flag under masters",
    `${mesos("1.11.0")}\nmasters: { flags: { «isolation: posix/cpu } }`,
    { path: "masters.flags.isolation", kind: "invalid", message: /"isolation"/, remedy: /agents/ },
  ],
  [
    "a master flag under agents",
    `${mesos("1.11.0")}\nagents: [{ flags: { «offer_timeout: 1mins } }]`,
    {
      path: "agents[0].flags.offer_timeout",
      kind: "invalid",
      message: /"offer_timeout"/,
      remedy: /below masters:/,
    },
  ],
  [
    "a flag that was added later",
    `${mesos("1.4.3")}\nagents: [{ flags: { «zk_session_timeout: 2secs } }]`,
    {
      path: "agents[0].flags.zk_session_timeout",
      kind: "invalid",
      message: /1\.4\.3.*1\.5\.0-rc1/,
      remedy: /such as 1\.5\.0-rc1/,
    },
  ],
  [
    "a flag that was added in a later release candidate",
    `${mesos("1.6.1-rc1")}\nmasters: { flags: { «min_allocatable_resources: "cpus:0.1" } }`,
    {
      path: "masters.flags.min_allocatable_resources",
      kind: "invalid",
      message: /1\.6\.1-rc1.*1\.5\.3.*1\.6\.1-rc2/,
      remedy: /1\.5\.3.*1\.6\.1-rc2/,
    },
  ],
  [
    "a flag that was removed",
    `${mesos("0.22.0")}\nflags: { «checkpoint: true }`,
    { path: "flags.checkpoint", kind: "invalid", message: /0\.22\.0.*0\.21\.2/, remedy: /0\.21\.2/ },
  ],
  [
    "a cluster-wide flag that neither role has in this version",
    `${mesos("0.22.2")}\nflags: { «modules_dir: /m }`,
    {
      path: "flags.modules_dir",
      kind: "invalid",
      message: /0\.22\.2.*1\.0\.0-rc1/,
      remedy: /such as 1\.0\.0-rc1/,
    },
  ],
  [
    "a flag's old name on a version that uses the new name",
    `${mesos("1.11.0")}\nmasters: { flags: { «slave_ping_timeout: 2secs } }`,
    {
      path: "masters.flags.slave_ping_timeout",
      kind: "invalid",
      message: /old.*agent_ping_timeout.*1\.11\.0/,
      remedy: /agent_ping_timeout/,
    },
  ],
  [
    "a flag's new name on a version that uses the old name",
    `${mesos("0.28.3")}\nflags: { «agent_ping_timeout: 2secs }`,
    {
      path: "flags.agent_ping_timeout",
      kind: "invalid",
      message: /slave_ping_timeout.*0\.28\.3/,
      remedy: /slave_ping_timeout/,
    },
  ],
  [
    "different values for a flag's old and new names",
    `${mesos("1.11.0")}\nflags: { slave_ping_timeout: «2secs, agent_ping_timeout: 3secs }`,
    { path: "flags.slave_ping_timeout", kind: "invalid", message: /two values/ },
  ],
];

const values: readonly Case[] = [
  [
    "a duration without a unit",
    `${mesos("1.11.0")}\nflags: { zk_session_timeout: «2 }`,
    { path: "flags.zk_session_timeout", kind: "invalid", message: /"2".*secs/ },
  ],
  [
    "a duration with an unknown unit",
    `${mesos("1.11.0")}\nagents: [{ flags: { gc_delay: «2 hours } }]`,
    { path: "agents[0].flags.gc_delay", kind: "invalid", message: /"2 hours"/ },
  ],
  [
    "a size in lower case",
    `${mesos("1.11.0")}\nagents: [{ flags: { fetcher_cache_size: «2gb } }]`,
    { path: "agents[0].flags.fetcher_cache_size", kind: "invalid", message: /"2gb"/ },
  ],
  [
    "a fractional size",
    `${mesos("1.11.0")}\nagents: [{ flags: { fetcher_cache_size: «1.5 GiB } }]`,
    { path: "agents[0].flags.fetcher_cache_size", kind: "invalid", message: /"1\.5 GiB"/ },
  ],
  [
    "a YAML 1.1-style boolean",
    `${mesos("1.11.0")}\nflags: { quiet: «no }`,
    { path: "flags.quiet", kind: "invalid", message: /"no"/ },
  ],
  [
    "a fraction for an integer flag",
    `${mesos("1.11.0")}\nflags: { logbufsecs: «1.5 }`,
    { path: "flags.logbufsecs", kind: "invalid", message: /"1\.5"/ },
  ],
  [
    "a word instead of a number",
    `${mesos("1.11.0")}\nagents: [{ flags: { gc_disk_headroom: «much } }]`,
    { path: "agents[0].flags.gc_disk_headroom", kind: "invalid", message: /"much"/ },
  ],
  [
    "an unquoted value such as 1.10, which YAML reads as 1.1",
    `${mesos("1.11.0")}\nmasters: { flags: { weights: «1.10 } }`,
    { path: "masters.flags.weights", kind: "invalid", message: /1\.10.*YAML.*1\.1/ },
  ],
  [
    "a role with a space",
    `${mesos("0.28.3")}\nmasters: { flags: { roles: «"swarm, public" } }`,
    {
      path: "masters.flags.roles",
      kind: "invalid",
      message: /" public"/,
      remedy: /write roles: "swarm,public"/,
    },
  ],
  [
    "a nested role on a version that does not support nested roles",
    `${mesos("1.2.3")}\nmasters: { flags: { weights: «"a/b=2" } }`,
    { path: "masters.flags.weights", kind: "invalid", message: /"a\/b".*role/, remedy: /weights: web=2/ },
  ],
  [
    "ACLs that lock out the cluster's own agents",
    `${mesos("1.11.0")}\nmasters: { flags: { acls: «'{"permissive": false, "get_endpoints": []}' } }`,
    { path: "masters.flags.acls", kind: "invalid", message: /register/, remedy: /add "register_agents"/ },
  ],
  [
    "truncated JSON",
    `${mesos("1.11.0")}\nflags: { acls: «'{"permissive": false' }`,
    { path: "flags.acls", kind: "invalid", message: /JSON/ },
  ],
  [
    "a local file name instead of JSON or a path in the container",
    `${mesos("1.11.0")}\nflags: { acls: «acls.json }`,
    { path: "flags.acls", kind: "invalid", message: /"acls\.json" is neither/ },
  ],
  [
    "a local file name instead of a path in the container",
    `${mesos("0.20.1")}\nflags: { whitelist: «agents.txt }`,
    { path: "flags.whitelist", kind: "invalid", message: /absolute path/, remedy: /\{ file: agents\.txt \}/ },
  ],
  [
    "a password instead of a credentials file, without printing the password",
    `${mesos("1.11.0")}\nmasters: { flags: { credentials: «hunter2 } }`,
    { path: "masters.flags.credentials", kind: "invalid", message: /absolute path/ },
  ],
  [
    "a file for a flag that takes a plain value",
    `${mesos("1.11.0")}\nflags: { logging_level: «{ file: level.txt } }`,
    { path: "flags.logging_level", kind: "invalid", message: /value/ },
  ],
  [
    "a secret for a flag that takes a plain value",
    `${mesos("1.11.0")}\nmasters: { flags: { zk_session_timeout: «{ secret: { env: T } } } }`,
    {
      path: "masters.flags.zk_session_timeout",
      kind: "invalid",
      message: /value/,
      remedy: /zk_session_timeout: 10secs/,
    },
  ],
  [
    "a flag value that specifies both a file and a secret",
    `${mesos("1.11.0")}\nflags: { acls: «{ file: a, secret: { env: A } } }`,
    { path: "flags.acls", kind: "invalid", message: /two values/, remedy: /file: PATH/ },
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
    { path: "masters.flags", kind: "wrong-type" },
  ],
  [
    "registry_strict on Mesos 1.0 and newer",
    `${mesos("1.0.0")}\nmasters: { flags: { registry_strict: «true } }`,
    { path: "masters.flags.registry_strict", kind: "invalid", message: /1\.0\.0/ },
  ],
];

const together: readonly Case[] = [
  ...(
    [
      ["zk", "zk://x/y", /ZooKeeper addresses/],
      ["quorum", "1", /masters: \{ count/],
      ["cluster", "mine", /write name:/],
      ["ip", "10.0.0.1", /address/],
      ["hostname", "me", /address/],
      ["work_dir", "/tmp", /a volume/],
      ["port", "1", /5050/],
      ["resources", '"cpus:1"', /resources:.*agents/],
      ["attributes", '"rack:a"', /attributes:.*agents/],
      ["master", "zk://x/y", /ZooKeeper addresses/],
      ["advertise_ip", "10.0.0.1", /address/],
    ] as const
  ).map(([name, value, remedy]): Case => [
    `--${name}, which mesos-matrix sets itself`,
    `${mesos("1.11.0")}\nflags: { «${name}: ${value} }`,
    { path: `flags.${name}`, kind: "invalid", message: /mesos-matrix itself/, remedy },
  ]),
  [
    "--version, after which Mesos exits",
    `${mesos("1.11.0")}\nflags: { «version: true }`,
    { path: "flags.version", kind: "invalid", message: /print something/ },
  ],
  [
    "--help, after which Mesos exits",
    `${mesos("1.11.0")}\nagents: [{ flags: { «help: true } }]`,
    { path: "agents[0].flags.help", kind: "invalid", message: /print something/ },
  ],
  [
    "framework authentication without credentials",
    `${mesos("0.28.3")}\nmasters: { flags: { «authenticate: true } }`,
    {
      path: "masters.flags.authenticate",
      kind: "invalid",
      message: /--authenticate needs --credentials/,
      remedy: /add credentials:/,
    },
  ],
  [
    "HTTP framework authentication without an authenticator",
    `${mesos("1.11.0")}\nflags: { «authenticate_http_frameworks: true, credentials: { file: c } }`,
    {
      path: "flags.authenticate_http_frameworks",
      kind: "invalid",
      message: /needs --http_framework_authenticators/,
      remedy: /add http_framework_authenticators:/,
    },
  ],
  [
    "basic HTTP framework authentication without credentials",
    `${mesos("1.11.0")}\nflags: { «authenticate_http_frameworks: true, http_framework_authenticators: basic }`,
    {
      path: "flags.authenticate_http_frameworks",
      kind: "invalid",
      message: /needs --credentials/,
      remedy: /add credentials:/,
    },
  ],
  [
    "agent endpoint authentication without credentials",
    `${mesos("1.11.0")}\nagents: [{ flags: { «authenticate_http_readonly: true } }]`,
    {
      path: "agents[0].flags.authenticate_http_readonly",
      kind: "invalid",
      message: /needs --http_credentials/,
      remedy: /add http_credentials:/,
    },
  ],
  [
    "executor authentication without a secret key",
    `${mesos("1.4.3")}\nagents: [{ flags: { «authenticate_http_executors: true, http_authenticators: jwt } }]`,
    {
      path: "agents[0].flags.authenticate_http_executors",
      kind: "invalid",
      message: /needs --executor_secret_key/,
      remedy: /add executor_secret_key:/,
    },
  ],
  [
    "executor authentication without --http_credentials",
    `${mesos("1.11.0")}\nagents: [{ flags: { «authenticate_http_executors: true, jwt_secret_key: { file: key } } }]`,
    {
      path: "agents[0].flags.authenticate_http_executors",
      kind: "invalid",
      message: /needs --http_credentials/,
      remedy: /add http_credentials:/,
    },
  ],
  [
    "modules together with modules_dir",
    `${mesos("1.11.0")}\nmasters: { flags: { «modules: '{"libraries": []}', modules_dir: /modules } }`,
    { path: "masters.flags.modules", kind: "invalid", message: /--modules_dir/ },
  ],
  [
    "an agent group without credentials if the masters require them",
    `${mesos("1.11.0")}\nmasters: { flags: { «authenticate_agents: true, credentials: { file: c } } }\nagents: [{ flags: { credential: { file: c } } }, { count: 1 }]`,
    {
      path: "masters.flags.authenticate_agents",
      kind: "invalid",
      message: /--credential.*agents\[1\]/,
      remedy: /add credential:/,
    },
  ],
  [
    "a flag whose required build option may be missing from a published image",
    `mesos: { version: 1.11.0, image: mesosphere }\nagents: [{ flags: { «jwt_secret_key: { file: key } } }]`,
    { path: "agents[0].flags.jwt_secret_key", kind: "invalid", message: /--jwt_secret_key.*--enable-ssl/ },
  ],
  [
    "a flag that is also set in the environment",
    `${mesos("0.28.3")}\nmasters: { flags: { quiet: true }, env: { «MESOS_QUIET: "true" } }`,
    { path: "masters.env.MESOS_QUIET", kind: "invalid", message: /by flags/ },
  ],
  [
    "a flag that is set both by a dedicated config key and in the environment",
    `${mesos("0.28.3")}\nagents: [{ containerizers: mesos, env: { «MESOS_CONTAINERIZERS: mesos } }]`,
    {
      path: "agents[0].env.MESOS_CONTAINERIZERS",
      kind: "invalid",
      message: /by containerizers/,
      remedy: /containerizers/,
    },
  ],
  [
    "a flag whose alias is set in the environment",
    `${mesos("1.11.0")}\nflags: { agent_ping_timeout: 2secs }\nmasters: { env: { «MESOS_SLAVE_PING_TIMEOUT: 3secs } }`,
    { path: "masters.env.MESOS_SLAVE_PING_TIMEOUT", kind: "invalid", message: /by flags/ },
  ],
  [
    "a secret variable for a flag that the agent cannot read from a file",
    `${mesos("1.11.0")}\nagents: [{ env: { AWS_SECRET_ACCESS_KEY: «{ secret: { env: HOME } } } }]`,
    { path: "agents[0].env.AWS_SECRET_ACCESS_KEY", kind: "invalid", message: /1\.11\.0/ },
  ],
  [
    "an empty mapping as a variable's value",
    `${mesos("1.11.0")}\nmasters: { env: { «A: {} } }`,
    { path: "masters.env.A.secret", kind: "missing" },
  ],
  [
    "a secret in LIBPROCESS_SSL_KEY_FILE, which expects a path",
    `${mesos("1.11.0")}\nmasters: { env: { LIBPROCESS_SSL_KEY_FILE: «{ secret: { file: key.pem } } } }`,
    { path: "masters.env.LIBPROCESS_SSL_KEY_FILE", kind: "invalid", message: /hold/ },
  ],
  [
    "a secret variable for a flag that an old master cannot read from a file",
    `${mesos("0.21.2")}\nmasters: { env: { MESOS_ROLES: «{ secret: { env: HOME } } } }`,
    { path: "masters.env.MESOS_ROLES", kind: "invalid", message: /0\.21\.2/ },
  ],
  [
    "a variable for a flag that mesos-matrix sets",
    `${mesos("1.11.0")}\nagents: [{ env: { «MESOS_HOSTNAME: me } }]`,
    { path: "agents[0].env.MESOS_HOSTNAME", kind: "invalid", message: /itself sets/ },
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
