#!/usr/bin/env python3
"""Times, rates and sizes as people type them, and a configuration whose port only a running node knows."""
import pathlib

from support.checks import same
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.node.set_up import FREE_PORTS, home_in
from support.polling import eventually


def a_time_with_am_or_pm_is_stored_as_earlier_releases_read_it(folder: pathlib.Path) -> None:
    write_tree(folder, {"docs/a": b"a", "weir.toml": b'[jobs.check]\nkind = "check"\nat = "12am"\n'})
    with devnet_node(folder, "--config", folder / "weir.toml", "--upload-limit", "20 Mbit/s") as (_, api, _watch):
        same(weir(api, "backup", folder / "docs", "--at", "2am")[0]["at"], "02:00")
        same(weir(api, "queue", "set", "sweep", "--kind", "gc", "--at", "2:30 PM")[0]["at"], "14:30")
        eventually(lambda: api.get("/api/v1/queue/jobs/check")["at"] == "00:00", "the job of the configuration")
        done = run_weir("backup", folder / "docs", "--at", "2", "--api", api.base)
        check(done.returncode != 0 and "am or pm" in done.stderr, done)


def a_command_refuses_an_unclear_unit(folder: pathlib.Path) -> None:
    def complaints(*options: object) -> str:
        """The data folder is a file, so the node ends after it has read its settings."""
        return run_weir("node", "--data", folder / "file", *options, env=home_in(folder)).stderr

    write_tree(folder, {"file": b""})
    init = ("init", "--network", "none", "--yes", *FREE_PORTS)
    for words, fix in ((("node", "--keep-free", "20"), "20GiB or 20B"), (("node", "--upload-limit", "20Mb"), "20Mbit"),
                       (("node", "--budget", "5/30d"), "5FIL/30d"), (("node", "--keep-within", "6m"), "6min or 186d"),
                       ((*init, "--keep-free", "20"), "20GiB"), ((*init, "--set", "max-fee=1"), "1FIL or 1attoFIL"),
                       (("user", "set", "ann", "--quota", "20"), "20GiB"), (("cluster", "policy", "set", "max-price", "1"), "1FIL")):
        done = run_weir(*words, env=home_in(folder))
        check(done.returncode == 2 and fix in done.stderr, done)
    told = complaints("--keep-free", "20GiB", "--min-free", "0", "--disk-limit", 10**12, "--small-block", "20", "--upload-limit", "20MB")
    check(told == complaints(), told)
    check("bits or bytes" in complaints("--upload-limit", "20Mb/s"), "an ambiguous rate was accepted")


def a_stopped_node_with_port_0_is_reported_as_stopped(folder: pathlib.Path) -> None:
    done = run_weir("init", "--network", "none", "--yes", *FREE_PORTS, env=home_in(folder))
    check(done.returncode == 0, done)
    done = run_weir("ls", env=home_in(folder))
    check(done.returncode != 0 and "unreachable: The node is not running. Start its service" in done.stderr, done)


if __name__ == "__main__":
    run_tests([a_time_with_am_or_pm_is_stored_as_earlier_releases_read_it, a_command_refuses_an_unclear_unit,
               a_stopped_node_with_port_0_is_reported_as_stopped])
