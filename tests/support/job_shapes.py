"""job_shapes - Jobs on both sides of each condition of the chart's value surviveEvictions."""
ADOPT = "scheduling.muster/adopt"


def job(metadata: dict | None = None, restart: str = "Never", **spec: object) -> dict:
    """By default, a gang of eight pods with one CPU each."""
    container = {"name": "c", "image": "pause", "resources": {"requests": {"cpu": "1"}}}
    metadata = {"name": "train", **(metadata or {})}
    metadata["annotations"] = {"scheduling.muster/gang": "true", **metadata.get("annotations", {})}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": {
        "parallelism": 8, **spec, "template": {"spec": {"restartPolicy": restart, "containers": [container]}}}}


def owned_by(api_version: str, kind: str) -> dict:
    return {"ownerReferences": [{"apiVersion": api_version, "kind": kind, "name": "o", "uid": "o", "controller": True}]}


PER_INDEX = {"completionMode": "Indexed", "completions": 8, "backoffLimitPerIndex": 1}
NO_GANG = {"annotations": {"scheduling.muster/gang": "false"}}
CHANGED = {
    "an array": job(NO_GANG, completions=20),
    "one pod more than the default retries": job(parallelism=7),
    "two pods without retries": job(parallelism=2, backoffLimit=0),
    "a run of a CronJob": job(owned_by("batch/v1", "CronJob")),
    "a stated replacement policy": job(podReplacementPolicy="TerminatingOrFailed"),
    "retries per index under a low total": job(**PER_INDEX, backoffLimit=7),
}
UNCHANGED = {
    "as many retries as pods": job(parallelism=6),
    "a single pod": job(parallelism=1, backoffLimit=0),
    "a work queue": job(NO_GANG),
    "retries per index": job(**PER_INDEX),
    "restarts in place": job(restart="OnFailure"),
    "an operator's Job": job(owned_by("example.com/v1", "Pipeline")),
    "opted out": job({"labels": {ADOPT: "false"}}),
    "its own rules": job(podFailurePolicy={"rules": [
        {"action": "FailJob", "onExitCodes": {"operator": "In", "values": [3]}}]}),
}
