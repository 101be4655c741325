#!/usr/bin/env python3
"""Members in network namespaces under kills, pauses and partitions. `./dev test long` runs it.

Usage: cluster_partitions.py [SEED [ROUNDS [MEMBERS]]]

The script runs in a network namespace of its own, which routes between those of the members. All addresses are in
127.0.0.0/8, so that the members need no tokens and reach the devnet. Clients write and read registers through all
members, and Porcupine checks their history.
"""
import collections
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import signal
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request

from support.cluster.fixture import Cluster
from support.harness import ROOT, SKIPPED, Watch, check, scratch, test_tree
from support.polling import eventually

sys.path.append(str(ROOT / "tests/interop"))
import gobuild  # noqa: E402

REGISTERS = ["ada", "bob", "cyd"]


def ip(command, inside=()):
    subprocess.run([*inside, "ip", *command.split()], check=True)


def route_loopback(inside=()):
    ip("link set lo up", inside)
    ip("address del 127.0.0.1/8 dev lo", inside)
    subprocess.run([*inside, "sh", "-c", "cd /proc/sys/net/ipv4; echo 1 | tee ip_forward conf/*/route_localnet"],
                   check=True, stdout=subprocess.DEVNULL)


def add_member(cluster, number, stack):
    """The namespace lasts as long as `cat` does."""
    holder = stack.enter_context(subprocess.Popen(["unshare", "--net", "cat"], stdin=subprocess.PIPE))
    own = os.readlink("/proc/self/ns/net")
    eventually(lambda: os.readlink(f"/proc/{holder.pid}/ns/net") != own, "a namespace")
    inside = ["nsenter", f"--net=/proc/{holder.pid}/ns/net"]
    address = f"127.9.{number}.2"
    route_loopback(inside)
    ip(f"link add member{number} type veth peer name uplink netns {holder.pid}")
    ip(f"address add 127.9.{number}.1/24 dev member{number} scope global")
    ip(f"link set member{number} up")
    ip(f"address add {address}/24 dev uplink scope global", inside)
    ip("link set uplink up", inside)
    ip(f"route add 127.0.0.0/8 via 127.9.{number}.1", inside)
    listeners = [word for flag in ("--api", "--gateway", "--pieces", "--rpc") for word in (flag, f"{address}:0")]
    member = cluster.node(f"m{number}", *listeners, "--swarm", f"/ip4/{address}/tcp/0", "--election-timeout", "300ms",
                          first_start=["--join", cluster.invite()] if cluster.members else ["--cluster"])
    member.arguments[:0] = inside
    member.address = address
    cluster.members.append(member.restart())


class Clients:
    """A register is a user's quota. A change that changes nothing reads it through the write path."""

    def __init__(self, members, seed):
        self.history, self.values, self.stopped = [], itertools.count(1), threading.Event()
        self.threads = [threading.Thread(target=self.run, args=(member, random.Random(f"{seed} {i}")), daemon=True)
                        for i, member in enumerate(members * 2)]
        for thread in self.threads:
            thread.start()

    def operate(self, member, key, write):
        operation = {"key": key, "write": write, "value": next(self.values), "start": time.monotonic_ns()}
        body = json.dumps({"quota": operation["value"]} if write else {}).encode()
        request = urllib.request.Request(f"{member.api.base}/api/v1/users/{key}", body,
                                         {"Content-Type": "application/json"}, method="PATCH")
        try:
            with urllib.request.urlopen(request, timeout=15) as response:
                quota = json.load(response)["quota"]
            self.history.append({**operation, "value": quota, "end": time.monotonic_ns()})
            return True
        except urllib.error.HTTPError as refusal:
            unknown = json.load(refusal)["code"] not in ("no-quorum", "overloaded", "conflict")
        except (OSError, http.client.HTTPException):
            unknown = True
        if write and unknown:
            self.history.append(operation)
        return False

    def run(self, member, source):
        while not self.stopped.is_set():
            done = self.operate(member, source.choice(REGISTERS), source.random() < 0.5)
            self.stopped.wait(0.01 if done else 0.1)

    def stop(self):
        self.stopped.set()
        for thread in self.threads:
            thread.join()


@contextlib.contextmanager
def fault(kind, victim, members):
    others = [member for member in members if member is not victim]
    outgoing, incoming = [(victim, other) for other in others], [(other, victim) for other in others]
    links = {"isolate": outgoing + incoming, "mute": outgoing, "deafen": incoming, "split": outgoing[:1]}.get(kind, [])
    for source, target in links:
        ip(f"rule add from {source.address} to {target.address} blackhole")
    if kind == "kill":
        victim.kill()
    if kind == "pause":
        victim.child.send_signal(signal.SIGSTOP)
    yield
    for source, target in links:
        ip(f"rule del from {source.address} to {target.address} blackhole")
    if kind == "kill":
        victim.restart()
    if kind == "pause":
        victim.child.send_signal(signal.SIGCONT)


def run(folder, checker, seed=1, rounds=24, size=3):
    source = random.Random(seed)
    route_loopback()
    ip("address add 127.0.0.1/32 dev lo")
    with contextlib.ExitStack() as stack, Cluster(folder, 0) as cluster:
        for number in range(size):
            add_member(cluster, number, stack)
        members, first = cluster.members, cluster.leader()
        cluster.fund()
        for name in REGISTERS:
            first.api.post("/api/v1/users", {"name": name})
        watch = Watch()
        watch.attach(first.api)
        content = first.api.upload("data", test_tree(seed))
        bucket = eventually(lambda: first.api.get(f"/api/v1/contents/{content['id']}")["bucket"], "a bucket")
        first.api.post(f"/api/v1/buckets/{bucket}/close", {"allowPadding": True})
        watch.wait_for(lambda event: event["kind"] == "deal.intended")

        clients = Clients(members, seed)
        for kind in itertools.islice(itertools.cycle(["isolate", "kill", "mute", "pause", "deafen", "split"]), rounds):
            victim = cluster.leader() if source.random() < 0.7 else source.choice(members)
            survivor = [member for member in members if member is not victim][-1]
            watch.attach(survivor.api)
            with fault(kind, victim, members):
                eventually(lambda s=survivor: clients.operate(s, "ada", True), f"a write during '{kind}'")
                time.sleep(source.uniform(0, 5))
            eventually(lambda v=victim: clients.operate(v, "ada", True), f"a write after '{kind}'")
        clients.stop()
        for member, key in itertools.product(members, REGISTERS):
            eventually(lambda m=member, k=key: clients.operate(m, k, False), "a last read")

        def deals():
            return collections.Counter(deal["state"] for deal in first.api.everything("/api/v1/deals"))
        eventually(lambda: deals()["active"] >= 6, "six active deals")
        check(deals().total() - deals()["failed"] - deals()["rejected"] == 6, f"a duplicate deal: {deals()}")
        head = cluster.sync()
        for path in ("contents", "buckets", "pieces", "deals"):
            views = [list(member.api.everything(f"/api/v1/{path}", at=head)) for member in members]
            check(all(view == views[0] for view in views), f"the members differ in their {path} at revision {head}")
        for member in members:
            watch.check_gapless(member.api)
        watch.close()
        history = "".join(json.dumps(operation) + "\n" for operation in clients.history)
        (folder / "history.jsonl").write_text(history)
        check(subprocess.run([checker], input=history, text=True).returncode == 0, "the history is not linearizable")
        elections = sum(event["kind"] == "leader.elected" for _, event in watch.events())
        print(f"ok: {rounds} faults, {elections} elections, {head} revisions")


def main():
    if checker := os.environ.get("WEIR_HISTORY_CHECKER"):
        with scratch() as folder:
            return run(folder, checker, *map(int, sys.argv[1:]))
    unshare = ["unshare", "--map-root-user", "--net"]
    if subprocess.run([*unshare, "ip", "link", "add", "type", "veth"], capture_output=True).returncode != 0:
        print("skipped: this user cannot create network namespaces with veth devices")
        return SKIPPED
    checker = gobuild.built("linearizability")
    return subprocess.run([*unshare, sys.executable, pathlib.Path(__file__), *sys.argv[1:]],
                          env={**os.environ, "WEIR_HISTORY_CHECKER": str(checker)}).returncode


sys.exit(main())
