# What a merge request changes about a cluster, in Mesos terms, as one note that is kept up to date. Include it
# in .gitlab-ci.yml. PREVIEW_TOKEN is a masked variable: a project access token with the scope api. GitLab does not give
# it to forks' pipelines, whose preview then is only in the job's log and artifact; whoever starts a fork's pipeline in the
# parent project gives it to the fork's code.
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
