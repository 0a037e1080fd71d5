# A job to be included: docs/ci.md shows how.
hearsay:
  image:                           # Debian 12 with micromamba, with which a build gets GCC 16 and CMake 4.4
    name: mambaorg/micromamba:2-debian12
    docker: { user: root }
  timeout: 3 hours                 # for a nightly search; without a release, the first job also builds Hearsay
  variables:
    HEARSAY_SOURCE: $CI_SERVER_URL/OWNER/hearsay.git
    HEARSAY_VERSION: v0.14.0
    HEARSAY_ARGUMENTS: check gossip --baseline gossip/baseline.json
  cache:
    - key: hearsay
      paths: [.hearsay]
      when: always
    # GitLab keeps unprotected jobs from protected caches. A maintainer's merge request is not among those, and its
    # branch may have any name. So the key also has the number of the request.
    - key: hearsay-runs$CI_MERGE_REQUEST_IID-$CI_JOB_NAME_SLUG-$CI_COMMIT_REF_SLUG
      fallback_keys: [hearsay-runs-$CI_JOB_NAME_SLUG-$CI_MERGE_REQUEST_TARGET_BRANCH_NAME]
      paths: [.hearsay-cache/hearsay/runs]
      when: always
  script:
    - apt-get update && apt-get install --yes --no-install-recommends ca-certificates git jq
    - source=$(mktemp --directory)
    - git init --quiet "$source"
    - git -C "$source" fetch --quiet --depth 1 "$HEARSAY_SOURCE" "$HEARSAY_VERSION"
    - git -C "$source" checkout --quiet FETCH_HEAD
    - export HEARSAY_RELEASE="${HEARSAY_RELEASE-${HEARSAY_SOURCE%.git}/-/releases/$HEARSAY_VERSION/downloads}"
    - eval "arguments=($HEARSAY_ARGUMENTS)" || exit 64
    - if [[ ${arguments[0]} == run && " ${arguments[*]}" != *" --keep"* ]]; then arguments=(run --keep hearsay-logs "${arguments[@]:1}"); fi
    # The base is out of the way of the project's build, and always has the same path, which compilers record.
    - |
      if [[ ${HEARSAY_BUILD:-} ]]; then
        base=$CI_PROJECT_DIR.tmp/hearsay-base
        arguments=("${arguments[0]}" --against "$base" "${arguments[@]:1}")
        if [[ ${CI_MERGE_REQUEST_IID:-} ]]; then
          commit=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-$CI_COMMIT_SHA}}
        elif [[ $CI_COMMIT_REF_PROTECTED == true || $CI_COMMIT_REF_NAME == "$CI_DEFAULT_BRANCH" ]]; then
          commit=$CI_COMMIT_SHA
          arguments+=(--update)
        else
          echo "HEARSAY_BUILD needs a pipeline of a merge request, or of its target. Give the job such rules"
          exit 64
        fi
        git cat-file -e "$commit" || git fetch --quiet --depth 1 origin "$commit"
        rm --recursive --force "$base"
        git worktree add --quiet --force --detach "$base" "$commit"
        for folder in . "$base"; do (cd "$folder" && bash -eo pipefail -c "$HEARSAY_BUILD") || exit 1; done
        export XDG_CACHE_HOME=$PWD/.hearsay-cache
      fi
    # Without "exit", the runner may report any code as 1. Inconclusive becomes 75, because make and others fail with 2.
    - bash "$source/tools/ci" .hearsay "${arguments[0]}" --junit hearsay.xml --json hearsay.json "${arguments[@]:1}" || exit $(($?==2?75:$?))
  artifacts:
    when: always
    paths: [hearsay.xml, hearsay.json, hearsay-failure, hearsay-warning, hearsay-warnings, hearsay-logs, try.*-of-*.json]
    reports:
      junit: hearsay.xml
