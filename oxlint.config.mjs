import { defineConfig } from "oxlint";

const product = ["index.ts", "{core,components,automation,legacy}/**/*.ts"];

// Restricted imports: some modules are reserved for the readers of stored data (see CONTRIBUTING.md).
const reading = [
  {
    regex: "/(stack-state|cluster-record|program-state|state-check)(\\.js)?$",
    importNames: ["privateState", "recordedPlan", "ownState", "checkState"],
    message: "Call readDeployed: only core/inventory/deployed.ts reads what is deployed.",
  },
];

const oldCode = {
  regex: "(^|/)legacy/",
  message: "Convert old data where it is read: only its readers import legacy/.",
};

const processes = {
  regex: "^(node:)?child_process$",
  allowTypeImports: true,
  message: "Call runProgram or startProgram: only core/system/program.ts starts processes.",
};

// One module holds a cluster, and one function removes it.
const removing = {
  regex: "(^|/)(remove-cluster|clean-hosts|engine-labels|stack-state)(\\.js)?$",
  importNames: ["deleteStackAndRecord", "removeEverywhere", "removeLeftovers", "removeStack"],
  message: "Call removeCluster: only automation/clusters/removal/remove-cluster.ts removes a cluster.",
};
const locking = {
  regex: "/lock-file(\\.js)?$",
  importNames: ["takeLock", "freeLock", "waitForLock"],
  message: "Call holdCluster: only core/records/holds/hold.ts locks a cluster.",
};
const expiring = {
  regex: "/expiry(\\.js)?$",
  importNames: ["cellExpiry"],
  message: "Call newOwnership: only core/lifetime/ownership.ts decides how long a temporary cluster lives.",
};
const owning = [removing, locking, expiring];
const stateFiles = {
  regex: "/state-files(\\.js)?$",
  message: "Call stack-state.ts or stack-lock.ts: nothing else knows Pulumi's files.",
};
const restricted = [...reading, oldCode, ...owning, processes, stateFiles];

// A later override replaces the patterns of an earlier override, so each must list every pattern that applies.
const never = (files, patterns) => ({
  files: [files].flat(),
  rules: { "no-restricted-imports": ["error", { patterns }] },
});

/** Lifts some of the restrictions for these files. */
const allow = (files, ...lifted) =>
  never(
    files,
    restricted.filter((pattern) => !lifted.includes(pattern)),
  );

/** For the programs that are bundled into images. */
const standalone = (...allowed) => ({
  group: [
    ...["core", "components", "automation", "legacy", "packages"].map((folder) => `../**/${folder}/**`),
    ...allowed.flatMap((folder) => [`!../**/${folder}`, `!../**/${folder}/**`]),
  ],
  message: "This program runs inside an image, and must not import the product.",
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
  jsPlugins: ["./packages/toolchain/lint/boundaries.js"],
  categories: { correctness: "off" },
  options: { typeAware: true, reportUnusedDisableDirectives: "error", maxWarnings: 0 },
  // The walkthrough is a package of its own, so its import of mesos-matrix resolves only after `npm install`.
  ignorePatterns: [
    "dist/**",
    "examples/walkthrough/**",
    "**/*.mjs",
    "examples/frameworks/*/{.venv,.env,target}/**",
  ],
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
      files: product,
      excludeFiles: ["core/inventory/deployed.ts"],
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
        "automation/{cli/cluster,operations,clusters/update}/{up,up-test,abandoned}.ts",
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
      files: [...product, "packages/simulator/src/**/*.ts", "images/**/*.ts"],
      rules: { "import/no-cycle": ["error", { ignoreExternal: true, ignoreTypes: false }] },
    },
    { files: product, rules: on("own/", "imports pure one-assignment") },
    never(product, restricted),
    allow("core/system/program.ts", processes),
    allow("core/config/compose/run.ts", processes),
    allow("core/config/stack/evaluation.ts", processes),
    // The steps of a removal. A reset removes a held cluster's containers in the same way.
    allow("automation/clusters/removal/{remove-cluster,clean-hosts,forget-host,without-state}.ts", removing),
    allow("automation/clusters/warm/reset.ts", removing),
    allow("core/lifetime/ownership.ts", expiring),
    allow("core/records/login-files.ts", locking),
    // These lock something other than a cluster: an image build, an upload, a run's folder, ports, and the caretakers' slots.
    allow(
      [
        "core/system/reservation.ts",
        "core/pulumi/plugins.ts",
        "core/images/one-builder.ts",
        "core/images/upload/spool.ts",
        "automation/runs/run-context.ts",
        "automation/clusters/warm/{slots,caretaker-main}.ts",
      ],
      locking,
    ),
    // The steps of `findCluster`.
    allow("core/inventory/find-stack.ts", ...reading),
    // The readers of stored data.
    allow("core/inventory/{declarations,deployed,reconcile,resource-history}.ts", oldCode, ...reading),
    allow("core/records/holds/hold.ts", locking),
    allow(
      [
        "core/records/{cluster-record,warm-record}.ts",
        "core/inventory/stored-plans.ts",
        "components/program/{gcp-settings,plan-recovery}.ts",
        "core/images/sources/build-inputs.ts",
        "core/images/sources/install-tree/install-tree.ts",
        "automation/report/warnings.ts",
      ],
      oldCode,
    ),
    allow("core/pulumi/stack-lock.ts", stateFiles),
    allow("core/pulumi/stack-state.ts", stateFiles, oldCode),
    never("packages/simulator/{src,bench}/**/*.ts", [standalone("core/base", "core/mesos")]),
    never("images/{load-balancer/bridge,docker-tasks/docker-proxy,leader/proxy}/**/*.ts", [standalone()]),
    {
      files: ["test/**/*.ts", "packages/simulator/test/**/*.ts"],
      rules: { "typescript/no-non-null-assertion": "off" },
    },
  ],
});
