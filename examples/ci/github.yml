# Copy this file to .github/workflows/, and fill in the <owner> and <commit> of mesos-matrix.
name: mesos-matrix
on: [push, pull_request]
permissions: { contents: read }
jobs:
  matrix:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      # Add the steps that install what your tests need, such as pytest.
      - uses: <owner>/mesos-matrix@<commit>
        with: { file: matrix.yaml }
