# Posts the result of github-preview.yml as a single pull request comment, and keeps the comment up to date. Because
# this workflow has write access, it never checks out or runs the pull request's code, and treats the result as text.
name: mesos-matrix preview comment
on:
  workflow_run:
    workflows: [mesos-matrix preview]
    types: [completed]
permissions:
  actions: read
  pull-requests: write

jobs:
  comment:
    runs-on: ubuntu-latest
    if: github.event.workflow_run.event == 'pull_request'
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      RUN: ${{ github.event.workflow_run.id }}
      HEAD: ${{ github.event.workflow_run.head_repository.owner.login }}:${{ github.event.workflow_run.head_branch }}
      COMMIT: ${{ github.event.workflow_run.head_sha }}
      MARK: "<!-- mesos-matrix preview -->" # used to find the comment again; GitHub does not show it
    steps:
      - run: gh run download "$RUN" --name mesos-matrix-preview --dir preview
      # Look up the pull request number, because the event omits it for forks. An artifact from the
      # fork's run cannot be trusted to supply it.
      - run: >-
          gh api --method GET "repos/$GH_REPO/pulls" -f state=open -f head="$HEAD"
          --jq ".[] | select(.head.sha == \"$COMMIT\") | .number" > number
      - run: (echo "$MARK"; head -c 65000 preview/preview.md) > comment.md
      - run: |
          test -s number || exit 0
          comments="repos/$GH_REPO/issues/$(head -n 1 number)/comments"
          gh api --method GET --paginate "$comments" --jq \
            '.[] | select(.user.login == "github-actions[bot]" and (.body | startswith(env.MARK))) | .id' > own
          if [ -s own ]; then
            gh api --method PATCH "repos/$GH_REPO/issues/comments/$(head -n 1 own)" --field body=@comment.md
          else
            gh api --method POST "$comments" --field body=@comment.md
          fi
