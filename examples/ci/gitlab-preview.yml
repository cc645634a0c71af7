# Previews how a merge request would change a cluster, and posts the result as a single note that is kept up to date.
# Include this file in .gitlab-ci.yml, and fill in the <repository> and <commit> of mesos-matrix. For several stacks, add
# `parallel: { matrix: [{ CONFIG: [a.yaml, b.yaml] }] }` to the template.
# PREVIEW_TOKEN is a masked variable with a project access token (scope api). Limit it, like every other secret, to an
# environment: the first job runs the merge request's code, and only the second has the environment mesos-matrix-note.
# GitLab withholds the token from forks' pipelines, so their preview is only in the job's log and artifact. Running a
# fork's pipeline in the parent project lets the fork edit these jobs, and so read the token.
.mesos-matrix-preview:
  image: node:26
  variables:
    CONFIG: cluster.yaml # or matrix.yaml, or Pulumi.dev.yaml
    GIT_DEPTH: 0

mesos-matrix-preview:
  extends: .mesos-matrix-preview
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - npm ci
    - mkdir -p "previews/$CONFIG"
    # A merged results pipeline checks out a merge with the target branch, and only then has that branch's commit.
    - npx --no -- mesos-matrix preview "$CONFIG" --against "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}" --format markdown | tee "previews/$CONFIG/preview.md"
  artifacts:
    when: always
    paths: [previews/]

# If this job never reaches its after_script, as when the image cannot be pulled, the note keeps naming the earlier commit.
mesos-matrix-note:
  extends: .mesos-matrix-preview
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      when: always
  needs: [mesos-matrix-preview]
  environment: { name: mesos-matrix-note, action: access }
  # One job at a time edits the note.
  resource_group: mesos-matrix-preview-$CI_MERGE_REQUEST_IID
  variables:
    GIT_STRATEGY: empty
  script:
    - git clone --quiet "<repository>" mesos-matrix
    - git -C mesos-matrix checkout --quiet "<commit>"
  after_script:
    - |
      test -n "${PREVIEW_TOKEN:-}" || exit 0
      script=mesos-matrix/examples/ci/gitlab-note.js
      if [ -f "$script" ]; then exec node "$script" "previews/$CONFIG/preview.md"; fi
      # The clone failed, so the script is missing. The answer for an earlier commit must not stay.
      node --input-type=module <<'END'
      const { env } = process;
      const notes = `${env.CI_API_V4_URL}/projects/${env.CI_PROJECT_ID}/merge_requests/${env.CI_MERGE_REQUEST_IID}/notes`;
      const headers = { "PRIVATE-TOKEN": env.PREVIEW_TOKEN, "Content-Type": "application/json" };
      const mark = "<!-- mesos-matrix preview -->";
      const commit = env.CI_MERGE_REQUEST_SOURCE_BRANCH_SHA || env.CI_COMMIT_SHA;
      const body = `${mark}\n## mesos-matrix: the job failed before its preview, so losses cannot be ruled out\n\nFor commit ${commit}.\n\n<!-- pipeline ${env.CI_PIPELINE_ID} -->`;
      for (let page = "1"; page; ) {
        const response = await fetch(`${notes}?per_page=100&sort=asc&page=${page}`, { headers });
        for (const note of await response.json()) {
          const isNewer = Number(/<!-- pipeline (\d+).*$/.exec(note.body)?.[1]) > Number(env.CI_PIPELINE_ID);
          if (note.body.startsWith(mark) && !isNewer)
            await fetch(`${notes}/${note.id}`, { method: "PUT", headers, body: JSON.stringify({ body }) });
        }
        page = response.headers.get("x-next-page");
      }
      END
