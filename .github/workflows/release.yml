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
  package:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: rustup update stable
      - name: Check that the tag is the version in Cargo.toml
        run: grep --fixed-strings --line-regexp "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: ./dev package
      - uses: actions/upload-artifact@v4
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
          # An older system, so that the binary needs only an older glibc.
          - { os: ubuntu-22.04, platform: linux-x86_64, program: halab }
          - { os: macos-latest, platform: macos-arm64, program: halab }
          - { os: windows-latest, platform: windows-x86_64, program: halab.exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    env:
      PLATFORM: ${{ matrix.platform }}
      PROGRAM: ${{ matrix.program }}
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: packages
      - run: rustup update --no-self-update stable
      - name: Build halab
        run: |
          version=${GITHUB_REF_NAME#v}
          tar -xzf "ha-lab-$version.tar.gz"
          cargo install --locked --path "ha-lab-$version" --root .
          "bin/$PROGRAM" run crash
          cp "ha-lab-$version"/LICENSE-* bin/
          (cd bin && tar -czf "../halab-$version-$PLATFORM.tar.gz" -- *)
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.platform }}
          path: halab-*.tar.gz
          if-no-files-found: error

  publish:
    needs: [package, binary]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          merge-multiple: true
      - name: Create the release
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes ./*
        env:
          GH_TOKEN: ${{ github.token }}
