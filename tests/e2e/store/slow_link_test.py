#!/usr/bin/env python3
"""Reads tell a slow or broken link of the node from a slow or broken provider."""
import contextlib
import pathlib
import random
import urllib.error
from collections.abc import Iterator

from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir
from support.polling import eventually
from support.servers.delaying_proxy import Line
from support.servers.provider_proxies import ProxiedNode, offload, pack
from support.values import MIB

DATA = random.Random(1).randbytes(2 * MIB)


class OffloadedFile:
    def __init__(self, folder: pathlib.Path, cluster: Cluster) -> None:
        self.node = ProxiedNode(cluster)
        self.proxies = self.node.chain.providers.values()
        (folder / "file").write_bytes(DATA)
        self.root = weir(self.node.api, "add", folder / "file")[-1]["cid"]
        pack(self.node.api)
        offload(self.node.api, self.node.folder, self.root)
        self.node.restart()

    def read(self) -> bytes:
        return self.node.api.request("GET", f"/api/v1/contents/{self.root}/data/", raw=True)

    def failures(self) -> int:
        return sum(provider["retrievalsFailed"] for provider in self.node.api.everything("/api/v1/providers"))


@contextlib.contextmanager
def offloaded_file(folder: pathlib.Path) -> Iterator[OffloadedFile]:
    with Cluster(folder, 0, "--allow-padding", "--encrypt") as cluster:
        yield OffloadedFile(folder, cluster)


def a_slow_link_downloads_each_byte_once(folder: pathlib.Path) -> None:
    with offloaded_file(folder) as file:
        link = Line(375_000)
        for proxy in file.proxies:
            proxy.line = link
        check(file.read() == DATA, "the bytes differ")
        ratio = file.node.chain.provider_bytes() / len(DATA)
        check(ratio < 1.1, f"it downloaded {ratio:.2f} times the file")


def a_slow_provider_is_passed_over(folder: pathlib.Path) -> None:
    with offloaded_file(folder) as file:
        slow = []

        def throttle_the_first(proxy: object, data: bytes) -> bytes:
            if not slow and proxy.carried > MIB // 8:
                slow.append(proxy)
                proxy.line = Line(20_000)
            return data

        for proxy in file.proxies:
            proxy.change = throttle_the_first
        check(file.read() == DATA, "the bytes differ")
        check(any(proxy.carried > MIB for proxy in file.proxies if proxy is not slow[0]), "no other provider was asked")


def an_outage_counts_against_no_provider(folder: pathlib.Path) -> None:
    with offloaded_file(folder) as file:
        for proxy in file.proxies:
            proxy.change = lambda _proxy, _data: b""
        with contextlib.suppress(urllib.error.HTTPError):
            check(not file.read(), "the read has succeeded without a link")
        eventually(lambda: file.node.api.get("/api/v1/contents")["items"][0]["deals"][0]["check"] != "passed", "a retrieval check")
        with contextlib.suppress(urllib.error.HTTPError):
            file.node.api.post(f"/api/v1/contents/{file.root}/restore")
        for proxy in file.proxies:
            proxy.change = None
        check(file.read() == DATA and file.failures() == 0, f"{file.failures()} failures were counted")


if __name__ == "__main__":
    run_tests([a_slow_link_downloads_each_byte_once, a_slow_provider_is_passed_over, an_outage_counts_against_no_provider])
