#!/usr/bin/env python3
"""An offloaded download takes few requests, and survives providers that lie, break off or stall."""
import contextlib
import io
import pathlib
import random
import tarfile
import threading
import urllib.error
from collections.abc import Callable, Iterator

from support.cluster.fixture import Cluster
from support.harness import Api, check, devnet_node, run_tests, same_trees, weir, write_tree
from support.polling import eventually
from support.servers.provider_proxies import ProxiedNode, await_checks, offload, pack
from support.values import MIB
from support.warm.site import Site

Files = dict[str, bytes]


@contextlib.contextmanager
def proxied_node(folder: pathlib.Path, *options: object) -> Iterator[ProxiedNode]:
    with Cluster(folder, 0, "--allow-padding", *options) as cluster:
        yield ProxiedNode(cluster)


def random_files(names: list[str], size: int = 1500) -> Files:
    return {name: random.Random(f"{name} {size}").randbytes(size) for name in names}


def untar(api: Api, path: str) -> Files:
    with tarfile.open(fileobj=io.BytesIO(api.request("GET", path, raw=True))) as archive:
        return {entry.name.split("/", 1)[1]: archive.extractfile(entry).read() for entry in archive if entry.isfile()}


def get(api: Api, name: str, out: pathlib.Path) -> Files:
    weir(api, "get", name, "-o", out)
    return {str(path.relative_to(out)): path.read_bytes() for path in out.rglob("*") if path.is_file()}


def check_download(node: ProxiedNode, what: str, download: Callable[[], object], expected: object, max_requests: int) -> None:
    node.restart()
    check(download() == expected, f"{what}: the bytes differ")
    check(0 < node.chain.requests() <= max_requests, f"{what}: {node.chain.requests()} requests")


def a_collection_in_many_encrypted_pieces_takes_a_few_requests_for_each(folder: pathlib.Path) -> None:
    files: Files = {}
    with proxied_node(folder, "--encrypt") as node:
        for week in range(10):  # neighbouring paths are in different pieces
            earlier = dict(files)
            added = random_files([f"{number:02}-{week}" for number in range(40)]) | {f"same-{week}": b"same", f"empty-{week}": b""}
            files |= added
            write_tree(folder / "source", added)
            weir(node.api, "sync", folder / "source", "docs")
            pack(node.api)
        time = max(entry["modified"] for entry in node.api.everything("/api/v1/collections/docs/entries") if entry["path"] in earlier)
        offload(node.api, node.folder, "docs")
        check_download(node, "get", lambda: get(node.api, "docs", folder / "out"), files, 30)
        check_download(node, "archive", lambda: untar(node.api, "/api/v1/archive?collection=docs"), files, 30)
        check_download(node, "past", lambda: untar(node.api, f"/api/v1/archive?collection=docs&asOf={time}"), earlier, 30)


def a_folder_takes_few_requests_in_every_format(folder: pathlib.Path) -> None:
    files = random_files([f"{number % 50}/{number}" for number in range(300)])
    files |= random_files([f"sharded/{number:0200}" for number in range(1500)], 300)
    files |= random_files(["photo 1", "photo 2"], MIB + 5) | {"zeros": bytes(5 * MIB)}
    write_tree(folder / "source", files)
    with proxied_node(folder) as node:
        root = weir(node.api, "add", folder / "source")[-1]["cid"]
        car = node.api.request("GET", f"/api/v1/contents/{root}/car", raw=True)
        pack(node.api)
        offload(node.api, node.folder, root)
        check_download(node, "get", lambda: get(node.api, root, folder / "out"), files, 20)
        check_download(node, "tar", lambda: untar(node.api, f"/api/v1/archive?content={root}"), files, 10)
        check_download(node, "CAR", lambda: node.api.request("GET", f"/api/v1/contents/{root}/car", raw=True), car, 10)
        check_download(node, "gateway", lambda: untar(Api(node.process.addresses["gateway"]), f"/ipfs/{root}?format=tar"), files, 10)


@contextlib.contextmanager
def first_long_response(node: ProxiedNode, fault: str) -> Iterator[list[object]]:
    """The provider that is the first to have sent half a MiB has the fault from then on."""
    chosen, waited_out, released = [], [], threading.Event()

    def change(proxy: object, data: bytes) -> bytes:
        if proxy.carried < MIB // 2 or len(data) < 2000:
            return data
        chosen.append(proxy)
        if proxy is not chosen[0]:
            return data
        if fault == "stall" and not released.wait(25):  # The node's timeout is 30 s.
            waited_out.append(proxy)
        return data[:-100] + bytes(100) if fault == "lie" else b""

    node.restart()  # or a check that the previous fault has started could choose the provider
    for each in node.chain.providers.values():
        each.change = change
    yield chosen
    released.set()
    check(chosen, "no provider had the fault")
    check(not waited_out, "the download waited for the stalled provider")


def a_large_file_comes_from_several_providers_although_one_fails_midway(folder: pathlib.Path) -> None:
    data = random.Random(1).randbytes(15 * MIB)
    (folder / "large").write_bytes(data)
    with proxied_node(folder) as node:
        root = weir(node.api, "add", folder / "large")[-1]["cid"]
        pack(node.api)
        offload(node.api, node.folder, root)

        def read(**headers: str) -> bytes:
            return node.api.request("GET", f"/api/v1/contents/{root}/data/", headers=headers, raw=True)

        check_download(node, "range", lambda: read(Range=f"bytes={MIB}-{3 * MIB - 1}"), data[MIB:3 * MIB], 2)
        check(node.chain.provider_bytes() < 2.1 * MIB, "a range read beyond its end")
        check_download(node, "whole", read, data, 6)
        check(sum(proxy.carried > MIB for proxy in node.chain.providers.values()) > 2, "too few providers were used")

        def failing_checks() -> list[object]:
            deals = node.api.get("/api/v1/contents")["items"][0]["deals"]
            return [node.chain.providers[deal["provider"]] for deal in deals if deal["check"] != "passed"]

        for fault in ("stall", "lie", "cut"):
            with first_long_response(node, fault) as chosen:
                check_download(node, fault, read, data, 30)  # a failure starts a check of all providers
                if fault != "stall":
                    eventually(lambda chosen=chosen: failing_checks() == chosen[:1], f"only the provider with the {fault} to fail")
        eventually(lambda: sum(p["retrievalsFailed"] for p in node.api.everything("/api/v1/providers")) >= 2, "two recorded failures")


def a_data_set_takes_few_requests_although_a_provider_lies(folder: pathlib.Path) -> None:
    files = random_files([f"{number % 7}/{number}" for number in range(300)], 4000) | random_files(["large"], 5 * MIB) | {"empty": b""}
    write_tree(folder / "source", files)
    with proxied_node(folder, "--reference-root", folder / "source") as node:
        weir(node.api, "prep", "start", "--name", "set", "--path", folder / "source", "--deal-size", "4MiB", "--watch")
        weir(node.api, "rep", "start", "--dataset-id", "set", "--min-replicas", 2, "--allow-padding")
        eventually(lambda: weir(node.api, "rep", "status", "set")[0]["state"] == "completed", "the replicas")
        (folder / "source").rename(folder / "moved")
        (folder / "source").mkdir()
        await_checks(node.api)
        weir(node.api, "offload", "set")
        eventually(lambda: all(path.stat().st_size < MIB for path in (node.folder / "pieces").glob("*.piece")), "the CARs to go")
        check_download(node, "get", lambda: get(node.api, "set", folder / "out"), files, 20)
        check_download(node, "archive", lambda: untar(node.api, "/api/v1/archive?dataset=set"), files, 20)
        with first_long_response(node, "lie"):
            check_download(node, "lie", lambda: get(node.api, "set", folder / "again"), files, 30)


def encrypted_warm_copies_are_read_by_plan(folder: pathlib.Path) -> None:
    write_tree(folder / "source", random_files([str(number) for number in range(100)]) | random_files(["large"], 9 * MIB))
    with devnet_node(folder, "--storage", "warm", "--warm-wait", "5m", "--encrypt") as (node, api, _watch):
        site = Site(api)
        site.deposit()
        added = weir(api, "add", folder / "source")[-1]
        site.await_safe(added)
        offload(api, node.folder, added["cid"])
        weir(api, "get", added["cid"], "-o", folder / "out")
        check(same_trees(folder / "source", folder / "out"), "the files differ")
        check(not any(p["retrievalsFailed"] for p in api.everything("/api/v1/providers")), "a range was refused")


def every_member_gives_a_block_to_its_owner_only(folder: pathlib.Path) -> None:
    with Cluster(folder, 2, "--replication", "1", chain=False) as cluster:
        api = cluster.leader().api
        tokens = {name: api.post("/api/v1/users", {"name": name})["token"] for name in ("ann", "bob")}
        write_tree(folder / "source", {"in/a": b"a leaf"})
        root = weir(api, "add", folder / "source", "--token", tokens["ann"])[-1]["cid"]
        inner = api.get(f"/api/v1/contents/{root}/files")["entries"][0]["cid"]
        leaf = api.get(f"/api/v1/contents/{root}/files", path="in")["entries"][0]["cid"]
        unpinned = api.request("POST", "/api/v1/blocks", b"unpinned", {"Authorization": f"Bearer {tokens['ann']}"})["cid"]
        cluster.sync()
        paths = [f"{route}/{cid}" for route in ("blocks", "dag") for cid in (root, inner, leaf)]
        for member in cluster.members:
            for path in [*paths, f"blocks/{unpinned}", f"contents/{inner}/data/a", f"contents/{leaf}/data/"]:
                for name, expected in (("ann", 200), ("bob", 404)):
                    try:
                        member.api.request("GET", f"/api/v1/{path}", headers={"Authorization": f"Bearer {tokens[name]}"}, raw=True)
                        status = 200
                    except urllib.error.HTTPError as refusal:
                        status = refusal.code
                    check(status == expected, f"{name} gets {status} for {path} on {member.name}")


if __name__ == "__main__":
    run_tests([a_collection_in_many_encrypted_pieces_takes_a_few_requests_for_each, a_folder_takes_few_requests_in_every_format,
               a_large_file_comes_from_several_providers_although_one_fails_midway, a_data_set_takes_few_requests_although_a_provider_lies,
               encrypted_warm_copies_are_read_by_plan, every_member_gives_a_block_to_its_owner_only])
