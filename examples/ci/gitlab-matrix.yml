# Splits a matrix across three GitLab CI jobs. It needs shell-executor runners with Docker and Node 26.
# `--no` keeps npx from downloading another package of our name if mesos-matrix is not installed.
stages: [cells, report]

cells:
  stage: cells
  parallel: 3
  variables:
    PULUMI_VERSION: 3.280.0
    NODE_USE_ENV_PROXY: "1" # Pulumi's installer ignores https_proxy without this
  before_script:
    - npx --yes pulumi@3.265.0 version # downloads the CLI version set in PULUMI_VERSION
    - export PATH="${PULUMI_HOME:-$HOME/.pulumi}/versions/$PULUMI_VERSION/bin:$PATH"
  script:
    - npm ci
    - npx --no -- mesos-matrix run matrix.yaml --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --retry 1
  after_script:
    # A run that was killed has no report.md, and may not have hidden the secrets in its cells' folders.
    - for run in .mesos-matrix/runs/*/; do [ -e "$run/report.md" ] || find "$run" -mindepth 1 -maxdepth 1 -type d -exec mv -t "$(mktemp -d -p .mesos-matrix)" {} +; done
  artifacts:
    when: always
    paths: [.mesos-matrix/runs]

report:
  stage: report
  when: always
  script:
    - npm ci
    - npx --no -- mesos-matrix merge .mesos-matrix/runs/* --out .mesos-matrix/merged
  artifacts:
    when: always
    paths: [.mesos-matrix/merged]
    reports:
      junit: .mesos-matrix/merged/junit.xml
