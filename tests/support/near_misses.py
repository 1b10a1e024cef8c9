"""Names on which `muster config check` and the chart must agree."""

MISTYPED_RESOURCES = {
    **dict.fromkeys(("nvidia.com/gpus", "nvidia.com/GPU", "nvidia.com/GPUs", "nvidia.com/gup", "nvidia.com/pu",
                     "nvida.com/gpu", "nivdia.com/gpus", "nvidia.io/gpu", "nvidia/gpu", "nvidia.com/gpus@H100"),
                    "nvidia.com/gpu"),
    "adm.com/gpu": "amd.com/gpu", "google.com/tpus": "google.com/tpu",
    "deviceclasses/gpu.nvidia.com": "deviceclass/gpu.nvidia.com",
    "deviceclass/gpu.nvida.com": "deviceclass/gpu.nvidia.com",
}
OTHER_RESOURCES = [
    "cpu", "nvidia.com/gpu", "nvidia.com/vgpu", "nvidia.com/pgpu", "nvidia.com/gpu0", "nvidia.com/gpu.shared",
    "nvidia.com/gpumem", "nvidia.com/gds", "nvidia.com/A10", "nvidia.com/mig-1g.10gb", "amd.com/gpu", "amd.com/npu",
    "arm.com/gpu", "example.com/gpus", "habana.ai/gaudi2", "aws.amazon.com/neuroncore", "deviceclass/vgpu.nvidia.com",
    "deviceclass/mig.nvidia.com",
]
