"""Adds up squares, with one Ray task for each. Ray repeats the tasks of a worker that is evicted."""
import argparse
import time

import ray


def square(number: int) -> int:
    """A task may run more than once, so whatever it writes must be safe to repeat."""
    print(f"task {number} starts", flush=True)
    time.sleep(20)  # Stands for real work, and leaves you time to evict the workers.
    return number * number


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tasks", type=int, required=True, help="the number of squares")
    count = parser.parse_args().tasks
    # By default, Ray gives up on a task after three retries. An exception in the task still ends the job.
    task = ray.remote(num_gpus=1, max_retries=-1)(square)
    squares = ray.get([task.remote(number) for number in range(1, count + 1)])
    print(f"the sum of {count} squares is {sum(squares)}")


if __name__ == "__main__":
    main()
