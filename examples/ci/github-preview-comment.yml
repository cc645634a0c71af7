# Posts all previews of github-preview.yml as a single pull request comment, and keeps the comment up to date. Because
# this workflow has write access, it never checks out or runs the pull request's code, and treats the results as text.
name: mesos-matrix preview comment
on:
  workflow_run:
    workflows: [mesos-matrix preview]
    types: [requested, completed]
permissions:
  actions: read
  pull-requests: write
concurrency:
  group: mesos-matrix-comment-${{ github.event.workflow_run.head_sha }}-${{ github.event.workflow_run.head_branch }}

jobs:
  comment:
    runs-on: ubuntu-latest
    if: github.event.workflow_run.event == 'pull_request'
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      RUN: ${{ github.event.workflow_run.id }}
      ATTEMPT: ${{ github.event.workflow_run.run_attempt }}
      EVENT: ${{ github.event.action }}
      CONCLUSION: ${{ github.event.workflow_run.conclusion }}
      HEAD: ${{ github.event.workflow_run.head_repository.owner.login }}:${{ github.event.workflow_run.head_branch }}
      COMMIT: ${{ github.event.workflow_run.head_sha }}
      MARK: "<!-- mesos-matrix preview -->" # used to find the comment again; GitHub does not show it
    steps:
      - name: Download the previews
        # A run without artifacts must replace the earlier answer too.
        run: |
          mkdir -p previews
          if [ "$EVENT" != requested ]; then gh run download "$RUN" --dir previews || touch incomplete; fi
      - name: Write the comment
        # The first line repeats the worst headline that does not rule out a loss and a danger. A comment holds 65,536 characters.
        run: |
          if [ "$EVENT" = requested ]; then gap="the preview has not finished"
          elif [ "${CONCLUSION:-success}" != success ]; then gap="a job failed or was cancelled"
          elif [ -e incomplete ]; then gap="the previews could not be downloaded"
          else gap=""; fi
          for file in previews/*/preview.md; do
            if [ -s "$file" ]; then head -c 300000 "$file" | jq --raw-input --slurp .; fi
          done | jq --raw-output --slurp --arg gap "$gap" '
            def shortened($limit):
              if length <= $limit then .
              else (split("\n<details>")[0] + "\n")[:$limit] | split("\n")[:-1] + ["", "_The job has the rest._"] | join("\n") end;
            length as $count
            | (if $count == 0 and $gap == "" then "no job has uploaded a preview" else $gap end) as $gap
            | ($count == 1 and $gap == "") as $alone
            | map(split("\n")[0] | ltrimstr("## mesos-matrix: ")[:1500]) as $headlines
            | ($headlines | map(select(test("(: no change|(?<!dangerous); nothing is lost)$") | not))) as $harmful
            | [("(?<!may) deletes? data|loses all", "delete data|tasks or data|ruled out", "⚠️", "^") as $words
                | $harmful[] | select(test($words))] as $worstFirst
            | env.MARK + "\n## mesos-matrix: " + (
                if $alone then $headlines[0]
                elif $harmful == [] and $gap == "" then "\($count) previews; nothing is lost"
                else [
                  ($gap | select(. != "") | "\(.), so losses cannot be ruled out"),
                  $worstFirst[:1][],
                  ($harmful[1:] | length | select(. > 0) | "\(.) more to check"),
                  ($count - ($harmful | length) | select(. > 0 and ($harmful | length) <= 1) | "\(.) without losses")
                ] | join(" · ") end),
              "\nFor commit \(env.COMMIT).\n",
              (.[] | shortened(55000 / $count | floor) | if $alone then split("\n")[1:] | join("\n") else . end | . + "\n")
          ' > comment.md
      - name: Post it, unless a later run has answered
        # The event omits the pull request's number for forks, and an artifact from a fork's run cannot be trusted to
        # supply it. The comment's last line records its run, because events can arrive out of order.
        run: |
          gh api --method GET "repos/$GH_REPO/pulls" -f state=open -f head="$HEAD" \
            --jq '.[] | select(.head.sha == env.COMMIT) | .number' > number
          test -s number || exit 0
          comments="repos/$GH_REPO/issues/$(head -n 1 number)/comments"
          gh api --method GET --paginate "$comments" --jq '
            .[] | select(.user.login == "github-actions[bot]" and (.body | startswith(env.MARK)))
            | "\(.id) \([.body | capture("<!-- run (?<run>[0-9.]+) -->\\s*$").run][0] // 0)"' > own
          if [ "$EVENT" = requested ]; then run="$RUN.${ATTEMPT:-1}.0"; else run="$RUN.${ATTEMPT:-1}.1"; fi
          echo "<!-- run $run -->" >> comment.md
          if read -r id posted < own; then
            printf '%s\n' "$posted" "$run" | sort --version-sort --check=quiet || exit 0
            gh api --method PATCH "repos/$GH_REPO/issues/comments/$id" --field body=@comment.md
          elif [ "$EVENT" != requested ]; then
            gh api --method POST "$comments" --field body=@comment.md
          fi
