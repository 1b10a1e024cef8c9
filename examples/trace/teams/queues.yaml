# Team queues for jobs.csv on six nodes of 8 GPUs; see docs/replay.md.
- {name: llm, guarantee: {nvidia.com/gpu: 32}}
- {name: speech, guarantee: {nvidia.com/gpu: 8}}
- {name: vision, guarantee: {nvidia.com/gpu: 8}, limit: {nvidia.com/gpu: 16}}
