#!/usr/bin/env python3
"""A stock ipfs-cluster-ctl against a Weir cluster, and a cluster that pins into Kubo daemons."""
import contextlib
import json
import pathlib
import subprocess
import sys

from gobuild import ROOT
from installed import cluster_ctl_binary
from kubo_daemon import Kubo, kubo

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.cluster.pins import Member, cluster  # noqa: E402
from support.harness import DEADLINE, check, run_tests, test_tree, write_tree  # noqa: E402
from support.polling import eventually_strict  # noqa: E402

EMPTY_FOLDER = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn"  # a new Kubo pins it
LISTENERS = ("--cluster-api", "127.0.0.1:0", "--ipfs-proxy", "127.0.0.1:0")


def multiaddr(url: str) -> str:
    return "/ip4/127.0.0.1/tcp/" + url.rpartition(":")[2]


def ctl_text(member: Member, *arguments: object, succeeds: bool = True) -> str:
    done = subprocess.run([cluster_ctl_binary(), "--host", multiaddr(member.process.addresses["clusterApi"]), *map(str, arguments)],
                          capture_output=True, text=True, timeout=DEADLINE, check=False)
    check((done.returncode == 0) == succeeds, f"ctl {arguments} ended with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout + ("" if succeeds else done.stderr)


def ctl(member: Member, *arguments: object) -> list:
    text, found = ctl_text(member, "--enc=json", *arguments).strip(), []
    while text:
        value, end = json.JSONDecoder().raw_decode(text)
        found.append(value)
        text = text[end:].strip()
    return found


def statuses(info: dict) -> list[str]:
    return sorted(peer["status"] for peer in info["peer_map"].values())


def ctl_manages_a_cluster(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *LISTENERS) as c, kubo(folder / "kubo") as ipfs:
        a, b, third = c.members
        check(ctl(a, "id")[0]["id"] == a.id and "Sees 2 other peers" in ctl_text(a, "id"), "`id` differs")
        check({p["peername"] for p in ctl(b, "peers", "ls")} == {"a", "b", "c"}, "`peers ls` differs")
        check(ctl_text(a, "version").startswith("1."), "`version` differs")

        write_tree(folder / "tree", test_tree(1))
        root = ctl(a, "add", "-r", "--rmin=2", "--rmax=2", "--name=tree", "--wait", folder / "tree")[-1]["cid"]
        check(root == ipfs("add", "-rQn", folder / "tree"), "`add` gives another CID than Kubo")
        check(statuses(ctl(b, "status", root)[0]) == ["pinned", "pinned", "remote"], ctl_text(b, "status", root))
        holder = c.by_id(min(a.holders(root)))
        ipfs("swarm", "connect", holder.address)
        ipfs("pin", "add", root)  # what ipfs-cluster adds is public

        (folder / "file").write_bytes(b"from Kubo" * 100_000)
        other = ipfs("add", "-Q", folder / "file")
        for member in c.members:
            ipfs("swarm", "connect", member.address)
        pinned = ctl(b, "pin", "add", "--wait", "--name=other", "--metadata=team=red", "--expire-in=1h", other)[-1]
        check(statuses(pinned) == ["pinned"] * 3 and pinned["metadata"] == {"team": "red"}, f"`pin add` gave {pinned}")
        stranger = next(m for m in c.members if m.id not in a.holders(root))
        inner = ctl(stranger, "pin", "add", "--wait", "--replication=1", f"--allocations={third.id}", f"/ipfs/{root}/folder0")[-1]
        check(inner["allocations"] == [third.id], f"a pin by path gave {inner}")
        listed = {p["name"]: p for p in ctl(third, "pin", "ls")}
        check(len(listed) == 3 and listed["tree"]["replication_factor_max"] == 2, f"`pin ls` gave {listed}")
        check("PIN | Repl. Factor: 2--2" in ctl_text(a, "pin", "ls", root), ctl_text(a, "pin", "ls", root))
        check(len(ctl(a, "status", "--filter=pinned")) == 3 and not ctl(a, "status", "--filter=error"), "filters differ")
        check(statuses(ctl(a, "recover", other)[0]) == ["pinned"] * 3 and len(ctl(a, "recover")) == 3, "`recover` differs")
        check(statuses(ctl(a, "pin", "rm", "--wait", other)[-1]) == ["unpinned"] * 3, "`pin rm` differs")
        check("404" in ctl_text(a, "pin", "ls", other, succeeds=False), "a removed pin is listed")

        check("freespace" in ctl_text(a, "health", "metrics"), "`health metrics` lacks the disk")
        check(ctl_text(a, "health", "metrics", "freespace").count("freespace") == 3, "a member has no metric")
        check(ctl_text(a, "health", "graph").startswith("digraph"), "`health graph` differs")
        ctl_text(a, "health", "bandwidth")
        ctl_text(a, "ipfs", "gc")
        token = a.api.post("/api/v1/tokens", {"name": "alice", "owner": "alice"})["token"]
        check(ctl(a, "--force-http", f"--basic-auth=alice:{token}", "pin", "ls") == [], "a user sees the operator's pins")
        ctl(a, "pin", "rm", inner["cid"])  # a member with the only copy of a pin cannot be removed
        third.process.kill()
        eventually_strict(lambda: third.id in ctl_text(a, "health", "alerts"), "there is an alert")
        ctl_text(a, "peers", "rm", third.id)
        eventually_strict(lambda: len(ctl(a, "peers", "ls")) == 2, "the member is gone")


def has_bytes(path: pathlib.Path, data: bytes) -> bool:
    with contextlib.suppress(FileNotFoundError):
        return path.read_bytes() == data
    return False


def a_scrub_restores_a_pin_that_kubo_has_lost(folder: pathlib.Path) -> None:
    with kubo(folder / "kubo") as daemon, cluster(folder, 0, "--scrub-interval", "1s") as c:
        a = c.add("--cluster-ipfs", "http://127.0.0.1:" + (daemon.folder / "api").read_text().rpartition("/")[2])
        cid = a.put(1)
        a("cluster", "pin", "add", cid, "--wait")
        daemon("pin", "rm", cid)
        eventually_strict(lambda: cid in daemon("pin", "ls", "-q", "--type=recursive"), "the pin is back")


def a_cluster_pins_into_kubo(folder: pathlib.Path) -> None:
    with contextlib.ExitStack() as stack:
        daemons = [stack.enter_context(kubo(folder / f"kubo{i}")) for i in range(2)]
        c = stack.enter_context(cluster(folder, 0, *LISTENERS))
        a, b = (c.add("--cluster-ipfs", "http://127.0.0.1:" + (d.folder / "api").read_text().rpartition("/")[2])
                for d in daemons)

        def pins(daemon: Kubo) -> set[str]:
            return set(daemon("pin", "ls", "-q", "--type=recursive").split()) - {EMPTY_FOLDER}

        eventually_strict(lambda: {p["ipfs"]["id"] for p in ctl(a, "peers", "ls")} == {d.id for d in daemons}, "the daemons are known")
        write_tree(folder / "tree", test_tree(2))
        first = daemons[0]("add", "-rQ", "--pin=false", folder / "tree")
        pin = b("cluster", "pin", "add", first, "--wait")[0]
        check(pins(daemons[0]) == pins(daemons[1]) == {first} and pin["bytes"] > 500_000, f"the pin is {pin}")
        check(a.stored_blocks() == b.stored_blocks() == 0, "the members keep the blocks themselves")

        (folder / "file").write_bytes(b"through Weir" * 100_000)
        added = ctl(a, "add", folder / "file")[-1]["cid"]
        check(added in pins(daemons[0]) & pins(daemons[1]), "`add` was acknowledged before both daemons had it")
        through = ("--api", multiaddr(b.process.addresses["ipfsProxy"]))
        check(json.loads(daemons[0](*through, "id"))["ID"] == daemons[1].id, "the IPFS proxy does not reach its daemon")
        check(daemons[0](*through, "cat", added).encode() == (folder / "file").read_bytes(), "`cat` differs")

        daemons[1]("pin", "rm", first)
        a("cluster", "recover", first)
        eventually_strict(lambda: first in pins(daemons[1]), "the lost pin is back")
        leaf = next(path for path in (daemons[1].folder / "blocks").glob("*/*.data") if b"through Weir" in path.read_bytes())
        intact = leaf.read_bytes()
        leaf.write_bytes(intact.replace(b"through", b"damaged", 1))
        a("queue", "run", "check")
        eventually_strict(lambda: has_bytes(leaf, intact) and len(a.holders(added)) == 2, "the damaged block is repaired")
        own = daemons[0]("add", "-Q", folder / "tree/folder0/file0.bin")
        a("cluster", "pin", "add", own, "--wait")
        for cid in (own, first, added):
            daemons[0](*through, "pin", "rm", cid)
        eventually_strict(lambda: pins(daemons[0]) == {own} and not pins(daemons[1]), "only the daemon's own pin is left")


if __name__ == "__main__":
    run_tests([ctl_manages_a_cluster, a_cluster_pins_into_kubo, a_scrub_restores_a_pin_that_kubo_has_lost])
