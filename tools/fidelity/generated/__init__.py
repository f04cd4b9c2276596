"""Generated experiments: `plan` draws them from a seed, `observe` runs one, and `record` stores the outcomes."""
