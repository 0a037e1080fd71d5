# Each push and pull request must pass the gate.
on:
  push:
    branches: ["**"]
  pull_request:
permissions:
  contents: read
concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: true
jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # Only a privileged container can change the runner's kernel settings. Images need a /tmp that is no overlay.
      options: --init --privileged --tmpfs /tmp:exec
    steps:
      - name: Allow user namespaces, which Ubuntu restricts
        run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - run: apt-get update && apt-get install --yes ca-certificates git
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3 # for GCC 16 and CMake 4.4
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
