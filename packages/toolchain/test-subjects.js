// @ts-check
// The tests that a change calls for, besides those of `npm run check`, which every change gets.
"use strict";

/** Selects the test files of any tier but unit whose names start with one of these words. @param {string} words */
const named = (words) =>
  new RegExp(`^test/(integration|e2e|release|soak)/(${words.replaceAll(" ", "|")})[^/]*$`);

/** The main uses, once each. */
const quick = ["pulumi", "mesos"];
const drills = [
  named("drill message-drills mistakes secrets-in-drills"),
  "drills",
  "sweeps",
  "framework-drills",
];
const engines = [
  named("current-machine docker-api docker-queries engine- newer-engine"),
  "podman",
  "docker-29",
  "current",
];
const hosts = [
  named("host healthy-cluster ssh- shared-logins login-keys prepared-hosts replaced-machine"),
  "gcp",
];
const uploads = [named("delivery upload"), "docker-29", "gcp"];
const services = named("marathon services load-balancer full-cluster hosts-services");
const containers = named("containers test-service own-mesos upgrade-containers");
const stored = [named("stored"), "released-stacks"];

/**
 * A file gets the suites and test files of every key that its path starts with. Every source folder needs a key, its
 * own or a parent's, and every test file must be selected by one. A test's own helpers need none.
 * @type {Record<string, (string | RegExp)[]>}
 */
const subjects = {
  ".ci/": ["install"],
  ".github/": ["install"],
  "Pulumi.": ["mesos", named("full-cluster"), "released-stacks"],
  "action.yml": ["install"],
  "index.ts": [...quick, ...stored, named("stack-config")],
  "package.json": [named("package ci-install"), "install"],
  "package-lock.json": [
    ...quick,
    "e2e",
    "integration",
    "components",
    "simulator",
    "api",
    "install",
    "released-stacks",
  ],
  tsconfig: [...quick, "api"],

  "automation/": quick,
  "automation/cli/": [named("bad-input check")],
  "automation/cli/cluster/": [named("up\\. owner robust housekeeping kill")],
  "automation/cli/info/build-tools/": [named("build-tools"), "build-tools"],
  "automation/cli/info/compose": [named("compose")],
  "automation/cli/matrix/": [named("run report bisect")],
  "automation/clusters/access/": [named("access browser other-network relay")],
  "automation/clusters/change/": [...stored, named("up accidents library-updates subnet-race costs")],
  "automation/clusters/checks/": [named("host-facts workplace namesakes subnet-race")],
  "automation/clusters/checks/engine-": engines,
  "automation/clusters/hosts/": [...hosts, named("gcp- pool other-machine")],
  "automation/clusters/images/": [named("image own-images unused-images"), "images"],
  "automation/clusters/images/build/": engines,
  "automation/clusters/images/deliver": uploads,
  "automation/clusters/images/emulation": ["arm64"],
  "automation/clusters/images/libmesos/": [named("jvm"), "libmesos"],
  "automation/clusters/images/node-base": ["install", "arm64"],
  "automation/clusters/images/platform": [named("platforms"), "arm64"],
  "automation/clusters/images/registry/": ["old-images"],
  "automation/clusters/images/sources/": [
    named("candidate clusterd-image install-tree maven zookeeper-releases"),
  ],
  "automation/clusters/images/sources/apache/": [named("apache-"), "releases"],
  "automation/clusters/images/upload/": uploads,
  "automation/clusters/inventory/": [
    ...stored,
    named("housekeeping namesakes owner shared-backend program-expiry"),
  ],
  "automation/clusters/pulumi/": [
    ...stored,
    named(
      "accidents locked-stack moved-helpers plugin-downloads protected pulumi- shared-backend stack-state storage",
    ),
  ],
  "automation/clusters/removal/": [
    named("protected removal robust down- housekeeping namesakes storage gcp-away forgotten-processes"),
    "released-stacks",
  ],
  "automation/clusters/security/": [named("secured"), "secured", "released-stacks"],
  "automation/clusters/warm/": [named("reuse reset"), "pairs", "warm"],
  "automation/doctor/": [named("host-facts workplace"), "podman"],
  "automation/drills/": drills,
  "automation/drills/gate/": ["tls"],
  "automation/library/": [named("library own-program package scripts"), "components", "api"],
  "automation/library/lending/": [named("lend fixtures")],
  "automation/observation/claims/": drills,
  "automation/observation/evidence/": [
    named("evidence causes recorded-causes first-failures"),
    "differences",
  ],
  "automation/observation/exchange/": [
    named("exchange recorded-causes request-log"),
    "differences",
    "frameworks-twice",
  ],
  "automation/observation/exchange/capture/tls/": [named("secured\\."), "tls", "secured"],
  "automation/observation/recorder/": [named("exchange untested verdicts"), "pairs", "tls"],
  "automation/operations/": [named("up owner kill")],
  "automation/preview/": [named("preview ci-preview own-program")],
  "automation/report/": [named("report"), "api", "pairs"],
  "automation/runs/": [named("run\\. pairs"), "pairs"],
  "automation/runs/baselines/": [named("message-drills"), "sweeps", "framework-drills"],
  "automation/runs/bisect/": [named("bisect")],
  "automation/runs/cell/": [named("verdicts early-verdict interruption")],
  "automation/runs/cell/companions/containers": [containers],
  "automation/runs/cell/companions/drill": drills,
  "automation/runs/cell/companions/upgrade": [named("upgrade")],
  "automation/runs/hide-secrets": [named("secrets")],
  "automation/runs/junit/": [named("build-tools"), "build-tools"],
  "automation/runs/scheduling/": [named("schedule look-ahead")],
  "automation/runs/test/": [named("test-command test-service test-files-owner")],
  "automation/runs/watch/": [named("watch")],
  "automation/system/": [named("full-disk interruption owner")],
  "automation/terminal/": [named("interruption")],
  "automation/worker": [named("interruption costs")],
  "bench/": ["types"],
  "bin/": ["mesos", named("package"), "install"],
  "components/": [...quick, ...stored, named("library shrink"), "components", "api"],
  "components/apps/": [services],
  "components/hosts/": hosts,
  "components/hosts/scripts/": [named("gcp-startup"), "gcp-boot"],
  "components/user-container": [containers],
  "config/": [...quick, named("bad-input check"), "components", "api", "explore"],
  "config/compose/": [named("compose")],
  "config/containers/": [containers],
  "config/drills/": drills,
  "config/stack/": [named("stack-config")],
  "docs/api/": ["api"],
  "docs/ci.md": [named("ci-"), "install"],
  "docs/getting-started.md": [named("guide")],
  "docs/scripts.md": [named("scripts package")],
  "docs/walkthrough.md": [named("walkthrough")],
  "engine/": quick,
  "engine/docker": engines,
  "engine/podman": ["podman"],
  "engine/relay/": [named("relay other-network")],
  "engine/ssh/": hosts,
  "engine/zookeeper": [named("zookeeper-session reset")],
  "examples/": ["mesos", named("package fixtures")],
  "examples/ci/": [named("ci-"), "install"],
  "examples/marathon/": [named("marathon-example")],
  "examples/containers/": [containers, named("message-drills"), "sweeps"],
  "examples/frameworks/": [named("frameworks jvm"), "frameworks", "framework-drills", "secured"],
  "examples/node-framework/": [named("drills\\. mistakes"), "releases", "drills"],
  "images/": ["mesos", "task-programs", "images", "arm64"],
  "images/docker-tasks/": [named("docker-task"), ...engines],
  "images/drill/": drills,
  "images/leader/": [named("own-mesos"), "tls"],
  "images/load-balancer/": [services],
  "images/mesos/": [named("apache- isolators"), "releases"],
  "images/mesos/jni/": [named("jvm"), "libmesos"],
  "images/mesos/tasks/": ["behaviours", "frameworks"],
  "images/preload/": [named("cgroup-v2"), "tls"],
  "launch/": [...quick, named("package pulumi-"), "install", "current"],
  "mesos/": [
    ...quick,
    named("apache-flags"),
    "components",
    "simulator",
    "releases",
    "simulator-all",
    "explore",
  ],
  "mesos/services/": [services],
  "packages/simulator/": ["simulator", "simulator-all"],
  "packages/simulator/src/": [services],
  "packages/toolchain/": [...quick, named("plain-mocha test-runner setup-proxy cached-images")],
  "packages/toolchain/action/": ["install"],
  "packages/toolchain/api/": ["api"],
  "packages/toolchain/resource-command/": ["command-plugin"],
  "packages/toolchain/setup.js": ["current"],
  "plan/": [...quick, ...stored, "components", "explore"],
  "plan/changes/": [named("preview upgrade\\.")],
  "plan/containers/": [named("agents cni isolators docker-task services")],
  "plan/containers/security": [named("secured"), "secured"],
  "plan/containers/user-containers": [containers],
  "plan/drills/": drills,
  "plan/guards/": [named("accidents namesakes protected stack-state")],
  "plan/hidden/": [named("secrets"), "pairs"],
  "plan/hosts/": hosts,
  "readiness/": [...quick, named("agents closed-endpoints failover services shrink up\\."), "releases"],

  "test/fixtures/clients/": ["simulator-all", "differences"],
  "test/fixtures/stored/": ["components", ...stored],
  "test/helpers/clean-up.ts": [named("test-runner")],
  "test/helpers/docs/": ["unit"],
  "test/helpers/sweeps/": ["unit"],
  "test/lab/": [named("lab hosts\\. pool")],
  "test/lab/podman": ["podman"],
  "test/soak/releases/secured.yaml": ["secured"],
};

module.exports = { subjects };
