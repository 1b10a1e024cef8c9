"""`forecast --publish` writes nothing that a snapshot redacts, since the role muster-viewer reads its answers."""

import base64
import json
import re
import unittest

import dumps
from jobs_map import VIEWER, pod, publish, rights, site, tenant
from published import ANSWERS, muster
from stored_jobs import HOUR, MINUTE, date, job, nodes, stored
from timeline import main

PLANTED = re.compile("KEY[a-z]+")
SHOWN = {"KEYoutput", "KEYcommand", "KEYimage", "KEYmount"}


def event(kind, name, reason, message):
    return stored("v1", "Event", f"a/{name}.1", MINUTE, type="Warning", reason=reason, message=message,
                  lastTimestamp=date(-MINUTE), involvedObject={"kind": kind, "namespace": "a", "name": name})


def failing(name, node, reason, message="", ended=None):
    owner, member = job(f"a/{name}", HOUR, on=[node])
    for spec in owner["spec"]["template"]["spec"], member["spec"]:
        spec["containers"][0] |= {"image": "r.example/KEYimage", "command": ["run", "--token=KEYcommand"],
                                  "env": [{"name": "T", "value": "KEYenv"}]}
    status = {"name": "c", "state": {"waiting": {"reason": reason, "message": message}}}
    if ended:
        status |= {"restartCount": 7, "lastState": {"terminated": ended | {"finishedAt": date(-MINUTE)}}}
    member["status"] |= {"phase": "Running" if ended else "Pending", "containerStatuses": [status]}
    return [owner, member]


def with_secrets():
    refused = job("a/refused", HOUR)[0] | {"status": {}}
    return [*nodes(4), refused, *job("b/waits", HOUR),
            *failing("crashes", 0, "CrashLoopBackOff", ended={
                "exitCode": 3, "reason": "Error", "message": "KEYoutput"}),
            *failing("starts", 1, "CrashLoopBackOff", ended={
                "exitCode": 128, "reason": "StartError", "message": 'exec: "KEYcommand": executable file not found'}),
            *failing("pulls", 2, "ImagePullBackOff", 'Back-off pulling image "r.example/KEYimage"'),
            *failing("mounts", 3, "ContainerCreating"),
            event("Pod", "mounts-bbbbb", "FailedMount", "mount failed: s3fs -o password=KEYmount"),
            event("Job", "refused", "FailedCreate",
                  'Error creating: admission webhook "w" denied the request: KEYhook')]


def stored_texts(server, plural):
    return {name: item.text.decode() for name, item in server.objects["v1", plural].items()}


def written(server):
    """The text of all ConfigMaps, and of the forecast's Events."""
    events = [text for text in stored_texts(server, "events").values() if "ExpectedStart" in text]
    assert events
    return json.dumps([*stored_texts(server, "configmaps").values(), *events,
                       *(base64.b64decode(one["binaryData"]["json"]).decode() for one in server.jobs_maps().values())])


class Secrets(unittest.TestCase):
    def test_a_viewer_gets_the_causes_without_the_texts_that_fresh_shows(self):
        with site(with_secrets()) as server:
            self.assertEqual(set(PLANTED.findall(muster(server, "jobs", "-A", "--fresh", "-o", "wide").stdout)), SHOWN)
            self.assertNotRegex(written(server), PLANTED)
            with rights(server, VIEWER):
                for form in "wide", "json":
                    answer = muster(server, "jobs", "-A", "-o", form).stdout
                    self.assertNotRegex(answer, PLANTED)
                    for kept in "exit code 3", "ImagePullBackOff", "mount failed":
                        self.assertIn(kept, answer)

    def test_a_tenant_still_reads_the_texts_of_its_own_pods(self):
        with site(with_secrets()) as server:
            self.assertEqual(set(PLANTED.findall(tenant(server, "jobs", "-o", "wide").stdout)), SHOWN)

    def test_no_later_round_has_them_either(self):
        with site(nodes(4), published=False) as server, pod(server) as (next_round, log):
            next_round()
            for item in with_secrets():
                server.put(item)
            for _ in range(2):  # The first may have listed the cluster already.
                next_round()
            self.assertIn("job/crashes", written(server))
            self.assertNotRegex(written(server), PLANTED)
        self.assertEqual(log, [])

    def test_the_first_round_replaces_all_older_answers(self):
        with site(with_secrets()) as server:
            for name in ANSWERS:
                old = json.loads(server.objects["v1", "configmaps"]["kube-system", name].text)
                server.put(old | {"data": old["data"] | {"answers": '{"namespaces":{"gone":[{"note":"KEYold"}]}}'}})
            publish(server)
            self.assertNotRegex(written(server), PLANTED)


class Deadline(unittest.TestCase):
    def test_redaction_does_not_let_the_deadline_of_a_job_begin_anew(self):
        owner, member = job("a/late", 4 * HOUR, on=[0])
        owner["spec"]["activeDeadlineSeconds"] = 6 * HOUR
        owner["status"]["startTime"] = date(-4 * HOUR)
        with site([*nodes(1), owner, member, *job("a/next", MINUTE)]) as server:
            snapshot = dumps.muster("jobs", "-A", "-o", "json", text=muster(server, "snapshot").stdout, code=0).stdout
            with rights(server, VIEWER):
                published = muster(server, "jobs", "-A", "-o", "json").stdout
            for answer in published, snapshot:
                [row] = (row for row in json.loads(answer)["items"] if row["name"] == "next")
                self.assertAlmostEqual(row["startsInSeconds"], 2 * HOUR, delta=5 * MINUTE)
            self.assertRegex(server.jobs_maps()["a"]["data"]["jobs"], rf"job/next .* {date(2 * HOUR)[:15]}")


if __name__ == "__main__":
    main()
