# Tests a system with `harness test` in a GitHub workflow. docs/guides/ci.md shows how to use it.
name: Seamproof
description: Test a distributed system while parts of it fail
inputs:
  test:
    description: "Flags of `harness test`, for example: --target ./target.ts --workload registers --nemesis partition --time 60"
    required: true
  name:
    description: Folder of the runs, and name of the artifact. Give each test of a workflow its own.
    default: seams
  working-directory:
    description: Where to run the command, relative to the repository. Paths in `test` begin there.
    default: ""
runs:
  using: composite
  steps:
    - id: paths
      shell: bash
      env:
        DIRECTORY: ${{ inputs.working-directory }}
      run: echo "runs=${DIRECTORY:+${DIRECTORY%/}/}runs" >> "$GITHUB_OUTPUT"
    - uses: actions/cache/restore@v5
      with:
        path: ${{ steps.paths.outputs.runs }}/trend.jsonl
        key: trend-${{ inputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: trend-${{ inputs.name }}-
    # The flags come as a variable, and are split into words without a shell, so that nothing in them is run.
    - shell: bash
      working-directory: ${{ inputs.working-directory || '.' }}
      env:
        FLAGS: ${{ inputs.test }}
        NAME: ${{ inputs.name }}
      run: |
        words=$(mktemp)
        node "$GITHUB_ACTION_PATH/scripts/shell-words.mjs" "$FLAGS" > "$words"
        flags=()
        while IFS= read -r -d '' word; do flags+=("$word"); done < "$words"
        rm "$words"
        npx --no-install harness test "${flags[@]}" --name "$NAME" --add-reporter github,trend
    - uses: actions/cache/save@v5
      if: ${{ !cancelled() }}
      with:
        path: ${{ steps.paths.outputs.runs }}/trend.jsonl
        key: trend-${{ inputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
    # The disks and the logs of the nodes have their secrets in clear, and so has the log of a client if the run is killed.
    - uses: actions/upload-artifact@v6
      if: ${{ !cancelled() }}
      with:
        name: ${{ inputs.name }}
        path: |
          ${{ steps.paths.outputs.runs }}/${{ inputs.name }}
          !${{ steps.paths.outputs.runs }}/${{ inputs.name }}/**/data/**
          !${{ steps.paths.outputs.runs }}/${{ inputs.name }}/**/logs/**
          !${{ steps.paths.outputs.runs }}/${{ inputs.name }}/**/*.log
          ${{ steps.paths.outputs.runs }}/trend.jsonl
