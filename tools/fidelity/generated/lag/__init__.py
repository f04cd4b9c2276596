"""Experiments on replication lag and resyncs."""
