#!/usr/bin/env python3
"""How providers qualify for deals, and what counts against them."""
import contextlib
import pathlib
import urllib.error
from collections.abc import Iterator

from support.datasets.services import Answer, serving
from support.harness import Api, check, run_tests, write_tree
from support.node.signals import DAY, Rig, signal_rig
from support.polling import eventually
from support.values import Json, data_of

BOOST, CHEAP = "f01006", "f01002"
HOUR = DAY // 24
LIVE = ("intended", "proposed", "published", "activated", "active")


@contextlib.contextmanager
def rig_with(folder: pathlib.Path, who: str, *options: object, **settings: str) -> Iterator[Rig]:
    """The settings apply before the node first queries the provider."""
    with signal_rig(folder) as rig:
        rig.set_providers([who], **settings)
        rig.advance(2)
        rig.start(*options)
        yield rig


def deals(rig: Rig, *states: str, at: str = "") -> list[Json]:
    return [deal for deal in rig.api.everything("/api/v1/deals") if deal["state"] in states and at in ("", deal["provider"])]


def provider(rig: Rig, who: str) -> Json:
    return rig.api.get(f"/api/v1/providers/{who}")


def head(rig: Rig) -> int:
    return rig.cluster.control.get("/devnet/status")["head"]


def add_pieces(rig: Rig, count: int) -> list[Json]:
    rig.weir("bucket", "create", "single", "--count", "1")
    return [rig.api.upload(f"file{i}", {"file": data_of(f"file{i}")}, bucket="single", copies=1) for i in range(count)]


def piece_problems(rig: Rig) -> list[str]:
    return [piece["problem"]["message"] for piece in rig.api.everything("/api/v1/pieces") if piece["problem"]["message"]]


def a_boost_without_http_gets_deals_only_where_it_is_named(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, boost_defaults="on") as rig:
        rig.set_providers([BOOST], price="1")
        rig.add_safe("first")
        check(not deals(rig, *LIVE, at=BOOST) and provider(rig, BOOST)["lacksHttpRetrieval"], provider(rig, BOOST))
        rig.add("named", "--providers", BOOST)
        rig.until(lambda: deals(rig, "active", at=BOOST), "the deal of the named provider")
        check("announces no retrieval over HTTP" in rig.node.tail(), "there was no warning")
        rig.set_providers([BOOST], http_retrieval="on")
        rig.until(lambda: not provider(rig, BOOST)["lacksHttpRetrieval"], "the new transports", HOUR)
        check([deal["provider"] for deal in rig.add_safe("third")["deals"]] == [BOOST], "the cheapest provider was passed over")


def a_new_provider_gets_more_once_it_has_returned_a_copy(folder: pathlib.Path) -> None:
    with rig_with(folder, CHEAP, "--trial-deals", "2", price="1", paused="on") as rig:
        add_pieces(rig, 5)
        eventually(lambda: sum("wait until new providers" in text for text in piece_problems(rig)) == 3, "three pieces to wait")
        rig.restart()
        rig.advance(HOUR + 10)
        check(len(deals(rig, *LIVE)) == 2, deals(rig, *LIVE))
        rig.set_providers([CHEAP], paused="off")
        rig.until(lambda: len(deals(rig, "active", at=CHEAP)) == 5, "the other deals")


def a_provider_that_returns_nothing_keeps_only_its_first_deals(folder: pathlib.Path) -> None:
    with rig_with(folder, CHEAP, price="1", unsealed="off") as rig:
        add_pieces(rig, 7)
        rig.until(lambda: len(deals(rig, "active")) == 7, "the copies", HOUR // 2)
        check(len(deals(rig, *LIVE, at=CHEAP)) == 4, deals(rig, *LIVE, at=CHEAP))


def the_only_provider_at_its_limit_is_reported(folder: pathlib.Path) -> None:
    with rig_with(folder, CHEAP, "--trial-deals", "1", "--max-price", "0.000000000000000001FIL", price="1", unsealed="off") as rig:
        add_pieces(rig, 2)
        rig.until(lambda: any("returned none of its first copies" in text for text in piece_problems(rig)), "the reason", HOUR // 2)
        check(rig.until(lambda: rig.severity("data-blocked") or rig.severity("data-waiting"), "the condition"), rig.conditions())
        rig.set_providers([CHEAP], unsealed="on")
        rig.until(lambda: len(deals(rig, "active")) == 2, "the second deal", 4 * HOUR)


def a_replication_waits_for_a_new_provider(folder: pathlib.Path) -> None:
    write_tree(folder / "data/survey", {name: data_of(name, 150_000) for name in "abcd"})
    with rig_with(folder, CHEAP, "--trial-deals", "1", "--reference-root", folder / "data", price="1", paused="on") as rig:
        rig.api.post("/api/v1/datasets", {"name": "survey", "path": str(folder / "data/survey"), "dealSize": "256KiB"})
        rig.weir("prep", "status", "survey", "--watch")
        rig.api.post("/api/v1/replications", {"datasetId": "survey", "minReplicas": 1})
        rig.until(lambda: deals(rig, "proposed"), "the first deal")
        rig.advance(HOUR)
        check(len(deals(rig, *LIVE)) == 1, deals(rig, *LIVE))
        rig.set_providers([CHEAP], paused="off")
        rig.until(lambda: rig.weir("rep", "status", "survey")[0]["state"] == "completed", "the other deals")
        check(len(deals(rig, *LIVE)) == len(deals(rig, "active", at=CHEAP)) >= 4, deals(rig, *LIVE))


def deals_that_fail_together_are_one_incident(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, "--providers", BOOST, queued="on") as rig:
        add_pieces(rig, 6)
        eventually(lambda: len(deals(rig, "proposed")) == 6, "the proposals")
        rig.cluster.control.post("/devnet/clock", {"mode": "still"})
        rig.set_providers([BOOST], wrong_commp="on", queued="off")
        rig.until(lambda: len(deals(rig, "failed")) >= 6, "the failures", 2)
        banned = provider(rig, BOOST)
        check(banned["dealsFailed"] == 1 and 0 < banned["avoidUntil"] - head(rig) <= 2 * HOUR, banned)
        rig.set_providers([BOOST], wrong_commp="off")
        check(rig.weir("provider", "unban", BOOST)[0]["dealsFailed"] == 0, "the incident still counts")
        eventually(lambda: len(deals(rig, *LIVE)) == 6, "new deals without waiting")


def no_ban_outlasts_a_renewal(folder: pathlib.Path) -> None:
    with rig_with(folder, CHEAP, "--providers", CHEAP, price="1") as rig:
        [old] = rig.add_safe("film")["deals"]
        rig.set_providers([CHEAP], refuse="not today")
        rig.advance(old["end"] - 21 * DAY - head(rig))
        for incidents in range(1, 8):  # the seventh ban would last over five days
            rig.until(lambda count=incidents: provider(rig, CHEAP)["dealsFailed"] >= count, "the refusal", 1)
            eventually(lambda: provider(rig, CHEAP)["avoidUntil"] - head(rig) <= DAY, "a ban of at most a day")
            if incidents == 7:
                rig.set_providers([CHEAP], refuse="off")
            rig.advance(DAY)
        rig.until(lambda: len(deals(rig, "active")) == 2, "the renewal")


def a_wrong_public_url_is_no_incident(folder: pathlib.Path) -> None:
    with serving(lambda *_: (404, {}, b"")) as wrong, \
            rig_with(folder, BOOST, "--providers", BOOST, "--public-url", wrong, boost_defaults="on") as rig:
        rig.add("film")
        failed = rig.until(lambda: len(found := deals(rig, "failed")) >= 2 and found, "two failures", 10)
        check(all("HEAD req failed" in (text := deal["problem"]["message"]) and "--public-url" in text for deal in failed), failed)
        check(provider(rig, BOOST)["dealsFailed"] == 0, provider(rig, BOOST))


def a_stop_before_the_head_request_is_no_incident(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, "--providers", BOOST, boost_defaults="on", queued="on") as rig:
        def has_failed() -> bool:
            return any(each["deals"].get("failed") for each in rig.cluster.control.get("/devnet/providers"))
        rig.add("film")
        eventually(lambda: deals(rig, "proposed"), "the proposal")
        rig.node.stop()
        rig.set_providers([BOOST], queued="off")
        rig.until(has_failed, "the HEAD request", 1)
        rig.node.restart()
        rig.until(lambda: deals(rig, "active"), "the next deal")
        check(len(deals(rig, "failed")) == 1 and provider(rig, BOOST)["dealsFailed"] == 0, provider(rig, BOOST))


def boost_gives_a_download_up_after_a_day(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, "--providers", BOOST, boost_defaults="on", disconnect="on") as rig:
        def count(step: str) -> int:
            return sum(each["deals"].get(step, 0) for each in rig.cluster.control.get("/devnet/providers"))
        rig.add("film")
        [deal] = rig.until(lambda: [each for each in deals(rig, "proposed") if each["bytesServed"]], "the download", 1)
        rig.node.stop()
        check(count("accepted") == 1, "the download did not stay open")
        rig.advance(DAY)
        rig.until(lambda: count("failed") == 1, "the limit", 1)
        check(head(rig) < deal["start"], "the deal failed only at its start")


def a_slow_sealer_gets_deals_with_a_longer_start_delay(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, "--providers", BOOST, seal_time=str(4 * DAY)) as rig:
        rig.add("film")
        refused = eventually(lambda: deals(rig, "rejected"), "the refusal")[0]
        check("--start-delay" in refused["problem"]["message"] and provider(rig, BOOST)["dealsFailed"] == 0, refused)
        rig.node.stop()
        rig.node = rig.cluster.node("node", "--providers", BOOST, "--start-delay", "5d").restart()
        [deal] = rig.until(lambda: deals(rig, "active"), "the deal", 10)
        check(deal["start"] - deal["createdAt"] == 5 * DAY, deal)


def a_full_staging_area_is_no_incident(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, "--providers", BOOST, refuse="server error: provider has no space left for storage deals") as rig:
        rig.add("film")
        [refused] = eventually(lambda: deals(rig, "rejected"), "the refusal")
        busy = provider(rig, BOOST)
        check(busy["dealsFailed"] == 0 and busy["avoidUntil"] - refused["createdAt"] < HOUR, busy)


def a_fatal_error_after_publication_is_shown(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, "--providers", BOOST, fail_sealing="on") as rig:
        def with_reason(state: str) -> list[Json]:
            return [deal for deal in deals(rig, state) if "sector failed to seal" in deal["problem"]["message"]]
        rig.add("film")
        rig.until(lambda: with_reason("published"), "the provider's error", 10)
        rig.until(lambda: with_reason("failed"), "the end of the deal", DAY)


def a_boost_with_only_a_websocket_address_stores_and_returns_data(folder: pathlib.Path) -> None:
    with rig_with(folder, BOOST, "--providers", BOOST, websocket="on") as rig:
        rig.add_safe("film")
        known = provider(rig, BOOST)
        check([address.rsplit("/", 1)[1] for address in known["multiaddrs"]] == ["ws"] and not known["lacksHttpRetrieval"], known)
        check(known["checksFailingSince"] < 0 and not deals(rig, "failed", "rejected"), known)


def a_chain_without_a_name_is_a_real_network(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        base, _, path = rig.cluster.devnet.addresses["rpc"].partition("/rpc")

        def handle(method: str, _path: str, _query: object, _headers: object, body: bytes) -> Answer:
            if method != "POST":
                return 404, {}, b""
            known_only = body.replace(b"Filecoin.StateNetworkName", b"Filecoin.Unknown")
            try:
                return 200, {}, Api(base).request("POST", "/rpc" + path, known_only, {"Content-Type": "application/json"}, raw=True)
            except urllib.error.HTTPError as refusal:
                return refusal.code, {}, refusal.read()

        with serving(handle) as endpoint:
            rig.cluster.options = []
            rig.node = rig.cluster.node("node", "--chain", endpoint + "/rpc/v1", "--no-require-token").restart()
            known = eventually(lambda: list(rig.api.everything("/api/v1/providers")), "the providers")
            check(not any(each["reachable"] for each in known), "the node called a provider on a private address")


if __name__ == "__main__":
    run_tests([
        a_boost_without_http_gets_deals_only_where_it_is_named,
        a_new_provider_gets_more_once_it_has_returned_a_copy,
        a_provider_that_returns_nothing_keeps_only_its_first_deals,
        the_only_provider_at_its_limit_is_reported,
        a_replication_waits_for_a_new_provider,
        deals_that_fail_together_are_one_incident,
        no_ban_outlasts_a_renewal,
        a_wrong_public_url_is_no_incident,
        a_stop_before_the_head_request_is_no_incident,
        boost_gives_a_download_up_after_a_day,
        a_slow_sealer_gets_deals_with_a_longer_start_delay,
        a_full_staging_area_is_no_incident,
        a_fatal_error_after_publication_is_shown,
        a_boost_with_only_a_websocket_address_stores_and_returns_data,
        a_chain_without_a_name_is_a_real_network,
    ])
