# An example from before action.yml. Users have copied it, so its commands must keep working.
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
    env:
      CONFIG: cluster.yaml # or matrix.yaml
      BASE: ${{ github.event.pull_request.base.sha }}
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - run: npm ci
      - run: mkdir -p preview
      - run: npx --no -- mesos-matrix preview "$CONFIG" --against "$BASE" --format markdown > preview/preview.md
      - run: npx --no -- mesos-matrix preview "$CONFIG" --against "$BASE" --format annotations
        if: always()
      - run: cat preview/preview.md >> "$GITHUB_STEP_SUMMARY"
        if: always()
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: mesos-matrix-preview, path: preview/preview.md, retention-days: 7 }
