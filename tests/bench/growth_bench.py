#!/usr/bin/env python3
"""CPU time of a node for each operation at size n and at 10 n. Ten times the work may cost at most 15 times as much.

Each figure is the median of the runs, each on a new node. The devnet runs in its own process and is not counted.
An operation lasts until the node is idle again, so that its background work counts. Exit status 1: a goal is missed.
"""
import argparse
import concurrent.futures
import contextlib
import ctypes
import http.client
import json
import math
import pathlib
import random
import statistics
import sys
import threading
import time
import urllib.parse

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from growth_replication import replication  # noqa: E402
from support.harness import Api, Process, check, scratch  # noqa: E402

GOAL = 15
MAX_BUCKET_COUNT = 2048
CONTENTS_PER_BUCKET = 1000  # a full bucket would be packed while the others are being added
DEADLINE = 1800
QUOTA = 1 << 40
LISTENERS = [word for name in ("api", "gateway", "pieces", "kubo-api") for word in (f"--{name}", "127.0.0.1:0")]


class Node:
    """A funded node on a devnet, and the CPU seconds of the operations that were measured on it."""

    def __init__(self, folder):
        self.devnet = Process("devnet", folder / "devnet", ["devnet", "--data", folder / "devnet"])
        self.process, self.folder, self.seconds = None, folder / "node", {}
        self.local = threading.local()

    def open(self):
        check(self.devnet.start().wait_ready(), self.devnet.tail())
        self.process = Process("node", self.folder,
                               ["node", "--data", self.folder, "--chain", self.devnet.addresses["rpc"], *LISTENERS])
        self.start()
        wallets = self.call("GET", "/wallets")["items"] or [self.call("POST", "/wallets", {"name": "main"})]
        Api(self.devnet.addresses["control"]).post("/devnet/fund", {"address": wallets[0]["addr"], "amount": "10000 FIL"})
        self.wait_idle()

    def close(self):
        for process in filter(None, (self.process, self.devnet)):
            process.kill()

    def start(self):
        check(self.process.start().wait_ready(), self.process.tail())
        self.local = threading.local()

    def call(self, method, path, body=None, token=None):
        return self.send("api", method, "/api/v1" + path, body, token)

    def send(self, listener, method, path, body=None, token=None, content_type=None):
        """One connection for each thread; a new one after a pause, in which the node may have closed it."""
        if time.monotonic() > getattr(self.local, "good_until", 0) or self.local.listener != listener:
            address = urllib.parse.urlparse(self.process.addresses[listener]).netloc
            self.local.connection, self.local.listener = http.client.HTTPConnection(address, timeout=DEADLINE), listener
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        if isinstance(body, dict):
            body, content_type = json.dumps(body).encode(), "application/json"
        if content_type:
            headers["Content-Type"] = content_type
        self.local.connection.request(method, path, body, headers)
        reply = self.local.connection.getresponse()
        text = reply.read()
        self.local.good_until = time.monotonic() + 5
        check(reply.status < 300, f"{method} {path}: {reply.status} {text[:300]}")
        return json.loads(text) if text.strip() else None

    def count(self, path, token=None):
        """Reads every page of a list."""
        total, after = 0, ""
        while True:
            page = self.call("GET", f"{path}{'&' if '?' in path else '?'}limit=100{after}", token=token)
            total += len(page["entries" if "entries" in page else "items"])
            if not page.get("next"):
                return total
            after = "&after=" + urllib.parse.quote(page["next"], safe="")

    def upload(self, name, parts, token=None, **options):
        ticket = self.call("POST", "/uploads", {"name": name, **options}, token)["id"]
        for route, body in parts:
            self.call("PUT", f"/uploads/{ticket}/{route}", body, token)
        return self.call("POST", f"/uploads/{ticket}/commit", {}, token)

    def cpu(self):
        clock = ctypes.c_int()
        check(ctypes.CDLL(None).clock_getcpuclockid(self.process.child.pid, ctypes.byref(clock)) == 0, self.process.tail())
        return time.clock_gettime(clock.value)

    def wait_until(self, condition):
        end = time.monotonic() + DEADLINE
        while not condition():
            check(time.monotonic() < end, f"the operation does not end: {self.process.tail()}")
            self.wait_idle()

    def wait_idle(self):
        before = -1
        while (now := self.cpu()) - before > 0.003:
            before = now
            time.sleep(0.5)
        return now

    @contextlib.contextmanager
    def measure(self, name):
        before = self.cpu()
        yield
        self.seconds[name] = self.wait_idle() - before

    def restart(self, name):
        self.process.stop()
        self.start()
        self.seconds[name] = self.wait_idle()


def in_parallel(function, items):
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        return list(pool.map(function, items))


def file_bytes(number):
    return random.Random(number).randbytes(100)


def batches(size):
    for first in range(0, size, 500):
        numbers = range(first, min(first + 500, size))
        head = json.dumps([{"path": f"file-{i:07}", "size": 100} for i in numbers]).encode()
        yield "batch", head + b"\n" + b"".join(map(file_bytes, numbers))


def life_cycle(node, shape, size, add, list_path, bucket_count=1):
    """Takes the contents that `add` makes from their upload to their removal."""
    buckets = [node.call("POST", "/buckets", {"name": f"growth-{i}", "maxCount": MAX_BUCKET_COUNT})["id"]
               for i in range(bucket_count)]
    with node.measure(f"add, {shape}"):
        ids = [content["id"] for content in add()]
        node.wait_until(lambda: not node.call("GET", "/contents?state=stored&limit=1")["items"])
    with node.measure(f"pack and make deals, {shape}"):
        for bucket in buckets:
            node.call("POST", f"/buckets/{bucket}/close", {})
        node.wait_until(lambda: node.call("GET", "/summary")["safe"]["count"] == len(ids))
    with node.measure(f"list, {shape}"):
        check(node.count(list_path.format(ids[0])) == size, "the list is incomplete")
    node.restart(f"restart, {shape}")
    with node.measure(f"offload, {shape}"):
        in_parallel(lambda content: node.call("POST", f"/contents/{content}/offload", {}), ids)
        node.wait_until(lambda: not any(node.folder.glob("pieces/*.piece")))
    with node.measure(f"remove, {shape}"):
        in_parallel(lambda content: node.call("DELETE", f"/contents/{content}"), ids)
    node.restart(f"restart after removal, {shape}")


def one_folder(node, size):
    life_cycle(node, "folder of n files", size, lambda: [node.upload("folder", batches(size), bucket="growth-0")],
               "/contents/{}/files")


def many_contents(node, size):
    def add(number):
        return node.upload(f"content-{number}", [("files/", file_bytes(number))],
                           bucket=f"growth-{number // CONTENTS_PER_BUCKET}")
    life_cycle(node, "n contents", size, lambda: in_parallel(add, range(size)), "/contents",
               math.ceil(size / CONTENTS_PER_BUCKET))


def ffs_pushes(node, size):
    token = node.call("POST", "/ffs/instances", {"name": "growth"})["token"]
    me = "/ffs/instances/me"

    def push(number):
        cid = node.upload(f"staged-{number}", [("files/", file_bytes(number))], token)["cid"]
        node.call("PUT", f"{me}/cids/{cid}", {"config": {"cold": {"enabled": False}}}, token)
    with node.measure("FFS stage and push, n CIDs"):
        in_parallel(push, range(size))
        node.wait_idle()
        node.wait_until(lambda: node.count(f"{me}/jobs?state=done", token) == size)
    node.restart("restart, n CIDs")


def user_with_quota(node):
    return node.call("POST", "/users", {"name": "growth", "quota": QUOTA})["token"]


def check_used(node, size):
    used = node.call("GET", "/users/growth")["usedBytes"]
    check(used >= 100 * size, f"{size} files count as {used} bytes")


def quota_user(node, size):
    token = user_with_quota(node)
    with node.measure("add under a quota, user"):
        in_parallel(lambda number: node.upload(f"content-{number}", [("files/", file_bytes(number))], token), range(size))
    check_used(node, size)


def quota_tenant(node, size):
    made = node.call("POST", "/ffs/instances", {"name": "growth"})
    node.call("PATCH", f"/ffs/instances/{made['id']}", {"limits": {"bytes": QUOTA}})
    with node.measure("add under a quota, tenant"):
        in_parallel(lambda number: node.upload(f"staged-{number}", [("files/", file_bytes(number))], made["token"]), range(size))


def quota_kubo(node, size):
    token = user_with_quota(node)

    def add(number):
        body = b'--edge\r\nContent-Disposition: form-data; name="file"; filename="f"\r\n\r\n' + file_bytes(number) + b"\r\n--edge--\r\n"
        node.send("kuboApi", "POST", "/api/v0/add", body, token, "multipart/form-data; boundary=edge")
    with node.measure("add under a quota, Kubo RPC"):
        in_parallel(add, range(size))
    check_used(node, size)


def quota_pinning(node, size):
    """The blocks are public on the node, so that no other node takes part."""
    token = user_with_quota(node)
    cids = in_parallel(lambda number: node.call("POST", "/blocks?public=true", file_bytes(number))["cid"], range(size))
    node.wait_idle()
    with node.measure("add under a quota, pinning service"):
        in_parallel(lambda cid: node.send("api", "POST", "/pinning/pins", {"cid": cid}, token), cids)
        node.wait_until(lambda: node.call("GET", "/users/growth")["contents"] == size)
    check_used(node, size)


SCENARIOS = {"folder": [one_folder], "contents": [many_contents], "ffs": [ffs_pushes],
             "quota": [quota_user, quota_tenant, quota_kubo, quota_pinning], "replication": [replication]}


def medians(scenario, size, runs):
    results = []
    for _ in range(runs):
        with scratch() as folder, contextlib.closing(Node(folder)) as node:
            node.open()
            scenario(node, size)
            results.append(node.seconds)
    return {name: statistics.median(run[name] for run in results) for name in results[0]}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=1000, help="n (default: 1000)")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--only", choices=SCENARIOS)
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    missed = False
    for scenario in SCENARIOS[options.only] if options.only else sum(SCENARIOS.values(), []):
        n = options.size
        small, large = (medians(scenario, size, options.runs) for size in (n, 10 * n))
        for name, seconds in small.items():
            ratio = large[name] / seconds
            good = ratio <= GOAL
            missed = missed or not good
            figure = {"name": name, "n": n, "seconds": [seconds, large[name]], "value": ratio, "unit": "x",
                      "atMost": GOAL, "good": good}
            print(json.dumps(figure) if options.json else
                  f"  {name:42} {seconds:8.3f} s {large[name]:8.3f} s {ratio:6.1f} x  at most {GOAL}: {'yes' if good else 'NO'}",
                  flush=True)
    sys.exit(1 if missed else 0)


if __name__ == "__main__":
    main()
