"""Experiments on a real Kubernetes control plane: `plan` draws them, `observe` runs one, and `record` stores them."""
