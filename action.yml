name: mesos-matrix
description: Runs your framework's tests against Apache Mesos, with one containerised cluster per version.

inputs:
  file:
    description: The matrix file to run, or the file to preview.
    default: matrix.yaml
  command:
    description: run, preview, or merge for the shards' reports in .mesos-matrix/runs.
    default: run
  shard:
    description: The part of the matrix to run, such as 2/3.
  against:
    description: The git revision that a preview compares with. By default, the base of the pull request. Check out with fetch-depth 0.
  stack:
    description: A Pulumi stack to preview against what is deployed, instead of a file. The job needs the program's packages, and access to its backend and hosts.
  working-directory:
    description: The folder in which the command runs.
    default: .
  artifact:
    description: The name of the uploaded reports. By default, it is derived from the job and the inputs.

outputs:
  reports:
    description: The folder with junit.xml and the other reports, or with preview.md. Empty if there are none.
    value: ${{ steps.report.outputs.reports }}

# Values reach the scripts only through the environment, because an expression in `run` would become shell code.
# `exec` lets the scripts receive the signal when a job is cancelled.
runs:
  using: composite
  steps:
    - id: plan
      shell: bash
      run: exec bash "$GITHUB_ACTION_PATH/packages/toolchain/action/start.sh" plan
      env:
        ACTION_INPUTS: ${{ toJSON(inputs) }}
        ACTION_MATRIX: ${{ toJSON(matrix) }}
        ACTION_JOB_INDEX: ${{ strategy.job-index }}
        ACTION_JOB_TOTAL: ${{ strategy.job-total }}
        ACTION_BASE: ${{ github.event.pull_request.base.sha }}
        ACTION_HEAD: ${{ github.event.pull_request.head.sha }}

    - id: restore
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.plan.outputs.cache }}
        key: ${{ steps.plan.outputs.cache-prefix }}
        restore-keys: ${{ steps.plan.outputs.cache-prefix }}

    - id: run
      shell: bash
      run: exec bash "$GITHUB_ACTION_PATH/packages/toolchain/action/start.sh" run

    - id: report
      if: always() && steps.plan.outcome == 'success'
      shell: bash
      run: exec bash "$GITHUB_ACTION_PATH/packages/toolchain/action/start.sh" report

    - if: always() && steps.report.outputs.upload != ''
      uses: actions/upload-artifact@v7
      with:
        name: ${{ steps.plan.outputs.artifact }}
        path: ${{ steps.report.outputs.upload }}
        include-hidden-files: true
        overwrite: ${{ steps.plan.outputs.overwrite == 'true' }}

    # The runner kills a cancelled step after ten seconds, which is too soon to delete cloud machines.
    - if: always() && steps.plan.outcome == 'success' && steps.run.outcome != 'success'
      shell: bash
      run: exec bash "$GITHUB_ACTION_PATH/packages/toolchain/action/start.sh" clean

    - id: pack
      if: ${{ !cancelled() && steps.plan.outcome == 'success' }}
      shell: bash
      run: exec bash "$GITHUB_ACTION_PATH/packages/toolchain/action/start.sh" pack

    - if: ${{ !cancelled() && steps.pack.outputs.key != '' && steps.pack.outputs.key != steps.restore.outputs.cache-matched-key }}
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.plan.outputs.cache }}
        key: ${{ steps.pack.outputs.key }}
