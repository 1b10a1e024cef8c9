"""The cluster of tests/e2e/containers, and what isolates it from the machine."""
