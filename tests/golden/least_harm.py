"""The least harmful remedy comes first, and no printed command stops another user's job."""

import json
import re
import unittest

import timeline
from stored_jobs import GPU, HOUR, Cluster, by, job, nodes, queues
from timeline import Run, team
from timeline_dumps import ask, dump


def kinds(answer):
    return [fix["kind"] for fix in answer["fixes"]]


def notebook(name, user):
    pod = job(name, 5, on=[0], gpus=1)[1]
    del pod["metadata"]["ownerReferences"]
    pod["metadata"]["name"] = name.split("/")[1]
    return by(user, [pod])


def cordoned(node):
    return node | {"spec": {"unschedulable": True}}


class Order(unittest.TestCase):
    def cluster(self, user, owner, ns="a"):
        *usable, last = nodes(3)
        return Cluster(usable, [cordoned(last)], by(owner, job(f"{ns}/old", HOUR, on=[0], deadline=9 * HOUR)),
                       by(user, job("a/fit", 9, size=2)))

    def test_the_work_of_others_is_last_and_has_no_command(self):
        for who in ("ann", "bob"), ("ann", ""), ("", "bob"), ("", ""), ("ann", "bob", "b"):
            c = self.cluster(*who)
            answer = c.answer("a/fit")
            self.assertEqual([kind for kind in kinds(answer) if kind != "waitForJobs"],
                             ["shrinkJob", "lowerRequest", "uncordon", "addNodes", "freeResource", "raisePriority"])
            self.assertTrue(all(fix["stopsOthers"] and fix["commands"] for fix in answer["fixes"][-2:]))
            for command in "explain", "doctor", "jobs":
                self.assertNotRegex(c.run(command, "-A", "-o", "wide"), "kubectl (?!uncordon)")

    def test_the_users_own_job_has_a_command(self):
        text = self.cluster("ann", "ann").explain("a/fit", "-o", "wide")
        self.assertRegex(text, "kubectl patch -n a job/old .*\n  or +uncordon")


class Waiting(unittest.TestCase):
    def remedies(self, cluster):
        return re.findall("^  (?:remedy|or) +(.*)", cluster.explain("a/fit"), re.M)

    def behind_own(self, gpus, ran, left, limit=0):
        own = job("a/old", ran, on=[0], gpus=gpus, deadline=ran + left) + job("a/fit", 1)
        return Cluster(nodes(1), queues(team("a", 8, limit)), by("ann", own))

    def test_a_long_training_is_not_stopped_to_save_minutes(self):
        for minutes in 5, 15:
            c = self.behind_own(8, 72 * HOUR, minutes * 60)
            self.assertEqual(self.remedies(c)[0], f"wait about {minutes}m for job/old to end")
            self.assertIn("stop job/old of user ann, running for 3d", c.explain("a/fit", "-o", "wide"))
            self.assertEqual(kinds(c.answer("a/fit"))[0], "waitForJobs")
            self.assertIn("Remedy: wait about", c.run("doctor", "-A"))

    def test_a_stop_comes_first_if_it_costs_fewer_gpu_hours(self):
        for limit in 0, 8:
            for gpus, hours, first in (1, 47, "free"), (1, 49, "wait"), (8, 5, "free"), (8, 7, "wait"):
                cluster = self.behind_own(gpus, hours * HOUR, 6 * HOUR, limit)
                verbs = [text.split()[0] for text in self.remedies(cluster)]
                self.assertEqual(next(v for v in verbs if v in ("free", "wait")), first, (limit, gpus, hours))

    def test_a_new_notebook_may_go_to_save_an_unknown_wait(self):
        c = Cluster(nodes(2), Limits.capped, notebook("a/lab", "ann"), by("ann", job("a/fit", 1)))
        self.assertRegex(c.explain("a/fit"), "start +no estimate.*\n  remedy +free .* stop pod/lab")

    def test_a_gang_loses_the_work_of_all_its_pods(self):
        own = job("a/old", HOUR, on=[0, 1, 2], deadline=3 * HOUR) + job("a/fit", 1)
        self.assertRegex(self.remedies(Cluster(nodes(3), queues(team("a", 24)), by("ann", own)))[0], "^wait about 2h")

    def test_nodes_are_bought_after_a_wait(self):
        for left in 60, HOUR:
            c = Cluster(nodes(1), job("b/old", HOUR, on=[0], deadline=HOUR + left), job("a/fit", 1))
            self.assertEqual([text.split()[0] for text in self.remedies(c)], ["wait", "add", "free"])

    def test_nodes_are_bought_after_asking_the_owner_of_a_stuck_job(self):
        for age, deadline, asks in (3 * HOUR, 0, True), (3 * HOUR, 24 * HOUR, True), (900, 24 * HOUR, False):
            stuck = by("bob", job("b/stuck", age, on=[1], deadline=deadline))
            state = {"waiting": {"reason": "ImagePullBackOff"}}
            stuck[1]["status"] |= {"phase": "Pending", "containerStatuses": [{"name": "c", "state": state}]}
            c = Cluster(nodes(2), job("b/old", 60, on=[0], deadline=9 * HOUR), stuck, job("a/fit", 1))
            before, purchase, _ = c.explain("a/fit").partition("add 1 node")
            self.assertTrue(purchase)
            self.assertEqual("stop job/b/stuck of user bob, unless its owner repairs it" in before, asks, before)
            self.assertNotIn("kubectl", before)


class Limits(unittest.TestCase):
    capped = queues(team("a", 16, userLimit={GPU: 8}))

    def test_a_colleagues_notebook_is_named_after_the_limit(self):
        c = Cluster(nodes(1), queues(team("a", 1, 1)), notebook("a/lab", "bob"), by("ann", job("a/fit", 1, gpus=1)))
        for form in "text", "wide":
            text = c.explain("a/fit", "-o", form)
            self.assertRegex(text, "remedy +wait .* raised to 2\n  or .* stop pod/lab of user bob")
            self.assertNotIn("kubectl", text)

    def test_a_namespace_without_labels_is_one_user(self):
        others = nodes(2), self.capped, job("a/old", HOUR, on=[0], deadline=7 * HOUR)
        for target in "-A", "job/a/fit":
            text = Cluster(*others, job("a/fit", 1)).run("explain", target)
            self.assertIn("pods that name no user count as one user per namespace", text)
            self.assertRegex(text, "remedy +give its pods the label scheduling.muster/user .* starts at once")
            self.assertNotIn("kubectl", text)
        self.assertEqual(Cluster(*others, by("ann", job("a/fit", 1))).waits(), [("fit", 0)])

    def test_a_user_limit_names_the_users_own_holders(self):
        c = Cluster(nodes(2), self.capped, notebook("a/his", "bob"), notebook("a/lab", "ann"),
                    by("ann", job("a/fit", 1)))
        answer = c.answer("a/fit")
        self.assertRegex(answer["cause"], "used 1, userLimit 8, held by pod/lab$")
        self.assertEqual((kinds(answer), answer["waitsFor"]), (["freeResource"], ["pod/a/lab"]))
        self.assertIn("kubectl delete -n a pod/lab\n", c.explain("a/fit"))
        self.assertIn("pod/lab", c.run("doctor", "-A"))

    def test_a_service_that_fills_a_user_limit_is_a_blocker(self):
        server = notebook("a/chat", "ann")
        server[0]["metadata"]["ownerReferences"] = [
            {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "chat", "uid": "chat", "controller": True}]
        for holder, blocks in (server, True), (by("ann", job("a/old", 5, on=[0])), False):
            text = Cluster(nodes(2), self.capped, holder, by("ann", job("a/fit", 1))).run("doctor", "-A")
            self.assertEqual("\nblocker " in text, blocks, text)


class Repairs(unittest.TestCase):
    def test_a_closed_node(self):
        broken = timeline.node("x0")
        broken["metadata"]["annotations"]["simulate.muster/refuse-pods"] = "3"
        parts = timeline.node("n0"), timeline.pod("old", on="n0", deadline=4 * HOUR), broken, timeline.job("fit", at=60)
        text = dump(Run(*parts), 600)
        answer = ask(text, "explain", "job/fit")
        self.assertRegex(answer, "remedy +repair x0 .*\n +kubectl cordon node/x0\n +kubectl uncordon node/x0\n")
        self.assertRegex(answer, "start .*, if x0 passes its next trial")
        self.assertRegex(ask(text, "jobs"), "job/fit .* nodes unhealthy")
        repaired = Run(*parts, cordoned(timeline.node("x0", at=600)), timeline.node("x0", at=601))
        self.assertEqual(repaired.starts["fit"][-1], 601)

    def test_the_first_uncordoned_node_goes_to_a_drained_gang(self):
        def play(*uncordoned):
            return Run(timeline.nodes(2), cordoned(timeline.node("n2")), cordoned(timeline.node("n0", at=90)),
                       timeline.node("x0", at=9), timeline.node("x1", at=9),
                       timeline.members("b/gang", 2, [1], on="n1", deadline=9 * HOUR),
                       timeline.members("b/gang", 2, [0], on="n0", deadline=9 * HOUR, delete=100),
                       timeline.members("b/gang", 2, [2], at=101, deadline=9 * HOUR),
                       timeline.job("a/old", 2, at=9, deadline=5 * HOUR), timeline.job("a/fit", at=110, deadline=HOUR),
                       [timeline.node(name, at=130) for name in uncordoned], teams=[team("a", 24), team("b", 16)])

        answer = json.loads(ask(dump(play(), 120), "explain", "job/a/fit", "-o", "json"))
        fixes = {fix["kind"]: fix for fix in answer["fixes"]}
        self.assertEqual(fixes["uncordon"]["text"], "uncordon n0, n2; it then starts at once")
        self.assertEqual(fixes["addNodes"]["count"], 2)
        self.assertEqual(play("n0", "n2").starts["fit"], [130])
        self.assertGreater(play("n0").starts["fit"][0], HOUR)


if __name__ == "__main__":
    timeline.main()
