# A tag makes a release. The action and the job for GitLab take its archives.
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  release:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git gh
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
      - run: .ci/release
      - run: cd build/packages && sha256sum -- * >../SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" build/packages/* build/SHA256SUMS --notes "See CHANGELOG.md."
        env:
          GH_TOKEN: ${{ github.token }}
