#!/usr/bin/env python3
"""The piece that contents have moved out of is repaired and renewed until their new one is as safe, whatever the move."""
import contextlib
import json
import pathlib
from collections.abc import Callable, Iterator
from typing import Any

from support.accounts.users import create
from support.cluster.fixture import Cluster
from support.contents.release_gate import held
from support.harness import Api, check, run_tests, weir
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, lose, recover, run_recover, seed_words, start_recovered
from support.values import Json, data_of
from support.warm.site import DAY


class Market:
    """A node on the devnet's real profile, whose providers take no piece below 1 MiB."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        for provider in cluster.control.get("/devnet/providers"):
            cluster.control.post(f"/devnet/providers/{provider['id']}", {"min-piece": str(1 << 20)})
        cluster.members.append(cluster.node("node").restart())
        address = self.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": address, "amount": "1000FIL"})

    @property
    def api(self) -> Api:
        return self.cluster.members[0].api

    def advance(self, epochs: int) -> None:
        head = self.cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": True})["head"]
        eventually(lambda: (self.api.get("/api/v1/node")["epoch"] or 0) >= head, "the node to see the head")

    def advance_to(self, epoch: int) -> None:
        self.advance(epoch - self.cluster.control.get("/devnet/status")["head"])

    def until(self, probe: Callable[[], Any], what: str) -> Any:
        return eventually(lambda: probe() or self.advance(5), what)

    def content(self, content: Json) -> Json:
        return self.api.get(f"/api/v1/contents/{content['id']}")

    def piece(self, piece: str) -> Json:
        return self.api.get(f"/api/v1/pieces/{piece}")

    def active_deals(self, piece: str, after: int = 0) -> list[Json]:
        return [deal for deal in self.api.everything("/api/v1/deals", state="active") if deal["piece"] == piece and deal["end"] > after]

    def close_bucket(self, *contents: Json) -> None:
        eventually(lambda: all(self.content(content)["bucket"] for content in contents), "the bucket")
        weir(self.api, "bucket", "close", "global")

    def store(self, *contents: Json) -> tuple[str, int]:
        """Returns their piece and the end of its first deals."""
        self.close_bucket(*contents)
        self.until(lambda: all(self.content(content)["verdict"] == "safe" for content in contents), "the first deals")
        piece, = self.content(contents[0])["pieces"]
        return piece, max(deal["end"] for deal in self.active_deals(piece))

    def await_blocked(self, content: Json, code: str) -> str:
        def blocked() -> str | None:
            return next((piece for piece in self.content(content)["pieces"] if self.piece(piece)["problem"]["code"] == code), None)
        piece = self.until(blocked, f"a piece that is {code}")
        eventually(lambda: any(item["code"] == "data-blocked" for item in self.api.get("/api/v1/conditions")["items"]), "the condition")
        return piece

    def outlive(self, content: Json, old: str, end: int) -> None:
        self.until(lambda: len(self.active_deals(old, end)) == 2, "the renewal of the old piece")
        self.advance_to(end + DAY)
        self.until(lambda: len(self.active_deals(old)) == 2 and self.content(content)["verdict"] == "safe", "the first deals to end")

    def await_retired(self, content: Json, old: str) -> None:
        self.until(lambda: self.piece(old)["state"] == "retired" and not held(self.api, "old-piece"), "the old piece to be retired")
        check(self.content(content)["verdict"] == "safe" and old not in self.content(content)["pieces"], f"{self.content(content)}")


@contextlib.contextmanager
def market(folder: pathlib.Path, *options: str) -> Iterator[Market]:
    cluster = Cluster(folder, 0, *options)
    cluster.devnet.arguments += ["--profile", "real", "--clock", "still"]
    with cluster:
        cluster.control.post("/devnet/gateway", {"on": False})
        yield Market(cluster)


def upload(api: Api, name: str, size: int) -> Json:
    return api.upload(name, {"": data_of(name, size)}, copies=2)


def a_plain_piece_is_renewed_while_the_encrypted_one_waits_for_approval(folder: pathlib.Path) -> None:
    with market(folder) as site:
        small, large = upload(site.api, "small", 20_000), upload(site.api, "large", 300_000)
        old, end = site.store(small, large)
        weir(site.api, "rm", large["id"])
        weir(site.api, "reencrypt", small["id"], "--yes")
        new = site.await_blocked(small, "needs-approval")
        site.cluster.members[0].kill()
        site.cluster.members[0].restart()
        site.advance_to(end - 17 * DAY)
        site.outlive(small, old, end)
        check([item["subject"] for item in held(site.api, "old-piece")] == [old], "the old piece is not listed")
        weir(site.api, "piece", "approve", new)
        site.await_retired(small, old)


def a_split_piece_is_renewed_only_for_owners_who_can_pay(folder: pathlib.Path) -> None:
    with market(folder) as site:
        hers, his = upload(create(site.api, "alice"), "hers", 300_000), upload(create(site.api, "bob"), "his", 20_000)
        old, end = site.store(hers, his)
        weir(site.api, "user", "set", "alice", "--budget", "0FIL/30d")
        site.advance_to(end - 20 * DAY)
        new = site.await_blocked(his, "needs-approval")
        site.advance_to(end - 17 * DAY)
        site.outlive(his, old, end)
        weir(site.api, "piece", "approve", new)
        site.until(lambda: old not in site.content(his)["pieces"], "his move to end")
        end = max(deal["end"] for deal in site.active_deals(old))
        site.advance_to(end - 9 * DAY)
        site.until(lambda: site.piece(old)["problem"]["code"] == "over-budget", "her budget to stop the next renewal")
        check(not site.active_deals(old, end), "the old piece was renewed for her alone")


def a_recovered_node_renews_a_sparse_piece_whose_replacement_never_had_deals(folder: pathlib.Path) -> None:
    with market(folder, *ARCHIVE_OPTIONS) as site:
        kept, gone = upload(site.api, "kept", 20_000), upload(site.api, "gone", 1_500_000)
        old, end = site.store(kept, gone)
        words = seed_words(site.api)
        weir(site.api, "rm", gone["id"])
        site.advance_to(end - 20 * DAY)
        site.until(lambda: held(site.api, "old-piece"), "the move")
        site.close_bucket(kept)
        new = site.await_blocked(kept, "needs-approval")
        marked = site.api.post("/api/v1/collections", {"name": "mark"})["created"]

        def is_in_catalog() -> bool:
            waiting = [piece for piece in site.api.everything("/api/v1/pieces") if piece["state"] == "built" and piece["cid"] != new]
            for piece in waiting:
                if piece["problem"]["code"] == "needs-approval":
                    weir(site.api, "piece", "approve", piece["cid"])
            if waiting:
                return False
            rehearsal = run_recover(site.cluster, words, "--dry-run")
            return rehearsal.returncode == 0 and (json.loads(rehearsal.stdout)["asOf"] or 0) >= marked
        site.until(is_in_catalog, "the catalog")
        lose(site.cluster)
        check(not recover(site.cluster, words, "--data", folder / "new")["lost"], "contents are lost")
        start_recovered(site.cluster, "new")
        site.advance_to(end - 14 * DAY)
        weir(site.api, "resume")
        site.outlive(kept, old, end)


if __name__ == "__main__":
    run_tests([a_plain_piece_is_renewed_while_the_encrypted_one_waits_for_approval, a_split_piece_is_renewed_only_for_owners_who_can_pay,
               a_recovered_node_renews_a_sparse_piece_whose_replacement_never_had_deals])
