"""What tests/e2e/karpenter and tests/e2e/cluster-autoscaler share, and the cloud of the latter."""
