# A job to be included: docs/ci.md shows how.
hearsay:
  image:                           # Debian 12 with micromamba, with which a build gets GCC 16 and CMake 4.4
    name: mambaorg/micromamba:2-debian12
    docker: { user: root }
  timeout: 1 hour                  # without a release, the first job builds Hearsay
  variables:
    HEARSAY_SOURCE: $CI_SERVER_URL/OWNER/hearsay.git
    HEARSAY_VERSION: v0.13.0
    HEARSAY_ARGUMENTS: check gossip --baseline gossip/baseline.json
  cache:
    key: hearsay
    paths: [.hearsay]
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
    # Without "exit", the runner may report any code as 1. Inconclusive becomes 75, because make and others fail with 2.
    - bash "$source/tools/ci" .hearsay "${arguments[0]}" --junit hearsay.xml --json hearsay.json "${arguments[@]:1}" || exit $(($?==2?75:$?))
  artifacts:
    when: always
    paths: [hearsay.xml, hearsay.json, hearsay-failure, hearsay-logs]
    reports:
      junit: hearsay.xml
