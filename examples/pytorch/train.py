"""Data-parallel training that saves at SIGTERM and resumes from its checkpoint. Start it with torchrun."""
import argparse
import os
import signal
import sys
import threading
import time
from datetime import timedelta
from pathlib import Path

import torch
from torch import distributed, nn

SAVE_EVERY_STEPS = 20
# A rank fails when it has waited this long for the others. Allow for the slowest step, save and load.
PEER_TIMEOUT = timedelta(seconds=60)


def batch(step: int, device: torch.device) -> tuple[torch.Tensor, torch.Tensor]:
    """The data depends only on the step and the rank, so a resumed run sees the same batches."""
    time.sleep(0.5)  # Stands for real work, and leaves you time to evict the job.
    torch.manual_seed(step * distributed.get_world_size() + distributed.get_rank())
    inputs = torch.randn(64, 8, device=device)
    return inputs, inputs.sin().sum(dim=1, keepdim=True)


def on_any_rank(flag: bool, device: torch.device) -> bool:
    count = torch.tensor(int(flag), device=device)
    distributed.all_reduce(count)
    return bool(count)


def report(text: str) -> None:
    if distributed.get_rank() == 0:
        print(text, flush=True)


def save(path: Path, step: int, model: nn.Module, optimizer: torch.optim.Optimizer) -> None:
    """The old checkpoint stays until the new one is whole, and no rank exits before then."""
    if distributed.get_rank() == 0:
        path.parent.mkdir(parents=True, exist_ok=True)
        partial = path.with_suffix(".partial")
        with partial.open("wb") as file:
            torch.save({"step": step, "model": model.state_dict(), "optimizer": optimizer.state_dict()}, file)
            file.flush()
            os.fsync(file.fileno())
        partial.replace(path)
    report(f"saved step {step}")
    distributed.barrier()


def load(path: Path, model: nn.Module, optimizer: torch.optim.Optimizer) -> int:
    """Returns the number of steps that are done."""
    if not path.exists():
        return 0
    state = torch.load(path, map_location="cpu")
    model.load_state_dict(state["model"])
    optimizer.load_state_dict(state["optimizer"])
    return int(state["step"])


def train(checkpoint: Path, steps: int, device: torch.device) -> bool:
    """Returns False if SIGTERM has stopped the training."""
    torch.manual_seed(0)
    network = nn.Sequential(nn.Linear(8, 32), nn.Tanh(), nn.Linear(32, 1)).to(device)
    optimizer = torch.optim.Adam(network.parameters(), lr=0.01)
    step = load(checkpoint, network, optimizer)
    model = nn.parallel.DistributedDataParallel(network)

    terminated = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: terminated.set())
    report(f"starting after step {step} with {distributed.get_world_size()} ranks on {device.type}")
    stopping = False
    while step < steps and not stopping:
        inputs, targets = batch(step, device)
        loss = nn.functional.mse_loss(model(inputs), targets)
        optimizer.zero_grad()
        loss.backward()
        optimizer.step()
        step += 1
        report(f"step {step}: loss {loss.item():.4f}")
        # A drain signals only one pod, but all ranks must stop after the same step.
        stopping = on_any_rank(terminated.is_set(), device)
        if stopping or step == steps or step % SAVE_EVERY_STEPS == 0:
            save(checkpoint, step, network, optimizer)
    return not stopping


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--checkpoint", type=Path, required=True, help="a file on a volume that all ranks share")
    parser.add_argument("--steps", type=int, required=True, help="the number of steps, over all restarts")
    options = parser.parse_args()
    device, backend = torch.device("cpu"), "gloo"
    if torch.cuda.is_available():
        device, backend = torch.device("cuda", int(os.environ["LOCAL_RANK"])), "nccl"
        torch.cuda.set_device(device)
    distributed.init_process_group(backend, timeout=PEER_TIMEOUT)
    finished = train(options.checkpoint, options.steps, device)
    distributed.destroy_process_group()
    # After exit code 0, Kubernetes would take the work for done and never resume it.
    return 0 if finished else 143


if __name__ == "__main__":
    sys.exit(main())
