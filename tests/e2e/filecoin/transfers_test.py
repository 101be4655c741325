#!/usr/bin/env python3
"""The transfer queue and the limits of the link."""
import pathlib
import time

from support.harness import Api, check, devnet_node, run_tests, weir, write_tree
from support.polling import eventually
from support.values import MIB, Json, data_of
from support.warm.site import WARM, Site

SLOWEST = ("--upload-limit", "32KiB")


def transfers(api: Api) -> Json:
    return api.get("/api/v1/status")["transfers"]


def pieces(api: Api) -> list[Json]:
    return [piece for piece in api.everything("/api/v1/pieces") if piece["state"] != "retired"]


def pack(api: Api, name: str, size: int, **options: object) -> Json:
    content = api.upload(name, {"": data_of(name, size)}, **options)
    Site(api).close_bucket(content)
    return content


def check_no_failures(api: Api) -> None:
    ended = [deal for deal in api.everything("/api/v1/deals") if deal["state"] in ("failed", "rejected")]
    check(not ended, f"{ended}")


def long_downloads_take_turns_and_go_on_after_a_restart(folder: pathlib.Path) -> None:
    with devnet_node(folder, *SLOWEST) as (_, api, _):
        content = pack(api, "large", 7 * MIB)
        seen = eventually(lambda: (found := transfers(api))["rate"] and found, "the rate")
        check((seen["running"], seen["waiting"]) == (1, 5) and len(api.get("/api/v1/deals")["items"]) == 1, f"{seen}")
        check(seen["rate"] <= 48 * 1024 and seen["bytesLeft"] > 40 * MIB and seen["secondsLeft"] > 600, f"{seen}")
        for command in (["status"], ["explain", content["id"]]):
            text = weir(api, *command, json_lines=False)
            check("MiB to send at" in text and " left" in text, text)
    with devnet_node(folder) as (_, api, _):
        Site(api).await_safe(content)
        check(transfers(api)["bytesLeft"] == 0, f"{transfers(api)}")
        check(not any(provider["dealsFailed"] for provider in api.everything("/api/v1/providers")), "a provider was blamed")


def cars_that_are_not_stored_are_generated_when_the_link_can_take_them(folder: pathlib.Path) -> None:
    write_tree(folder / "data", {f"f{number}": data_of(f"f{number}", 7 * MIB) for number in range(4)})
    with devnet_node(folder, *SLOWEST, "--reference-root", folder / "data") as (_, api, _):
        weir(api, "prep", "start", "--name", "set", "--path", folder / "data", "--deal-size", "8MiB", "--no-store", "--watch")
        cars = sum(piece["paddedSize"] == 8 * MIB for piece in pieces(api))
        weir(api, "rep", "start", "--dataset-id", "set", "--min-replicas", "3", "--allow-padding")
        seen = eventually(lambda: (found := transfers(api))["rate"] and found["waiting"] >= 3 * cars - 1 and found, "the queue")
        generated = [path for path in folder.glob("node/pieces/*.piece") if path.stat().st_size > 4 * MIB]
        check(cars >= 3 and len(generated) == 1, f"{len(generated)} of {cars} CARs were generated: {seen}")


def warm_traffic_keeps_to_both_limits(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM, "--upload-limit", "1MiB", "--download-limit", "1MiB") as (_, api, _):
        site = Site(api)
        site.deposit()
        began = time.monotonic()
        contents = [pack(api, name, MIB) for name in ("first", "second", "third")]
        site.await_safe(*contents)
        check(time.monotonic() - began >= 2.8, "the uploads passed the limit")
        began = time.monotonic()
        check(all(site.read_from_provider(content) == data_of(content["name"], MIB) for content in contents), "other bytes")
        check(time.monotonic() - began >= 1.8, "the downloads passed the limit")  # a check may have cached a block
        check_no_failures(api)


def a_warm_piece_that_the_link_cannot_send_in_time_is_repacked(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM) as (_, api, _):
        weir(api, "devnet", "clock", "still")  # and without a deposit, no copy is made
        contents = [api.upload(f"part{number}", {"": data_of(f"part{number}", 11 * MIB)}) for number in range(5)]
        Site(api).close_bucket(contents[-1])
        eventually(lambda: any(piece["paddedSize"] == 64 * MIB for piece in pieces(api)), "the large piece")
    with devnet_node(folder, *WARM, *SLOWEST) as (_, api, _):
        eventually(lambda: [piece["paddedSize"] for piece in pieces(api)] == [16 * MIB] * 5, "smaller pieces")


def an_outage_of_the_link_is_no_warm_providers_fault(folder: pathlib.Path) -> None:
    def set_link(offline: str) -> None:
        for number in range(1, 7):
            site.net.set(f"warm{number}", offline=offline)

    def last_failure() -> int:
        return next(row["lastErrorAt"] or 0 for row in api.get("/api/v1/debug/services")["services"] if row["name"] == "warm_uploads")

    with devnet_node(folder, *WARM, "--upload-limit", "1MiB") as (_, api, _):
        site = Site(api)
        site.deposit()
        weir(api, "devnet", "clock", "still")
        content = pack(api, "night", 3 * MIB)
        site.until(lambda: transfers(api)["running"], "the upload", 1)
        set_link("on")
        first = eventually(last_failure, "the first failure")
        eventually(lambda: last_failure() > first + 7000, "failures for longer than the devnet's timeout")
        set_link("off")
        site.await_safe(content)
        check_no_failures(api)


def a_limit_below_the_minimum_is_refused(folder: pathlib.Path) -> None:
    weir(None, "node", "--data", folder / "node", "--download-limit", "1KiB", expect=1, json_lines=False)
    check(not (folder / "node").exists(), "the node has started")


if __name__ == "__main__":
    run_tests([long_downloads_take_turns_and_go_on_after_a_restart, cars_that_are_not_stored_are_generated_when_the_link_can_take_them,
               warm_traffic_keeps_to_both_limits,
               a_warm_piece_that_the_link_cannot_send_in_time_is_repacked, an_outage_of_the_link_is_no_warm_providers_fault,
               a_limit_below_the_minimum_is_refused])
