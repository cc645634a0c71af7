# An example from before action.yml. Users have copied it, so its commands must keep working.
name: mesos-matrix
on: [push, pull_request]
permissions: { contents: read }
jobs:
  matrix:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - uses: pulumi/actions@v7
        with: { pulumi-version: 3.259.0 }
      # Add the steps that install what your tests need, such as pytest, or a JDK and Gradle.
      - uses: actions/cache@v6
        with:
          path: ${{ runner.temp }}/cache
          key: mesos-matrix-<commit>-${{ runner.arch }}-${{ hashFiles('matrix.yaml') }}
      - run: |
          git clone --quiet "<repository>" "$RUNNER_TEMP/mesos-matrix"
          git -C "$RUNNER_TEMP/mesos-matrix" checkout --quiet "<commit>"
          node "$RUNNER_TEMP/mesos-matrix/packages/toolchain/cache.js" restore "$RUNNER_TEMP/cache"
          node "$RUNNER_TEMP/mesos-matrix/packages/toolchain/setup.js"
      - run: |
          "$RUNNER_TEMP/mesos-matrix/bin/mesos-matrix" run matrix.yaml --strict
          node "$RUNNER_TEMP/mesos-matrix/packages/toolchain/cache.js" save "$RUNNER_TEMP/cache"
      - run: cat .mesos-matrix/runs/*/report.md >> "$GITHUB_STEP_SUMMARY"
        if: always()
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: mesos-matrix, path: .mesos-matrix/runs, include-hidden-files: true }
