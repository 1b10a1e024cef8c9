- name: vision
  namespaces: [vision]
  pools: [H100, T4]
  limit: {nvidia.com/gpu@H100: 8}
