"""The completion script for bash finds the command, also after flags."""

import subprocess
from pathlib import Path

from builders import muster
from timeline import Case, main

COMPLETE = 'COMP_WORDS=(muster "$@"); COMP_CWORD=$#; _muster; echo "${COMPREPLY[*]}"'


class Bash(Case):
    def test_offers(self):
        Path("dump.yaml").touch()
        script = muster("completion", "bash") + COMPLETE
        offers = {"jo": "jobs", "jobs -o js": "json", "-n vision jo": "jobs", "-n vision jobs -o js": "json",
                  "-A top no": "nodes", "-n jobs top no": "nodes", "--namespace = jobs top no": "nodes",
                  "-n jo": "", "-f du": "dump.yaml", "help jo": "jobs"}
        for line, want in offers.items():
            got = subprocess.check_output(["bash", "-c", script, "bash", *line.split()], text=True)
            assert got.strip() == want, (line, got)


if __name__ == "__main__":
    main()
