#!/usr/bin/env python3
"""Full buckets give full pieces, their zeros are not sent, and the estimate is what the deals then cost."""
import pathlib
import random
import urllib.request

from support.contents.prices import await_safe, close_global, paid_deals, price_of, restart, scaled_node, write_photos
from support.harness import CRASHED, Api, check, devnet_node, run_tests, same_trees, weir
from support.node.faults import run_weir
from support.polling import eventually
from support.values import MIB, Json

DAY = 2880


def buckets(api: Api, ready: str) -> list[Json]:
    return [bucket for bucket in api.everything("/api/v1/buckets") if bucket["ready"] == ready]


def await_packed(api: Api) -> None:
    eventually(lambda: all(b["state"] == "complete" or b["ready"] == "open" for b in api.everything("/api/v1/buckets"))
               and not api.get("/api/v1/contents", state="stored")["items"], "the packing")


def pieces_of(api: Api, some: list[Json]) -> list[Json]:
    return [api.get(f"/api/v1/pieces/{piece}") for bucket in some for piece in bucket["pieces"]]


def full_buckets_of_encrypted_photos_cost_what_was_estimated(folder: pathlib.Path) -> None:
    size = write_photos(folder / "photos", [75_000] * 56)  # four buckets, and nothing but their overflow for the fifth
    with scaled_node(folder, MIB, "--encrypt") as (_, api):
        [estimate] = weir(api, "estimate", folder / "photos", "--copies", 1)
        weir(api, "collection", "create", "photos", "--copies", 1)
        weir(api, "sync", folder / "photos", "photos")
        close_global(api)
        await_safe(api)
        deals = paid_deals(api)
        check([deal["paddedSize"] for deal in deals] == [MIB] * 5 and len(buckets(api, "size")) == 4, f"{deals}")
        check(price_of(deals) == int(estimate["cost"]), f"{estimate}")
        sent = sum(deal["bytesServed"] for deal in deals)
        check(sent < 1.1 * size and abs(sent - estimate["uploadBytes"]) < size / 100, f"{sent} of {size}: {estimate}")


def plain_pieces_are_filled_with_their_segments(folder: pathlib.Path) -> None:
    noise = random.Random(1)
    write_photos(folder / "photos", [noise.randrange(135_000, 400_000) for _ in range(70)])
    with scaled_node(folder, 4 * MIB) as (_, api):
        [estimate] = weir(api, "estimate", folder / "photos")
        weir(api, "collection", "create", "photos", "--copies", 1)
        weir(api, "sync", folder / "photos", "photos")
        close_global(api)
        await_packed(api)
        contents = list(api.everything("/api/v1/contents"))
        for bucket in buckets(api, "size"):
            segments = sum(1 << (c["size"] * 128 // 127 + 100).bit_length() for c in contents if c["pieces"][0] in bucket["pieces"])
            check(sum(piece["paddedSize"] for piece in pieces_of(api, [bucket])) <= 1.15 * segments, f"{segments}: {bucket}")
        bought = sum(piece["paddedSize"] for piece in api.everything("/api/v1/pieces"))
        check(len(buckets(api, "size")) >= 4 and abs(bought - estimate["paddedSize"]) <= 4 * MIB, f"{bought}: {estimate}")


def the_overflow_keeps_its_age_across_a_crash(folder: pathlib.Path) -> None:
    write_photos(folder / "photos", [75_000] * 14)
    with scaled_node(folder, MIB, "--encrypt") as (node, api):
        weir(api, "collection", "create", "photos", "--copies", 1)
        restart(node, api, WEIR_CRASH_AT="bucket.overflow")
        run_weir("sync", folder / "photos", "photos", "--api", api.base)
        check(node.wait_exit() == CRASHED, "the node has not crashed")
        restart(node, api)
        await_packed(api)
        [successor] = buckets(api, "open")
        [waiting] = api.everything("/api/v1/contents", state="in_bucket")
        assigned = next(moment["at"] for moment in waiting["life"] if moment["state"] == "in_bucket")
        check((successor["count"], successor["dueAt"]) == (1, assigned + 2 * DAY), f"{successor} {waiting}")
        check([piece["paddedSize"] for piece in pieces_of(api, buckets(api, "size"))] == [MIB], "the piece is not full")
        weir(api, "status", "photos", "--wait")  # the last piece is mostly padding, and needs no approval
        weir(api, "get", "photos", "-o", folder / "restored")
        check(same_trees(folder / "photos", folder / "restored"), "the photos differ")


def a_wait_for_the_content_that_overflows_ends(folder: pathlib.Path) -> None:
    write_photos(folder, [900_000, 300_000])
    with scaled_node(folder, MIB, "--encrypt") as (_, api):
        weir(api, "add", folder / "000/00000.jpg", "--copies", 1)
        weir(api, "add", folder / "000/00001.jpg", "--copies", 1, "--wait", "packed")
        check([piece["paddedSize"] for piece in api.everything("/api/v1/pieces")] == [MIB, MIB], "a piece is doubled")


def a_bucket_of_a_user_is_packed_whole(folder: pathlib.Path) -> None:
    write_photos(folder, [900_000, 300_000])
    with scaled_node(folder, MIB, "--encrypt") as (_, api):
        weir(api, "bucket", "create", "mine")
        for name in ("00000.jpg", "00001.jpg"):
            weir(api, "add", folder / "000" / name, "--copies", 1, "--bucket", "mine")
        await_packed(api)
        check([piece["contents"] for piece in api.everything("/api/v1/pieces")] == [2], "a content was left out")


def curio_and_boost_get_no_zeros_and_give_the_piece_back(folder: pathlib.Path) -> None:
    write_photos(folder, [600_000, 200_000])
    with scaled_node(folder, MIB) as (_, api):
        for name, provider, sent, served in (("00000.jpg", "f01000", 600_098, 600_098), ("00001.jpg", "f01006", 520_193, 1_040_384)):
            [added] = weir(api, "add", folder / "000" / name, "--providers", provider)
            close_global(api)
            await_safe(api)
            [deal] = [deal for deal in paid_deals(api) if deal["provider"][1:] == provider[1:]]
            check(deal["bytesServed"] == sent, f"{deal}")
            if provider == "f01000":
                _, _, host, _, port, *_ = api.get(f"/api/v1/providers/{provider}")["multiaddrs"][0].split("/")
                with urllib.request.urlopen(f"http://{host}:{port}/piece/{deal['piece']}") as answer:
                    check(len(answer.read()) == served, "Curio serves zeros that it was not given")
            weir(api, "offload", added["cid"], "--force")
            eventually(lambda: not api.get(f"/api/v1/pieces/{deal['piece']}")["local"], "the offload")  # noqa: B023
            weir(api, "restore", added["cid"])
            eventually(lambda: api.get(f"/api/v1/pieces/{deal['piece']}")["local"], "the restore")  # noqa: B023


def a_data_set_costs_what_was_estimated(folder: pathlib.Path) -> None:
    write_photos(folder / "in/set", [125_000] * 24)
    with scaled_node(folder, MIB // 2, "--reference-root", folder / "in", "--allow-padding") as (_, api):
        started = run_weir("prep", "start", "--name", "set", "--path", folder / "in/set", "--deal-size", "1MiB", "--watch",
                           "--api", api.base)
        check("`--min-size 972KiB --max-size 993KiB` would save up to 37 %" in started.stderr, f"{started}")
        [estimate] = weir(api, "estimate", "set", "--copies", 1)
        weir(api, "rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--watch")
        deals = paid_deals(api)
        check((len(deals), price_of(deals)) == (estimate["pieces"], int(estimate["cost"])), f"{deals} {estimate}")


def the_estimate_names_the_cheaper_kind_of_storage(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--devnet-profile", "real", "--encrypt") as (_, api, _):
        market = api.get("/api/v1/estimate", size="2TB", files=20_000)
        warm = api.get("/api/v1/estimate", size="2TB", files=20_000, storage="warm")
        check(market["paddedSize"] < 1.05 * market["size"] and market["uploadBytes"] < 6.1 * market["size"], f"{market}")
        check("cheaper" not in warm and warm["uploadBytes"] < 1.01 * warm["size"], f"{warm}")
        cheaper = market["cheaper"]
        check((cheaper["storage"], cheaper["copies"], cheaper["rent"]) == ("warm", 2, warm["warm"]["rent"]), f"{cheaper} {warm}")
        lower = int(cheaper["breakEvenFilPrice"]) * 99 // 100
        check("cheaper" not in api.get("/api/v1/estimate", size="2TB", files=20_000, filPrice=lower), "warm storage is not dearer")
        check(api.get("/api/v1/estimate", size="2TB", files=20_000, storage="warm", filPrice=lower)["cheaper"]["cost"] == market["cost"],
              "market deals are not cheaper")
        check("`--storage warm` is cheaper" in weir(api, "estimate", "--size", "1TiB", json_lines=False), "the text lacks it")


if __name__ == "__main__":
    run_tests([full_buckets_of_encrypted_photos_cost_what_was_estimated, plain_pieces_are_filled_with_their_segments,
               the_overflow_keeps_its_age_across_a_crash, a_wait_for_the_content_that_overflows_ends, a_bucket_of_a_user_is_packed_whole,
               curio_and_boost_get_no_zeros_and_give_the_piece_back, a_data_set_costs_what_was_estimated,
               the_estimate_names_the_cheaper_kind_of_storage])
