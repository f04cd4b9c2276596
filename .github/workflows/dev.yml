# Runs one command of ./dev in a fresh clone, for the workflows Test and Prove.
name: Dev

on:
  workflow_call:
    inputs:
      command:
        type: string
        required: true
      part:
        type: string
        default: ""

permissions: {}

jobs:
  run:
    name: ./dev ${{ inputs.command }} ${{ inputs.part }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    permissions:
      contents: read
    # As root on Debian, ./dev installs the browsers and other packages that it needs.
    container:
      image: rust:1-trixie
      # Browsers need more shared memory than the default, and leave child processes behind.
      options: --init --shm-size 2g
    env:
      # Firefox refuses to start as root in another user's home directory.
      HOME: /root
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Let git use the checkout, which belongs to another user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/rust
      - uses: actions/setup-node@v7
        with:
          node-version-file: adapters/npm/package.json
          package-manager-cache: false
      - uses: Swatinem/rust-cache@v2
        with:
          shared-key: ${{ inputs.command }}-${{ inputs.part }}
          cache-directories: ~/.cache/ha-lab/tools
      # ./dev installs actionlint and other tools from conda-forge with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
      - run: ./dev "$COMMAND" ${PART:+"$PART"}
        env:
          COMMAND: ${{ inputs.command }}
          PART: ${{ inputs.part }}
