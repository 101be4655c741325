#!/usr/bin/env python3
"""Weir and Kubo behind NATs, with a Kubo as their relay.

The test moves itself into a new network namespace, which is Weir's host, and builds a small internet of further
namespaces beside it. None of them has a route to the machine's network. Relays and hole punching ignore private
addresses, so that internet uses 11.0.0.0/24.
"""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Iterator, Sequence

from installed import kubo_binary
from kubo_daemon import Kubo, await_network, kubo, make_tree
from libp2p_peer import peer

# isort: split
from support.harness import SKIPPED, check, run_tests, same_trees
from support.ipfs.swarm import swarm_node

TCP, QUIC = "/ip4/0.0.0.0/tcp/4001", "/ip4/0.0.0.0/udp/4001/quic-v1"
RELAY_IP, WEIR_IP, KUBO_IP = "11.0.0.1", "11.0.0.2", "11.0.0.3"
# Like a home router: it keeps the source port if it can, and drops what no inside host has asked for.
NAT_RULES = """table ip router {
  chain outgoing { type nat hook postrouting priority srcnat; oifname "wan" masquerade; }
  chain incoming { type filter hook input priority filter; iifname "wan" ct state new drop; }
}"""


class Namespace:
    def __init__(self, pid: int) -> None:
        self.pid, self.prefix = pid, ["nsenter", f"--net=/proc/{pid}/ns/net"]

    def run(self, *command: str, text: str = "") -> None:
        done = subprocess.run([*self.prefix, *command], input=text, capture_output=True, text=True, check=False)
        check(done.returncode == 0, f"{command} failed: {done.stderr}")

    def ip(self, *lines: str) -> None:
        self.run("ip", "-batch", "-", text="\n".join(lines) + "\n")


class Internet:
    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack, self.own = stack, Namespace(os.getpid())
        self.core = self.namespace()
        self.core.ip("link add bridge0 type bridge", f"address add {RELAY_IP}/24 dev bridge0", "link set bridge0 up")

    def namespace(self) -> Namespace:
        """It lasts until the input of its process is closed."""
        holder = self.stack.enter_context(subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"],
                                                           stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        check(holder.stdout.readline() == b"\n", "unshare failed")
        created = Namespace(holder.pid)
        created.ip("link set lo up")
        return created

    def attach(self, host: Namespace, address: str, behind_nat: bool) -> None:
        edge, port = self.namespace() if behind_nat else host, "port" + address.rpartition(".")[2]
        edge.ip(f"link add wan type veth peer name {port} netns {self.core.pid}", f"address add {address}/24 dev wan", "link set wan up")
        self.core.ip(f"link set {port} master bridge0 up")
        if behind_nat:
            edge.ip(f"link add lan type veth peer name wan netns {host.pid}", "address add 192.168.1.1/24 dev lan", "link set lan up")
            edge.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward")
            edge.run("nft", "-f", "-", text=NAT_RULES)
            inside = "192.168.1." + address.rpartition(".")[2]
            host.ip(f"address add {inside}/24 dev wan", "link set wan up", "route add default via 192.168.1.1")
        self.stack.callback(host.ip, "link delete wan")


def circuits(addresses: Sequence[str]) -> list[str]:
    return [address for address in addresses if "/p2p-circuit" in address]


@contextlib.contextmanager
def network(folder: pathlib.Path, listen: Sequence[str], weir_nat: bool, kubo_nat: bool) -> Iterator[tuple[str, Kubo]]:
    """Yields the relay's address and the other Kubo, whose `address` is a circuit if it is behind a NAT."""
    with contextlib.ExitStack() as stack:
        internet = Internet(stack)
        theirs = internet.namespace()
        internet.attach(internet.own, WEIR_IP, weir_nat)
        internet.attach(theirs, KUBO_IP, kubo_nat)
        common = {"Routing": {"Type": "none"}, "Provide": {"Enabled": False}}
        relay = stack.enter_context(kubo(
            folder / "relay", listen=[address.replace("0.0.0.0", RELAY_IP) for address in listen], prefix=internet.core.prefix,
            settings={**common, "Internal": {"Libp2pForceReachability": "public"}, "Swarm": {"DisableNatPortMap": True}}))
        # Without routing, Kubo must ask all of its peers. By default it leaves out public ones that have never sent it a block.
        ipfs = stack.enter_context(kubo(
            folder / "kubo", listen=listen, prefix=theirs.prefix,
            settings={**common, "Internal": {"Libp2pForceReachability": "private" if kubo_nat else "public",
                                             "Bitswap": {"BroadcastControl": {"Enable": False}}},
                      "Swarm": {"DisableNatPortMap": True, "RelayClient": {"StaticRelays": [relay.address]}}}))
        if kubo_nat:
            # Kubo starts to punch holes only some seconds after it has learned its outside address.
            await_network(lambda: (own := json.loads(ipfs("id"))) and circuits(own["Addresses"] or [])
                          and "/libp2p/dcutr" in own["Protocols"], "Kubo can be reached")
            ipfs.address = circuits(json.loads(ipfs("id"))["Addresses"])[0]
        yield relay.address, ipfs


def check_direct(remote: str, ip: str) -> None:
    check(remote.startswith(f"/ip4/{ip}/") and "p2p-circuit" not in remote, f"the connection leads to {remote}")


def weir_fetches(folder: pathlib.Path, listen: str, weir_nat: bool) -> None:
    """The tree is a hundred times what the relay would carry."""
    with network(folder, [listen], weir_nat, kubo_nat=True) as (_, ipfs), peer(folder / "weir", listen) as ours:
        root = ipfs("add", "-r", "-Q", make_tree(folder / "theirs", "theirs"))
        ours("fetch", root, ipfs.address)
        check(set(ours("refs", root)) == {root, *ipfs("refs", "-r", "-u", root).split()}, "the fetched DAG differs")
        check_direct(ours("remote", ipfs.id)[0], KUBO_IP)


def kubo_fetches(folder: pathlib.Path, listen: str, kubo_nat: bool) -> None:
    with network(folder, [listen], True, kubo_nat) as (relay, ipfs), peer(folder / "weir", listen) as ours:
        [root] = ours("add", make_tree(folder / "ours", "ours"))
        ours("connect", relay)
        ours("unreachable")
        await_network(lambda: circuits(ours("addresses")), "Weir has a reservation")
        ipfs("swarm", "connect", circuits(ours("addresses"))[0])
        ipfs("get", root, "-o", folder / "copy")
        check(same_trees(folder / "ours", folder / "copy"), "Kubo received other files")
        check_direct(ours("remote", ipfs.id)[0], KUBO_IP)


def a_public_weir_fetches_from_a_kubo_behind_a_nat(folder: pathlib.Path) -> None:
    weir_fetches(folder, TCP, weir_nat=False)


def a_public_kubo_fetches_from_a_weir_behind_a_nat(folder: pathlib.Path) -> None:
    kubo_fetches(folder, TCP, kubo_nat=False)


def weir_fetches_through_two_nats_over_quic(folder: pathlib.Path) -> None:
    weir_fetches(folder, QUIC, weir_nat=True)


def weir_fetches_through_two_nats_over_tcp(folder: pathlib.Path) -> None:
    weir_fetches(folder, TCP, weir_nat=True)


def kubo_fetches_through_two_nats_over_quic(folder: pathlib.Path) -> None:
    kubo_fetches(folder, QUIC, kubo_nat=True)


def kubo_fetches_through_two_nats_over_tcp(folder: pathlib.Path) -> None:
    kubo_fetches(folder, TCP, kubo_nat=True)


def a_node_and_kubo_exchange_data_through_two_nats(folder: pathlib.Path) -> None:
    with (network(folder, [TCP, QUIC], weir_nat=True, kubo_nat=True) as (relay, ipfs),
          swarm_node(folder / "node", "--swarm", f"{TCP},{QUIC}", "--swarm-reachability", "private", "--bootstrap", relay,
                     "--dht", "off", swarm=False) as node):
        ours = node("add", make_tree(folder / "ours", "ours"), "--public")[0]["cid"]
        await_network(lambda: circuits(node.api.get("/api/v1/swarm")["addresses"]), "the node has a reservation")
        ipfs("swarm", "connect", circuits(node.api.get("/api/v1/swarm")["addresses"])[0])
        ipfs("get", ours, "-o", folder / "from-weir")
        check(same_trees(folder / "ours", folder / "from-weir"), "Kubo received other files")

        node("swarm", "disconnect", ipfs.id)
        theirs = ipfs("add", "-r", "-Q", make_tree(folder / "theirs", "theirs"))
        node("pin", "add", theirs, "--fetch", "--origin", ipfs.address, "--wait")
        node("get", theirs, "-o", folder / "from-kubo")
        check(same_trees(folder / "theirs", folder / "from-kubo"), "the node received other files")


def enter_own_namespace() -> None:
    if os.environ.get("WEIR_NAT_TEST_OUTER") not in (None, os.readlink("/proc/self/ns/net")):
        Namespace(os.getpid()).ip("link set lo up")
        return
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    unshare = ["unshare", "--net", *(["--map-root-user"] if os.geteuid() != 0 else [])]
    if not all(map(shutil.which, ("ip", "nft", "nsenter", "unshare"))) or subprocess.run(
            [*unshare, "nft", "add", "table", "ip", "probe"], capture_output=True, check=False).returncode != 0:
        print("SKIP: the tests need iproute2, nftables and the right to create network namespaces")
        sys.exit(SKIPPED)
    kubo_binary()  # It may have to be installed, which needs the network.
    os.execvpe("unshare", [*unshare, sys.executable, *sys.argv],
               dict(os.environ, WEIR_NAT_TEST_OUTER=os.readlink("/proc/self/ns/net")))


if __name__ == "__main__":
    enter_own_namespace()
    run_tests([a_public_weir_fetches_from_a_kubo_behind_a_nat, a_public_kubo_fetches_from_a_weir_behind_a_nat,
               weir_fetches_through_two_nats_over_quic, weir_fetches_through_two_nats_over_tcp,
               kubo_fetches_through_two_nats_over_quic, kubo_fetches_through_two_nats_over_tcp,
               a_node_and_kubo_exchange_data_through_two_nats])
