# Runs ./dev ci for every push and pull request, and before a release. See docs/contributing/build.md.
name: Test

on:
  push:
    # The workflow Pages tests main.
    branches-ignore: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    uses: ./.github/workflows/dev.yml
    with:
      command: ci
