- name: vision
  namespaces: [vision]
  pools: [NVIDIA-H100-80GB-HBM3, Tesla-T4]
  limit: {nvidia.com/gpu@NVIDIA-H100-80GB-HBM3: 8}
