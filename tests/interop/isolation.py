"""A network namespace with only loopback, for tests whose programs would otherwise contact other hosts."""
import fcntl
import os
import socket
import struct
import subprocess
import sys

from installed import skip

UNSHARE = ["unshare", "--map-root-user", "--net"]
SIOCSIFFLAGS, IFF_UP = 0x8914, 1


def require_namespaces() -> None:
    if subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode != 0:
        skip("the test needs the right to create a network namespace")


def enable_loopback() -> None:
    with socket.socket() as control:
        fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def enter_own_namespace() -> None:
    """Starts this script again in a new namespace. Install what the test needs before calling this."""
    if os.environ.get("WEIR_ISOLATED_PID") != str(os.getpid()):
        require_namespaces()
        os.execvpe("unshare", [*UNSHARE, sys.executable, *sys.argv], dict(os.environ, WEIR_ISOLATED_PID=str(os.getpid())))
    enable_loopback()
