"""Runs the helm of $HELM, PATH or conda-forge on the chart in deploy/."""
import os
import shutil

from . import conda, procs

NAMESPACE = "scheduling"


def helm(env, *arguments, **options):
    program = os.environ.get("HELM") or shutil.which("helm") or conda.program(env, "helm", "kubernetes-helm", "helm")
    return procs.run([program, "--kubeconfig", env.plane.kubeconfig, "-n", NAMESPACE, *arguments], **options)


def chart(env, *values):
    return [os.path.join(env.root, "deploy"), "--set=image.repository=example.com/muster",
            *(f"--set={value}" for value in values)]
