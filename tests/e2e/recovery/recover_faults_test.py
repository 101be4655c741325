#!/usr/bin/env python3
"""`weir recover` with wrong input, bad providers, missing parts and interruptions: an error or a report, never wrong data."""
import pathlib
import random
import re

from support.cluster.fixture import Cluster
from support.harness import CRASHED, check, run_tests, weir, write_tree
from support.polling import eventually
from support.recovery.archive import archive, piece_of
from support.recovery.steps import (ARCHIVE_OPTIONS, advance_to, are_deals_settled, await_catalog, lose, market_deals, provider_files,
                                    providers_by_piece, recover, refusal, run_recover, start_recovered, warnings)

OTHER_WORDS = " ".join(["abandon"] * 23 + ["art"])


def flip_bits(path: pathlib.Path, start: int) -> None:
    """One in each KiB, so that every block after `start` is damaged."""
    data = bytearray(path.read_bytes())
    for at in range(start, len(data), 1024):
        data[at] ^= 1
    path.write_bytes(data)


def wrong_input_is_refused_and_a_recovery_can_be_repeated(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster, new = a.cluster, folder / "new"
        (folder / "tmp").mkdir()
        a.store("first")
        await_catalog(cluster, a.api, a.words, "mark")
        check("in use" in refusal(cluster, a.words, "--data", folder / "old"), "the folder of a running node was taken")
        recover(cluster, a.words, "--dry-run", "--data", new, TMPDIR=str(folder / "tmp"))
        check(not new.exists() and not any((folder / "tmp").iterdir()), "a rehearsal left something")
        cluster.members[0].stop()
        check("new folder" in refusal(cluster, a.words, "--data", folder / "old"), "the folder of a stopped node was taken")
        lose(cluster)

        mistyped = a.words.replace(a.words.split()[3], "weirweir", 1)
        check(a.words.split()[5] + " " + a.words.split()[6] not in refusal(cluster, mistyped, "--data", new), "the error has words")
        check("No address" in refusal(cluster, OTHER_WORDS, "--data", new), "other words found something")
        (folder / "other").mkdir()
        with Cluster(folder / "other", 0) as other:
            check("--chain" in refusal(other, a.words, "--data", new), "another chain had something")
        check(not (new / "network").exists() and not any((new / "keys").iterdir()), "a refused recovery left something")

        for point in ("recover.part_applied", "recover.keys_written", "recover.installed"):
            check(run_recover(cluster, a.words, "--data", new, WEIR_CRASH_AT=point).returncode == CRASHED, f"{point} was not passed")
            node = cluster.node("new")
            check(not node.try_start() and "weir recover" in node.tail(), f"a node started after {point}: {node.tail()}")
        first, second = (recover(cluster, a.words, "--data", new) for _ in range(2))
        check(first["generation"] == second["generation"] == 2 and first["deals"] == second["deals"], f"{first} {second}")
        start_recovered(cluster, "new")
        a.check_files()
        check(sorted(deal["id"] for deal in a.api.everything("/api/v1/deals")) == sorted(market_deals(cluster)), "the deals differ")


def bad_providers_give_another_provider_or_an_error(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster = a.cluster
        a.store("first", size=2_200_000)
        expected = await_catalog(cluster, a.api, a.words, "mark")
        check(expected["fetchedBytes"] < 1_000_000, f"the file's data was downloaded: {expected}")
        lose(cluster)
        pieces = providers_by_piece(market_deals(cluster))
        for piece in pieces:
            _, garbled, tampered, truncated, emptied, front = provider_files(cluster, piece)
            garbled.write_bytes(random.Random(1).randbytes(garbled.stat().st_size))
            flip_bits(tampered, 2048)
            truncated.write_bytes(truncated.read_bytes()[:2048])
            emptied.unlink()
            flip_bits(front, 100)
        report = recover(cluster, a.words, "--dry-run")
        check(all(report[key] == expected[key] for key in ("asOf", "contents", "deals", "warnings")), f"{report} is not {expected}")

        for piece in pieces:
            flip_bits(provider_files(cluster, piece)[0], 100)
        check("cannot be read" in refusal(cluster, a.words, "--data", folder / "new"), "damaged pieces were accepted")
        report = recover(cluster, a.words, "--data", folder / "new", "--without-catalog")
        check(warnings(report) == {"no-catalog", "unreadable-data", "unreadable-pieces"}, str(report))
        check(report["deals"] == expected["deals"], str(report))
        check({unknown["piece"] for unknown in report["unknownPieces"]} == set(pieces), str(report))


def an_aggregate_whose_label_is_in_a_later_segment_is_readable(folder: pathlib.Path) -> None:
    with archive(folder, "--catalog", "--catalog-interval", "10m", "--allow-padding") as a:
        a.api.post("/api/v1/buckets", {"name": "both", "maxCount": 2})
        small, large = (a.api.upload(name, {"": random.Random(name).randbytes(size)}, bucket="both")
                        for name, size in (("a", 1_100_000), ("b", 2_200_000)))  # the larger segment comes first
        eventually(lambda: a.content(large["id"])["state"] == "active", "the deals")
        check(any(small["cid"] in str(deal["Label"]) for deal in market_deals(a.cluster).values()), "another label")
        weir(a.api, "catalog", "write", "--wait")
        report = recover(a.cluster, a.words, "--dry-run")
        check(not {"unreadable-data", "unreadable-pieces"} & warnings(report), str(report))


def a_missing_part_leaves_the_rest(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster = a.cluster
        for number in range(150):  # a base that the increments do not outgrow
            a.api.post("/api/v1/collections", {"name": random.Random(number).randbytes(30).hex()})
        a.store("first")
        await_catalog(cluster, a.api, a.words, "mark")
        earlier = set(providers_by_piece(market_deals(cluster)))
        a.store("second")
        await_catalog(cluster, a.api, a.words, "second mark")
        middle = set(providers_by_piece(market_deals(cluster))) - earlier
        a.store("third")
        await_catalog(cluster, a.api, a.words, "third mark")
        lose(cluster)
        for piece in middle:
            for path in provider_files(cluster, piece):
                path.unlink()

        report = recover(cluster, a.words, "--data", folder / "new")
        check("missing-part" in warnings(report) and set(report["missingParts"]) <= middle, str(report))
        start_recovered(cluster, "new")
        a.check_files("first", "third")
        collections = {each["name"] for each in a.api.everything("/api/v1/collections")}
        check({"mark", "third mark"} <= collections and "second mark" not in collections, str(collections))
        check(sorted(deal["id"] for deal in a.api.everything("/api/v1/deals")) == sorted(market_deals(cluster)), "the deals differ")
        check(not a.api.post("/api/v1/store/check", {})["records"], "the records are damaged")


def pieces_without_a_catalog_are_renewed_only_after_confirmation(folder: pathlib.Path) -> None:
    with archive(folder) as a:
        cluster = a.cluster
        kept, _ = a.store("kept", "beside it", size=1_100_000)
        dropped, = a.store("dropped")
        lose(cluster)
        report = recover(cluster, a.words, "--data", folder / "new")
        check(warnings(report) == {"no-catalog"} and sorted(p["contents"] for p in report["unknownPieces"]) == [1, 2], str(report))
        recover(cluster, a.words, "--data", folder / "confirmed", "--renew-unknown")
        start_recovered(cluster, "confirmed")
        check([(c["copies"], c["state"]) for c in a.named().values()] == [(6, "active")] * 3, str(a.named()))
        lose(cluster)
        start_recovered(cluster, "new")
        found = a.named()[kept["cid"]]
        weir(a.api, "restore", found["id"])
        check(a.read(kept["cid"]) == a.files["kept"], "the content differs")
        weir(a.api, "api", "contents.change", found["id"], "--copies", "6")
        weir(a.api, "resume")
        before = market_deals(cluster)
        end = max(proposal["EndEpoch"] for proposal in before.values())
        advance_to(cluster, end - 10 * 2880)

        def renewed() -> dict[str, list[str]]:
            return providers_by_piece({number: deal for number, deal in market_deals(cluster).items() if number not in before})
        eventually(lambda: sum(map(len, renewed().values())) >= 6 and are_deals_settled(a.api), "the renewal")
        check({piece: len(holders) for piece, holders in renewed().items()} == {piece_of(kept): 6}, f"{renewed()}, not {dropped}")


def data_without_a_deal_is_lost_and_a_copy_of_a_part_is_only_data(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster = a.cluster
        first, = a.store("first")
        a.api.upload("waiting", {"": b"in an open bucket" * 100})
        a.api.request("PATCH", f"/api/v1/contents/{first['id']}", {"name": "renamed"})
        a.files["renamed"] = a.files.pop("first")
        await_catalog(cluster, a.api, a.words, "mark")
        # The node pays for a newer piece with the bytes of an older part.
        a.store("imitation", data=provider_files(cluster, piece_of(first))[0].read_bytes())
        await_catalog(cluster, a.api, a.words, "second mark")
        lose(cluster)
        report = recover(cluster, a.words, "--data", folder / "new")
        check([lost["name"] for lost in report["lost"]] == ["waiting"] and not warnings(report), str(report))
        start_recovered(cluster, "new")
        check(a.content(a.named()["waiting"]["id"])["verdict"] == "lost", "the content without a deal is not shown as lost")
        a.check_files()


def one_deal_is_enough_and_a_fork_is_reported(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster = a.cluster
        a.store("first")
        await_catalog(cluster, a.api, a.words, "mark")
        a.store("second")
        await_catalog(cluster, a.api, a.words, "second mark")
        cluster.control.post("/devnet/gateway", {"callsPerMinute": 0})
        newest = max(deal["id"] for deal in a.api.everything("/api/v1/deals"))
        check("no live deal" in refusal(cluster, a.words, "--dry-run", "--deal", newest + 1000), "a deal that does not exist was found")
        check("these words" in refusal(cluster, OTHER_WORDS, "--dry-run", "--deal", newest), "other words opened the catalog")
        report = recover(cluster, a.words, "--data", folder / "new", "--deal", newest)
        check(warnings(report) == {"single-deal", "missing-deals"}, str(report))
        cluster.control.post("/devnet/gateway", {"on": False})

        # Both nodes run, against the advice.
        old = cluster.members.pop()
        start_recovered(cluster, "new")
        a.check_files()
        weir(a.api, "resume")
        await_catalog(cluster, a.api, a.words, "on the new node")
        before = len(market_deals(cluster))
        old.api.post("/api/v1/collections", {"name": "on the old node"})

        def is_forked() -> bool:
            cluster.control.post("/devnet/advance", {"epochs": 21})
            return len(market_deals(cluster)) > before and "fork" in warnings(recover(cluster, a.words, "--dry-run"))
        eventually(is_forked, "the warning of the fork")

        old.kill()
        lose(cluster)
        fork, = (warning["message"] for warning in recover(cluster, a.words, "--data", folder / "main")["warnings"]
                 if warning["code"] == "fork")
        recover(cluster, a.words, "--data", folder / "fork", "--deal", re.search(r"--deal (\d+)", fork)[1])
        for name, wanted in (("main", "on the old node"), ("fork", "on the new node")):
            start_recovered(cluster, name)
            found = {each["name"] for each in a.api.everything("/api/v1/collections")}
            check(found == {"mark", "second mark", wanted}, f"{name} has {found}")
            a.check_files()
            lose(cluster)


def missing_files_are_reported_and_a_removed_key_stays_removed(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"a" * 1000})
    with archive(folder, "--reference-root", str(folder / "source")) as a:
        cluster, old = a.cluster, a.cluster.members[0]
        keys = {label: weir(a.api, "name", "key", "new", label)[0]["name"] for label in ("kept", "missing", "removed")}
        weir(a.api, "prep", "start", "--name", "survey", "--path", folder / "source", "--deal-size", "1MiB", "--watch")
        for number in range(150):  # a base that the increments do not outgrow
            a.api.post("/api/v1/collections", {"name": random.Random(number).randbytes(30).hex()})
        old.stop()
        for path in (old.folder / f"ipns/{keys['missing']}.key", *old.folder.glob("datasets/*/*.list")):
            path.unlink()
        old.arguments += ARCHIVE_OPTIONS
        old.restart()
        await_catalog(cluster, a.api, a.words, "mark")
        weir(a.api, "name", "key", "rm", "removed")
        await_catalog(cluster, a.api, a.words, "second mark")
        lose(cluster)
        report = recover(cluster, a.words, "--data", folder / "new")
        said = {warning["code"]: warning["message"] for warning in report["warnings"]}
        check(set(said) == {"missing-ipns-key", "missing-file-list"} and report["parts"] > 1, str(report))
        check("'missing'" in said["missing-ipns-key"] and "survey" in said["missing-file-list"], str(said))
        check([path.stem for path in (folder / "new/ipns").iterdir()] == [keys["kept"]], "the files of the keys differ")


def new_words_recover_what_an_older_seed_encrypted(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster = a.cluster
        a.store("first")
        old_payer = a.api.get("/api/v1/wallets")["items"][0]["addr"]
        a.api.post("/api/v1/wallets/restore", {"words": OTHER_WORDS, "addresses": 1, "replace": True})
        payer, = (wallet["addr"] for wallet in a.api.get("/api/v1/wallets")["items"] if wallet["addr"] != old_payer)
        cluster.control.post("/devnet/fund", {"address": payer, "amount": "1000FIL"})
        weir(a.api, "wallet", "default", payer)
        a.store("second")
        await_catalog(cluster, a.api, OTHER_WORDS, "mark")
        lose(cluster)
        report = recover(cluster, OTHER_WORDS, "--data", folder / "new")
        check(report["missingKeys"] == [old_payer] and report["deals"] == len(market_deals(cluster)) and not report["lost"], str(report))
        start_recovered(cluster, "new")
        a.check_files()


if __name__ == "__main__":
    run_tests([wrong_input_is_refused_and_a_recovery_can_be_repeated, bad_providers_give_another_provider_or_an_error,
               an_aggregate_whose_label_is_in_a_later_segment_is_readable, a_missing_part_leaves_the_rest,
               data_without_a_deal_is_lost_and_a_copy_of_a_part_is_only_data, one_deal_is_enough_and_a_fork_is_reported,
               missing_files_are_reported_and_a_removed_key_stays_removed, new_words_recover_what_an_older_seed_encrypted,
               pieces_without_a_catalog_are_renewed_only_after_confirmation])
