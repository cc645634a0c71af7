# An example from before action.yml. Users have copied it, so its commands must keep working.
name: mesos-matrix
on:
  push: { branches: [main] }
  pull_request: # includes pull requests from forks, which run without secrets

permissions: { contents: read }

jobs:
  cells:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false # let the other shards finish if one fails
      matrix:
        shard: [1, 2, 3]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - uses: pulumi/actions@v7 # only installs the CLI, because no command is given
        with: { pulumi-version: 3.259.0 }
      - run: npm ci
      - run: npx --no -- mesos-matrix run matrix.yaml --shard ${{ matrix.shard }}/3 --retry 1
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: "runs-${{ matrix.shard }}", path: .mesos-matrix/runs, include-hidden-files: true }

  report:
    runs-on: ubuntu-latest
    needs: cells
    if: always()
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: "runs-*", path: .mesos-matrix/runs, merge-multiple: true }
      - run: npx --no -- mesos-matrix merge .mesos-matrix/runs/* --out .mesos-matrix/merged
      - run: npx --no -- mesos-matrix report .mesos-matrix/merged --format markdown >> "$GITHUB_STEP_SUMMARY"
        if: always()
