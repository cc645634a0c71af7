name: test
on:
  pull_request:
  push: { branches: [main] }
  workflow_call:
permissions: { contents: read }
concurrency: { group: "test-${{ github.ref }}", cancel-in-progress: true }
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm test
