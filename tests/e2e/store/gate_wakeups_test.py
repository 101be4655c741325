#!/usr/bin/env python3
"""Work that the release gate has refused continues when the reason ends. The chain stands still meanwhile."""
import contextlib
import pathlib
import socket
from collections.abc import Iterator

from support.cluster.fixture import Cluster
from support.contents.release_gate import held
from support.contents.versions import Files
from support.harness import check, run_tests, weir, write_tree
from support.node.signals import flip_bit
from support.polling import eventually
from support.values import data_of
from support.warm.contract_proxy import ContractProxy
from support.warm.days import Days, real_network
from support.warm.site import DAY, WARM


class Stored(Days):
    """A node with a content and a collection, in separate pieces with two checked copies."""

    def __init__(self, cluster: Cluster, *options: object) -> None:
        self.chain = ContractProxy(cluster)
        super().__init__(cluster, cluster.node("node", *WARM, *options).restart())
        self.node.show_words()
        self.content = self.site.add("kept")
        self.store_waiting_data()
        Files(self.node.api, copies=2).put("old", data_of("old"))
        self.settle()

    def settle(self) -> None:
        def is_checked() -> bool:
            return all(deal["checkedAt"] > 0 for deal in self.node.api.everything("/api/v1/deals"))
        self.store_waiting_data()
        self.until(is_checked, "the copies")
        self.await_idle()

    def restart(self) -> None:
        self.node.stop()
        self.site.api = self.node.restart().api

    @contextlib.contextmanager
    def without_chain(self, epochs: int) -> Iterator[None]:
        self.node.stop()
        self.head = self.cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": True})["head"]
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            port, self.chain.target_port = self.chain.target_port, closed.getsockname()[1]
            self.site.api = self.node.restart().api
            yield
            self.chain.target_port = port

    def misread_records_once(self) -> None:
        self.restart()
        self.await_idle()
        table = max((self.node.folder / "records").glob("*.ldb"))
        flip_bit(table, 100)
        weir(self.node.api, "store", "check", expect=1)
        flip_bit(table, 100)

    def request_releases(self) -> None:
        self.node.api.request("PATCH", f"/api/v1/contents/{self.content['id']}", {"copies": 1})
        Files(self.node.api).delete("old")

    def await_hold(self, kind: str, reason: str) -> None:
        eventually(lambda: any(reason in item["reason"] for item in held(self.node.api, kind)), f"the hold of the {kind}")

    def await_releases(self) -> None:
        eventually(lambda: len(self.site.copies(self.content)) == 1, "the end of the surplus copy")
        eventually(lambda: not self.node.api.get("/api/v1/store/held")["items"], "the end of the holds")


def releases_follow_the_chain_and_the_checks_after_an_absence(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)
        with run.without_chain(15 * DAY):
            run.request_releases()
            run.await_hold("deletion", "no current view")
        run.await_releases()


def releases_follow_the_reading_of_a_proof(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)
        run.chain.broken = "getDataSet"
        run.advance(3 * DAY)
        run.request_releases()
        run.await_hold("warm-copy", "Too few")
        run.chain.broken = ""
        run.await_releases()


def releases_follow_the_end_of_known_damage(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": data_of("a")})
    with real_network(folder) as cluster:
        run = Stored(cluster, "--reference-root", source)
        moved = run.site.add("moved")
        weir(run.node.api, "prep", "start", "--name", "s", "--path", source, "--deal-size", "128KiB", "--watch")
        weir(run.node.api, "rep", "start", "--dataset-id", "s", "--min-replicas", 2)
        run.settle()
        run.misread_records_once()

        run.request_releases()
        weir(run.node.api, "reencrypt", moved["id"], "--yes")
        write_tree(source, {"b": data_of("b")})
        weir(run.node.api, "prep", "rescan", "s", "--watch")
        run.settle()
        run.until(lambda: any("damaged" in item["reason"] for item in held(run.node.api, "index")), "the hold of the index")
        run.await_hold("warm-copy", "damaged")
        run.await_hold("deletion", "damaged")
        check(held(run.node.api, "old-piece"), "the move was completed in spite of the damage")

        weir(run.node.api, "store", "check")
        run.await_releases()


if __name__ == "__main__":
    run_tests([releases_follow_the_chain_and_the_checks_after_an_absence, releases_follow_the_reading_of_a_proof,
               releases_follow_the_end_of_known_damage])
