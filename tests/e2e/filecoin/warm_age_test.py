#!/usr/bin/env python3
"""The fees of each release of the contracts, and costs that must not grow with the age of warm data."""
import json
import pathlib
import urllib.request

from support.harness import DEADLINE, Api, check, run_tests, weir
from support.values import Json, data_of
from support.warm.days import Days, real_network
from support.warm.site import DAY, DEFAULT_WARM, Site, warm_site

MICRO = 10**12


def each_release_charges_its_fees_and_doctor_accepts_it(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        check(site.account()["contractVersion"] == "1.3.1", "the devnet starts with other contracts")
        paid = 0
        for release, fee in (("1.6.0", 36_000), ("1.5.0", 11_000), ("1.4.0", 11_000), ("1.3.1", 800)):
            weir(site.api, "devnet", "contracts", release)
            site.until(lambda release=release: site.account()["contractVersion"] == release, f"release {release}", 1)
            site.await_safe(site.add(release, copies=1))
            paid += fee * MICRO
            check(sum(int(found["fees"]) for found in site.net.sets()) == paid, f"{release}: {site.net.sets()}")
            verdict, = (each for each in site.api.get("/api/v1/doctor")["checks"] if each["name"] == "warm-contracts")
            check(verdict["status"] == "ok", f"{verdict}")


def store_pair(run: Days, name: str, dying_size: int) -> list[Json]:
    pair = [run.site.api.upload(f"{name}-{size}", {"": data_of(f"{name}-{size}", size)}) for size in (1000, dying_size)]
    run.store_waiting_data()
    return pair


def changes_since(api: Api, revision: int) -> list[Json]:
    api.post("/api/v1/buckets", {"name": "end"})  # so that the stream has something to end with
    changes = []
    with urllib.request.urlopen(f"{api.base}/api/v1/watch?from={revision}&records=true", timeout=DEADLINE) as stream:
        for line in stream:
            changes += json.loads(line[5:]).get("changes", []) if line.startswith(b"data:") else []
            if any(change["table"] == "buckets" for change in changes):
                break
    return changes


def proofs_and_checks_advance_without_writing_the_deals(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Days(cluster, cluster.node("node", *DEFAULT_WARM).restart())
        api, (content, _) = run.site.api, store_pair(run, "a", 2000)

        def await_dates(after: int) -> None:
            run.until(lambda: sum(min(copy["warm"]["provenAt"], copy["checkedAt"]) > after for copy in run.site.copies(content)) == 2,
                      f"a proof and a check after epoch {after}")

        await_dates(4 * DAY)
        run.await_idle()
        before = api.get("/api/v1/deals")
        await_dates(run.head + DAY)
        written = [change for change in changes_since(api, before["revision"]) if change["table"] == "deals"]
        check(not written, f"{written}")
        check(api.get("/api/v1/deals", at=before["revision"])["items"] == before["items"], "the past has changed")


def small_sparse_pieces_wait_for_each_other_and_share_a_piece(folder: pathlib.Path) -> None:
    """A year's rent of 200 kB is less than the fees of repacking. That of six times as much reaches them in 77 days."""
    with real_network(folder) as cluster:
        run = Days(cluster, cluster.node("node", *DEFAULT_WARM).restart(), contracts="1.3.1", tibPrice="1000USDFC")
        site, pairs = run.site, [store_pair(run, name, 200_000) for name in "abcdefg"]
        run.until(lambda: all(len(site.copies(kept)) == 2 for kept, _ in pairs), "the copies")
        old = {kept["id"]: site.content(kept)["pieces"] for kept, _ in pairs}
        for _, dying in pairs[1:]:
            site.remove(dying)
        run.advance(2 * DAY)
        run.advance(40 * DAY)
        check(not any(bucket["ready"] == "open" for bucket in site.api.everything("/api/v1/buckets"))
              and len(site.rented()) == 14, "pieces were repacked while others could still join them")
        site = Site(run.node.restart().api, site.net)  # the time since the removals still counts
        run.advance(45 * DAY)
        run.until(lambda: len(site.rented()) == 4, "the old pieces to go")
        new = {kept["id"]: site.content(kept)["pieces"] for kept, _ in pairs}
        check([new[key] == old[key] for key in old] == [True] + 6 * [False], f"{old} {new}")
        check([found["removals"] for found in site.net.sets()] == [1, 1], f"{site.net.sets()}")
        for kept, _ in pairs:
            check(site.read_from_provider(kept) == data_of(kept["name"], 1000), f"{kept['name']} differs")


if __name__ == "__main__":
    run_tests([each_release_charges_its_fees_and_doctor_accepts_it, proofs_and_checks_advance_without_writing_the_deals,
               small_sparse_pieces_wait_for_each_other_and_share_a_piece])
