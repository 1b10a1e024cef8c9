"""Third-party controllers of build-addons, run as processes with their CRDs and webhooks."""
import base64
import json
import shutil
from pathlib import Path

from . import procs
from .env import condition

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"


def manifests(env, *source):
    """The objects of `-f PATH` or `-k DIRECTORY`."""
    text = env.plane.kubectl("create", "--dry-run=client", "--validate=false", "-o", "json", *map(str, source))
    while text := text.lstrip():
        item, end = json.JSONDecoder().raw_decode(text)
        yield from item.get("items", [item])
        text = text[end:]


def without_cel(crd):
    return json.loads(json.dumps(crd), object_hook=lambda one: {
        key: value for key, value in one.items() if key != "x-kubernetes-validations"})


class Controller:
    """Paths are relative to the controller's Go module. Without `cel`, its CRDs lose their validation rules."""

    def __init__(self, env, addons, name, cel=True):
        self.env, self.name, self.binary, self.source = env, name, addons / name, addons / f"{name}.source"
        self.port, self.directory = procs.free_port(), Path(env.plane.path(name))
        self.program, self.cel = None, cel
        # controller-runtime's default below $TMPDIR; Trainer has no option for another.
        self.certificates = self.directory / "k8s-webhook-server/serving-certs"
        self.certificates.mkdir(parents=True)
        for suffix in ("crt", "key"):
            shutil.copy(env.plane.path(f"server.{suffix}"), self.certificates / f"tls.{suffix}")

    def endpoint(self, path):
        authority = base64.b64encode(Path(self.env.plane.path("ca.crt")).read_bytes()).decode()
        return {"url": f"https://127.0.0.1:{self.port}{path}", "caBundle": authority}

    def install_crds(self, flag, path, **spec):
        """Only the stored version of each, which needs no conversion."""
        for crd in manifests(self.env, flag, self.source / path):
            crd["spec"].update(spec, versions=[v for v in crd["spec"]["versions"] if v["storage"]])
            self.env.api.create(CRDS, crd if self.cel else without_cel(crd))
            url = f"{CRDS}/{crd['metadata']['name']}"
            procs.until(f"{url} is established", 60, every=0.5,
                        condition=lambda url=url: condition(self.env.api.get(url), "Established")[0] == "True")

    def install_webhooks(self, flag, path, resources=None):
        """Points them at loopback. `resources` selects some."""
        for hooks in manifests(self.env, flag, self.source / path):
            if "webhooks" in hooks:
                hooks["metadata"] = {"name": self.name}
                hooks["webhooks"] = [
                    {**hook, "clientConfig": self.endpoint(hook["clientConfig"]["service"]["path"])}
                    for hook in hooks["webhooks"] if not resources or resources & set(hook["rules"][0]["resources"])]
                self.env.api.create(f"/apis/{hooks['apiVersion']}/{hooks['kind'].lower()}s", hooks)

    def start(self, ready, *flags):
        """Returns once it has logged `ready`."""
        variables = {"KUBECONFIG": self.env.plane.kubeconfig, "TMPDIR": str(self.directory)}
        self.program = program = procs.Program(self.name, [self.binary, *flags], self.directory / "log", variables)
        program.start()
        procs.until(f"{self.name} logs {ready!r}", 120, every=0.5,
                    condition=lambda: ready in program.tail(10000) or not program.alive)
        assert program.alive, program.tail()

    def start_configured(self, config, *flags):
        """For the controllers that share the layout of Kueue's configuration file."""
        path = self.directory / "config.json"
        path.write_text(json.dumps({
            "kind": "Configuration", "leaderElection": {"leaderElect": False},
            "health": {"healthProbeBindAddress": "0"}, "metrics": {"bindAddress": "0"},
            "webhook": {"host": "127.0.0.1", "port": self.port, "certDir": str(self.certificates)}, **config}))
        self.start("Serving webhook server", "--config", path, *flags)


def start_jobset(one):
    one.install_crds("-f", "config/components/crd/bases")
    one.install_webhooks("-k", "config/components/webhook")
    one.start_configured({"apiVersion": "config.jobset.x-k8s.io/v1alpha1", "internalCertManagement": {"enable": False}},
                         "--metrics-bind-address=0", "--health-probe-bind-address=0")


def start_lws(one):
    one.install_crds("-f", "config/crd/bases")
    one.install_webhooks("-k", "config/webhook")
    one.start_configured({"apiVersion": "config.lws.x-k8s.io/v1alpha1", "internalCertManagement": {"enable": False}})


def start_trainer(one):
    one.install_crds("-k", "manifests/base/crds")
    one.install_webhooks("-k", "manifests/base/webhook")
    one.start_configured({"apiVersion": "config.trainer.kubeflow.org/v1alpha1", "certManagement": {"enable": False},
                          "webhook": {"host": "127.0.0.1", "port": one.port}})


def start_mpi(one):
    """Its health server listens on port 8080 of every interface, so it needs a network namespace."""
    one.install_crds("-f", "manifests/base/kubeflow.org_mpijobs.yaml")
    one.start("Started workers", "--lock-namespace=kube-system")


def start_ray(one):
    """KubeRay's webhooks are off by default."""
    one.install_crds("-f", "config/crd/bases")
    one.start("Starting workers", "--metrics-addr=0", "--health-probe-bind-address=0", "--enable-leader-election=false")


OPERATORS = {"jobset": start_jobset, "lws": start_lws, "trainer": start_trainer, "mpi": start_mpi, "ray": start_ray}
