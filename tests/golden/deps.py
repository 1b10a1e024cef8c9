"""tools/deps on machines made of stand-in commands, and the lists of lowest versions."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CONDA = "micromamba create -f environment.yml"
BUSY = "echo 'E: Could not get lock. It is held by process 7'; exit 100"


class Installation(unittest.TestCase):
    """The machine has everything but jansson and apt, and the user is not root."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = Path(folder.name)
        (self.home / "bin").mkdir()
        for name in "env", "sed", "sort", "tail":
            (self.home / "bin" / name).symlink_to(shutil.which(name))
        for name in "ar", "cc", "cmake", "ninja", "openssl", "python3":
            self.command(name, "echo 100.0")
        self.command("id", "echo 1000")
        self.command("sleep", ":")
        self.libraries()

    def command(self, name, script):
        path = self.home / "bin" / name
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def libraries(self, curl="100.0"):
        self.command("pkg-config", f"""case $* in
            *jansson) test -e installed ;;
            --variable*) pwd ;;
            '--modversion libcurl') echo {curl} ;;
            --modversion*) echo 100.0 ;;
            esac""")

    def apt(self, first=":"):
        self.command("apt-get", f"{first}; test $2 = update || : >installed")
        self.command("sudo", 'exec "$@"')

    def expect(self, status, *texts, answer="y", groups=("build", "tests"), **env):
        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, f"{answer}\n".encode())
        env["PATH"] = str(self.home / "bin")
        done = subprocess.run([ROOT / "tools/deps", "--install", *groups], env=env,
                              cwd=self.home, stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout)
        for text in texts:
            self.assertIn(text, done.stdout)
        return done.stdout

    def test_another_distribution(self):
        self.expect(1, "library jansson (Debian: libjansson-dev)", CONDA)
        self.assertNotIn(CONDA, self.expect(1, "the program umoci", groups=["oci"]))

    def test_without_sudo(self):
        self.command("apt-get", ":")
        self.expect(1, "sudo apt-get install -y --no-install-recommends libjansson-dev\n", CONDA)

    def test_offer(self):
        self.apt()
        self.expect(1, "Run this, then try again", answer="n")
        self.expect(0, "installing: libjansson-dev")
        self.assertEqual(self.expect(0), "")

    def test_old_versions_get_one_message_before_any_installation(self):
        self.apt()
        self.command("cc", "echo 9")
        self.command("cmake", "echo cmake version 3.9.6")
        self.command("python3", "echo Python 3.8.10")
        self.libraries(curl="7.76.1")
        self.expect(1, "    gcc: found 9, but 16 or later is needed\n"
                       "    cmake: found 3.9.6, but 4.4 or later is needed\n"
                       "    libcurl: found 7.76.1, but 7.81 or later is needed\n"
                       "    python3: found 3.8.10, but 3.15 or later is needed\n", "tools/toolchain", CONDA)
        self.assertFalse((self.home / "installed").exists())

    def test_lowest_versions(self):
        self.command("cc", "echo 16")
        self.command("ninja", "echo 1.10.2.git.kitware.jobserver-1")
        self.libraries(curl="7.81.0")
        self.expect(0, groups=["build"])

    def test_a_library_without_a_version_gets_its_chance(self):
        self.libraries(curl="")
        self.expect(0, groups=["build"])

    def test_apt_installs_an_old_version(self):
        self.apt()
        self.command("cc", "test -e installed && echo 9")
        self.expect(1, "installing: gcc", "gcc: found 9", CONDA)

    def test_another_compiler(self):
        self.expect(1, "CC=clang does not run", CC="clang")
        self.command("clang", "echo 22.1.8")
        self.command("cc", "echo 9")
        self.expect(0, groups=["build"], CC="clang")

    def test_libcurl_needs_openssl(self):
        self.command("curl-config", "echo GnuTLS")
        self.expect(1, "a build with GnuTLS", "libcurl4-openssl-dev", groups=["build"])
        self.command("curl-config", "echo OpenSSL v3+")
        self.expect(0, groups=["build"])

    def test_busy_apt(self):
        self.apt(f"test -e tried-$2 || {{ : >tried-$2; {BUSY}; }}")
        self.assertEqual(self.expect(0).count("apt is busy"), 2)

    def test_apt_that_stays_busy(self):
        self.apt(BUSY)
        self.expect(1, "held by process 7", "apt is still busy")

    def test_other_failures_are_not_waited_for(self):
        self.apt("echo 'E: No space left'; exit 100")
        self.assertNotIn("busy", self.expect(1, "No space left", CONDA))


class LowestVersions(unittest.TestCase):
    def test_lists_agree(self):
        checked = re.findall(r"^(?:build|tests) .* ([\d.]+)$", (ROOT / "tools/deps").read_text(), re.M)
        self.assertIn("7.81", checked)
        self.assertEqual(re.findall(r">=(\S+)", (ROOT / "environment.yml").read_text()), checked)
        row = re.search(r"^\| Lowest version .*", (ROOT / "docs/install.md").read_text(), re.M)
        self.assertEqual(re.findall(r"[\d.]+", row[0]), checked)


if __name__ == "__main__":
    unittest.main()
