name: Hearsay
description: Does gossip still reach every node, as fast and as cheaply as before?
inputs:
  arguments:
    description: The arguments of hearsay, as in a shell. They begin with check, run, compare, sweep, merge, try or test
    required: true
  inconclusive:
    description: Whether an inconclusive result makes the job "fail" or "pass"
    default: fail
  name:
    description: The name of the artifact with the results; by default, a unique name
runs:
  using: composite
  steps:
    - id: state
      shell: bash
      run: |
        echo "key=$("$GITHUB_ACTION_PATH/tools/ci" --key)" >>"$GITHUB_OUTPUT"
        echo "micromamba=$(command -v micromamba)" >>"$GITHUB_OUTPUT"
        echo "unique=$RANDOM$RANDOM" >>"$GITHUB_OUTPUT"
    - id: cache
      uses: actions/cache/restore@v6
      with:
        path: .hearsay
        key: ${{ steps.state.outputs.key }}
    - name: Get micromamba, with which a build gets GCC 16 and CMake 4.4
      if: steps.cache.outputs.cache-hit != 'true' && steps.state.outputs.micromamba == ''
      continue-on-error: true # a release needs no build
      uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
        generate-run-shell: false
        post-cleanup: none
    - name: Fetch or build Hearsay, unless it is cached
      shell: bash
      env:
        HEARSAY_RELEASE: ${{ github.server_url }}/${{ github.action_repository }}/releases/download/${{ github.action_ref }}
      run: '"$GITHUB_ACTION_PATH/tools/ci" .hearsay --version'
    - if: steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v6
      with:
        path: .hearsay
        key: ${{ steps.state.outputs.key }}
    - shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        INCONCLUSIVE: ${{ inputs.inconclusive }}
      run: |
        eval "arguments=($ARGUMENTS)" || exit 64
        code=0
        # The options go first, since `try` gives all words after a program to that program.
        rm --force hearsay.xml hearsay.json # of an earlier step
        if [[ ${arguments[0]} == run && " ${arguments[*]}" != *" --keep"* ]]; then
          arguments=(run --keep hearsay-logs "${arguments[@]:1}")
        fi
        "$GITHUB_ACTION_PATH/tools/ci" .hearsay "${arguments[0]}" --junit hearsay.xml --json hearsay.json \
          --markdown "$GITHUB_STEP_SUMMARY" "${arguments[@]:1}" || code=$?
        [[ $code == 2 && $INCONCLUSIVE == pass ]] || exit $code
    - if: always()
      continue-on-error: true # only the verdict fails the job
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name || format('hearsay-{0}-{1}', github.job, steps.state.outputs.unique) }}
        path: |
          hearsay.xml
          hearsay.json
          hearsay-failure
          hearsay-logs
        include-hidden-files: true
        if-no-files-found: ignore
