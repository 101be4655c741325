#!/usr/bin/env python3
"""Every user of the piece reader gets its bytes beside a slow, a silent, a partly wrong and a missing provider."""
import concurrent.futures
import contextlib
import pathlib
import random
import re
import socket
import threading
import urllib.error
from collections.abc import Iterator

from support.cluster.fixture import Cluster
from support.contents.encryption import add, content_of, piece_of, store
from support.harness import Api, Failure, check, run_tests, weir, write_tree
from support.node.files import flip_bits
from support.polling import eventually
from support.recovery.steps import advance_to, provider_files, recover, seed_words
from support.servers.delaying_proxy import Line
from support.servers.provider_proxies import ProviderProxy, ProxiedNode, await_checks
from support.values import MIB, Json

DATA = random.Random(1).randbytes(3 * MIB)
FAULTS = ["slow", "silent", "partly wrong", "missing"]
RANGE_REQUEST = re.compile(rb"GET /piece/(\w+) .*bytes=(\d+)-(\d+)", re.DOTALL)
DAY, BEFORE_TIMEOUT = 2880, 28  # epochs; seconds, where a request times out after 30


class SlowLine(Line):
    """Just too fast for a timeout. It gives up the limit when the node has taken half a MiB."""

    def __init__(self) -> None:
        super().__init__(16_000)
        self.left = MIB // 2

    def send(self, sink: socket.socket, data: bytes) -> None:
        while data and self.left > 0:
            super().send(sink, data[:self.PACKET])
            self.left -= min(len(data), self.PACKET)
            data = data[self.PACKET:]
        sink.sendall(data)


class Scene:
    """A node with an encrypted file in three copies."""

    def __init__(self, cluster: Cluster, fault: str = "") -> None:
        self.cluster, self.fault, self.node = cluster, fault, ProxiedNode(cluster)
        self.file = add(self.api, "file", DATA, copies=3)
        store(self.api, self.file)

    @property
    def api(self) -> Api:
        return self.node.api

    def piece(self, content: Json) -> str:
        return piece_of(self.api, content)["cid"]

    def local_files(self, content: Json) -> list[pathlib.Path]:
        return list((self.node.folder / "pieces").glob(self.piece(content) + ".p????"))

    def offload(self, content: Json) -> None:
        weir(self.api, "offload", content["id"], "--force")
        eventually(lambda: not self.local_files(content), "the piece file to go")

    def read(self, content: Json, source: str = "provider") -> bytes:
        return self.api.request("GET", f"/api/v1/contents/{content['id']}/data/?from={source}", raw=True)

    def deals(self) -> list[Json]:
        return [deal for deal in content_of(self.api, self.file)["deals"] if deal["state"] == "active"]

    def reported_ranges(self, piece: str) -> set[str]:
        """The providers that were reported with a range of the piece."""
        changes = self.api.get("/api/v1/events?kind=retrieval.failed&from=1&limit=1000")["items"]
        return {event["subject"] for change in changes for event in change["events"]
                if event["fields"].get("piece") == piece and "offset" in event["fields"]}

    @contextlib.contextmanager
    def faulty_provider(self, piece: str = "", min_length: int = MIB // 2) -> Iterator[list[str]]:
        """The first provider that is asked for such a range has the fault from then on. The restart forgets earlier faults."""
        names = {proxy: name for name, proxy in self.node.chain.providers.items()}
        chosen, waited_out, released, line = [], [], threading.Event(), SlowLine()

        def change(proxy: ProviderProxy, data: bytes) -> bytes:
            asked = RANGE_REQUEST.match(data)
            if asked and piece in ("", asked[1].decode()) and int(asked[3]) - int(asked[2]) >= min_length:
                chosen.append(names[proxy])
            if chosen[:1] != [names[proxy]]:
                return data
            if self.fault == "slow":
                proxy.line = line
            if self.fault == "silent" and asked and not released.wait(BEFORE_TIMEOUT):
                waited_out.append(proxy)
            if self.fault == "partly wrong" and len(data) > 4000:
                return data[:-100] + bytes(byte ^ 1 for byte in data[-100:])
            return data.replace(b"GET /piece/", b"GET /absent/") if self.fault == "missing" else data

        self.node.process.kill()
        for proxy in names:
            proxy.change = change
        self.node.api = self.node.process.restart().api
        yield chosen
        check(chosen, "no provider had the fault")
        check(not waited_out and line.left > 0, "the node waited for the provider")
        released.set()
        line.left = 0
        for proxy in names:
            proxy.change = proxy.line = None


def retrieval_check(s: Scene) -> None:
    await_checks(s.api)
    piece = s.piece(s.file)
    with s.faulty_provider(piece, 0) as chosen:
        check(s.api.post(f"/api/v1/contents/{s.file['id']}/pieces/{piece}/check")["readable"], "the piece is unreadable")
        failed = [deal["provider"] for deal in s.deals() if deal["check"] != "passed"]
        check(failed == ([] if s.fault in ("slow", "silent") else chosen[:1]), f"{failed} failed, and {chosen[0]} has the fault")


def recovery(s: Scene) -> None:
    words = seed_words(s.api)
    expected = recover(s.cluster, words, "--dry-run")
    with s.faulty_provider(min_length=0):
        s.node.process.kill()
        report = recover(s.cluster, words, "--dry-run", "--chain", s.node.chain.url)
    check(report["contents"] == 1 and report["warnings"] == expected["warnings"], f"{report} is not {expected}")


def download(s: Scene) -> None:
    with s.faulty_provider():
        check(s.read(s.file) == DATA, "the bytes differ")


def block_repair(s: Scene) -> None:
    (pack,) = s.local_files(s.file)
    intact = pack.read_bytes()
    with s.faulty_provider():
        flip_bits(pack, MIB + MIB // 2)
        s.api.post("/api/v1/store/check", {})
        eventually(lambda: pack.read_bytes() == intact, "the repair")


def restore(s: Scene, content: Json | None = None, data: bytes = DATA) -> None:
    content = content or s.file
    piece = s.piece(content)
    s.offload(content)
    with s.faulty_provider(piece) as chosen:
        weir(s.api, "restore", content["id"])
    check(s.read(content, "local") == data, "the bytes differ")
    if s.fault == "partly wrong":
        eventually(lambda: chosen[0] in s.reported_ranges(piece), "the report of the range")


def replace_deals(s: Scene, epoch: int, slashed: int | None = None) -> None:
    piece, old = s.piece(s.file), {deal["uuid"] for deal in s.api.everything("/api/v1/deals")}
    s.node.process.stop()
    if slashed is not None:
        s.cluster.control.post("/devnet/slash", {"deal": slashed})
    advance_to(s.cluster, epoch)

    def has_new_deal(state: str = "") -> bool:
        s.cluster.control.post("/devnet/advance", {"epochs": 2})
        return any(deal["piece"] == piece and deal["uuid"] not in old and state in ("", deal["state"])
                   for deal in s.api.everything("/api/v1/deals"))

    with s.faulty_provider(piece):
        eventually(has_new_deal, "a new deal", interval=0.2)
    eventually(lambda: has_new_deal("active") and not s.local_files(s.file), "the new copy", interval=0.2)


def deal_repair(s: Scene) -> None:
    s.offload(s.file)
    replace_deals(s, s.cluster.control.get("/devnet/status")["head"] + DAY + 120, slashed=s.deals()[0]["id"])


def renewal(s: Scene) -> None:
    replace_deals(s, min(deal["end"] for deal in s.deals()) - 10 * DAY)


def plain_restore(s: Scene) -> None:
    content = add(s.api, "plain", DATA[::-1], copies=2, encryption="off")
    store(s.api, content)
    restore(s, content, DATA[::-1])


def data_set(s: Scene) -> None:
    source, out = s.cluster.folder / "source", s.cluster.folder / "out"
    write_tree(source, {"file": DATA[1:MIB]})
    weir(s.api, "prep", "start", "--name", "set", "--path", source, "--deal-size", "4MiB", "--watch")
    weir(s.api, "rep", "start", "--dataset-id", "set", "--min-replicas", 2, "--allow-padding")
    eventually(lambda: weir(s.api, "rep", "status", "set")[0]["state"] == "completed", "the replicas", interval=0.2)
    (source / "file").unlink()
    with s.faulty_provider():
        weir(s.api, "get", "set/file", "--from", "provider", "-o", out)
    check(out.read_bytes() == DATA[1:MIB], "the bytes differ")


USERS = [retrieval_check, recovery, download, block_repair, restore, deal_repair, renewal, plain_restore, data_set]


def every_user_passes_over_every_kind_of_bad_provider(folder: pathlib.Path) -> None:
    def run_users(fault: str) -> str:
        own = folder / fault.replace(" ", "-")
        (own / "source").mkdir(parents=True)
        with Cluster(own, 0, "--allow-padding", "--encrypt", "--reference-root", own / "source") as cluster:
            scene = Scene(cluster, fault)
            for user in USERS:
                try:
                    user(scene)
                except (Failure, OSError) as failure:
                    return f"{user.__name__} with a {fault} provider: {failure}\n"
        return ""

    with concurrent.futures.ThreadPoolExecutor(len(FAULTS)) as pool:  # most of the time is spent waiting
        failures = "".join(pool.map(run_users, FAULTS))
    check(not failures, failures)


def copies_that_are_damaged_in_different_places_give_the_piece(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--allow-padding", "--encrypt") as cluster:
        s = Scene(cluster)
        s.offload(s.file)
        for number, copy in enumerate(provider_files(cluster, s.piece(s.file))):
            flip_bits(copy, number * MIB + MIB // 2)
        weir(s.api, "restore", s.file["id"])
        check(s.read(s.file, "local") == DATA, "the bytes differ")


def a_restore_continues_the_file_of_an_earlier_one(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--allow-padding", "--encrypt") as cluster:
        s = Scene(cluster)
        (pack,) = s.local_files(s.file)
        intact = pack.read_bytes()
        await_checks(s.api)
        for left, max_bytes in ((intact[:2 * MIB + 5], 2 * MIB), (bytes(2 * MIB), 5 * MIB)):  # a power cut can leave zeros
            s.offload(s.file)
            s.node.process.stop()  # a running node prunes an empty file that none of its downloads owns
            pack.with_name(pack.name + ".fetch.part").write_bytes(left)
            s.node.restart()
            weir(s.api, "restore", s.file["id"])
            check(pack.read_bytes() == intact, "the piece differs")
            check(s.node.chain.provider_bytes() < max_bytes, f"{s.node.chain.provider_bytes()} bytes were downloaded")
        check(not any(p["retrievalsFailed"] for p in s.api.everything("/api/v1/providers")), "a provider was blamed")


def an_unreadable_piece_does_not_stop_the_repair_from_another(folder: pathlib.Path) -> None:
    other = DATA[::-1]
    with Cluster(folder, 0, "--allow-padding", "--encrypt") as cluster:
        s = Scene(cluster)
        readable = add(s.api, "readable", other)
        store(s.api, readable)
        both = add(s.api, "both", DATA + other)  # its leaves are in the two pieces
        packs, copies = s.local_files(s.file) + s.local_files(readable), provider_files(cluster, s.piece(s.file))
        s.node.process.stop()
        for path in (*packs, *copies):
            path.unlink()
        s.node.api = s.node.process.restart().api
        with contextlib.suppress(urllib.error.HTTPError):
            check(not s.api.post(f"/api/v1/contents/{both['id']}/restore"), "an incomplete content was restored")
        for path in provider_files(cluster, s.piece(readable)):  # otherwise the read would repair the blocks
            path.unlink()
        got = s.api.request("GET", f"/api/v1/contents/{both['id']}/data/", headers={"Range": f"bytes={len(DATA)}-"}, raw=True)
        check(got == other, "the bytes differ")


def a_recovery_reads_its_pieces_at_once_and_each_range_once(folder: pathlib.Path) -> None:
    count, asked, all_asked, waited_out = 6, set(), threading.Event(), []

    def hold(_proxy: ProviderProxy, data: bytes) -> bytes:
        if request := RANGE_REQUEST.match(data):
            asked.add(request[1])
            if len(asked) < count and not all_asked.wait(BEFORE_TIMEOUT):
                waited_out.append(request[1])
            all_asked.set()
        return data

    with Cluster(folder, 0, "--allow-padding", "--encrypt") as cluster:
        node = ProxiedNode(cluster)
        for number in range(count):
            store(node.api, add(node.api, str(number)))
        words = seed_words(node.api)
        node.process.stop()
        for proxy in node.chain.providers.values():
            proxy.change, proxy.requests = hold, 0
        check(recover(cluster, words, "--dry-run", "--chain", node.chain.url)["contents"] == count, "contents are missing")
        check(not waited_out, "it waited for one piece before it asked for the next")
        check(node.chain.requests() == 2 * count, f"{node.chain.requests()} requests")


if __name__ == "__main__":
    run_tests([every_user_passes_over_every_kind_of_bad_provider, copies_that_are_damaged_in_different_places_give_the_piece,
               a_restore_continues_the_file_of_an_earlier_one, an_unreadable_piece_does_not_stop_the_repair_from_another,
               a_recovery_reads_its_pieces_at_once_and_each_range_once])
