#!/usr/bin/env python3
"""Runs the tour of README.md from top to bottom. guide_runner.py says how."""
import pathlib
import re

from support.clients.guide_runner import Guide, Reader, page_text
from support.harness import check, run_tests, same_trees


def stop_node(reader: Reader) -> None:
    check(reader.node.stop() == 0, f"the node did not stop cleanly: {reader.node.tail()}")


def the_tour_runs_from_top_to_bottom(home: pathlib.Path) -> None:
    section = re.search(r"^## Tour\n(.*?)^## ", page_text("README.md"), re.DOTALL | re.MULTILINE)
    check(section, "README.md has no section 'Tour'")
    with Reader(home) as reader:
        ran, printed = reader.follow(section[1], Guide(node=None, before={"kill %2": stop_node}))  # the node is no job of a shell here
        check(ran == printed - 1 > 0, f"{ran} of the tour's {printed} commands ran")
        tour = home / "weir-tour"
        check(same_trees(tour / "Pictures/2026", tour / "back"), "the folder came back changed")
        check((tour / "notes.txt").read_text() == "Summer\n", "the earlier version did not come back")
        check((tour / "recovered/2026/a.jpg").read_bytes() == (tour / "Pictures/2026/a.jpg").read_bytes(), "a.jpg was not recovered")
        check("10FIL/30d" in (tour / "weir/config.toml").read_text(), "the budget did not come back")
        check(not (home / ".config").exists(), "the tour wrote outside its folder")
        stop_node(reader)


if __name__ == "__main__":
    run_tests([the_tour_runs_from_top_to_bottom])
