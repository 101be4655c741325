#!/usr/bin/env python3
"""Data sets and FFS on the node of `weir init` with warm storage, on the devnet's profile `public`."""
import contextlib
import pathlib
import subprocess
from collections.abc import Iterator

from support.checks import same
from support.harness import DEADLINE, WEIR, check, run_tests, write_tree
from support.model.timeline import DAY, HOUR
from support.node.set_up import home_in
from support.polling import eventually
from support.values import MIB, Json, data_of
from support.warm.days import public_network
from support.warm.public_network import USDFC, Laptop

FILES = {f"2024/{number}.fits": data_of(str(number), 300_000) for number in range(2)}


@contextlib.contextmanager
def funded_node(folder: pathlib.Path) -> Iterator[Laptop]:
    write_tree(folder / "in/survey", FILES)
    with public_network(folder) as cluster:
        node = Laptop(cluster, "20USDFC", "1FIL", "--set", f"reference-root={folder / 'in'}")
        node.await_deposit(1)
        yield node


def attempt(node: Laptop, *words: object) -> subprocess.CompletedProcess[bytes]:
    return subprocess.run([WEIR, *map(str, words)], capture_output=True, env=home_in(node.home) | node.network.clock(), cwd=node.home,
                          timeout=DEADLINE, check=False)


def text_of(node: Laptop, *words: object) -> str:
    done = attempt(node, *words)
    return (done.stdout + done.stderr).decode()


def prepare(node: Laptop, name: str, *options: str) -> str:
    return text_of(node, "prep", "start", "--name", name, "--path", node.home.parent / "in/survey", "--watch", *options)


def replicate(node: Laptop, name: str, *options: object) -> Json:
    node.run("rep", "start", "--dataset-id", name, *options)
    node.until(lambda: node.get(f"/datasets/{name}")["verdict"] == "safe", "safety", 4 * DAY, 4 * HOUR)
    return node.get(f"/datasets/{name}")


def the_kind_of_storage_is_known_before_any_work(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        check("warning" not in prepare(node, "survey"), "the default size has a warning")
        same((node.get("/datasets/survey")["dealSize"], node.get("/datasets/survey")["storage"]), (1024 * MIB, "warm"))
        found = eventually(lambda: node.get("/provider-metrics")["providers"], "the providers")
        check(all(each["id"][1:4] == "410" for each in found), found)
        check("warm" in text_of(node, "rep", "start", "--dataset-id", "survey", "--criteria", "provider in (f01000)"), "no reason")
        same(node.get("/replications")["items"], [])
        chosen = {each["id"] for each in found[-2:]}
        replicate(node, "survey", "--criteria", f"provider in ({', '.join(chosen)})")
        same({deal["provider"] for deal in node.api.everything("/api/v1/deals")}, chosen)
        check("storage   warm" in text_of(node, "rep", "status", "survey"), "the status hides the kind")
        same(node.warnings(), {})

        check("--deal-size 1GiB" in prepare(node, "large", "--deal-size", "32GiB"), "large CARs have no warning")
        check("warning" not in prepare(node, "sealed", "--storage", "market"), "market deals have the warning")
        same({node.get(f"/datasets/{name}")["dealSize"] for name in ("large", "sealed")}, {32 * 1024 * MIB})


def a_public_data_set_is_read_without_its_node(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        prepare(node, "private", "--preserve-mtime")
        prepare(node, "survey", "--public")
        private, public = (replicate(node, name)["index"] for name in ("private", "survey"))
        holders = {deal["provider"] for deal in node.api.everything("/api/v1/deals")}
        node.stop()
        by_ipni = ("--ipni", node.network.control.base)
        by_name = ("--chain", node.network.rpc, "--provider", ",".join(holders))
        for way in (by_ipni, by_name):
            read = [attempt(node, "retrieve", f"/ipfs/{index}/2024/1.fits", "--output", "-", "--private-providers", *way)
                    for index in (public, private)]
            check(read[0].stdout == FILES["2024/1.fits"], read[0].stderr)
            check(read[1].returncode == 1 and not read[1].stdout, "a private data set is announced")
        check(b"--public" in read[1].stderr, read[1].stderr)


def push(node: Laptop, instance: str, name: str, *options: str) -> str:
    (node.home / name).write_bytes(data_of(name, 2 * MIB))
    cid = node.run("ffs", "stage", name, "--instance", instance)["cid"]
    node.run("ffs", "push", cid, "--instance", instance, *options)
    return cid


def a_tenant_has_its_own_costs_and_budget(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        poor, other = (node.run("ffs", "create", name)["id"] for name in ("poor", "other"))

        def spending(instance: str) -> Json:
            return node.get(f"/ffs/instances/{instance}?usage=1")["warm"]
        same(spending(other), {"used": "0", "limit": str(USDFC)})
        node.run("warm", "budget", "0.000000001USDFC", "--owner", f"ffs/{poor}")
        check("`weir warm budget`" in text_of(node, "ffs", "limit", "poor", "--spend", "1USDFC"), "the error names no fix")
        push(node, poor, "refused")
        push(node, poor, "shared", "--set", "cold.sharePiece=true")
        cid = push(node, other, "film", "--set", "cold.renew=true")
        of_market = ("--set", "cold.maxPrice=1", "--set", 'cold.trustedMiners=["f01000"]')
        for words in (("push", cid, "--override"), ("config",)):
            refusal = text_of(node, "ffs", *words, "--instance", other, *of_market)
            check("cannot meet cold.maxPrice, a market provider in cold.trustedMiners" in refusal, refusal)
        node.until(lambda: node.run("ffs", "cid", cid, "--instance", other)["verdict"] == "safe", "safety", 4 * DAY, 4 * HOUR)
        check(int(spending(other)["used"]) > 0 and spending(poor)["used"] == "0", spending(poor))
        check("USDFC" in text_of(node, "ffs", "usage"), "the usage has no warm costs")

        log = text_of(node, "ffs", "log", cid, "--instance", other)
        check("go to warm storage" in log and "do not apply" not in log, log)
        check("Deal " not in log and "seal" not in log, log)
        check("wallet.low" not in str(list(node.api.everything("/api/v1/events"))), "the node wants FIL for the instances")
        check(" USDFC a month" in text_of(node, "ffs", "show", "--instance", other), "the costs have no unit")

        def jobs() -> list[tuple[str, str]]:
            return [(job["state"], job["err"]["code"]) for job in node.get(f"/ffs/instances/{poor}/jobs")["items"]]
        node.until(lambda: jobs() == [("in_progress", "over-budget")] * 2, "the reason of the wait", 2 * DAY)
        node.stop()
        node.start()
        check("over-budget" in text_of(node, "ffs", "jobs", "--instance", poor), "the list of jobs has no reason")
        node.run("warm", "budget", "1USDFC", "--owner", f"ffs/{poor}")
        node.until(lambda: jobs() == [("in_progress", "none")] * 2, "the end of the wait", DAY)
        node.until(lambda: jobs() == [("done", "none")] * 2, "the jobs", 4 * DAY, 4 * HOUR)


def a_scheduler_with_a_price_limit_takes_no_warm_copies(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        node.stop()
        with (node.home / ".config/weir/config.toml").open("a") as settings:
            settings.write('\n[schedulers.capped]\nmax-price = "0.0000000002FIL"\n')
        node.start()
        instance = node.run("ffs", "create", "tenant", "--scheduler", "capped")["id"]
        cid = push(node, instance, "film", "--set", "cold.enabled=false")
        refusal = text_of(node, "ffs", "push", cid, "--instance", instance, "--override", "--set", "cold.enabled=true")
        check("scheduler has a `max-price`" in refusal, refusal)
        same(node.run("ffs", "cid", cid, "--instance", instance)["config"]["cold"]["enabled"], False)
        node.run("ffs", "move", "tenant", "default")
        node.run("ffs", "push", cid, "--instance", instance, "--override", "--set", "cold.enabled=true")


if __name__ == "__main__":
    run_tests([the_kind_of_storage_is_known_before_any_work, a_public_data_set_is_read_without_its_node,
               a_tenant_has_its_own_costs_and_budget, a_scheduler_with_a_price_limit_takes_no_warm_copies])
