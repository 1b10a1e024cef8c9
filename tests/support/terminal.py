"""Runs a shell command on a pseudo-terminal, which becomes its controlling terminal."""
import os
import re
import select
import signal
import subprocess
import termios
import time

PATIENCE_S = 120


class Terminal:
    def __init__(self, command: str) -> None:
        self.master, self.slave = os.openpty()
        self.process = subprocess.Popen(["setsid", "--ctty", "sh", "-c", f"exec {command}"],
                                        stdin=self.slave, stdout=self.slave, stderr=self.slave)
        self.screen, self.matched = "", 0

    def read(self, seconds: float) -> bool:
        ready = bool(select.select([self.master], [], [], seconds)[0])
        if ready:
            self.screen += os.read(self.master, 65536).decode(errors="replace")
        return ready

    def expect(self, pattern: str) -> str:
        """Waits for output after the last match."""
        end = time.monotonic() + PATIENCE_S
        while not (found := re.compile(pattern).search(self.screen, self.matched)):
            alive = self.process.poll() is None
            assert (self.read(0.05) or alive) and time.monotonic() < end, f"no {pattern!r} in {self.screen!r}"
        self.matched = found.end()
        return found[0]

    def type(self, keys: str) -> None:
        os.write(self.master, keys.encode())

    def finish(self) -> int:
        """Reads all output, and returns the exit code."""
        end = time.monotonic() + PATIENCE_S
        while self.process.poll() is None:
            assert time.monotonic() < end, f"still running after {self.screen!r}"
            self.read(0.02)
        while self.read(0):
            pass
        return self.process.returncode

    def echoes(self) -> bool:
        return bool(termios.tcgetattr(self.master)[3] & termios.ECHO)

    def close(self) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
        os.close(self.master)
        os.close(self.slave)
