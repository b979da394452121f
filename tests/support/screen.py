"""screen.py - the program in a terminal, for tests that press keys and look."""
import codecs
import fcntl
import os
import pty
import select
import struct
import termios

import pytest
from harness import PROGRAM, check, without_ansi

# A busy machine splits the output anywhere. Short reads make that happen in every run.
READ_BYTES = 7


class Screen:
    """A terminal of so many rows and columns with the program in it."""

    def __init__(self, t, rows, columns, *args, env=None, program=PROGRAM, read_bytes=READ_BYTES):
        try:
            pid, self.fd = pty.fork()
        except OSError as reason:
            pytest.skip(f"no terminal to be had: {reason}")
        if pid == 0:
            fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
            os.chdir(t.folder)
            os.execve(program, [program, *args], t.environment(**(env or {})))
        self.pid = pid
        self.read_bytes = read_bytes
        self.seen = ""
        self.decoder = codecs.getincrementaldecoder("utf-8")(errors="replace")

    def read(self):
        """The next characters. Raises OSError when the program has ended."""
        piece = os.read(self.fd, self.read_bytes)
        if not piece:
            raise OSError("the terminal is closed")
        return self.decoder.decode(piece)

    def wait_for(self, text):
        """What the program shows up to this text; a minute of silence is too much."""
        self.seen = ""
        while text not in self.seen + without_ansi(self.seen):
            try:
                check(select.select([self.fd], [], [], 60)[0], "silence")
                self.seen += self.read()
            except (OSError, AssertionError) as reason:
                raise AssertionError(f"waited for {text!r}: {reason}; saw:\n{self.seen}") from reason
        return self.seen

    def press(self, keys, text):
        os.write(self.fd, keys.encode())
        return self.wait_for(text)

    def end(self):
        rest = ""
        while True:
            try:
                rest += self.read()
            except OSError:
                break
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1]), rest
