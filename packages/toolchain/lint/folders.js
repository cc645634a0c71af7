// @ts-check
// The product's folders, and how they may use each other. CONTRIBUTING.md says what each is about.
"use strict";

/** Marks the model, the tables of facts and the boxes of tools, of which any file may be imported. */
const open = "*";

/**
 * The folders, lowest first, each with its entry files. A folder may import only the entry files of those before it.
 * Before you add an entry, see whether the importer belongs in that folder, or the imported name in the model.
 * @type {Record<string, string>}
 */
const folders = {
  "core/base": open,
  "core/mesos": open,
  "core/validation": open,
  "core/model": open,
  "core/redaction": "filter in-cluster in-file in-json redact values",
  "core/drills": "baseline drill-schema earlier faults message-moment obstacles",
  "core/config": `cluster/cluster-file cluster/cluster-schema cluster/settings compatibility/review
    compatibility/rules compose/file-text compose/into-config compose/overrides compose/request compose/run
    containers/container-settings containers/ignored-keys containers/shared-folders files/build-outputs
    files/file-schema files/files-beside files/json-schema files/load files/mounted-paths flags/closed-acls
    images/image-source matrix/matrix matrix/matrix-of-one-version matrix/upgrade stack/encrypted-values
    stack/evaluation stack/program-config stack/project-config targets/gcp-schema targets/run-on
    targets/target targets/target-rules targets/target-schema yaml/source`,
  "core/placement": `addresses-and-ports crowding fixed-ports gcp host-setups needs placed-nodes port-claims
    ports service-ports`,
  "core/plan": `agent-identity cluster containers/agent-rights containers/app-secrets containers/preload
    containers/presets containers/user-flags containers/zookeeper-members contents generated
    living-containers removal-plans sample-inputs`,
  "core/update": `assessment changes/changed-values changes/changes changes/cluster-removal changes/dangers
    changes/operations changes/stages changes/steps changes/unplanned draft edited-plan existing/existing
    existing/recovered-plan existing/stored-contents keep/keep-unedited keep/notes keep/own-choices
    keep/withheld-features
    losses/consent losses/deletions losses/findings losses/impacts losses/live-apps
    losses/nodes losses/text losses/unseen request rows/values rows/harm rows/rows rows/text work-dirs`,
  "core/launch": open,
  "core/system": open,
  "core/engine": open,
  "core/ssh": "forwarding link login machine-dialer own-address stored-login tunnels",
  "core/connection": `authorized-get failure host-links local-link relay/relay relay/tunnels
    zookeeper-session`,
  "core/observation": "ask command-fault dns judge-user observation observe operator-state stack-traces",
  "core/readiness": `judge prove ready-task/prove reported-version rollout/gone-agents rollout/keeper
    rollout/registry-refusal rollout/rollout rollout/rollout-steps rollout/zookeeper-members
    stop-user-containers`,
  "core/apps": "apply check client guard remove requests",
  "core/pulumi": `backend-choice environment failure locate-stack plugins program-state stack stack-folder
    stack-lock stack-state state state-recovery`,
  "core/records": `cluster-record fault-log holds/hold host-record login-files program-record record-kinds
    warm-record`,
  "core/inventory": `advised-cluster all-engines applied-plan damaged-state declarations deployed
    engine-labels find-cluster find-stack known-clusters labelled-clusters name-reservation namesakes origin
    own-engine reconcile resource-history stack-remains stored-machines unseen-stack`,
  "core/images": `build/build-once copies/cluster-copy copies/differences copies/mounts copies/send
    copies/snapshot copies/volumes copies/watch debian-base deliver from-this-machine libmesos/portable-copy
    on-hosts platform proxy/download registry/look-up registry/pull resolve sources/container-image
    sources/helper-images sources/install-tree/pack task-images unused-images`,
  "core/gcp": "google-apis refusals ssh-rule stamp stamped-resources",
  "core/lifetime": "confirm-garbage garbage lease left-copies ownership planned-expiry",
  "core/hosts": `check forgotten-hosts hosts-of-stack log-in logins machines/connect machines/of-cluster
    neighbours open-ports platform prepare provider-connections reserve-ports restore-firewalls script`,
  "core/checks": `bridge-route capacity docker-client engine-review engine-rights holdings libmesos on-engines
    preloads stopped-nodes subnet`,
  "core/security": "certificates earlier-credentials generated keys passwords",
  "core/change": `abandoned-apps app-images app-ports app-readiness apply apps change danger-text drift
    forgotten-processes leaving-hosts notes prepare-relay resume retire`,
  components: `cluster cluster-args hosts/declare-machines hosts/project/credentials known-value
    nodes/master-turns program/cluster-spec program/preview-notes program/resolve-inputs program/stack-config
    settings/args settings/inputs settings/open-keys`,
  "automation/clusters/access": "access connect endpoints",
  "automation/clusters/removal": `attached clean-hosts deleted-machines forget-host plan-removal
    remove-cluster without-state`,
  "automation/clusters/machines": "machines-stack project",
  "automation/clusters/update": "in-stages program prove-again up",
  "automation/clusters/warm": `blueprint caretaker empty-zookeeper remove-warm shared-clusters signature
    standby-recorders warm-clusters`,
  "automation/observation/exchange": "delivery fields mask message recording",
  "automation/observation/difference": "actions cases compare result rows",
  "automation/report": `agents claims explanation fault-moment formats/json formats/table judged-cell
    reason-labels renderers run-report summary text warnings`,
  "automation/observation/recorder": `capture/connection capture/piped-container capture/protobuf
    capture/tls/handshake capture/translate image message-definitions recording`,
  "automation/drills/claims": `baseline-facts judge ledger monitor outcome/claim outcome/compare
    outcome/footprint outcome/launches outcome/observer outcome/rest outcome/step-outcome outcome/work steps
    visibility witness`,
  "automation/observation/evidence": `causes/other-master crash-loops engine-events evidence facts keep
    own-crashes task-output values-on-nodes`,
  "automation/drills": `actions baseline baselines/coverage baselines/learn clear deliveries earlier
    gate/open journal leader-view moment perform poll problem registry running-cluster with-faults`,
  "automation/worker": "delegate-removal pool protocol serve spawn",
  "automation/runs": `bisect/bisect bisect/earlier-results bisect/series cell/judge cell/run events
    machines/cloud-garbage machines/cloud-pools results/confounders results/differences results/merge
    results/old-runs results/previous-runs results/redact-results results/run-folder results/timeline
    results/verdicts results/withhold run run-options scheduling/order selection/dry-run selection/selection
    test/test-start test/user-containers`,
  "automation/operations": "caller kill logs manual-test start up",
  "automation/doctor": "doctor",
  "automation/explain": "explain",
  "automation/preview": `formats/github-annotations formats/markdown formats/text preview report
    stack-source`,
  "automation/terminal": "interruption logger run-with-progress summary view wrap",
  "automation/library": "lending/lend",
  "automation/cli": "",
  "automation/declarations": "",
};

/** The highest folder that each folder of legacy/ may import. @type {Record<string, string>} */
const legacy = { "legacy/data": "core/change" };

/** The files in this folder and the lower ones are pure, unless their first comment ends with "Impure." */
const lastPure = "core/update";

module.exports = { folders, legacy, lastPure, open };
