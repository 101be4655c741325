"""The rows of `./dev bench prices` on what warm storage costs as it ages: the size of the records, and repacking."""
import math
import os
import pathlib
import subprocess

from support.harness import DEADLINE, WEIR, check, weir, write_tree
from support.values import data_of
from support.warm.days import Days, real_network
from support.warm.site import DAY, DEFAULT_WARM, rented_bytes

USDFC, COPIES, YEAR = 10**18, 2, 365
# The fees of contracts 1.6.0, in USDFC.
SET_FEE, ADDITION_FEE, REMOVAL_FEE, PIECES_PER_REMOVAL = 0.025, 0.011, 0.007, 35
# A 400th of 55 MB a day, of which a tenth is kept, at 400 times the rent.
KEPT_SIZE, DYING_SIZE, DYING_AFTER, TIB_PRICE = 13_750, 123_750, 7, 1000
BYTE_PER_DAY = TIB_PRICE / 30 / 2**40
RECORDS = "records after a year of daily warm syncs, against half a year"
REPACKING = "dead rent plus repacking fees, against the best fixed interval"


def records_size(folder: pathlib.Path) -> int:
    """The journal's last file ends in zeros that are only reserved."""
    return sum(len(path.read_bytes().rstrip(b"\0")) for path in folder.rglob("*") if path.is_file())


def records_growth(folder: pathlib.Path, days: int = YEAR) -> dict[str, float]:
    """A node from `weir init` syncs a folder that gets a file every day. Nothing is removed, so every piece stays."""
    with real_network(folder) as cluster:
        home = {"HOME": str(folder), "XDG_CONFIG_HOME": str(folder / "config")}
        subprocess.run([WEIR, "init", "--network", cluster.devnet.addresses["rpc"], *DEFAULT_WARM, "--budget", "none",
                        "--data", folder / "node"],
                       env=dict(os.environ, **home), stdin=subprocess.DEVNULL, capture_output=True, timeout=DEADLINE, check=True)
        run = Days(cluster, cluster.node("node", "--config", folder / "config/weir/config.toml", environment=home).restart())
        sizes = {}
        for day in range(1, days + 1):
            write_tree(folder / "notes", {f"{day}.txt": data_of(str(day), 3000)})
            weir(run.node.api, "sync", folder / "notes", "notes")
            run.store_waiting_data()
            run.finish_day()
            if day in (days // 2, days):
                check(run.node.stop() == 0, run.node.tail())  # the database writes its buffer only then
                sizes[day] = records_size(folder / "node/records")
                run.node.restart()
        active = [deal for deal in run.node.api.everything("/api/v1/deals") if deal["state"] == "active"]
        check(len(active) >= COPIES * (days - 4), f"only {len(active)} copies are proven")
        dates = [date for deal in active for date in (deal["checkedAt"], deal["warm"]["provenAt"]) if date > 0]
        check(run.head - min(dates) <= 9 * DAY, "proofs or checks have stopped")
        half, whole = sizes.values()
        return {"bytes of records after half a year": half, "after a year": whole, RECORDS: whole / half}


def cost_of_interval(interval: int, days: int, dead_size: float) -> float:
    """For one copy, if all sparse pieces were replaced by one every `interval` days, without any delay."""
    cost, sparse = 0.0, 0
    for day in range(1, days + 1):
        sparse += day > DYING_AFTER
        if sparse >= interval:
            cost, sparse = cost + ADDITION_FEE + REMOVAL_FEE * math.ceil(sparse / PIECES_PER_REMOVAL), 0
        cost += sparse * dead_size * BYTE_PER_DAY
    return cost


def repacking_cost(folder: pathlib.Path, days: int = YEAR) -> dict[str, float]:
    """Every day's piece has a file that stays, and a larger one that is removed after a week."""
    with real_network(folder) as cluster:
        run = Days(cluster, cluster.node("node", *DEFAULT_WARM).restart(), tibPrice=f"{TIB_PRICE}USDFC")
        site, kept, dying, dead_rent, framing = run.site, [], [], 0.0, 0.0
        for day in range(1, days + 1):
            run.store_waiting_data()  # repacked contents that are already waiting; later ones share the day's piece
            kept.append(site.api.upload(f"kept{day}", {"": data_of(f"kept{day}", KEPT_SIZE)}))
            dying.append(site.api.upload(f"dying{day}", {"": data_of(f"dying{day}", DYING_SIZE)}))
            if day > DYING_AFTER:
                site.remove(dying.pop(0))
            run.store_waiting_data()
            if day == 1:
                site.until(lambda: len(site.rented()) == COPIES, "the first copies", 1)
                framing = (rented_bytes(site) / COPIES - KEPT_SIZE - DYING_SIZE) / 2
            live = len(kept) * (KEPT_SIZE + framing) + len(dying) * (DYING_SIZE + framing)
            dead_rent += max(rented_bytes(site) - COPIES * live, 0) * BYTE_PER_DAY
            run.finish_day()
        sets = site.net.sets()
        check(len(sets) == COPIES, f"the node has {len(sets)} sets")
        check(site.read_from_provider(kept[0]) == data_of("kept1", KEPT_SIZE), "the oldest file differs")
        fees = sum(int(found["fees"]) for found in sets) / USDFC - COPIES * (SET_FEE + days * ADDITION_FEE)
        best, interval = min((COPIES * cost_of_interval(n, days, DYING_SIZE + framing), n) for n in range(1, days + 1))
        return {"dead rent in USDFC": dead_rent, "repacking fees": fees, "best interval in days": interval, "its cost": best,
                REPACKING: (dead_rent + fees) / best}
