#!/usr/bin/env python3
"""`weir status NAME --wait` on a node whose only copies are in a vault."""
import pathlib
import shutil

from support.checks import same
from support.harness import check, run_tests, write_tree
from support.node.journal import shifted_clock
from support.recovery.vaults import NAME, computer, other_disk, tree_of

RUNS = 16  # more than the catalogs that a vault gets in an hour unasked


def a_wait_ends_after_many_runs_in_one_hour(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {str(number): b"%d" % number for number in range(3 * RUNS)})
    with other_disk() as disk, computer(folder) as home:
        home.init("--vault", disk / "vault")
        home.start()
        for number in range(RUNS):
            (source / str(number)).unlink()
            run = home.back_up(source)
            home.run("status", NAME, "--wait")
            same(home.named_run(), run)


def a_wait_fails_after_a_failed_run(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"a"})
    with other_disk() as disk, computer(folder) as home:
        home.init("--vault", disk / "vault")
        home.start()
        home.back_up(source)
        home.run("status", NAME, "--wait")
        home.run("add", source / "a")  # it waits for more data
        listed = home.call("ls").stdout
        check("0 of 2" not in listed and "not safe in a vault" in listed, listed)
        shutil.rmtree(source)
        home.run("queue", "run", NAME)
        home.refuses("did not finish", "status", NAME, "--wait")
        write_tree(source, {"a": b"a"})
        home.back_up(source)
        home.run("status", NAME, "--wait")


def a_run_is_safe_soon_after_the_clock_was_put_back(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"a"})
    with other_disk() as disk, computer(folder) as home:
        home.init("--vault", disk / "vault")
        for error, name in ((10 * 3600, "ahead"), (0, "right")):  # too little to tell which clock was wrong
            home.clock = shifted_clock(folder, error)
            home.start()
            write_tree(source, {name: name.encode()})
            home.run("sync", source, NAME)
            home.sync()
            same(home.download(), tree_of(source))
            same(home.named_run(), home.get(f"/collections/{NAME}/runs")["items"][0]["number"])
            home.node.stop()


if __name__ == "__main__":
    run_tests([a_wait_ends_after_many_runs_in_one_hour, a_wait_fails_after_a_failed_run,
               a_run_is_safe_soon_after_the_clock_was_put_back])
