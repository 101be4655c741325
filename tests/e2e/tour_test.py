#!/usr/bin/env python3
"""Pastes README.md and the guide to a home backup into the terminal of an ordinary user. terminal.py says how.

A named network gets the devnet's URL in place of its own, and the test has no way out of its network namespace.
"""
import pathlib
import random
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from support.clients.guide_runner import check_against_help, commands_of, page_text
from support.clients.terminal import Terminal, isolate
from support.cluster.fixture import Cluster
from support.harness import check, run_tests, same_trees, write_tree
from support.node.set_up import SEED_WORDS, seed_word
from support.polling import eventually
from support.recovery.vaults import other_disk
from support.warm.devnet import WarmDevnet

GUIDE = "docs/home-backup.md"
RECIPIENT = "0x" + "12" * 20
FILES = {"Documents/letter.txt": b"Dear Bo\n", "Documents/tax.pdf": b"%PDF", "Pictures/a.jpg": random.Random(1).randbytes(300_000)}
INIT_ANSWERS = {r"cost a month\?.*\n> ": "60USDFC", r"Should the node .*\n> ": "yes", r"heartbeat\?.*\n> ": "none",
                r"the vault\?.*\n> ": "none", r"what is word.*\n> ": seed_word}


def section(page: str, title: str) -> str:
    found = re.search(rf"^#+ {title}\n(.*?)(?=^## |\Z)", page_text(page), re.DOTALL | re.MULTILINE)
    check(found, f"{page} has no section '{title}'")
    return found[1]


def blocks_of(text: str, language: str = "sh") -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)


def on_devnet(block: str, network: Cluster) -> str:
    """The devnet skips ahead, so its heads alone would exceed the rate of a public gateway."""
    url = network.devnet.addresses["rpc"]
    block = re.sub(r"https://\S+", url, block).replace("ADDRESS", RECIPIENT)
    return re.sub(r"--network (calibration|mainnet)", rf"\g<0> --chain {url}", block)


def fund(network: Cluster, screen: str) -> None:
    for amount in ("1FIL", "30USDFC"):
        WarmDevnet(network.control, "").fund(re.search(r"for gas, to (0x\w+)", screen)[1], amount)


def check_output(printed: str, shown: str) -> None:
    """An ellipsis in what the README has printed stands for any text."""
    parts = (re.escape(" ".join(part.split())) for part in printed.split("…"))
    check(re.search(".*".join(parts), " ".join(shown.split())), f"README.md has\n{printed}but the terminal has\n{shown}")


def the_tour_runs_from_top_to_bottom(folder: pathlib.Path) -> None:
    [block] = blocks_of(section("README.md", "Tour"))
    tour = folder / "ann/weir-tour"
    with Terminal(folder / "ann") as terminal:
        terminal.paste("set +o pipefail")  # as in a reader's shell, where a wait for a pipeline sees only its last command
        shown = terminal.paste(block)
        terminal.paste("kill $(jobs -p); wait")
    output = re.sub(r"#>.*", "", shown)  # the terminal also echoes the block
    check_output("…".join(re.findall(r"^#> (.*\n)", block, re.MULTILINE)), output)
    check((tour / "notes.txt").read_text() == "Summer\n", "the earlier version did not come back")
    check(same_trees(tour / "Pictures", tour / "recovered"), "the folder was not recovered")
    check((tour / "words").stat().st_mode & 0o077 == 0, "others can read the words")
    check([path.name for path in tour.parent.iterdir()] == [tour.name], "the tour wrote outside its folder")


def the_first_screen_names_each_system_with_a_real_command(_: pathlib.Path) -> None:
    first_screen = "\n".join(page_text("README.md").splitlines()[:45])
    rows = dict(re.findall(r"^\| ([^|]+) \|[^|]+\| `(weir [^`]+)`", first_screen, re.MULTILINE))
    check(list(rows) == ["Backup", "Powergate's FFS", "Estuary", "Singularity", "IPFS Cluster"], f"the table has {list(rows)}")
    for command in rows.values():
        check_against_help(command)
    for text in ("./dev run", "./dev test", "never run on a real network"):
        check(text in first_screen, f"the first screen lacks '{text}'")


def the_backup_example_shows_real_output(folder: pathlib.Path) -> None:
    [block] = blocks_of(section("README.md", "What a backup costs"), "console")
    with Cluster(folder, 0) as network, Terminal(folder / "ann") as terminal:
        WarmDevnet(network.control, "").upgrade(contracts="1.6.0")
        for command, printed in re.findall(r"^\$ (.*)\n((?:[^$].*\n)*)", block, re.MULTILINE):
            typed = on_devnet(command, network).replace("/media/ann/usb", str(folder))
            shown = terminal.paste(typed, INIT_ANSWERS).replace(str(folder), "/home")
            check_output(printed, shown)


def the_guide_begins_with_a_disk(folder: pathlib.Path) -> None:
    first_part = page_text(GUIDE).partition("\n## ")[0]
    [block] = blocks_of(first_part)
    check(len(block.splitlines()) < 5 and not re.search("Filecoin|provider", first_part), first_part)
    write_tree(folder / "ann", FILES)
    with other_disk() as disk, Terminal(folder / "ann") as terminal:
        shown = terminal.paste(block.replace("/media/ann/usb", str(disk)), INIT_ANSWERS)
    after_the_words = shown[shown.index("\nWrote "):]  # "payment" can be a seed word
    check(re.search(r"Safe as of .*, in main\.", shown) and not re.search("provider|payment|funds|FIL", after_the_words), shown)
    check((folder / "ann/letter.txt").read_bytes() == FILES["Documents/letter.txt"], "the file did not come back")


def the_guide_goes_from_the_set_up_to_leaving(folder: pathlib.Path) -> None:
    first, second = folder / "first", folder / "second"
    write_tree(first, {**FILES, ".cache/x": b"x", ".ssh/id": b"key"})
    tomorrow = {"WEIR_DEVNET_CLOCK_OFFSET": f"{36 - time.gmtime().tm_hour}h"}  # at noon, whenever the test runs
    with Cluster(folder, 0) as network:
        blocks: Iterator[str] = (on_devnet(block, network) for block in blocks_of(page_text(GUIDE))[1:])
        with Terminal(first) as terminal:
            fund(network, terminal.paste(next(blocks), INIT_ANSWERS))
            words = SEED_WORDS.search(terminal.screen)[0]
            check(re.search(r"verdict +safe", terminal.paste(next(blocks))), terminal.screen)
        with Terminal(first, **tomorrow) as terminal:  # the machine was off at night
            terminal.paste("echo garbage > Documents/tax.pdf; systemctl --user restart weir")
            eventually(lambda: "garbage\n" in terminal.paste("weir cat home/Documents/tax.pdf"), "the run that was missed")
            terminal.paste("weir status home --wait")
            check(re.search(r"^home +safe", terminal.paste(next(blocks)), re.MULTILINE), terminal.screen)
            terminal.paste(next(blocks))
            check((first / "letter.txt").read_bytes() == FILES["Documents/letter.txt"], "the file did not come back")
            check((first / "Documents.old/tax.pdf").read_bytes() == FILES["Documents/tax.pdf"], "yesterday's file did not come back")
        with Terminal(second, **tomorrow) as terminal:
            terminal.paste(next(blocks), {r"Enter the seed phrase.*: ": words, r"\[none\]\n> ": "none"})
            terminal.paste(next(blocks))
            for name in ("Documents", "Pictures", ".ssh"):
                check(same_trees(first / name, second / name), f"{name} came back changed")
            check(not (second / ".cache").exists(), "the cache was stored")
            for name in (".config/weir/config.toml", ".config/systemd/user/weir.service"):
                check(str(second) in (second / name).read_text(), f"{name} is that of the first machine")
            terminal.paste(next(blocks))
            check("last complete at" in terminal.paste("weir status home --wait"), terminal.screen)
            check("key" in terminal.paste("weir cat home/.ssh/id").splitlines()[-1], "the next run has deleted a dot file")
            net = WarmDevnet(network.control, "")
            with ThreadPoolExecutor() as pool:
                leaving = pool.submit(terminal.paste, next(blocks))
                eventually(lambda: net.advance(60) or leaving.done(), "the end of the rent", interval=0.2)
            check(re.search("Waiting until the deposit.*The rent has ended", leaving.result(), re.DOTALL), terminal.screen)
            eventually(lambda: net.advance(1) or ", 0 USDFC\ndeposited   0 USDFC" in terminal.paste("weir warm"), "the transfer")
        check(not list(blocks), "the guide has more blocks than the test pastes")


def the_guide_is_short_and_needs_no_internals(_: pathlib.Path) -> None:
    text = page_text(GUIDE)
    lines = [*commands_of(text), *re.findall(r"`(weir [^`]*)`", text)]
    groups = "|".join(set(re.findall(r"^#+ weir ([\w-]+) [a-z]", page_text("docs/reference/cli.md"), re.MULTILINE)) - {"status"})
    used = {re.match(rf"(weir )?(({groups}) )?[\w-]+", line)[0] for line in lines}
    check(len(used) <= 10, f"the guide uses {len(used)} commands: {sorted(used)}")
    check(not re.search(r"\b(piece|bucket|deal)s?\b", text, re.IGNORECASE), "the guide speaks of pieces, buckets or deals")


if __name__ == "__main__":
    isolate()
    run_tests([the_guide_begins_with_a_disk,
               the_tour_runs_from_top_to_bottom, the_first_screen_names_each_system_with_a_real_command,
               the_backup_example_shows_real_output, the_guide_goes_from_the_set_up_to_leaving, the_guide_is_short_and_needs_no_internals])
