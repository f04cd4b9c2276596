name: Rust
description: Selects the rust-version of Cargo.toml, so that every workflow uses the same toolchain.

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        version=$(awk -F'"' '/^rust-version = / { print $2 }' Cargo.toml).0
        rustup toolchain install "$version" --profile minimal --no-self-update
        echo "RUSTUP_TOOLCHAIN=$version" >> "$GITHUB_ENV"
