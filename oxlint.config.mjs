import { defineConfig } from "oxlint";

// The layers, lowest first. A layer may import only from itself and from lower layers.
const rooms = ["mesos", "config", "plan", "engine", "readiness", "components", "automation"];
// The layers inside automation/.
const below = (group, names) => names.split(" ").map((name) => `${group}/${name}`);
const folders = [
  "system",
  ...below("clusters", "pulumi inventory images hosts checks security access removal change warm"),
  ...["observation/exchange", "report", ...below("observation", "recorder claims evidence")],
  ...["worker", "drills", "runs", "operations", "doctor", "explain", "preview", "terminal", "library", "cli"],
];
const impure = ["@pulumi/*", "child_process", "node:child_process", "node:http", "node:net", "node:os"];

// Restricted imports: some modules are reserved for the planner and others for the state reader (see CONTRIBUTING.md).
const planning = [
  {
    regex: "(^|/)change/prepare(\\.js)?$",
    message: "Call planChange: only automation/clusters/change/change.ts prepares a cluster.",
  },
];
const planningNextDoor = [{ ...planning[0], regex: "^\\./prepare(\\.js)?$" }];
const reading = [
  {
    regex: "/(stack-state|cluster-record|program-state|state-check)(\\.js)?$",
    importNames: ["privateState", "recordedPlan", "ownState", "checkState"],
    message: "Call readDeployed: only automation/clusters/inventory/deployed.ts reads what is deployed.",
  },
];

const processes = {
  regex: "^(node:)?child_process$",
  allowTypeImports: true,
  message: "Call runProgram or startProgram: only engine/program.ts starts processes.",
};

// One module holds a cluster, and one function removes it.
const removing = {
  regex: "(^|/)(down|removal|engine-labels|stack-state)(\\.js)?$",
  importNames: ["takeDown", "forgetCluster", "removeEverywhere", "removeLeftovers", "removeStack"],
  message: "Call removeCluster: only automation/clusters/removal/remove.ts removes a cluster.",
};
const locking = {
  regex: "/lock-file(\\.js)?$",
  importNames: ["takeLock", "freeLock", "waitForLock"],
  message: "Call holdCluster: only automation/clusters/inventory/holds/hold.ts locks a cluster.",
};
const expiring = {
  regex: "/expiry(\\.js)?$",
  importNames: ["cellExpiry"],
  message:
    "Call newOwnership: only automation/clusters/inventory/ownership.ts decides how long a temporary cluster lives.",
};
const owning = [removing, locking, expiring];
const stateFiles = {
  regex: "/state-files(\\.js)?$",
  message: "Call stack-state.ts or stack-lock.ts: nothing else knows Pulumi's files.",
};
const restricted = [...planning, ...reading, ...owning, processes, stateFiles];
const allowing = (...patterns) => restricted.filter((pattern) => !patterns.includes(pattern));

// A later override replaces the patterns of an earlier override, so each must list every pattern that applies.
const never = (files, patterns, reserved = restricted) => ({
  files: [files].flat(),
  rules: { "no-restricted-imports": ["error", { patterns: [...patterns, ...reserved] }] },
});

const from = (room, rest, packages = []) => [
  {
    group: rest.flatMap((other) => [`**/${other}/*`, `**/${other}/**`]),
    message: `${room} may not import from these rooms: arrows point one way (CONTRIBUTING.md).`,
  },
  ...(packages.length > 0
    ? [{ group: packages, message: `${room} is pure: no Pulumi, no processes, no network.` }]
    : []),
];

// A relative path names a folder's group only if it comes from outside that group.
const inside = (folder) => [
  ...from("automation", ["packages", "bridge", "docker-proxy"]),
  {
    regex: `^(\\.\\./)+(${folders
      .slice(folders.indexOf(folder) + 1)
      .map((name) => name.replace(/^(.*\/)/, "($1)?"))
      .join("|")})/`,
    message: "Arrows point one way inside automation/, too (CONTRIBUTING.md).",
  },
];

/** Gives some files of a folder in automation/ their own reserved imports. */
const within = (folder, files, reserved, more = []) =>
  never(`automation/${folder}/${files}.ts`, [...inside(folder), ...more], reserved);

/** What a Pulumi program loads from legacy/ may use only the lowest folders of automation/. */
const belowRuns = (rest) => {
  const higher = folders.filter((name) => !/^(system|clusters)/.test(name));
  return [
    ...from("legacy", [...rest, ...higher.map((name) => `automation/${name}`), "packages"]),
    { regex: "^\\.\\./api/", message: "Only the library and the terminal import legacy/api/." },
  ];
};

const legacyFor = (room) => ({
  regex: room === "plan" ? "/legacy/(api/|resources/|data/[^/]*$)" : "/legacy/",
  message: "Below components/, only plan/ imports from legacy/, and only legacy/data/plans/.",
});

const noExit = {
  object: "process",
  property: "exit",
  message: "Return an exit code; finally blocks must run.",
};

const on = (prefix, names) =>
  Object.fromEntries(names.split(/\s+/).map((name) => [`${prefix}${name}`, "error"]));

export default defineConfig({
  plugins: ["typescript", "import"],
  categories: { correctness: "off" },
  options: { typeAware: true, reportUnusedDisableDirectives: "error", maxWarnings: 0 },
  ignorePatterns: ["dist/**", "**/*.mjs", "examples/frameworks/*/{.venv,.env,target}/**"],
  rules: on(
    "",
    `constructor-super for-direction getter-return no-async-promise-executor no-case-declarations no-class-assign
     no-compare-neg-zero no-cond-assign no-const-assign no-constant-binary-expression no-constant-condition
     no-control-regex no-debugger no-delete-var no-dupe-class-members no-dupe-else-if no-dupe-keys no-duplicate-case
     no-empty no-empty-character-class no-empty-pattern no-empty-static-block no-ex-assign no-extra-boolean-cast
     no-fallthrough no-func-assign no-global-assign no-import-assign no-invalid-regexp no-irregular-whitespace
     no-loss-of-precision no-misleading-character-class no-new-native-nonconstructor no-nonoctal-decimal-escape
     no-obj-calls no-prototype-builtins no-regex-spaces no-self-assign no-setter-return no-shadow-restricted-names
     no-sparse-arrays no-this-before-super no-unassigned-vars no-unexpected-multiline no-unreachable no-unsafe-finally
     no-unsafe-negation no-unsafe-optional-chaining no-unused-labels no-unused-private-class-members no-unused-vars
     no-useless-assignment no-useless-backreference no-useless-catch no-useless-escape no-with preserve-caught-error
     require-yield use-isnan valid-typeof`,
  ),
  overrides: [
    {
      files: ["**/*.ts"],
      rules: {
        ...on(
          "",
          `no-array-constructor no-console no-empty-function no-unused-expressions no-useless-constructor no-var
           prefer-const prefer-rest-params prefer-spread`,
        ),
        ...on(
          "typescript/",
          `adjacent-overload-signatures array-type await-thenable ban-tslint-comment class-literal-property-style
           consistent-generic-constructors consistent-indexed-object-style consistent-type-assertions
           consistent-type-definitions dot-notation no-array-delete no-base-to-string no-confusing-non-null-assertion
           no-deprecated no-duplicate-enum-values no-duplicate-type-constituents no-dynamic-delete
           no-empty-object-type no-explicit-any no-extra-non-null-assertion no-extraneous-class no-floating-promises
           no-for-in-array no-generated-empty-object-type no-implied-eval no-inferrable-types no-invalid-void-type
           no-meaningless-void-operator no-misused-new no-misused-promises no-misused-spread no-mixed-enums no-namespace
           no-non-null-asserted-nullish-coalescing no-non-null-asserted-optional-chain no-non-null-assertion
           no-redundant-type-constituents no-require-imports no-this-alias no-unnecessary-boolean-literal-compare
           no-unnecessary-condition no-unnecessary-template-expression no-unnecessary-type-arguments
           no-unnecessary-type-assertion no-unnecessary-type-constraint no-unnecessary-type-conversion
           no-unnecessary-type-parameters no-unsafe-argument no-unsafe-assignment no-unsafe-call
           no-unsafe-declaration-merging no-unsafe-enum-comparison no-unsafe-function-type no-unsafe-member-access
           no-unsafe-return no-unsafe-unary-minus no-useless-default-assignment no-wrapper-object-types
           non-nullable-type-assertion-style only-throw-error prefer-as-const prefer-find prefer-for-of
           prefer-function-type prefer-includes prefer-literal-enum-member prefer-namespace-keyword
           prefer-nullish-coalescing prefer-optional-chain prefer-promise-reject-errors prefer-reduce-type-parameter
           prefer-regexp-exec prefer-return-this-type prefer-string-starts-ends-with related-getter-setter-pairs
           require-await switch-exhaustiveness-check triple-slash-reference unbound-method unified-signatures
           use-unknown-in-catch-callback-variable`,
        ),
        "typescript/ban-ts-comment": ["error", { minimumDescriptionLength: 10 }],
        "typescript/no-confusing-void-expression": ["error", { ignoreArrowShorthand: true }],
        "typescript/restrict-plus-operands": [
          "error",
          {
            ...{ allowAny: false, allowBoolean: false, allowNullish: false },
            ...{ allowNumberAndString: false, allowRegExp: false },
          },
        ],
        "typescript/restrict-template-expressions": ["error", { allowNumber: true, allowBoolean: true }],
        "typescript/return-await": ["error", "error-handling-correctness-only"],
        "no-restricted-properties": ["error", noExit],
      },
    },
    {
      files: ["index.ts", "automation/**/*.ts", "legacy/**/*.ts"],
      excludeFiles: ["automation/clusters/inventory/deployed.ts"],
      rules: {
        "no-restricted-properties": [
          "error",
          noExit,
          { property: "exportStack", message: reading[0].message },
        ],
      },
    },
    {
      // Every feature touches these paths, which should go on reading from top to bottom.
      files: [
        "automation/runs/{cell,attempt}/**/*.ts",
        "automation/{cli/cluster,operations,clusters/change}/{up,up-test,abandoned}.ts",
      ],
      rules: { complexity: ["error", 15] },
    },
    {
      files: ["**/*.js"],
      env: { node: true, commonjs: true, mocha: true },
      rules: { "no-undef": "error", "no-redeclare": "error" },
    },
    {
      // These scripts run in a browser. The type checker already catches undefined names in them.
      files: ["images/mesos/page/*.js"],
      rules: { "no-undef": "off" },
    },
    {
      files: [
        "index.ts",
        ...[...rooms, "legacy"].map((room) => `${room}/**/*.ts`),
        "packages/simulator/src/**/*.ts",
        "images/**/*.ts",
      ],
      rules: { "import/no-cycle": ["error", { ignoreExternal: true, ignoreTypes: false }] },
    },
    ...rooms.map((room, i) =>
      never(`${room}/**/*.ts`, [
        ...from(room, [...rooms.slice(i + 1), "packages", "bridge", "docker-proxy"], i < 3 ? impure : []),
        ...(i < rooms.indexOf("components") ? [legacyFor(room)] : []),
      ]),
    ),
    ...folders.slice(0, -1).map((folder) => never(`automation/${folder}/**/*.ts`, inside(folder))),
    never("engine/program.ts", from("engine", rooms.slice(4)), []),
    never("config/compose/run.ts", from("config", rooms.slice(2)), []),
    never("index.ts", []),
    within("clusters/change", "*", restricted, planningNextDoor),
    within("clusters/change", "change", allowing(...planning)),
    // The steps of a removal. A reset removes a held cluster's containers in the same way.
    within("clusters/removal", "{remove,down,removal,without-state}", allowing(removing)),
    within("clusters/warm", "reset", allowing(removing)),
    within("clusters/inventory", "ownership", allowing(expiring)),
    within("clusters/inventory", "{holds/hold,login-files}", allowing(locking)),
    // These lock something other than a cluster: an image build, an upload, a run's folder, and the caretakers' slots.
    within("clusters/pulumi", "plugins", allowing(locking)),
    within("clusters/images", "{one-builder,upload/spool}", allowing(locking)),
    within("runs", "run-context", allowing(locking)),
    within("clusters/warm", "{slots,caretaker-main}", allowing(locking)),
    // The steps of `findCluster`, and what reads resource names and providers, which exist even without a plan.
    within("clusters/inventory", "{deployed,find-stack,reconcile,resource-history}", allowing(...reading)),
    within("clusters/pulumi", "{stack-state,stack-lock}", allowing(stateFiles)),
    never("legacy/api/*.ts", from("legacy", ["packages"])),
    never("legacy/resources/*.ts", belowRuns([]), allowing(...reading)),
    never("legacy/data/*.ts", belowRuns(["components", "resources"])),
    never("legacy/data/locks.ts", belowRuns(["components", "resources"]), allowing(locking)),
    never("legacy/data/plans/*.ts", from("legacy/data/plans", [...rooms.slice(3), "packages"], impure)),
    never(
      "packages/simulator/{src,bench}/**/*.ts",
      from("the simulator", [...rooms.slice(1), "bridge", "docker-proxy"]),
      [],
    ),
    never("images/load-balancer/bridge/**/*.ts", from("the bridge", [...rooms, "packages"]), []),
    never(
      ["images/docker-tasks/docker-proxy/**/*.ts", "images/leader/proxy/**/*.ts"],
      from("the proxy", [...rooms, "packages"]),
      [],
    ),
    {
      files: ["mesos/**/*.ts", "config/**/*.ts", "plan/**/*.ts", "legacy/data/plans/*.ts"],
      excludeFiles: ["config/load.ts", "config/compose/run.ts"],
      rules: {
        "no-restricted-globals": ["error", "process", "Date"],
        "no-restricted-properties": ["error", { object: "Date", property: "now" }],
      },
    },
    {
      files: ["test/**/*.ts", "packages/simulator/test/**/*.ts"],
      rules: { "typescript/no-non-null-assertion": "off" },
    },
  ],
});
