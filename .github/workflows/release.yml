# Publishes a release when a tag such as v0.1.0 is pushed. See docs/hosting.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  test:
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml

  prove:
    permissions:
      contents: read
    uses: ./.github/workflows/prove.yml

  package:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - uses: actions/setup-node@v7
        with:
          node-version-file: adapters/npm/package.json
          package-manager-cache: false
      - name: Check that the tag is the version in Cargo.toml
        run: grep --fixed-strings --line-regexp "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: ./dev package
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: target/package/ha?lab-*.*
          if-no-files-found: error

  # The archive contains the built page, so these binaries can serve it.
  binary:
    needs: package
    strategy:
      matrix:
        include:
          # Debian 12, so that the binary needs only an older glibc.
          - { os: ubuntu-latest, container: "rust:1-bookworm", platform: linux-x86_64, program: halab }
          - { os: macos-latest, platform: macos-arm64, program: halab }
          - { os: windows-latest, platform: windows-x86_64, program: halab.exe }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    permissions:
      contents: read
    env:
      PLATFORM: ${{ matrix.platform }}
      PROGRAM: ${{ matrix.program }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - uses: ./.github/actions/rust
      - name: Build halab
        run: |
          version=${GITHUB_REF_NAME#v}
          tar -xzf "ha-lab-$version.tar.gz"
          cargo install --locked --path "ha-lab-$version" --root .
          "bin/$PROGRAM" run crash
          cp "ha-lab-$version"/{LICENSE-*,THIRD-PARTY-NOTICES.txt} bin/
          (cd bin && tar -czf "../halab-$version-$PLATFORM.tar.gz" -- *)
      - name: Check that glibc 2.35 is enough, as in Ubuntu 22.04
        if: runner.os == 'Linux'
        run: |
          needed=$(objdump -T bin/halab | grep -o 'GLIBC_[0-9.]*' | sort -V | tail -n 1)
          printf '%s\n' "$needed" GLIBC_2.35 | sort -V --check
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.platform }}
          path: halab-*.tar.gz
          if-no-files-found: error

  publish:
    needs: [test, prove, package, binary]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - name: Create the release
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes ./*
        env:
          GH_TOKEN: ${{ github.token }}
