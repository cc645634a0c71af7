# Splits a matrix across three GitHub Actions jobs. Copy this file to .github/workflows/, and fill in the <owner> and
# <commit> of mesos-matrix.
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
      # Add the steps that install what your tests need.
      - uses: <owner>/mesos-matrix@<commit>
        with:
          file: matrix.yaml
          shard: ${{ matrix.shard }}/3
          artifact: runs-${{ matrix.shard }}

  report:
    runs-on: ubuntu-latest
    needs: cells
    if: always()
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: { pattern: "runs-*", path: .mesos-matrix/runs, merge-multiple: true }
      - uses: <owner>/mesos-matrix@<commit>
        with: { command: merge }
