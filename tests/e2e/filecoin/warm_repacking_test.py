#!/usr/bin/env python3
"""Warm storage pays for no more than it needs: small changes share a fee, pieces are dense, and dead bytes go."""
import base64
import json
import pathlib
from collections.abc import Callable

from support.accounts.users import create
from support.cluster.fixture import Cluster
from support.harness import CRASHED, check, devnet_node, run_tests, weir, write_tree
from support.node.kills import all_points
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, lose, recover, run_recover, seed_words, start_recovered, warnings
from support.values import Json, data_of
from support.warm.catalog import await_warm_catalog
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, DEFAULT_WARM, PERIOD, WARM, Site, funded_site, rented_bytes, warm_site

# At this price a year's rent exceeds the fee of a piece from 74 kB on, and the fees of repacking from 254 kB on.
HIGH_PRICE, LARGE = 1000, 600_000


def stop_clock(site: Site, price: int = HIGH_PRICE) -> None:
    site.net.api.post(f"{site.net.base}/clock", {"mode": "still"})
    site.net.upgrade(tibPrice=f"{price}USDFC")
    site.until(lambda: int(site.account()["tibPrice"]) == price * 10**18, "the new price", 1)


def bucket_of(site: Site, content: Json) -> Json:
    return site.api.get(f"/api/v1/buckets/{eventually(lambda: site.content(content)['bucket'], 'the bucket')}")


def store_together(site: Site, sizes: dict[str, int], **options: object) -> list[Json]:
    """A bucket that closes by its count does not depend on when the node sees the chain's head."""
    bucket = "-".join(sizes)
    site.api.post("/api/v1/buckets", {"name": bucket, "maxCount": len(sizes), "every": PERIOD})
    contents = [site.api.upload(name, {"": data_of(name, size)}, bucket=bucket, **options) for name, size in sizes.items()]
    site.await_safe(*contents)
    check(len({tuple(site.content(content)["pieces"]) for content in contents}) == 1, "the contents are in several pieces")
    return [site.content(content) for content in contents]


def is_rented(site: Site, content: Json) -> bool:
    """Whether the chain has a copy that the content had when it was read."""
    return any(piece == content["deals"][0]["warm"]["piece"] for _, piece in site.rented())


def await_repacked(site: Site, content: Json) -> None:
    site.until(lambda: not is_rented(site, content), f"the old piece of {content['name']} to go", 60)
    now = site.content(content)
    check(len(site.copies(now)) == 2 and not set(now["pieces"]) & set(content["pieces"]), f"{now}")
    check(site.read_from_provider(content) == data_of(content["name"], content["size"]), "the content differs")


def offload(site: Site, content: Json) -> None:
    weir(site.api, "offload", content["id"])
    site.until(lambda: not site.api.get(f"/api/v1/pieces/{content['pieces'][0]}")["local"], "the piece to be dropped", 1)


def small_changes_wait_until_they_are_worth_a_fee(folder: pathlib.Path) -> None:
    for wrong in ("25h", "1m"):
        weir(None, "node", "--data", folder / "unused", "--warm-wait", wrong, expect=1)
    write_tree(folder / "notes", {"a.txt": b"urgent"})
    with devnet_node(folder, *DEFAULT_WARM) as (_, api, _):
        site = Site(api)
        site.deposit()
        stop_clock(site)
        first = site.add("first")
        waiting = bucket_of(site, first)
        check(waiting["dueAt"] == waiting["createdAt"] + DAY, f"{waiting}")
        site.net.advance(DAY // 2)
        check(bucket_of(site, site.add("second"))["dueAt"] == waiting["dueAt"], "a later change has moved the time")
        check("exceeds a year of its rent" in weir(api, "status", first["id"], json_lines=False), "status gives no reason")
        site.net.advance(DAY // 2)
        site.await_safe(first)
        check(len(site.rented()) == 2, f"{site.rented()}")

        site.add("small")
        large = api.upload("large", {"": data_of("large", LARGE)})
        check(bucket_of(site, large)["dueAt"] <= api.get("/api/v1/node")["epoch"] + 10, "a large change waits")
        site.await_safe(large)

        weir(api, "add", folder / "notes", "--wait", "packed")  # the chain stands still
        alice, bob = (create(api, name) for name in ("alice", "bob"))
        hers = alice.upload("hers", {"": b"hers"})
        closed = [user.post("/api/v1/buckets/flush")["closed"] for user in (bob, alice)]
        check(closed == [0, 1] and bucket_of(site, hers)["ready"] == "closed", f"{closed}")


def plain_pieces_are_dense_and_proofs_show_no_neighbour(folder: pathlib.Path) -> None:
    with devnet_node(folder, *DEFAULT_WARM) as (_, api, _):
        site = Site(api)
        site.deposit()
        stop_clock(site, 2)
        users = [create(api, name) for name in ("alice", "bob")]
        files = [data_of(str(size), size) for size in (270_000, 1_100_000, 40, 41, 5000, 140_000)]
        stored = [(users[i % 2], users[i % 2].upload(str(i), {"": data}), data) for i, data in enumerate(files)]
        weir(api, "bucket", "flush")
        site.await_safe(*(content for _, content, _ in stored))
        stored.append((users[1], users[1].upload("twin", {"": files[2]}), files[2]))
        weir(api, "bucket", "flush")
        site.await_safe(stored[-1][1])
        check(len(site.rented()) == 2 and rented_bytes(site) < 2 * 1.01 * sum(map(len, files)), f"{rented_bytes(site)} bytes")
        for user, content, data in stored:
            proof, = user.get(f"/api/v1/contents/{content['id']}/proof")["proofs"]
            (folder / "proof.json").write_text(json.dumps(proof))
            said, = weir(None, "piece", "verify", folder / "proof.json", "--piece", site.content(content)["pieces"][0])
            check(said["whole"] or len(data) > 256 << 10, f"{said}")
            shown = b"".join(base64.b64decode(part["data"][1:] + "==") for part in proof["place"]["shown"])
            for _, other, theirs in stored:
                digest = base64.b32decode(other["cid"][1:].upper() + "======")[4:]
                check(theirs == data or not any(part in shown for part in (theirs[:6], theirs[-6:], digest[:6], digest[-6:])),
                      f"the proof of {content['name']} shows a part of {other['name']}")
            check(site.read_from_provider(content) == data, "the content differs")


def a_recovery_lists_dense_pieces(folder: pathlib.Path) -> None:
    """One has a CAR header of many kilobytes, and the other begins with a root that could be that of an encrypted piece."""
    with Cluster(folder, 0, *DEFAULT_WARM) as cluster:
        site = funded_site(cluster)
        stop_clock(site, 2)
        write_tree(folder / "many", {str(i): data_of(str(i), 20) for i in range(400)})
        weir(site.api, "sync", folder / "many", "many")
        weir(site.api, "bucket", "flush")
        trees = [site.api.upload(name, {"a": data_of(name), "b": b"shared"}) for name in "xy"]
        weir(site.api, "bucket", "flush")
        site.await_safe(*trees, site.api.get("/api/v1/contents")["items"][0])
        report = recover(cluster, seed_words(site.api), "--dry-run")
        counts = sorted(piece["contents"] for piece in report["unknownPieces"])
        check(warnings(report) == {"no-catalog"} and counts == [2, 400], f"{report}")


def a_rehearsal_reads_past_the_spacer_of_a_dense_piece(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *DEFAULT_WARM) as cluster:
        site = funded_site(cluster)
        stop_clock(site, 2)
        files = [site.add(name) for name in "xy"]
        weir(site.api, "bucket", "flush")
        site.await_safe(*files)
        words = seed_words(site.api)
        lose(cluster)
        for path in cluster.devnet.folder.glob("devnet/warm/*/pieces/*"):
            path.write_bytes(path.read_bytes().replace(data_of("x")[:16], bytes(16)).replace(data_of("y")[:16], bytes(16)))
        done = run_recover(cluster, words, "--dry-run", "--without-catalog")
        check(done.returncode == 1 and json.loads(done.stdout)["unreadableCount"] == 2, f"{done.stdout}{done.stderr}")


def only_mostly_dead_pieces_that_pay_their_fees_are_repacked(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        stop_clock(site)
        staying = [store_together(site, {"cheap": 100_000, "a": 300}), store_together(site, {"less": 400_000, "b": LARGE})]
        moving = [store_together(site, {f"dead{i}": LARGE, f"live{i}": 300}, encryption=("on", "off")[i % 2]) for i in range(4)]
        for dead, _ in staying + moving:
            site.remove(dead)
        for _, live in moving[:2]:
            offload(site, live)
        for _, live in moving:
            await_repacked(site, live)
        site.until(lambda: [site.content(live)["local"] for _, live in moving] == [False, False, True, True], "the offloads")
        kinds = [site.api.get(f"/api/v1/pieces/{site.content(live)['pieces'][0]}")["encrypted"] for _, live in moving]
        check(kinds == [True, False, True, False], f"{kinds}")
        check(all(site.content(live)["pieces"] == live["pieces"] for _, live in staying), "a piece was repacked at a loss")


def hold_for(site: Site, epochs: int, condition: Callable[[], bool], what: str) -> None:
    end = site.api.get("/api/v1/node")["epoch"] + epochs
    site.until(lambda: check(condition(), what) or site.api.get("/api/v1/node")["epoch"] >= end, "the time to pass", PERIOD)


def the_old_piece_stays_until_the_words_recover_the_new_one(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        stop_clock(site)
        pairs = [store_together(site, {f"dead-{kind}": LARGE, kind: 300}, encryption=kind) for kind in ("off", "on")]
        (_, plain), (_, encrypted) = pairs
        words, node = seed_words(site.api), cluster.members[0]
        await_warm_catalog(cluster, site, words)
        node.arguments[node.arguments.index("--catalog-interval") + 1] = "30d"
        site = Site(node.restart().api, site.net)
        site.remove(pairs[0][0])
        site.until(lambda: len(site.copies(plain)) == 4, "the new copies", 60)
        hold_for(site, DAY, lambda: len(site.copies(plain)) == 4, "the old copies went before the catalog had the new piece")
        held = {item["subject"]: item["reason"] for item in weir(site.api, "store", "held")}
        check("recoverable" in held.get(plain["pieces"][0], ""), f"{held}")
        def old_copies() -> set[str]:
            return {copy["uuid"] for copy in site.copies(plain) if copy["piece"] == plain["pieces"][0]}
        leaving = plain["deals"][0]
        site.net.set(site.holder(leaving), terminate="all", refuse="on")
        site.until(lambda: len(old_copies() - {leaving["uuid"]}) == 2, "the old piece to be repaired", 60)
        site.remove(pairs[1][0])
        node.arguments[node.arguments.index("--catalog-interval") + 1] = "10m"
        site = Site(node.restart().api, site.net)
        for live in (plain, encrypted):
            await_repacked(site, live)
        lose(cluster)
        check(not recover(cluster, words, "--data", folder / "new")["lost"], "contents are lost")
        site = Site(start_recovered(cluster, "new").api, site.net)
        weir(site.api, "resume")
        for live in (plain, encrypted):
            site.await_safe(live)
            check(site.content(live)["name"] == live["name"] and site.read_from_provider(live) == data_of(live["name"], 300), f"{live}")


def repacking_survives_each_crash(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = funded_site(cluster)
        stop_clock(site)
        dead, live = store_together(site, {"dead": LARGE, "live": 300})
        site.remove(dead)
        offload(site, live)
        node, points = cluster.members[0], ["repacking.held", "repacking.started", "repacking.finished"]
        check(set(points) == {point for point in all_points() if point.startswith("repacking.")}, "a crash point is not tried")
        for point in points:
            node.kill()
            node.try_start(WEIR_CRASH_AT=point)
            eventually(lambda: site.net.advance(40) or not node.is_running(), f"the crash at {point}")
            check(node.wait_exit() == CRASHED, node.tail())
        site = Site(node.restart().api, site.net)
        await_repacked(site, live)
        site.until(lambda: not site.content(live)["local"], "the content to be offloaded again")


def a_new_leader_repacks(folder: pathlib.Path) -> None:
    with Cluster(folder, 3, *WARM) as cluster:
        first = cluster.leader()
        site = Site(next(member for member in cluster.members if member is not first).api, WarmDevnet(cluster.control, ""))
        site.deposit()
        stop_clock(site)
        dead, local, remote = store_together(site, {"dead": LARGE, "local": 300, "remote": 400})
        weir(site.api, "offload", remote["id"])
        site.remove(dead)
        first.kill()
        for live in (local, remote):
            await_repacked(site, live)
        site.until(lambda: site.content(local)["local"] and not site.content(remote)["local"], "the offload")


if __name__ == "__main__":
    run_tests([a_rehearsal_reads_past_the_spacer_of_a_dense_piece,
               small_changes_wait_until_they_are_worth_a_fee, plain_pieces_are_dense_and_proofs_show_no_neighbour,
               only_mostly_dead_pieces_that_pay_their_fees_are_repacked, the_old_piece_stays_until_the_words_recover_the_new_one,
               repacking_survives_each_crash, a_new_leader_repacks, a_recovery_lists_dense_pieces])
