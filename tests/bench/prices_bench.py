#!/usr/bin/env python3
"""What storage costs beyond its data, on the devnet's `real` profile. Every figure is a count, or a ratio of bytes or of prices.

photos: encrypted photos of 100 to 300 kB are synced with the catalog on, and get six market deals. Buckets and pieces have a 2,048th
of their real size, and the photos fill five and a half buckets. The bytes count for the pieces of the buckets that filled by size.
The bill counts every deal until all photos are safe, against `weir estimate` for the folder.
records, repacking: one simulated year of warm storage each, which prices_age.py describes. Nothing in them is random.
sets, refusals: on the profile `public`, the data sets that are left a month after six incidents, and the calls to the chain in the ten
minutes in which a provider refuses an addition.

Each other figure is the median of --runs runs with different photos. Exit status 1: a floor was missed.
"""
import argparse
import dataclasses
import json
import pathlib
import random
import statistics
import sys
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
import prices_age  # noqa: E402
from support.contents.prices import await_safe, close_global, paid_deals, price_of, scaled_node, write_photos  # noqa: E402
from support.harness import check, scratch, weir  # noqa: E402
from support.values import MIB  # noqa: E402
from support.warm.public_network import count_calls_during_refusals, laptop_with_safe_file, run_incidents  # noqa: E402
from support.warm.site import DAY  # noqa: E402

BUCKET_SIZE, BUCKETS, COPIES = 8 * MIB, 5.5, 6
PAID, SENT = "bytes paid for each stored byte and copy", "bytes sent for each stored byte, six copies"
BILL = "the bill against the estimate"
SETS = "sets that are not terminated a month after six incidents, for two copies"
CALLS = "calls to the chain each minute while a provider refuses additions"


@dataclasses.dataclass
class Scenario:
    run: Callable[[pathlib.Path, int], dict[str, float]]  # takes a scratch folder and the number of the run
    bounds: dict[str, tuple[float, float]]  # the lowest and highest value that meets the floor, by measure
    runs: int | None = None  # instead of --runs


def photos_run(folder: pathlib.Path, number: int) -> dict[str, float]:
    noise = random.Random(number)
    write_photos(folder / "photos", [noise.randrange(100_000, 300_000) for _ in range(int(BUCKETS * BUCKET_SIZE / 200_000))], number)
    with scaled_node(folder, BUCKET_SIZE, "--encrypt", "--catalog") as (_, api):
        [estimate] = weir(api, "estimate", folder / "photos")
        weir(api, "sync", folder / "photos", "photos")
        close_global(api)
        await_safe(api, 600)
        full = [b for b in api.everything("/api/v1/buckets") if b["ready"] == "size"]
        photos = [c for c in api.everything("/api/v1/contents") if c["owner"] != "weir/catalog"]
        stored = sum(c["size"] for c in photos if any(c["pieces"][0] in b["pieces"] for b in full))
        deals = paid_deals(api)
        of_full = [deal for deal in deals if any(deal["piece"] in b["pieces"] for b in full)]
        check(len(of_full) == COPIES * sum(len(b["pieces"]) for b in full), "a piece lacks deals")
        return {PAID: sum(deal["paddedSize"] for deal in of_full) / COPIES / stored,
                SENT: sum(deal["bytesServed"] for deal in of_full) / stored,
                BILL: price_of(deals) / int(estimate["cost"])}


def sets_run(folder: pathlib.Path, _: int) -> dict[str, float]:
    with laptop_with_safe_file(folder) as laptop:
        run_incidents(laptop, 6)
        laptop.pass_time(30 * DAY)
        check(laptop.verdict() == "safe", "the files are not safe")
        return {SETS: len(laptop.holders()), "sets that were opened": max(each["id"] for each in laptop.net.sets())}


def refusals_run(folder: pathlib.Path, _: int) -> dict[str, float]:
    with laptop_with_safe_file(folder) as laptop:
        return {CALLS: count_calls_during_refusals(laptop) / 10}


SCENARIOS = {"photos": Scenario(photos_run, {PAID: (1, 1.15), SENT: (COPIES, 6.6), BILL: (0.9, 1.1)}),
             "sets": Scenario(sets_run, {SETS: (2, 2)}), "refusals": Scenario(refusals_run, {CALLS: (0, 20)}),
             "records": Scenario(lambda folder, _: prices_age.records_growth(folder), {prices_age.RECORDS: (1, 2.3)}, runs=1),
             "repacking": Scenario(lambda folder, _: prices_age.repacking_cost(folder), {prices_age.REPACKING: (0, 1.5)}, runs=1)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--rows", default=",".join(SCENARIOS))
    options = parser.parse_args()
    met = True
    for name in options.rows.split(","):
        scenario, runs = SCENARIOS[name], []
        for number in range(1, (scenario.runs or options.runs) + 1):
            with scratch(keep_on_failure=False) as folder:
                runs.append(scenario.run(folder, number))
            print(f"{name}, run {number}: {json.dumps({k: round(v, 4) for k, v in runs[-1].items()})}", file=sys.stderr)
        for measure in runs[0]:
            value = statistics.median(run[measure] for run in runs)
            row = {"measure": measure, "median": round(value, 4)}
            if bounds := scenario.bounds.get(measure):
                row |= {"floor": list(bounds), "met": bounds[0] <= value <= bounds[1]}
            met = met and row.get("met", True)
            print(json.dumps(row) if options.json else "  ".join(f"{k}: {v}" for k, v in row.items()), flush=True)
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())
