"""Completion finds the command, also after flags, and offers the values of flags."""

import subprocess
from pathlib import Path

from builders import MUSTER, muster
from timeline import Case, main

COMPLETE = 'COMP_WORDS=(muster "$@"); COMP_CWORD=$#; _muster; echo "${COMPREPLY[*]}"'


class Bash(Case):
    def test_offers(self):
        Path("dump.yaml").touch()
        script = muster("completion", "bash") + COMPLETE
        offers = {"jo": "jobs", "jobs -o js": "json", "-n vision jo": "jobs", "-n vision jobs -o js": "json",
                  "-A top no": "nodes", "-n jobs top no": "nodes", "--namespace = jobs top no": "nodes",
                  "-n jo": "", "-f du": "dump.yaml", "help jo": "jobs", "jobs --sel": "--selector",
                  "jobs --node": "--node --nodes", "jobs --node du": "", "jobs --state s": "starting suspended",
                  "jobs --state waiting,pa": "waiting,partial"}
        for line, want in offers.items():
            got = subprocess.check_output(["bash", "-c", script, "bash", *line.split()], text=True)
            assert got.strip() == want, (line, got)


class Kubectl(Case):
    def test_the_last_word_of_a_list_is_completed(self):
        Path("kubectl_complete-muster").symlink_to(MUSTER)
        for begun, want in {"w": ["waiting"], "waiting,s": ["waiting,starting", "waiting,suspended"]}.items():
            got = subprocess.check_output(["./kubectl_complete-muster", "jobs", "--state", begun], text=True)
            assert got.split() == [*want, ":4"], got


if __name__ == "__main__":
    main()
