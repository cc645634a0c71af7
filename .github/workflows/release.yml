name: release
on:
  push: { tags: ["v*"] }
permissions: { contents: read }
jobs:
  test:
    uses: ./.github/workflows/test.yml
  release:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions: { contents: write }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: .ci/pack-release "$GITHUB_REF_NAME"
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md ./*.tgz
        working-directory: .mesos-matrix/release
        env: { GH_TOKEN: "${{ github.token }}" }
