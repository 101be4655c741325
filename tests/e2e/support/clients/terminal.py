"""An ordinary user's interactive bash in a pseudo-terminal, into which a test pastes the blocks of the manual."""
import ctypes
import fcntl
import os
import pathlib
import pty
import re
import select
import shutil
import signal
import socket
import struct
import subprocess
import sys
import termios
from collections.abc import Callable, Mapping
from typing import Self

from support.harness import DEADLINE, SKIPPED, WEIR, check

MARK = "WEIR_TEST_OWN_NETWORK"
USER_OF_ROOT = 61234
PROMPT = "<done>$ "  # the editor redraws only the dollar sign
CONTROLS = re.compile(r"\x1b\[[?\d;]*[A-Za-z]|\r")
BASHRC = """PS1='$ ' PROMPT_COMMAND="printf '<done>'" HISTFILE=
set -o pipefail
bind 'set enable-bracketed-paste on'
trap 'echo "<failed> $BASH_COMMAND"' ERR
"""
# It stands in for the user's systemd: `restart` runs the unit's command, and returns when the node is ready.
SYSTEMCTL = r"""#!/bin/bash
[ "$2" = restart ] || exit 0
eval "set -- $(sed -n 's/^ExecStart=//p' ~/.config/systemd/user/weir.service)"
: > ~.log
setsid "$@" >> ~.log 2>&1 &
echo $! > ~.pid
grep -qx ready < <(exec tail -n +1 -f --pid=$! ~.log 2>&1)
""".replace("~.", '"$HOME".')

Answers = Mapping[str, str | Callable[[str], str]]  # by a pattern for the end of the screen; a function gets the screen


def isolate() -> None:
    """Starts the test program again in namespaces of its own. There it has only loopback, so the manual's ports are free and no
    command can reach a real network, and all processes end with it. Exits as skipped where that is not allowed."""
    if MARK in os.environ:
        with socket.socket() as any_socket:
            fcntl.ioctl(any_socket, 0x8914, struct.pack("16sh22x", b"lo", 1))  # SIOCSIFFLAGS with IFF_UP
        ctypes.CDLL(None).prctl(47, 4, 0, 0, 0)  # PR_CAP_AMBIENT_CLEAR_ALL: no child gets a capability
        return
    own_user = ["--map-current-user", "--keep-caps"] if os.geteuid() else []
    unshare = ["unshare", *own_user, "--net", "--pid", "--kill-child", "--mount-proc"]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        print("skipped: this user cannot create a network namespace")
        sys.exit(SKIPPED)
    os.execvpe(unshare[0], [*unshare, sys.executable, *sys.argv], {**os.environ, MARK: "1"})


def install_programs(folder: pathlib.Path) -> pathlib.Path:
    """The user may be unable to read the build folder."""
    programs = folder / "bin"
    if not programs.exists():
        programs.mkdir()
        shutil.copy(WEIR, programs / "weir")
        (programs / "bashrc").write_text(BASHRC)
        (programs / "systemctl").write_text(SYSTEMCTL)
        (programs / "loginctl").write_text("#!/bin/sh\n")
        for path in (programs, *programs.iterdir()):
            path.chmod(0o755)
    return programs


class Terminal:
    """The user owns the folder that contains `home`, and all that is in it when the terminal opens."""

    def __init__(self, home: pathlib.Path, **variables: str) -> None:
        self.home, self.screen = home, ""
        home.mkdir(exist_ok=True)
        programs = install_programs(home.parent)
        as_user = []
        if os.geteuid() == 0:
            subprocess.run(["chown", "-hR", f"{USER_OF_ROOT}:{USER_OF_ROOT}", home.parent], check=True)
            as_user = ["setpriv", f"--reuid={USER_OF_ROOT}", f"--regid={USER_OF_ROOT}", "--clear-groups"]
        self.keyboard, device = pty.openpty()
        fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("4H", 50, 400, 0, 0))
        self.bash = subprocess.Popen(
            ["setsid", "--ctty", *as_user, "bash", "--rcfile", programs / "bashrc", "-i"], stdin=device, stdout=device, stderr=device,
            cwd=home, env={"HOME": str(home), "PATH": f"{programs}:{os.environ['PATH']}", "TERM": "xterm", **variables})
        os.close(device)
        self.read({})
        self.paste('[ "$(id -u)" != 0 ]')

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        """As when the machine is lost."""
        if (service := self.home.with_suffix(".pid")).exists():
            os.kill(node := int(service.read_text()), signal.SIGKILL)
            os.waitpid(node, 0)  # the first process of a namespace inherits the orphans
        self.bash.kill()
        self.bash.wait()
        os.close(self.keyboard)

    def paste(self, block: str, answers: Answers | None = None) -> str:
        """Pastes all lines at once, answers the questions, and returns the screen. No command may fail."""
        os.write(self.keyboard, f"\x1b[200~{block.strip()}\x1b[201~\n".encode())
        shown = self.read(answers or {})
        check("<failed>" not in shown, shown)
        return shown

    def read(self, answers: Answers) -> str:
        received, shown, answered = b"", "", 0
        while PROMPT not in shown:
            check(select.select([self.keyboard], [], [], DEADLINE)[0], f"the terminal waits:\n{shown}")
            received += os.read(self.keyboard, 1 << 16)
            shown = CONTROLS.sub("", received.decode(errors="replace"))
            for question, answer in answers.items():
                if re.search(question + r"\Z", shown[answered:]):
                    os.write(self.keyboard, f"{answer(self.screen + shown) if callable(answer) else answer}\n".encode())
                    answered = len(shown)
        self.screen += shown
        return shown
