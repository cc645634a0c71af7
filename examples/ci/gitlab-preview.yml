# Previews how a merge request would change a cluster, and posts the result as a single note that is kept up to date.
# Include this file in .gitlab-ci.yml.
# PREVIEW_TOKEN is a masked variable with a project access token (scope api). GitLab withholds it from forks'
# pipelines, so their preview is only in the job's log and artifact. Running a fork's pipeline in the parent
# project exposes the token to the fork's code.
mesos-matrix-preview:
  image: node:24
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    CONFIG: cluster.yaml # or matrix.yaml
    GIT_DEPTH: 0
  script:
    - npm ci
    - npx --no -- mesos-matrix preview "$CONFIG" --against "$CI_MERGE_REQUEST_DIFF_BASE_SHA" --format markdown | tee preview.md
  after_script:
    - if [ -n "${PREVIEW_TOKEN:-}" ]; then node node_modules/mesos-matrix/examples/ci/gitlab-note.js preview.md; fi
  artifacts:
    when: always
    paths: [preview.md]
