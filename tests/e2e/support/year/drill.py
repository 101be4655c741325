"""A recovery drill: the seed words bring the home folder back on another machine."""
import contextlib
import dataclasses
import pathlib
import shutil
import sqlite3

from support.harness import check
from support.year.files import DATABASE, REPOSITORY, Tree, git, tree_of
from support.year.machine import Machine
from support.year.network import Network


@dataclasses.dataclass(frozen=True)
class Snapshot:
    """The home folder as the runs of one day saw it."""

    tree: Tree
    rows: int


def differences(found: Tree, expected: Tree) -> list[str]:
    return sorted(path for path in found.keys() | expected.keys() if found.get(path) != expected.get(path))


def check_database(path: pathlib.Path, rows: int) -> None:
    with contextlib.closing(sqlite3.connect(path)) as database:
        try:
            found = database.execute("pragma integrity_check").fetchall(), database.execute("select count(*) from notes").fetchone()[0]
        except sqlite3.DatabaseError as error:
            found = str(error), 0
    check(found == ([("ok",)], rows), f"the database should be sound and have {rows} rows: {found}")


def run_drill(home: pathlib.Path, network: Network, words: str, snapshots: dict[int, Snapshot], safe_day: int) -> int:
    """Returns the day whose run came back. The recovered node is never resumed, so it must change nothing at the providers."""
    home.mkdir()
    machine, restored, sets = Machine(home, network), home / "restored", network.warm.sets()
    try:
        report = machine.recover(words)
        machine.start()
        machine.run("get", "home@whole", "-o", restored)
        machine.stop()
    finally:
        machine.node.kill()
    check(network.warm.sets() == sets and not network.has_messages(), "the drill has changed the sets at the providers")
    tree = tree_of(restored)
    day = next((day for day, snapshot in snapshots.items() if snapshot.tree == tree), 0)
    check(day >= safe_day, f"the run of day {safe_day} is called recoverable, and the recovery equals that of day {day or 'none'}. "
                           f"It differs in {differences(tree, snapshots[safe_day].tree)[:10]}. The report: {str(report)[:2000]}")
    git(restored / REPOSITORY, "fsck", "--full", "--strict")
    check_database(restored / DATABASE, snapshots[day].rows)
    shutil.rmtree(home)
    return day
