# Runs ./dev prove every Monday, and before a release. See docs/contributing/build.md.
name: Prove

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  # Each part is a job, because together they could exceed the time limit of one.
  prove:
    strategy:
      fail-fast: false
      matrix:
        # A test compares this list with ./dev prove --list.
        part:
          - workflows
          - manual
          - notices
          - cross
          - samples
          - generated
          - compose
          - mermaid
          - models
          - debug
          - wasm
          - wasm-opt
          - package
          - chromium
          - fonts
          - firefox
          - webkit
          - trunk
          - fuzz
    uses: ./.github/workflows/dev.yml
    with:
      command: prove
      part: ${{ matrix.part }}
