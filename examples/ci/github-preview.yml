# Previews how a pull request would change a cluster. Copy this file to .github/workflows/, together with
# github-preview-comment.yml, which posts the result. Fill in the <owner> and <commit> of mesos-matrix.
# This workflow runs the pull request's code, even from forks, so it has no secrets and only read access. It compares
# two revisions of a file, and contacts no cluster.
name: mesos-matrix preview
on: pull_request
permissions:
  contents: read
concurrency:
  group: mesos-matrix-preview-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  preview:
    runs-on: ubuntu-latest
    # For several stacks, repeat the last step with `if: ${{ !cancelled() }}`, or use a job matrix with
    # `fail-fast: false`. The comment's workflow downloads every artifact of this one, and shows all previews.
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      # A stack's preview runs its Pulumi program. For a stack, enable these steps, which install the program's packages.
      # - uses: actions/setup-node@v7
      #   with: { node-version: 26 }
      # - run: npm ci
      - uses: <owner>/mesos-matrix@<commit>
        with:
          command: preview
          file: cluster.yaml # or matrix.yaml, or Pulumi.dev.yaml
