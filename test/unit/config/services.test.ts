import assert from "node:assert/strict";
import { assertRefused, cluster, clusterFile, matrix, matrixFile } from "./problems";

const BASE = 'mesos: { version: "1.7.3", image: simulator }';
const SIM = 'marathon: { version: "1.7.216", image: simulator }';

describe("service config", () => {
  it("enables no services by default", () => {
    const spec = cluster(clusterFile(BASE));
    assert.deepEqual(
      [spec.marathon, spec.mesosDns, spec.loadBalancer, spec.apps],
      [undefined, undefined, undefined, []],
    );
  });

  it("fills in the defaults for a service that is written in short form", () => {
    const spec = cluster(
      clusterFile('mesos: "1.7.1"\nmarathon: "1.7.216"\nmesosDns: "0.6.0"\nloadBalancer: { mode: poll }'),
    );
    assert.deepEqual(spec.marathon, {
      count: 1,
      version: "1.7.216",
      image: { kind: "mesosphere" },
      flags: {},
      env: {},
    });
    assert.deepEqual(spec.mesosDns, { version: "0.6.0", image: undefined, domain: "mesos", config: {} });
    assert.deepEqual(spec.loadBalancer, {
      version: undefined,
      image: { kind: "haproxy" },
      groups: ["external"],
      mode: "poll",
    });
  });

  it("accepts flags, environment variables, instance counts and a custom image for a service", () => {
    const { marathon } = cluster(
      clusterFile(
        [
          'mesos: "1.7.1"',
          "marathon:",
          "  count: 3",
          '  version: "1.7.216"',
          '  image: { custom: { repository: my/marathon, tag: "v{version}" } }',
          '  env: { JAVA_OPTS: "-Xmx512m" }',
        ].join("\n"),
      ),
    );
    assert.deepEqual(marathon, {
      count: 3,
      version: "1.7.216",
      image: { kind: "custom", repository: "my/marathon", tag: "v1.7.216" },
      flags: {},
      env: { JAVA_OPTS: "-Xmx512m" },
    });
  });

  it("accepts apps and groups in Marathon's format, inline or from files", () => {
    const { apps, appsTimeout } = cluster(
      clusterFile(
        `${BASE}\n${SIM}\nappsTimeout: 90s\napps:\n  - { id: /web, cmd: "serve \${MESOS_MATRIX_ZK} \${PORT0}", instances: 3 }\n  - { id: shop, apps: [{ id: db }] }\n  - { file: apps/more.json }`,
      ),
    );
    assert.equal(appsTimeout, 90);
    assert.deepEqual(apps, [
      { definition: { id: "/web", cmd: "serve ${MESOS_MATRIX_ZK} ${PORT0}", instances: 3 } },
      { definition: { id: "shop", apps: [{ id: "db" }] } },
      { file: "apps/more.json" },
    ]);
  });

  it("drops the read-only fields of apps copied from Marathon's API", () => {
    const added =
      "version: 2019-03-01T10:00:00.000Z, versionInfo: {}, tasksRunning: 1, tasks: [], deployments: []";
    const { apps } = cluster(
      clusterFile(
        `${BASE}\n${SIM}\napps:\n  - { app: { id: /web, cmd: x, ${added} } }\n  - { apps: [{ id: /a, ${added} }, { id: /b }] }\n  - { id: /g, apps: [{ id: c, ${added} }] }`,
      ),
    );
    assert.deepEqual(apps, [
      { definition: { id: "/web", cmd: "x" } },
      { definition: { id: "/a" } },
      { definition: { id: "/b" } },
      { definition: { id: "/g", apps: [{ id: "c" }] } },
    ]);
  });

  for (const [title, keys, expected] of [
    [
      "an invalid id in an app copied from Marathon's API",
      `${SIM}\napps: [{ app: { id: «A } }]`,
      { path: "cluster.apps[0].app.id", kind: "invalid", message: /id that/ },
    ],
    [
      'a Marathon release candidate spelled "rc" instead of "RC"',
      'marathon: «"1.4.0-rc8"',
      { path: "cluster.marathon", kind: "invalid", message: /1\.4\.0-rc8/ },
    ],
    [
      "a Marathon count of zero",
      "marathon: { version: 1.8.222, count: «0 }",
      { path: "cluster.marathon.count", kind: "invalid", message: /any app/ },
    ],
    [
      "an image source that is available only for Mesos",
      "marathon: { version: 1.8.222, image: «redjack }",
      { path: "cluster.marathon.image", kind: "unknown-value" },
    ],
    [
      "a Marathon flag set as an environment variable",
      "marathon: { version: 1.8.222, env: { «MARATHON_HTTP_PORT: '1' } }",
      {
        path: "cluster.marathon.env.MARATHON_HTTP_PORT",
        kind: "invalid",
        message: /MARATHON_HTTP_PORT/,
        remedy: /flags: \{ http_port: \.\.\. \}/,
      },
    ],
    [
      "an incomplete Mesos-DNS version",
      "mesosDns: «'0.6'",
      { path: "cluster.mesosDns", kind: "invalid", message: /"0\.6".*version/, remedy: /0\.6\.0/ },
    ],
    [
      "an invalid domain",
      "mesosDns: { version: 0.6.0, domain: «'a b' }",
      { path: "cluster.mesosDns.domain", kind: "invalid", message: /not a domain/, remedy: /mesos/ },
    ],
    [
      "apps without Marathon",
      "«apps: [{ id: /a }]",
      { path: "cluster.apps", kind: "invalid", message: /apps need Marathon/ },
    ],
    [
      "a load balancer without Marathon",
      "«loadBalancer: {}",
      { path: "cluster.loadBalancer", kind: "invalid", message: /no Marathon/ },
    ],
    [
      "an app without an id",
      `${SIM}\napps: [«{ cmd: x }]`,
      { path: "cluster.apps[0].id", kind: "invalid", message: /an app/ },
    ],
    [
      "an app whose id Marathon refuses",
      `${SIM}\napps: [{ id: «/Web_1 }]`,
      { path: "cluster.apps[0].id", kind: "invalid", message: /Mar/, remedy: /\/web/ },
    ],
    [
      "an invalid app id inside a group",
      `${SIM}\napps: [{ id: /g, apps: [{ id: «A }] }]`,
      { path: "cluster.apps[0].apps[0].id", kind: "invalid", message: /Marathon/ },
    ],
    [
      "two apps with the same id",
      `${SIM}\napps: [{ id: /a }, { id: «a }]`,
      { path: "cluster.apps[1].id", kind: "invalid", message: /two entries/ },
    ],
    [
      'an entry with both "file" and an inline app',
      `${SIM}\napps: [{ file: a.json, «id: /a }]`,
      { path: "cluster.apps[0].id", kind: "invalid", message: /used with file/ },
    ],
    [
      "a misspelled variable in an app",
      `${SIM}\napps: [{ id: /a, cmd: «"\${MESOS_MATRIX_ZKK}" }]`,
      { path: "cluster.apps[0].cmd", kind: "unknown-value" },
    ],
    [
      "MESOS_MATRIX_MASTER in an app, since the leader may change",
      `${SIM}\napps: [{ id: /a, args: [«"\${MESOS_MATRIX_MASTER}"] }]`,
      {
        path: "cluster.apps[0].args[0]",
        kind: "invalid",
        message: /may change before/,
        remedy: /MESOS_MATRIX_ZK/,
      },
    ],
    [
      "an unknown mode",
      `${SIM}\nloadBalancer: { mode: «event }`,
      { path: "cluster.loadBalancer.mode", kind: "unknown-value" },
    ],
    [
      "a command for a built-in load balancer",
      `${SIM}\nloadBalancer: { image: marathon-lb, «command: [sse] }`,
      {
        path: "cluster.loadBalancer.command",
        kind: "invalid",
        message: /your own/,
        remedy: /remove command:/,
      },
    ],
    [
      "a load balancer that sets both app groups and a custom command",
      `${SIM}\nloadBalancer: { image: { custom: { repository: my/lb, tag: "1" } }, command: [x], «groups: [a] }`,
      { path: "cluster.loadBalancer.groups", kind: "invalid", message: /command: overrides groups/ },
    ],
    [
      "Marathon without a version",
      "«marathon: { count: 2 }",
      { path: "cluster.marathon.version", kind: "missing" },
    ],
  ] as const) {
    it(`refuses ${title}`, () => {
      assertRefused(cluster, clusterFile(`${BASE}\n${keys}`), expected);
    });
  }

  it("accepts a service's version as a matrix axis", () => {
    const { cells } = matrix(
      matrixFile(
        "mesos: { image: simulator }\nmarathon: { image: simulator }",
        'axes: { mesos: ["1.4.3", "1.8.0"], marathon: ["1.4.14", "1.8.222"] }\ntest: { command: ["true"] }',
      ),
    );
    assert.deepEqual(
      cells.map(({ displayName, refused }) => [displayName, refused.map(({ rule }) => rule)]),
      [
        ["mesos=1.4.3 marathon=1.4.14", []],
        ["mesos=1.4.3 marathon=1.8.222", ["marathon-master-too-old"]],
        ["mesos=1.8.0 marathon=1.4.14", []],
        ["mesos=1.8.0 marathon=1.8.222", []],
      ],
    );
  });

  it("reports an error at the right position if a service is given in short form", () => {
    assertRefused(cluster, clusterFile('mesos: "1.4.3"\nmarathon: «"1.8.222"'), {
      path: "cluster.marathon",
      kind: "incompatible",
      message: /1\.8\.222.*1\.4\.3/,
      remedy: /marathon-master-too-old/,
    });
  });
});
