name: Hearsay
description: Does gossip still reach every node, as fast and as cheaply as before?
inputs:
  arguments:
    description: The arguments of hearsay, as in a shell. They begin with check, run, compare, sweep, merge, try or test
    required: true
  build:
    description: >-
      A shell command that builds your project in a fresh checkout. With it, check compares a pull request with the
      build of its base, and a push only fills the cache of that build's runs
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
    - if: inputs.build != ''
      uses: actions/checkout@v7
      with:
        ref: ${{ github.event.merge_group.base_sha || github.sha }}
        fetch-depth: 2
        path: .hearsay-base
        persist-credentials: false
    - id: base
      name: Build both sides
      if: inputs.build != ''
      shell: bash
      env:
        BUILD: ${{ inputs.build }}
        JOB: ${{ github.workflow }} ${{ github.job }} ${{ runner.arch }} ${{ inputs.arguments }}
        BRANCH: ${{ github.event.merge_group.base_ref || github.base_ref || github.ref }}
      run: |
        # The base is out of the way of the project's build, and always has the same path, which compilers record.
        base=$RUNNER_TEMP/hearsay-base
        rm --recursive --force "$base"
        mv .hearsay-base "$base"
        [[ -e $base/.git ]] || { echo "::error::The input build needs git. Install it in an earlier step" && exit 69; }
        case $GITHUB_EVENT_NAME in
          pull_request) git -C "$base" checkout --quiet HEAD^ ;; # The job has the merge of the request into its base.
          merge_group) ;;
          push | schedule | workflow_dispatch) echo "update=true" >>"$GITHUB_OUTPUT" ;;
          # Others, such as pull_request_target, may run the code of a request with the cache of the base branch.
          *) echo "::error::The input build needs pull_request or push, not $GITHUB_EVENT_NAME" && exit 64 ;;
        esac
        key=hearsay-runs-$(sha256sum <<<"$JOB $BUILD" | cut --characters=1-16)
        {
          echo "folder=$base"
          echo "commit=$(git -C "$base" rev-parse HEAD)"
          echo "own=$key:${GITHUB_REF#refs/heads/}"
          echo "branch=$key:${BRANCH#refs/heads/}"
        } >>"$GITHUB_OUTPUT"
        for folder in . "$base"; do (cd "$folder" && bash -eo pipefail -c "$BUILD"); done
    # GitHub lets a pull request read the caches of its base, and keeps what it saves to that request.
    - id: runs
      if: inputs.build != ''
      continue-on-error: true # a missing cache only costs time
      uses: actions/cache/restore@v6
      with:
        path: .hearsay-cache/hearsay/runs
        key: ${{ steps.base.outputs.own }}:${{ steps.base.outputs.commit }}:${{ steps.state.outputs.unique }}
        restore-keys: |
          ${{ steps.base.outputs.own }}:${{ steps.base.outputs.commit }}:
          ${{ steps.base.outputs.branch }}:${{ steps.base.outputs.commit }}:
          ${{ steps.base.outputs.branch }}:
    - shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        BASE: ${{ steps.base.outputs.folder }}
        UPDATE: ${{ steps.base.outputs.update }}
        INCONCLUSIVE: ${{ inputs.inconclusive }}
      run: |
        eval "arguments=($ARGUMENTS)" || exit 64
        code=0
        # The options go first, since `try` gives all words after a program to that program.
        rm --force hearsay.xml hearsay.json # of an earlier step
        if [[ ${arguments[0]} == run && " ${arguments[*]}" != *" --keep"* ]]; then
          arguments=(run --keep hearsay-logs "${arguments[@]:1}")
        fi
        if [[ $BASE ]]; then
          export XDG_CACHE_HOME=$PWD/.hearsay-cache
          arguments=("${arguments[0]}" --against "$BASE" ${UPDATE:+--update} "${arguments[@]:1}")
        fi
        "$GITHUB_ACTION_PATH/tools/ci" .hearsay "${arguments[0]}" --junit hearsay.xml --json hearsay.json \
          --markdown "$GITHUB_STEP_SUMMARY" "${arguments[@]:1}" || code=$?
        [[ $code == 2 && $INCONCLUSIVE == pass ]] || exit $code
    - if: always() && steps.runs.outputs.cache-primary-key != ''
      continue-on-error: true
      uses: actions/cache/save@v6
      with:
        path: .hearsay-cache/hearsay/runs
        key: ${{ steps.runs.outputs.cache-primary-key }}
    - if: always()
      continue-on-error: true # only the verdict fails the job
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name || format('hearsay-{0}-{1}', github.job, steps.state.outputs.unique) }}
        path: |
          hearsay.xml
          hearsay.json
          hearsay-failure
          hearsay-warning
          hearsay-warnings
          hearsay-logs
        include-hidden-files: true
        if-no-files-found: ignore
