# Tests each change. A tag vVERSION also builds and tests the packages, and attaches them to a draft release.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: ${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:12 # only an archive from this release runs on glibc 2.34
      options: --privileged --init # the tests create namespaces and mounts
    env:
      CCACHE_DIR: /var/cache/ccache
      LANG: C.UTF-8
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends git ca-certificates zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the lint rules read the history
          persist-credentials: false
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: grep -F "project(weir VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - uses: actions/cache@v4
        if: github.ref_type != 'tag' # a release is compiled from its sources alone
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: scripts/debian/install-toolchain.sh
      - run: .ci/run
      - run: ./dev test package amd64 arm64
        if: github.ref_type == 'tag'
      - uses: actions/upload-artifact@v4
        if: github.ref_type == 'tag'
        with:
          name: packages
          if-no-files-found: error
          path: |
            build/weir_*.deb
            build/weir-*.tar.gz
            build/weir-*.image.tar
            build/SHA256SUMS

  release:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - run: sha256sum --check --strict SHA256SUMS
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes --title "Weir ${GITHUB_REF_NAME#v}" ./*
