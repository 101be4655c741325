#!/usr/bin/env python3
"""What all interfaces promise of a download: it reads what it sends, and does not wait for other downloads."""
import concurrent.futures
import contextlib
import fcntl
import http.client
import os
import pathlib
import random
import signal
import urllib.request
from collections.abc import Iterator

from support.clients.s3 import S3
from support.clients.slow_download import slow_download
from support.harness import DEADLINE, Api, Process, check, run_tests
from support.ipfs import ipld
from support.node.processes import bytes_read_by
from support.polling import eventually
from support.values import MIB

WAYS = ("api", "s3", "gateway", "kubo")


class Node:
    def __init__(self, process: Process) -> None:
        self.process, self.addresses = process, process.addresses
        key = Api(self.addresses["api"]).post("/api/v1/s3/keys")
        self.s3 = S3(self.addresses["s3"], key["accessKey"], key["secretKey"])
        self.s3("PUT", "/bucket").expect(200)
        self.cids: dict[str, str] = {}

    def put(self, name: str, size: int) -> bytes:
        data = random.Random(name).randbytes(size)
        self.cids[name] = self.s3("PUT", f"/bucket/{name}", data).expect(200).headers["x-amz-meta-cid"]
        return data

    def path(self, way: str, name: str) -> str:
        cid = self.cids[name]
        return {"api": f"/api/v1/contents/{cid}/data/", "s3": self.s3.presign("GET", f"/bucket/{name}"),
                "gateway": f"/ipfs/{cid}"}[way]

    def read(self, way: str, name: str, start: int, end: int) -> bytes:
        if way == "kubo":
            query = f"arg={self.cids[name]}&offset={start}&length={end - start}"
            request = urllib.request.Request(f"{self.addresses['kuboApi']}/api/v0/cat?{query}", method="POST")
        else:
            request = urllib.request.Request(self.addresses[way] + self.path(way, name), headers={"Range": f"bytes={start}-{end - 1}"})
        with urllib.request.urlopen(request, timeout=DEADLINE) as response:
            return response.read()


@contextlib.contextmanager
def started(folder: pathlib.Path, *options: str) -> Iterator[Node]:
    listeners = [word for name in ("api", "gateway", "pieces", "s3", "kubo-api") for word in (f"--{name}", "127.0.0.1:0")]
    process = Process("node", folder, ["node", "--data", folder, *listeners, *options]).start()
    try:
        check(process.wait_ready(), process.tail())
        yield Node(process)
    finally:
        process.kill()


def a_range_reads_only_its_blocks(folder: pathlib.Path) -> None:
    with started(folder) as node:
        data = node.put("large", 80 * MIB)
        start, end = 57 * MIB + 5, 68 * MIB - 5  # loose blocks, then packed ones
        for way in WAYS:
            before = bytes_read_by(node.process)
            check(node.read(way, "large", start, end) == data[start:end], f"{way}: the bytes differ")
            read = bytes_read_by(node.process) - before
            check(read < 12 * MIB, f"{way} read {read} bytes for 11 MiB")


def a_read_that_waits_for_the_disk_delays_no_other(folder: pathlib.Path) -> None:
    """A write lease makes the node's `open` of a block wait until the lease ends."""
    signal.signal(signal.SIGIO, signal.SIG_IGN)
    with started(folder) as node, concurrent.futures.ThreadPoolExecutor() as pool:
        slow = node.put("slow", MIB // 2)
        block, = folder.glob("blocks/??/*.data")
        other = node.put("other", 3 * MIB)
        for slow_way in WAYS:
            with open(block, "r+b") as file:
                fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
                waiting = pool.submit(node.read, slow_way, "slow", 0, len(slow))
                eventually(lambda file=file: fcntl.fcntl(file, fcntl.F_GETLEASE) != fcntl.F_WRLCK, "the node to open the block")
                for way in WAYS:
                    check(node.read(way, "other", 0, len(other)) == other, f"{way}: the bytes differ")
                check(not waiting.done(), f"the other reads waited for that of {slow_way}")
            check(waiting.result() == slow, f"{slow_way}: the bytes differ")


def stalled_clients_take_no_thread_and_leave_room(folder: pathlib.Path) -> None:
    with started(folder) as node, contextlib.ExitStack() as stack:
        data = node.put("large", 24 * MIB)
        tasks = f"/proc/{node.process.child.pid}/task"
        threads, before = len(os.listdir(tasks)), bytes_read_by(node.process)
        stalled = [stack.enter_context(slow_download(node.addresses[way], node.path(way, "large"))) for way in ("api", "s3") * 70]
        for way in WAYS:
            check(node.read(way, "large", 0, MIB) == data[:MIB], f"{way}: the bytes differ")
        check(len(os.listdir(tasks)) < threads + 50, "the downloads hold threads")
        check(bytes_read_by(node.process) - before < len(stalled) * 12 * MIB, "the downloads read far ahead of their clients")
        check(stalled[0]() == data and stalled[-1]() == data, "a stalled download does not continue")


def kubo_calls_that_wait_for_the_network_leave_room(folder: pathlib.Path) -> None:
    with started(folder, "--swarm", "/ip4/127.0.0.1/tcp/0", "--ipni", "none", "--dht", "off") as node, contextlib.ExitStack() as stack:
        data = node.put("local", 100)
        for number in range(300):
            client = stack.enter_context(contextlib.closing(http.client.HTTPConnection(node.addresses["kuboApi"].split("/")[2])))
            client.request("POST", f"/api/v0/cat?arg={ipld.text(ipld.block(0x55, bytes(number + 1))[0])}")
            check(node.read("kubo", "local", 0, len(data)) == data, "the bytes differ")


if __name__ == "__main__":
    run_tests([a_range_reads_only_its_blocks, a_read_that_waits_for_the_disk_delays_no_other,
               stalled_clients_take_no_thread_and_leave_room, kubo_calls_that_wait_for_the_network_leave_room])
