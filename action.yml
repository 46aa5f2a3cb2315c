# Runs `harness explore` or `harness test` in a GitHub workflow. docs/guides/ci.md shows how to use it.
name: Seamproof
description: Test a distributed system while parts of it fail
inputs:
  explore:
    description: "Flags of `harness explore`, for example: --target ./target.ts"
    default: ""
  changed:
    description: "Try only what has changed since this revision of git, such as origin/main"
    default: ""
  shard:
    description: "The part of the trials that this job runs, such as 2/4"
    default: ""
  merge:
    description: "`true`: judge the shards that earlier jobs have made under this `name` as one run"
    default: "false"
  test:
    description: "Flags of `harness test`, for example: --nemesis pause-leader --time 60 -- sh order.sh"
    default: ""
  name:
    description: Folder of the runs, and name of the artifact. Give each test or exploration of a workflow its own.
    default: seams
  working-directory:
    description: Where to run the command, relative to the repository. Paths in the flags begin there.
    default: ""
# Inputs reach a shell only as variables, and flags are split into words without a shell, so that nothing in them is run.
runs:
  using: composite
  steps:
    - id: plan
      shell: bash
      env:
        DIRECTORY: ${{ inputs.working-directory }}
        NAME: ${{ inputs.name }}
        SHARD: ${{ inputs.shard }}
        CHANGED: ${{ inputs.changed }}
        MERGE: ${{ inputs.merge }}
        COMMANDS: ${{ inputs.test != '' && 'test' || '' }}${{ inputs.explore != '' && 'explore' || '' }}
      run: |
        refuse() { echo "harness: $1" >&2; exit 64; }
        case "$COMMANDS:$MERGE" in
          test:false | explore:false) command=$COMMANDS ;;
          :true) command=merge ;;
          *) refuse 'the action takes exactly one of the inputs "explore", "test" and "merge: true"' ;;
        esac
        [[ -z $SHARD || ($command != merge && $SHARD =~ ^[0-9]+/[0-9]+$) ]] ||
          refuse 'the input "shard" goes with "test" or "explore", and says which of how many, such as 2/4'
        [[ -z $CHANGED || $command != merge ]] || refuse 'the input "changed" goes with "test" or "explore"'
        runs=${DIRECTORY:+${DIRECTORY%/}/}runs
        printf '%s\n' "command=$command" "runs=$runs" "key=explore-$NAME" "kept=$runs/.since/$NAME/exploration.json" \
          "artifact=$NAME${SHARD:+-shard-${SHARD%/*}}" >> "$GITHUB_OUTPUT"
    - uses: actions/cache/restore@v6
      if: ${{ steps.plan.outputs.command != 'merge' }}
      with:
        path: ${{ steps.plan.outputs.kept }}
        key: ${{ steps.plan.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.plan.outputs.key }}-
    - uses: actions/cache/restore@v6
      if: ${{ steps.plan.outputs.command == 'test' }}
      with:
        path: ${{ steps.plan.outputs.runs }}/trend.jsonl
        key: trend-${{ inputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: trend-${{ inputs.name }}-
    - id: run
      if: ${{ steps.plan.outputs.command != 'merge' }}
      shell: bash
      working-directory: ${{ inputs.working-directory || '.' }}
      env:
        COMMAND: ${{ steps.plan.outputs.command }}
        FLAGS: ${{ inputs.test || inputs.explore }}
        NAME: ${{ inputs.name }}
        SHARD: ${{ inputs.shard }}
        CHANGED: ${{ inputs.changed }}
      run: |
        words=$(mktemp)
        node "$GITHUB_ACTION_PATH/scripts/shell-words.mjs" "$FLAGS" > "$words"
        flags=()
        while IFS= read -r -d '' word; do flags+=("$word"); done < "$words"
        rm "$words"
        if [ "$COMMAND" = explore ]; then reporters=github; else reporters=github,trend; fi
        # The merge reports for all shards, so that no finding is shown twice.
        if [ -n "$SHARD" ]; then ours=(--shard "$SHARD"); else ours=(--add-reporter "$reporters"); fi
        if [ -n "$CHANGED" ]; then ours+=("--changed=$CHANGED"); fi
        if [ -f "runs/.since/$NAME/exploration.json" ]; then ours+=(--since "runs/.since/$NAME"); fi
        # The user's flags come last, because they may end with -- and a command.
        exec npx --no-install harness "$COMMAND" --name "$NAME" "${ours[@]}" "${flags[@]}"
    - uses: actions/download-artifact@v8
      if: ${{ steps.plan.outputs.command == 'merge' }}
      with:
        pattern: ${{ inputs.name }}-shard-*
        path: ${{ steps.plan.outputs.runs }}/.shards/${{ inputs.name }}
    - id: merge
      if: ${{ steps.plan.outputs.command == 'merge' }}
      shell: bash
      working-directory: ${{ inputs.working-directory || '.' }}
      env:
        NAME: ${{ inputs.name }}
      run: |
        shopt -s nullglob
        # If there is only one artifact, it gets no folder of its own.
        shards=("runs/.shards/$NAME"/{,*/}"$NAME"/*/)
        if [ "${#shards[@]}" -eq 0 ]; then
          echo 'harness: no shard has left a run under this name; see the logs of their jobs' >&2
          exit 64
        fi
        exec npx --no-install harness report "${shards[@]}" --reporter list,junit,html,github
    # A shard or a gate knows only some of the trials, so the next --since gets the whole run.
    - id: keep
      if: ${{ !cancelled() && steps.plan.outcome == 'success' && inputs.shard == '' && inputs.changed == '' }}
      shell: bash
      env:
        RUNS: ${{ steps.plan.outputs.runs }}/${{ inputs.name }}
        KEPT: ${{ steps.plan.outputs.kept }}
      run: |
        shopt -s nullglob
        # Runs are named by their time, so the newest is copied last.
        for file in "$RUNS"/*/exploration.json; do mkdir -p -- "${KEPT%/*}"; cp -- "$file" "$KEPT"; done
        # A run of `harness test` has the same among its effects.
        judged='const { schemaVersion, judged } = JSON.parse(fs.readFileSync(0, "utf8")); if (judged) fs.writeFileSync(process.env.KEPT, JSON.stringify({ schemaVersion, ...judged }))'
        for file in "$RUNS"/*/effects.json; do mkdir -p -- "${KEPT%/*}"; node -e "$judged" < "$file"; done
    - uses: actions/cache/save@v6
      if: ${{ !cancelled() && steps.plan.outcome == 'success' && inputs.shard == '' && inputs.changed == '' }}
      with:
        path: ${{ steps.plan.outputs.kept }}
        key: ${{ steps.plan.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
    - uses: actions/cache/save@v6
      if: ${{ !cancelled() && steps.plan.outputs.command == 'test' && inputs.shard == '' && inputs.changed == '' }}
      with:
        path: ${{ steps.plan.outputs.runs }}/trend.jsonl
        key: trend-${{ inputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
    # The disks and the logs of the nodes have their secrets in clear, and so has the log of a client if the run is killed.
    # With trend.jsonl, even if there is none, the paths in the artifact begin at the runs directory.
    - uses: actions/upload-artifact@v7
      if: ${{ !cancelled() && steps.plan.outcome == 'success' }}
      with:
        name: ${{ steps.plan.outputs.artifact }}
        # If a shard's job is run again, the merge must get its new run.
        overwrite: ${{ inputs.shard != '' }}
        path: |
          ${{ steps.plan.outputs.runs }}/${{ inputs.name }}
          !${{ steps.plan.outputs.runs }}/${{ inputs.name }}/**/data/**
          !${{ steps.plan.outputs.runs }}/${{ inputs.name }}/**/logs/**
          !${{ steps.plan.outputs.runs }}/${{ inputs.name }}/**/*.log
          ${{ steps.plan.outputs.runs }}/trend.jsonl
