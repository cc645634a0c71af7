name: weekly
on:
  schedule: [{ cron: "23 2 * * 1" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        command:
          - .ci/official-pulumi
          - .ci/docker-hub
          - .ci/full-stack
          - npm run test:mutation -- --shard 1/6
          - npm run test:mutation -- --shard 2/6
          - npm run test:mutation -- --shard 3/6
          - npm run test:mutation -- --shard 4/6
          - npm run test:mutation -- --shard 5/6
          - npm run test:mutation -- --shard 6/6
          - .ci/on-debian .ci/run --allow-skips
          - .ci/on-debian npm run test:release
          - SEED=$GITHUB_RUN_NUMBER .ci/on-debian npm run test:soak -- --shard 1/6
          - SEED=$GITHUB_RUN_NUMBER .ci/on-debian npm run test:soak -- --shard 2/6
          - SEED=$GITHUB_RUN_NUMBER .ci/on-debian npm run test:soak -- --shard 3/6
          - SEED=$GITHUB_RUN_NUMBER .ci/on-debian npm run test:soak -- --shard 4/6
          - SEED=$GITHUB_RUN_NUMBER .ci/on-debian npm run test:soak -- --shard 5/6
          - SEED=$GITHUB_RUN_NUMBER .ci/on-debian npm run test:soak -- --shard 6/6
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v7
        # The gate checks out earlier releases.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs-${{ strategy.job-index }}
          path: .mesos-matrix/runs
          include-hidden-files: true
          if-no-files-found: ignore
