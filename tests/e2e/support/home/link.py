"""A throttled link between two network namespaces, which have no other way out.

Both sides use 127.0.0.1, as the devnet does. Each side has its own range of ports, and packets for the other range are routed
through a veth pair. So the kernel throttles and counts all that a node exchanges, and nothing that providers send to each other.
"""
import contextlib
import ctypes
import os
import pathlib
import subprocess
import sys
from collections.abc import Iterator

from support.harness import SKIPPED, Api, check

CLONE_NEWNET = 0x40000000
HEADER_BYTES = 66  # Ethernet, IPv4, and TCP with timestamps
HOME_PORTS, OUTSIDE_PORTS = (1024, 29999), (30000, 60999)
libc = ctypes.CDLL(None, use_errno=True)


def enter_namespaces() -> None:
    """Runs this script again where it may mount and make networks. Exits as skipped where that is not allowed."""
    if os.environ.get("WEIR_LINK_PID") == str(os.getpid()):
        return
    unshare = ["unshare", "--map-root-user", "--mount", "--net"]
    probe = "ip link add name wan type veth && tc qdisc add dev wan root tbf rate 1mbit burst 9000 latency 1s && ip rule add dport 1"
    if subprocess.run([*unshare, "sh", "-c", probe], capture_output=True, check=False).returncode != 0:
        print("skipped: this user cannot create network namespaces with a throttled veth device")
        sys.exit(SKIPPED)
    os.execvpe("unshare", [*unshare, sys.executable, *sys.argv], dict(os.environ, WEIR_LINK_PID=str(os.getpid())))


def run(*lines: str) -> None:
    for line in lines:
        subprocess.run(line.split(), check=True, stdout=subprocess.DEVNULL)


class Side:
    """A new network namespace, which the calling thread enters."""

    def __init__(self, own_ports: tuple[int, int], other_ports: tuple[int, int]) -> None:
        check(libc.unshare(CLONE_NEWNET) == 0, f"no network namespace: {os.strerror(ctypes.get_errno())}")
        self.descriptor = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        self.own_ports, self.other_ports = own_ports, other_ports
        self.to_other_side = "dport {}-{}".format(*other_ports)

    def enter(self) -> None:
        """The thread's new sockets, threads and processes are on this side."""
        check(libc.setns(self.descriptor, CLONE_NEWNET) == 0, f"cannot enter the namespace: {os.strerror(ctypes.get_errno())}")

    def configure(self) -> None:
        for name, value in {"ip_local_port_range": f"{self.own_ports[0] + 9000} {self.own_ports[1]}", "conf/wan/route_localnet": 1,
                            "conf/wan/accept_local": 1, "conf/wan/rp_filter": 0, "conf/all/rp_filter": 0}.items():
            pathlib.Path("/proc/sys/net/ipv4", name).write_text(str(value))
        # Without ARP a frame goes to the sender's own address, so both ends have the same.
        run("ip link set lo up", "ip link set wan address 02:00:00:00:00:01 arp off up",
            "ip route add 127.0.0.1 dev wan src 127.0.0.1 table 100", f"ip rule add pref 20 {self.to_other_side} lookup 100",
            "ip rule add pref 30 lookup local", "ip rule del pref 0")


class Link:
    """The thread that makes it is then at home."""

    def __init__(self) -> None:
        self.far = Side(OUTSIDE_PORTS, HOME_PORTS)
        self.home = Side(HOME_PORTS, OUTSIDE_PORTS)
        run(f"ip link add name wan type veth peer name wan netns /proc/{os.getpid()}/fd/{self.far.descriptor}")
        for side in self.sides():
            side.configure()

    def sides(self) -> Iterator[Side]:
        for side in (self.far, self.home):
            side.enter()
            yield side

    @contextlib.contextmanager
    def outside(self) -> Iterator[None]:
        self.far.enter()
        try:
            yield
        finally:
            self.home.enter()

    def throttle(self, mbit: float) -> None:
        """Sets the rate of each direction, which includes the headers."""
        burst = max(4000, int(mbit * 1e6 / 8 * 0.01))
        for _ in self.sides():
            run(f"tc qdisc replace dev wan root tbf rate {mbit}mbit burst {burst} latency 100ms")

    @contextlib.contextmanager
    def outage(self) -> Iterator[None]:
        """Breaks the open connections, and lets no new one through."""
        for side in self.sides():
            run(f"ip rule add pref 10 {side.to_other_side} unreachable")
        for side in self.sides():
            run("ss --kill --tcp state connected dport ge :{} and dport le :{}".format(*side.other_ports))
        try:
            yield
        finally:
            for _ in self.sides():
                run("ip rule del pref 10")

    def traffic(self) -> tuple[int, int]:
        """The TCP payload that the home has sent and received, with retransmissions."""
        line = next(line for line in pathlib.Path("/proc/thread-self/net/dev").read_text().splitlines() if "wan:" in line)
        counts = [int(word) for word in line.split(":")[1].split()]
        return counts[8] - HEADER_BYTES * counts[9], counts[0] - HEADER_BYTES * counts[1]


class OutsideApi(Api):
    """Reaches a server on the far side without using the link."""

    def __init__(self, link: Link, base: str) -> None:
        super().__init__(base)
        self.link = link

    def request(self, *arguments: object, **options: object) -> object:
        with self.link.outside():
            return super().request(*arguments, **options)
