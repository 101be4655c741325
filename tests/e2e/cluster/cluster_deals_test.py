#!/usr/bin/env python3
"""Deals that are under way when the leader of a cluster is lost."""
import contextlib
import http.client
import http.server
import pathlib
import random
import threading
import urllib.request

from support.cluster.contents import await_six_deals, content_of, pieces_of
from support.cluster.fixture import Cluster, Member
from support.cluster.proxy import proxy
from support.harness import CRASHED, DEADLINE, check, run_tests, weir
from support.polling import eventually

QUICK = ("--metric-interval", "200ms", "--failure-grace", "2s")


def set_providers(cluster: Cluster, settings: dict) -> None:
    for provider in cluster.control.get("/devnet/providers"):
        cluster.control.post(f"/devnet/providers/{provider['id']}", settings)


def pack(member: Member, folder: pathlib.Path) -> dict:
    (folder / "file").write_bytes(random.Random(1).randbytes(200_000))
    weir(member.api, "bucket", "create", "b", "--count", 1)
    return weir(member.api, "add", folder / "file", "--bucket", "b")[-1]


def deals(member: Member) -> list[dict]:
    return list(member.api.everything("/api/v1/deals"))


def deals_wait_for_the_copies_of_their_piece(folder: pathlib.Path) -> None:
    with Cluster(folder, 1, *QUICK) as cluster:
        leader = cluster.members[0]
        api_only = cluster.add("--role", "api")  # takes a copy of the blocks, but not of the piece
        full = cluster.add("--disk-limit", "1KiB")
        cluster.fund()
        content = pack(api_only, folder)
        eventually(lambda: any("--ack-replicas" in (p.get("problem") or {}).get("message", "")
                               for p in leader.api.everything("/api/v1/pieces")), "the reason for waiting")
        check(not deals(leader), "a piece that only the leader has was proposed")
        check("role is api" not in api_only.api.get(f"/api/v1/contents/{content['id']}/explain")["next"]["what"],
              "a member's own role is named, although the leader does the work")
        weir(leader.api, "cluster", "drain", full.id)
        cluster.control.post("/devnet/advance", {"epochs": 11})
        await_six_deals(leader, content)


def the_intents_of_a_lost_piece_are_cancelled(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *QUICK) as cluster:
        leader = cluster.add(environment={"WEIR_CRASH_AT": "deal.intended"})
        survivors = [cluster.add(), cluster.add()]
        wallet = leader.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        content = pack(leader, folder)
        eventually(lambda: all(map(pieces_of, survivors)), "the copies of the piece")
        eventually(lambda: [(o["kind"], o["state"]) for o in leader.api.everything("/api/v1/cluster/status")] == [
            ("piece", "replicated")], "the piece to replace the blocks")
        for member in survivors:
            pieces_of(member)[0].unlink()
        cluster.control.post("/devnet/fund", {"address": wallet, "amount": "1000FIL"})
        check(leader.wait_exit() == CRASHED, "the leader did not reach its intents")
        weir(cluster.leader().api, "cluster", "recover")
        eventually(lambda: {d["state"] for d in deals(survivors[0])} == {"failed"}, "the intents to end")
        check(content_of(survivors[0], content)["state"] != "proposed", "providers were sent to a piece that is lost")
        check_no_provider_is_charged(survivors[0])


def a_download_continues_from_another_member(folder: pathlib.Path) -> None:
    with Cluster(folder, 3, "--metric-interval", "200ms", "--replication", 2) as cluster, proxy(
            "--listener", "pieces", cluster.members[1].api.base) as (shared, _):
        leader, survivor, _ = cluster.members
        leader.arguments += ["--public-url", shared.base]
        leader.restart()
        weir(survivor.api, "cluster", "transfer", leader.id)
        set_providers(cluster, {"disconnect": True, "download-tries": 0})
        cluster.fund()
        content = pack(survivor, folder)
        eventually(lambda: content_of(survivor, content)["state"] == "proposed", "six proposals")
        leader.kill()
        set_providers(cluster, {"disconnect": False})
        cluster.leader()
        eventually(lambda: cluster.control.post("/devnet/advance", {"epochs": 1})
                   and content_of(survivor, content)["state"] == "active", "the downloads")
        check(len(await_six_deals(survivor, content)) == 6, "a deal was replaced")


def check_no_provider_is_charged(member: Member) -> None:
    charged = [p for p in member.api.everything("/api/v1/providers") if p["dealsFailed"]]
    check(not charged, f"providers are charged with the outage: {charged}")


class BrokenDownloads(http.server.ThreadingHTTPServer):
    """Takes only the first bytes of each download from `source`, and then fails it.

    A provider that disconnects will not do: the rest may fit into socket buffers, and the piece then counts as delivered.
    """

    def __init__(self) -> None:
        self.source = ""
        self.begun: set[str] = set()
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                token = self.headers["Authorization"]
                request = urllib.request.Request(outer.source + self.path, headers={"Authorization": token, "Range": "bytes=0-99"})
                with contextlib.suppress(OSError, http.client.HTTPException), urllib.request.urlopen(request, timeout=DEADLINE) as reply:
                    reply.read()
                    outer.begun.add(token)

        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


def downloads_from_a_lost_member_are_given_up_without_blame(folder: pathlib.Path) -> None:
    with BrokenDownloads() as downloads, Cluster(folder, 3, *QUICK, "--public-url", downloads.url) as cluster:
        leader, survivor, _ = cluster.members
        downloads.source = leader.addresses["pieces"]
        set_providers(cluster, {"download-tries": 0})
        cluster.fund()
        content = pack(survivor, folder)
        eventually(lambda: content_of(survivor, content)["state"] == "proposed" and len(downloads.begun) >= 6, "six downloads")
        first = {d["uuid"] for d in deals(survivor) if d["state"] == "proposed"}
        set_providers(cluster, {"download-tries": 1})
        leader.kill()
        cluster.leader()
        cluster.control.post("/devnet/advance", {"epochs": 720})

        def have_ended() -> bool:
            """A deal that a review has kept, such as before the member's failure was recorded, gets the next one 120 epochs later."""
            cluster.control.post("/devnet/advance", {"epochs": 20})
            return all(d["state"] == "failed" and "stalled" in d["problem"]["message"] for d in deals(survivor) if d["uuid"] in first)
        eventually(have_ended, "the deals to end", interval=0.5)  # so the chain stays far from their start epoch
        check_no_provider_is_charged(survivor)


def postponed_deals_are_made_when_payments_resume(folder: pathlib.Path) -> None:
    with Cluster(folder, 1) as cluster:
        member = cluster.members[0]
        cluster.fund()
        check(member.stop() == 0, member.tail())
        weir(None, "cluster", "recover-majority", "--data", member.folder, "--yes")
        member.restart()
        cluster.control.post("/devnet/clock", {"mode": "still"})
        pack(member, folder)
        eventually(lambda: cluster.control.post("/devnet/advance", {"epochs": 1})
                   and any("paused" in p["problem"]["message"] for p in member.api.everything("/api/v1/pieces")),
                   "the reason for waiting")
        weir(member.api, "resume")
        eventually(lambda: member.api.get("/api/v1/events", **{"from": 0}, kind="message.intended")["items"],
                   "the message that fills the escrow, without another epoch")


if __name__ == "__main__":
    run_tests([postponed_deals_are_made_when_payments_resume,
               deals_wait_for_the_copies_of_their_piece, the_intents_of_a_lost_piece_are_cancelled,
               a_download_continues_from_another_member, downloads_from_a_lost_member_are_given_up_without_blame])
