"""A first simulation gives an answer, and says what it assumed."""

import json
import subprocess
from pathlib import Path

from builders import GPU, MUSTER, make
from timeline import Case, job, main, node, pod, team

CHART = Path(__file__).resolve().parents[2] / "deploy"
NODES = ["--nodes", f"2:cpu=64,{GPU}=8"]


def call(*args, code=0):
    p = subprocess.run([MUSTER, *args], capture_output=True, text=True, check=False)
    assert p.returncode == code, p
    return p.stderr + p.stdout


def write(name, *objects):
    Path(name).write_text("\n---\n".join(json.dumps(o, indent=1) for o in objects))
    return name


def run(*objects, flags=NODES, command="simulate", code=0):
    return call(command, "-f", write("in.yaml", *objects), *flags, code=code)


def mounting(name="a", **how):
    return job(name, volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}], **how)


def claim(mode="ReadWriteOnce", **spec):
    spec |= {"accessModes": [mode], "resources": {"requests": {"storage": "1Gi"}}}
    return make("PersistentVolumeClaim", "data", spec=spec)


def queued(size=2, at=0, suspend=True):
    o = job("a", size, at)
    o["metadata"]["labels"] = {"kueue.x-k8s.io/queue-name": "q"}
    o["spec"]["suspend"] = suspend
    return o


class Assumptions(Case):
    def test_claims_bind(self):
        for given in [], [claim()], [claim(storageClassName="absent")], [claim(volumeName="absent")]:
            text = run(mounting(), *given, flags=[*NODES, "--record", "r"])
            assert "1 bound, 0 pending" in text and "claims are assumed" in text
            assert "same effects" in call("simulate", "--replay", "r")
        for command in "explain", "doctor":
            assert "claims are assumed" in run(mounting(), command=command)
        assert "1 bound" in run(mounting(at=60))
        assert "claims are assumed" not in run(job("a"))

    def test_claims_keep_their_rules(self):
        assert "1 bound, 1 pending" in run(mounting(), mounting("b"), claim("ReadWriteOncePod"), code=3)
        self.assertRegex(run(mounting(), node("n"), code=3), r"job/a .* Waiting .*data.* (does not exist|not found)")
        run(mounting(), flags=[*NODES, "--profile", "upstream"], code=3)

    def test_kueue_admits(self):
        text = run(queued())
        assert "job/a 16 2/2 Running" in " ".join(text.split()) and "assumed to admit" in text
        assert "waits in Kueue" in run(queued(), node("n"), code=3)
        assert "assumed to admit" not in run(queued(), queued(at=60, suspend=False))
        paused = queued()
        del paused["metadata"]["labels"]
        assert "0 bound" in run(paused)

    def test_deadline(self):
        assert "job/a - - Completed" in " ".join(run(job("a", 2, deadline=60)).split())
        late = job("a", deadline=60, run=90)
        late["spec"]["backoffLimit"] = 0
        assert "ran into their activeDeadlineSeconds" in run(late, code=3)

    def test_brief_waits(self):
        task = {"replicas": 2, "template": {"spec": pod("p", 1)["spec"]}}
        tasks = [task | {"name": "x"}, task | {"name": "y", "dependsOn": {"name": ["x"]}}]
        staged = make("Job", "a", "batch.volcano.sh/v1alpha1", spec={"minAvailable": 1, "tasks": tasks})
        for o in staged, job("a", schedulerName="kai-scheduler"), pod("a", schedulerName="kai-scheduler"):
            assert "0 blockers" in run(o, command="doctor", flags=[])
            assert "0 blockers" in run(o, command="doctor")
            assert run(o, command="explain").endswith("/a fits now\n")
            for command in "doctor", "explain":
                text = run(o, command=command, flags=["--nodes", "1:cpu=9"], code=3)
                assert f"no node has the resource {GPU}" in text


class GeneratedNodes(Case):
    BARE = ("--nodes", f"2:{GPU}=8")

    def asking(self, **amounts):
        o = job("a", 2)
        o["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"] = amounts | {GPU: 8}
        return o

    def test_they_have_cpus_and_memory(self):
        text = run(self.asking(cpu=96, memory="1Ti"), flags=self.BARE)
        self.assertRegex(text, r"\ncpu +192 +192 +100%\nmemory +2Ti +2Ti +100%")
        assert "0 bound" in run(self.asking(cpu=1), flags=["--nodes", f"2:cpu=0,{GPU}=8"], code=3)

    def test_the_summary_omits_what_nobody_requests(self):
        self.assertNotRegex(run(self.asking(), flags=[*self.BARE, "-o", "wide"]), "cpu|memory")

    def test_a_default_that_makes_a_job_wait_is_named(self):
        def cause(o, flags=self.BARE):
            return " ".join(run(o, command="explain", flags=flags, code=3).split())

        assert "generated nodes have cpu=96 unless" in cause(self.asking(cpu=97))
        assert "generated nodes have memory=1Ti unless" in cause(self.asking(memory="2Ti"))
        assert "generated nodes have cpu=96" in cause(job("a", 4, gpus=0, cpu=50))
        assert "generated nodes" not in cause(self.asking(cpu=97), NODES)
        assert "generated nodes" not in cause(job("a", 3))

    def test_the_last_line_names_the_next_step(self):
        assert run(job("a", on="elsewhere"), code=3).endswith("add --explain for remedies, or -o wide for the pods\n")
        assert "add --explain" not in run(job("a", on="elsewhere"), flags=[*NODES, "--explain"], code=3)


class Messages(Case):
    def test_other_schedulers(self):
        assert "add schedulerName: muster" in run(job("a", 2))
        assert "warning" not in run(job("a", 2, schedulerName="muster"))
        text = run(pod("a", schedulerName="ours"))
        assert "goes to the scheduler ours" in text and "1 bound, 0 pending" in text

    def test_no_pod(self):
        model = make("Model", "m", "example.com/v1")
        assert "yields no pod" in run(model)
        assert "1 warning" in run(model, command="doctor")
        assert "yields no pod" not in run(model, job("a"))

    def test_old_version(self):
        spec = {"headGroupSpec": {"template": {"spec": pod("p")["spec"]}}}
        assert "write apiVersion: ray.io/v1\n" in run(make("RayCluster", "r", "ray.io/v1alpha1", spec=spec), code=3)
        assert "write apiVersion" not in run(make("RayCluster", "r", "example.com/v1", spec=spec), code=3)

    def test_names(self):
        text = run(job("a", schedulerName="kai-scheduler", notes={"gpu-fraction": "0.5"}), command="explain", code=3)
        assert "asks for part of a GPU" in text and "kai:+" not in text, text
        text = run(job("a", 2) | {"metadata": {"generateName": "a-"}})
        assert "job/a-" in text and "bbbb" not in text

    def test_flags_of_other_commands(self):
        assert run(job("a"), command="explain", flags=[*NODES, "-o", "table"]) == "job/a fits now\n"
        assert "flag --v:" in call("scheduler", "--log-format=json", "--verbosity=11", code=2)

    def test_foreign_queues(self):
        advice = {"scheduling.run.ai": "--queues KAI", "scheduling.volcano.sh": "--queues Volcano"}
        for group, text in (advice | {"kueue.x-k8s.io": "nominalQuota"}).items():
            assert text in run(job("a"), flags=["--queues", write("q", make("Queue", "q", group + "/v1"))], code=2)


class Values(Case):
    def test_every_key_of_the_chart(self):
        call("config", "check", CHART / "values.yaml")
        keys = json.loads((CHART / "values.schema.json").read_text())["properties"]
        call("config", "check", write("v", dict.fromkeys(keys)))

    def test_settings(self):
        given = [{"name": "GangScheduling", "args": {"drainAfter": "7s", "reserveAfter": "8s"}}]
        write("v", {"mode": "replace-volcano", "scheduling": {"drainAfter": "9s"}, "pluginConfig": given})
        profiles = json.loads(call("config", "show", "--config", "v", "-o", "json"))["profiles"]
        assert [p["schedulerName"] for p in profiles] == ["volcano", "muster"]
        args = next(p["args"] for p in profiles[1]["pluginConfig"] if p["name"] == "GangScheduling")
        assert (args["drainAfter"], args["reserveAfter"]) == ("9s", "8s")
        assert "to helm" in call("scheduler", "--config", "v", "--kubeconfig", "absent", code=2)

    def test_they_decide(self):
        jobs = [job(f"t/{name}", schedulerName="muster") for name in "ab"]
        flags = [*NODES, "--config", "v", "--record", "r"]
        write("v", {"queues": {"list": [team("t", limit=8)]}})
        assert "1 bound, 1 pending" in run(*jobs, flags=[*flags, "--reclaim", "Never"], code=3)
        assert "same effects" in call("simulate", "--replay", "r")
        write("v", {"dedicatedNodes": {"ours": True}})
        assert "1 bound, 1 pending" in run(*jobs, node("n", labels={"ours": "true"}), flags=flags, code=3)

    def test_errors_name_the_line(self):
        for text in (
            "schedulng: {}",
            "scheduling: 3",
            "scheduling: {drainAfter: soon}",
            "scheduling: {drainAftr: 1s}",
            "mode: first",
            "profile: upstream",
            "queues: {list: [{nam: a}]}",
        ):
            Path("v").write_text(f"replicas: 1\n{text}\n")
            assert call("config", "check", "v", code=2).startswith("v:2:"), text


main()
