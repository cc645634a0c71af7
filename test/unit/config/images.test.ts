import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import {
  assertRefused,
  cluster,
  clusterFile,
  type Expected,
  matrix,
  stack,
  stackFile,
  mistakes,
} from "./problems";
import { defaultCluster } from "../../../core/config/files/load";
import { testImageOf } from "../../../core/config/images/image-source";

const TEST = 'test: { command: ["true"] }';
const clusterText = (keys: string) => cluster(clusterFile(keys));
const matrixText = (image: string, axes = 'mesos: ["1.9.0", "1.10.0"]', rest = ""): string =>
  `apiVersion: mesos-matrix/v1\nkind: Matrix\ncluster: { mesos: { image: ${image} }${rest} }\naxes: { ${axes} }\n${TEST}\n`;

describe("agent install script", () => {
  const spec = (install: string): ClusterSpec =>
    cluster(
      clusterFile(`mesos: { version: "1.11.0", image: simulator }\nagents: [{ install: ${install} }, {}]`),
    );

  it("affects only the image of the agent group that defines it", () => {
    const { agents } = spec("apt-get install -y jq");
    assert.deepEqual([agents[0]?.install, agents[1]?.install], ["apt-get install -y jq", undefined]);
    const { images } = unresolvedInputs(spec("apt-get install -y jq"));
    assert.equal(images["agents[0]"]?.reference, "simulator of 1.11.0 with install: apt-get install -y jq");
  });

  it("is rejected if it is empty or a list", () => {
    assertRefused(cluster, clusterFile('mesos: "1.11.0"\nagents: [{ install: «" " }]'), {
      path: "cluster.agents[0].install",
      kind: "invalid",
      message: /install is empty/,
    });
    assertRefused(
      cluster,
      clusterFile('mesos: "1.11.0"\nagents: [{ install: «[apt update, apt install jq] }]'),
      { path: "cluster.agents[0].install", kind: "wrong-type" },
    );
  });
});

describe("Clusterd image source", () => {
  const from =
    '{ clusterd: { key: k.asc, packages: "http://127.0.0.1:80/U/noble noble main", base: "my:1" } }';

  it("accepts a custom package mirror", () => {
    const { masters } = clusterText(`mesos: { version: "1.11.0-0.9.0", image: ${from} }`);
    const packages = "http://127.0.0.1:80/U/noble noble main";
    assert.deepEqual(masters.image, { kind: "clusterd", key: "k.asc", packages, base: "my:1" });
    const versions = matrix(
      matrixText(from, 'mesos: { range: ">=1.11 latest-patch", clusterd: include }'),
    ).cells.map(({ coordinates }) => coordinates.mesos);
    assert.deepEqual(versions.slice(0, 2), ["1.11.0-0.2.0", "1.11.0-0.3.0"]);
  });

  const refused: readonly (readonly [string, string, Expected])[] = [
    [
      "an invalid package repository",
      'packages: «"/srv/packages noble main"',
      { path: "cluster.mesos.image.clusterd.packages", kind: "invalid", message: /an http address/ },
    ],
    [
      "a package repository without a suite",
      'packages: «"http://a.example/noble"',
      { path: "cluster.mesos.image.clusterd.packages", kind: "invalid", message: /a suite/ },
    ],
    [
      "apt options in the package repository",
      'packages: «"[trusted=yes] http://a.example noble main"',
      {
        path: "cluster.mesos.image.clusterd.packages",
        kind: "invalid",
        message: /an http address/,
        remedy: /./,
      },
    ],
    [
      "a login in the repository URL",
      'packages: «"http://me:hunter@a.example noble main"',
      {
        path: "cluster.mesos.image.clusterd.packages",
        kind: "invalid",
        message: /^(?!.*hunter).*a login/,
        remedy: /mirror/,
      },
    ],
    [
      "a signing key URL that is not https",
      "key: «http://a.example/k.asc",
      { path: "cluster.mesos.image.clusterd.key", kind: "invalid", message: /not an https/, remedy: /https/ },
    ],
  ];
  for (const [title, keys, expected] of refused) {
    it(`rejects ${title}`, () =>
      assertRefused(
        cluster,
        clusterFile(`mesos: { version: "1.11.0-0.9.0", image: { clusterd: { ${keys} } } }`),
        expected,
      ));
  }
});

describe("custom image config", () => {
  it("substitutes {version} in every kind of image source", () => {
    const sources: readonly (readonly [string, unknown])[] = [
      [
        '{ custom: { repository: "my/mesos-{version}", tag: "v{version}" } }',
        { kind: "custom", repository: "my/mesos-1.9.0", tag: "v1.9.0" },
      ],
      ['{ archive: "img/mesos-{version}.tar" }', { kind: "archive", file: "img/mesos-1.9.0.tar" }],
      [
        '{ build: { context: "images/{version}", dockerfile: "D.{version}", args: { V: "={version}" } } }',
        { kind: "build", context: "images/1.9.0", dockerfile: "D.1.9.0", args: { V: "=1.9.0" } },
      ],
      ["{ build: { context: . } }", { kind: "build", context: ".", dockerfile: undefined, args: {} }],
      ['{ deb: "mesos_{version}.deb" }', { kind: "deb", file: "mesos_1.9.0.deb", base: undefined }],
      [
        '{ deb: { file: mesos.deb, base: "ubuntu:24.04" } }',
        { kind: "deb", file: "mesos.deb", base: "ubuntu:24.04" },
      ],
      [
        '{ installTree: "builds/{version}" }',
        { kind: "installTree", folder: "builds/1.9.0", base: undefined },
      ],
      [
        '{ installTree: { folder: "builds/{version}", base: "ubuntu:22.04" } }',
        { kind: "installTree", folder: "builds/1.9.0", base: "ubuntu:22.04" },
      ],
    ];
    for (const [text, source] of sources) {
      assert.deepEqual(clusterText(`mesos: { version: 1.9.0, image: ${text} }`).masters.image, source);
    }
  });

  it("replaces {version} in a service's image with the version of that service", () => {
    const spec = clusterText(
      [
        'mesos: { version: "1.9.0", image: simulator }',
        'zookeeper: { version: 3.9.5, image: { archive: "zk-{version}.tar" } }',
        'marathon: { version: "1.8.222", image: { build: { context: "marathon/{version}" } } }',
      ].join("\n"),
    );
    assert.deepEqual(spec.zookeeper.image, { kind: "archive", file: "zk-3.9.5.tar" });
    const built = { kind: "build", context: "marathon/1.8.222", dockerfile: undefined, args: {} };
    assert.deepEqual(spec.marathon?.image, built);
  });

  const refused: readonly (readonly [string, string, Expected])[] = [
    [
      "without a source",
      "mesos: { version: 1.9.0, image: «{} }",
      { path: "cluster.mesos.image", kind: "invalid", message: /no source/, remedy: /installTree/ },
    ],
    [
      "with two sources",
      "mesos: { version: 1.9.0, image: «{ archive: a.tar, installTree: b } }",
      { path: "cluster.mesos.image", kind: "invalid", message: /2 sources/ },
    ],
    [
      "with an unknown placeholder",
      'mesos: { version: 1.9.0, image: { archive: «"img/mesos-{Version}.tar" } }',
      { path: "cluster.mesos.image.archive", kind: "invalid", message: /\{Version\}/, remedy: /\{version\}/ },
    ],
    [
      "with a shell variable",
      'mesos: { version: 1.9.0, image: { installTree: «"builds/${version}" } }',
      {
        path: "cluster.mesos.image.installTree",
        kind: "invalid",
        message: /\$\{version\}/,
        remedy: /\{version\}/,
      },
    ],
    [
      "with an empty path",
      'mesos: { version: 1.9.0, image: { build: { context: «"" } } }',
      { path: "cluster.mesos.image.build.context", kind: "invalid", message: /no name/, remedy: /path/ },
    ],
    [
      'whose "build" is a path instead of a mapping',
      "mesos: { version: 1.9.0, image: { build: «images/mesos } }",
      { path: "cluster.mesos.image.build", kind: "wrong-type" },
    ],
    [
      "with an invalid build argument name",
      'mesos: { version: 1.9.0, image: { build: { context: ., args: { «my-arg: "1" } } } }',
      { path: "cluster.mesos.image.build.args.my-arg", kind: "invalid", message: /"my-arg"/ },
    ],
    [
      "with an invalid base image name",
      'mesos: { version: 1.9.0, image: { installTree: { folder: b, base: «"Ubuntu:22.04" } } }',
      { path: "cluster.mesos.image.installTree.base", kind: "invalid", message: /valid image/ },
    ],
    [
      "for ZooKeeper that comes from an install tree",
      "mesos: 1.9.0\nzookeeper: { image: { «installTree: b } }",
      { path: "cluster.zookeeper.image.installTree", kind: "unknown-key" },
    ],
    [
      "without {version} if masters and agents have different versions",
      "mesos: { version: 1.9.0, image: «{ archive: mesos.tar } }\nagents: [{ version: 1.8.1 }]",
      { path: "cluster.mesos.image", kind: "invalid", message: /Mesos 1\.9\.0, 1\.8\.1/ },
    ],
  ];
  for (const [title, keys, expected] of refused) {
    it(`rejects an image ${title}`, () => assertRefused(cluster, clusterFile(keys), expected));
  }

  it("requires a {version} placeholder if an axis has several Mesos versions", () => {
    const message = /Mesos 1\.9\.0, 1\.10\.0.*\{version\}/;
    for (const image of [
      "«my/mesos:latest",
      "«{ custom: { repository: my/mesos, tag: latest } }",
      "«{ archive: mesos.tar }",
      '«{ build: { context: ., args: { A: "1" } } }',
      "«{ installTree: { folder: build } }",
    ])
      assertRefused(matrix, matrixText(image), { path: "cluster.mesos.image", kind: "invalid", message });
    assertRefused(matrix, matrixText("«{ archive: a.tar }", 'mesos: ">=1.7 latest-patch"'), {
      path: "cluster.mesos.image",
      kind: "invalid",
      message: /and \d+ more/,
      remedy: /\{version\}/,
    });
  });

  it("does not require {version} if all nodes that use the image have the same version", () => {
    assert.equal(matrix(matrixText("{ archive: mesos.tar }", 'mesos: ["1.9.0"]')).cells.length, 1);
    assert.equal(matrix(matrixText('{ archive: "m-{version}.tar" }')).cells.length, 2);
    // The masters' image needs no {version} placeholder, because the axis changes only the agents' version.
    const masters = 'masters: { version: "1.9.0", image: { archive: m.tar } }';
    const text = matrixText(
      "simulator",
      'agents.*.version: ["1.8.0", "1.9.0"]',
      `, ${masters}, agents: [{}]`,
    );
    assert.equal(matrix(text).cells.length, 2);
  });

  it("requires {version} in the ZooKeeper image if an axis has several ZooKeeper versions", () => {
    const rest = ", zookeeper: { image: «{ archive: zk.tar } }";
    assertRefused(matrix, matrixText("simulator", 'mesos: ["1.9.0"], zookeeper: ["3.8", "3.9"]', rest), {
      path: "cluster.zookeeper.image",
      kind: "invalid",
      message: /ZooKeeper 3\.8, 3\.9/,
      remedy: /\{version\}/,
    });
  });
});

describe('the "mesos.commit" key', () => {
  const image = 'image: { installTree: "builds/{version}" }';

  it("replaces {version} in the image name with the commit rather than the base version", () => {
    const { masters, agents } = clusterText(`mesos: { commit: "c1b42f79d157", base: master, ${image} }`);
    assert.equal(masters.version, "master");
    assert.equal(masters.commit, "c1b42f79d157");
    assert.deepEqual(agents[0]?.image, {
      kind: "installTree",
      folder: "builds/c1b42f79d157",
      base: undefined,
    });
  });

  it("does not apply to an agent group that sets its own version", () => {
    const keys = `mesos: { commit: "c1b42f79d157", base: master, ${image} }\nagents: [{ version: 1.11.0 }]`;
    const { agents } = clusterText(keys);
    assert.equal(agents[0]?.commit, undefined);
    assert.equal(agents[0]?.version, "1.11.0");
  });

  it("can be used as a matrix axis", () => {
    const text = matrixText(
      '{ archive: "m-{version}.tar" }, base: master',
      'mesos.commit: ["abcdef1", "abcdef2"]',
    );
    const files = matrix(text).cells.map(({ cluster: { masters } }) => masters.image);
    assert.deepEqual(files, [
      { kind: "archive", file: "m-abcdef1.tar" },
      { kind: "archive", file: "m-abcdef2.tar" },
    ]);
  });

  const refused: readonly (readonly [string, string, Expected])[] = [
    [
      "that is not a hash",
      `mesos: { commit: «HEAD, base: master, ${image} }`,
      { path: "cluster.mesos.commit", kind: "invalid", message: /"HEAD"/, remedy: /rev-parse/ },
    ],
    [
      "in upper case",
      `mesos: { commit: «ABCDEF1, base: master, ${image} }`,
      { path: "cluster.mesos.commit", kind: "invalid", message: /./ },
    ],
    [
      "that YAML reads as a number",
      `mesos: { commit: «0123456, base: master, ${image} }`,
      { path: "cluster.mesos.commit", kind: "wrong-type" },
    ],
    [
      "without a base version",
      `mesos: { «commit: abcdef1, ${image} }`,
      { path: "cluster.mesos.commit", kind: "invalid", message: /endpoints.*abcdef1/, remedy: /base:/ },
    ],
    [
      "together with a version",
      `mesos: { commit: abcdef1, «version: 1.9.0, ${image} }`,
      { path: "cluster.mesos.version", kind: "invalid", message: /both/, remedy: /base: "1\.9\.0"/ },
    ],
    [
      "with a vendor's image",
      "mesos: { commit: abcdef1, base: master, «image: mesosphere }",
      {
        path: "cluster.mesos.image",
        kind: "invalid",
        message: /"mesosphere".*contain/,
        remedy: /installTree/,
      },
    ],
    [
      "with the default image",
      "mesos: { «commit: abcdef1, base: master }",
      { path: "cluster.mesos.commit", kind: "invalid", message: /default image/, remedy: /installTree/ },
    ],
  ];
  for (const [title, keys, expected] of refused) {
    it(`rejects a commit ${title}`, () => assertRefused(cluster, clusterFile(keys), expected));
  }

  it("leaves a flag that the commit's base version lacks to the image", () => {
    const keys = `mesos: { commit: abcdef1, base: "1.4.0", ${image} }\nagents: [{ flags: { zk_session_timeout: 2secs } }]`;
    assert.deepEqual(cluster(clusterFile(keys)).agents[0]?.flags, { zk_session_timeout: "2secs" });
  });
});

describe('the "registry" key', () => {
  it("accepts a registry address, with or without a login", () => {
    assert.deepEqual(clusterText('mesos: 1.9.0\nregistry: "127.0.0.1:5000/mirror"').registry, {
      address: "127.0.0.1:5000/mirror",
      login: undefined,
    });
    const login = "{ address: r.example.com, username: robot, password: { secret: { env: PW } } }";
    assert.deepEqual(clusterText(`mesos: 1.9.0\nregistry: ${login}`).registry, {
      address: "r.example.com",
      login: { username: "robot", password: { secret: { env: "PW" } } },
    });
  });

  it("takes its password from a stack's encrypted config", () => {
    const keys =
      "mesos: 1.9.0\nregistry: { address: r.example.com, username: robot, password: { secure: abc } }";
    const { registry } = stack(stackFile(keys), { registry: { password: "clear" } });
    assert.deepEqual(registry?.login?.password, { secret: { value: "clear" } });
  });

  const refused: readonly (readonly [string, string, Expected])[] = [
    [
      "with a scheme",
      'registry: «"https://r.example.com/"',
      { path: "cluster.registry", kind: "invalid", message: /is a URL/, remedy: /write r\.example\.com/ },
    ],
    [
      "without a host",
      "registry: «mirror",
      { path: "cluster.registry", kind: "invalid", message: /not.*registry/, remedy: /r.*example\.com/ },
    ],
    [
      "without a password",
      "registry: «{ address: r.example.com, username: robot }",
      { path: "cluster.registry", kind: "invalid", message: /no password/, remedy: /secret/ },
    ],
    [
      "with a colon in its user name",
      "registry: { address: r.example.com, username: «'a:b', password: { secret: { env: A } } }",
      { path: "cluster.registry.username", kind: "invalid", message: /valid login/, remedy: /colon/ },
    ],
  ];
  for (const [title, keys, expected] of refused) {
    it(`rejects a registry ${title}`, () =>
      assertRefused(cluster, clusterFile(`mesos: 1.9.0\n${keys}`), expected));
  }

  it("rejects a clear-text password without printing it", () => {
    const keys = "mesos: 1.9.0\nregistry: { address: r.example.com, username: robot, password: «hunter-22 }";
    assertRefused(cluster, clusterFile(keys), {
      path: "cluster.registry.password",
      kind: "invalid",
      message: /^(?!.*hunter).*clear text/,
      remedy: /^(?!.*hunter).*secret/,
    });
  });
});

describe("an image named as in Docker", () => {
  const digest = `sha256:${"ab".repeat(32)}`;
  const referenceOf = (image: { readonly kind: string } | undefined): string => {
    assert.ok(image !== undefined && "repository" in image && "tag" in image, JSON.stringify(image));
    return `${String(image.repository)}:${String(image.tag)}`;
  };

  for (const [written, reference] of [
    ["my/mesos:{version}", "my/mesos:1.11.0"],
    ["mesos:{version}-ubuntu", "mesos:1.11.0-ubuntu"],
    ["localhost:5000/mesos-{version}", "localhost:5000/mesos-1.11.0:latest"],
    [`my/mesos@${digest}`, `my/mesos@${digest}`],
    [`my/mesos:{version}@${digest}`, `my/mesos:1.11.0@${digest}`],
  ] as const)
    it(`reads ${written.slice(0, 34)} in a file and from --image`, () => {
      const spec = clusterText(`mesos: { version: "1.11.0", image: "${written}" }`);
      assert.equal(referenceOf(spec.masters.image), reference);
      assert.equal(referenceOf(spec.agents[0]?.image), reference);
      assert.deepEqual(defaultCluster({ version: "1.11.0", image: written }).masters, spec.masters);
    });

  it("gives the same cluster as the long form, so that rewriting it replaces nothing", () => {
    const withImages = (image: (name: string) => string): ClusterSpec =>
      clusterText(`mesos: { version: "1.11.0", image: ${image("mesos")} }
agents: [{ version: "1.10.0", image: ${image("agent")} }]
zookeeper: { version: "3.6", image: ${image("zookeeper")} }
marathon: { version: "1.8.244", image: ${image("marathon")} }
mesosDns: { version: "0.6.0", image: ${image("dns")} }
loadBalancer: { version: "2.6", image: ${image("balancer")}, command: [serve] }
allow: [mesos-dns-no-state]`);
    assert.deepEqual(
      withImages((name) => `"my/${name}:{version}"`),
      withImages((name) => `{ custom: { repository: my/${name}, tag: "{version}" } }`),
    );
  });

  it("brings an unlisted version, a commit and a second build of a release", () => {
    const { cells } = matrix(
      matrixText(
        '"my/mesos:{version}"',
        'mesos: ["1.11.0", "1.12.0-rc1", { commit: c1b42f79d157, base: "1.11.0" }, { version: "1.11.0", image: "my/fork:1" }]',
      ),
    );
    assert.deepEqual(
      cells.map((cell) => [cell.coordinates.mesos, referenceOf(cell.cluster.masters.image)]),
      [
        ["1.11.0", "my/mesos:1.11.0"],
        ["1.12.0-rc1", "my/mesos:1.12.0-rc1"],
        ["1.11.0+c1b42f79d157", "my/mesos:c1b42f79d157"],
        ["1.11.0+custom", "my/fork:1"],
      ],
    );
  });

  it("gives each cell's test the image of its version", () => {
    const { cells, test } = matrix(
      matrixText("apache").replace("test: {", 'test: { image: "my/tests:{version}",'),
    );
    assert.deepEqual(
      cells.map((cell) => testImageOf(test, cell.cluster)),
      ["my/tests:1.9.0", "my/tests:1.10.0"],
    );
  });

  for (const image of [
    "my/mesos:1.9.0",
    `my/mesos@${digest}`,
    "my/Mesos:{version}",
    "my/mesos:{tag}",
    "https://my/mesos:{version}",
    "apach",
  ])
    it(`refuses ${image.slice(0, 26)} for two versions`, () => {
      assert.deepEqual(
        mistakes(() => matrix(matrixText(`"${image}"`))),
        [`cluster.mesos.image: ${image === "apach" ? "unknown-value" : "invalid"}`],
      );
    });
});
