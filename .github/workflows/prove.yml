# Runs ./dev prove every Monday, and before a release. See docs/hosting.md.
name: Prove

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  prove:
    uses: ./.github/workflows/dev.yml
    with:
      command: prove
